/**
 * Says whether two services are *twins*: both run the server of one well-known database, or they
 * differ only by their names. Twins don't write one storage side by side unless a user says so.
 */

import { databaseOfImage } from "../../../shared/domain/images/databases.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { isAtOrIn } from "../../../shared/domain/volumes/folders.ts";
import {
  type Described,
  type Storage,
  storagesOf,
  writtenBy,
} from "../../../shared/domain/volumes/storage.ts";

/** What may stand before a server's name in a command. */
const LAUNCHER = /^(\S*sh -\w*c |\S*entrypoint\S* |exec )*/;
/** Clients add such labels to the same file, each its own. They say how a service is run. */
const OPERATING_LABEL = /^(com\.docker|io\.skep|skep)\./;
/** The exceptions say who reaches a service, when it works, or on which hardware. */
const ROLE_LABEL = /^skep\.(address|cron|device|gpus|http|publish)\b/;
const PREFIX = /^[^_/]+_/;

/** Twins have the same key. A database has no twin on a storage that is not the one of its data. */
export function twinKeyOf(service: Described, storage?: Storage): string {
  const database = databaseServedBy(service.spec);
  if (database === undefined) return JSON.stringify(withoutName(service, storage));
  return storage && hasDataElsewhere(service, storage) ? service.id : database;
}

/** Servers with a volume each often share one more, for certificates, dumps or an archive. */
function hasDataElsewhere(service: Described, { target }: Storage): boolean {
  const { folders = [] } = databaseOfImage(imageOf(service.spec)) ?? {};
  if (folders.some((folder) => isAtOrIn(target, folder) || isAtOrIn(folder, target))) return false;
  return writtenBy(service).some(
    (one) => one.origin === undefined && folders.some((folder) => isAtOrIn(one.target, folder)),
  );
}

/** Returns undefined for a database's client, such as `pg_dump` from the same image. */
export function databaseServedBy(spec: ServiceSpec): string | undefined {
  const { Command = [], Args = [] } = spec.TaskTemplate?.ContainerSpec ?? {};
  const [first = ""] = [...Command, ...Args].join(" ").replace(LAUNCHER, "").trim().split(/\s/);
  const database = databaseOfImage(imageOf(spec));
  const isServer = /^(-|$)/.test(first) || database?.servers.includes(baseName(first));
  return isServer ? database?.name : undefined;
}

/** Lists what tells a service's program what to do, and who reaches it. */
function withoutName(service: Described, common: Storage | undefined): readonly unknown[] {
  const { spec } = service;
  const container = spec.TaskTemplate?.ContainerSpec ?? {};
  const { Command = [], Args = [], Env = [], Secrets = [], Configs = [] } = container;
  const [image = ""] = imageOf(spec).split("@");
  const stack = stackOf(spec);
  // A stack under a new name goes on with the old one's volumes, which keep that one's prefix.
  const inStack = (name = ""): string =>
    stack === undefined
      ? name
      : name.replace(name.startsWith(`${stack}_`) ? `${stack}_` : PREFIX, "");
  // A service outside the stack has the common volume under its full name.
  const shown = ({ device, name }: Storage): string =>
    device === undefined && name === common?.name ? "" : inStack(device ?? name);
  const lists = [
    Env,
    storagesOf(service).flatMap((one) =>
      one.origin === undefined ? `${one.target} ${shown(one)}${one.subpath}` : [],
    ),
    Secrets.map(({ SecretName }) => inStack(SecretName)),
    Configs.map(({ ConfigName }) => inStack(ConfigName)),
    Object.entries({ ...container.Labels, ...spec.Labels })
      .filter(([name]) => !OPERATING_LABEL.test(name) || ROLE_LABEL.test(name))
      .map(String),
    (spec.EndpointSpec?.Ports ?? []).flatMap(({ PublishedPort }) => PublishedPort || []),
  ];
  return [
    programOf(image, spec.Name) && image.replace(/:latest$/, ""),
    [...Command, ...Args],
    [container.Dir ?? "", container.User ?? ""],
    lists.map((list) => list.toSorted()),
  ];
}

export function stackOf({ Labels }: ServiceSpec): string | undefined {
  return Labels?.[STACK_LABEL];
}

/** Compose names a built image after its service, so a rename changes that too. */
export function programOf(image: string, service = ""): string {
  const plain = (text: string): string => text.toLowerCase().replaceAll("_", "-");
  const repository = repositoryOf(image);
  return plain(baseName(repository)) === plain(service) ? "" : repository;
}

export function programIn({ spec }: Described): string {
  return programOf(imageOf(spec), spec.Name);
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
