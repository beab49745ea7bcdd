/** Says whether two services that write one storage are probably one server under two names. */

import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import type { Storage } from "../../../shared/domain/volumes/storage.ts";
import { hasOneUser } from "../policy.ts";

export interface Writer {
  readonly spec: ServiceSpec;
  readonly storage: Storage;
}

/** The names of a database's images, and the commands that start its server. */
const DATABASES: readonly { readonly image: RegExp; readonly server: RegExp }[] = [
  { image: /^(postgres(ql)?|postgis|pgvector|timescaledb(-ha)?)$/, server: /^postgres$/ },
  { image: /^(mysql(-server)?|mariadb|percona(-server)?)$/, server: /^(mysqld|mariadbd)$/ },
  { image: /^mongo(db)?$/, server: /^mongod$/ },
  { image: /^(redis|valkey)$/, server: /^(redis|valkey)-server$/ },
];

/** Tasks that share their storage with each other can take one more writer. */
export function isTwinOf(own: Writer, other: Writer): boolean {
  const { name, local = { name, perSlot: false, writes: true } } = other.storage;
  if (!hasOneUser(other.spec, local)) return false;
  const database = databaseOf(own.spec);
  return (
    imageAndCommandOf(own.spec) === imageAndCommandOf(other.spec) ||
    (database !== undefined && database === databaseOf(other.spec)) ||
    isOfRenamedStack(own, other)
  );
}

export function isDatabase(spec: ServiceSpec): boolean {
  return databaseOf(spec) !== undefined;
}

/** A server's flags and its image's publisher often change along with its name. */
function databaseOf(spec: ServiceSpec): object | undefined {
  const [command = "-"] = commandOf(spec);
  return DATABASES.find(
    ({ image, server }) =>
      image.test(imageNameOf(spec)) && (command.startsWith("-") || server.test(baseName(command))),
  );
}

/** A file that is deployed from another folder keeps its keys and paths, but not its built images. */
function isOfRenamedStack(own: Writer, other: Writer): boolean {
  const key = keyInStack(own.spec);
  return (
    key !== undefined &&
    key === keyInStack(other.spec) &&
    own.storage.target === other.storage.target
  );
}

function keyInStack(spec: ServiceSpec): string | undefined {
  const [prefix, name = ""] = [`${stackOf(spec) ?? ""}_`, spec.Name];
  return stackOf(spec) && name.startsWith(prefix) ? name.slice(prefix.length) : undefined;
}

export function stackOf({ Labels }: ServiceSpec): string | undefined {
  return Labels?.[STACK_LABEL];
}

/** Leaves out the image's tag, which often changes along with a name. */
export function imageAndCommandOf(spec: ServiceSpec): string {
  return JSON.stringify([repositoryOf(imageOf(spec)), ...commandOf(spec)]);
}

export function commandOf({ TaskTemplate }: ServiceSpec): readonly string[] {
  const { Command = [], Args = [] } = TaskTemplate?.ContainerSpec ?? {};
  return [...Command, ...Args];
}

export function repositoryOf(image: string): string {
  return image.replace(/(:[^/@]*)?(@.*)?$/, "");
}

/** Leaves out the publisher too, so `bitnami/redis` is `redis`. */
export function imageNameOf(spec: ServiceSpec): string {
  return baseName(repositoryOf(imageOf(spec)));
}

export function baseName(file: string): string {
  return file.slice(file.lastIndexOf("/") + 1);
}
