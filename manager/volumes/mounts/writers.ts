/** Finds the other service that writes the same storage, and tells a rename from sharing. */

import { labelOf } from "../../../shared/domain/label-values.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import { mostReplicas } from "../../../shared/domain/replica-range.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { imageOf } from "../../../shared/domain/spec-parts.ts";
import { isOnNode, isTerminal } from "../../../shared/domain/task-state.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import type { ReadTx } from "../../store/types.ts";
import { VOLUME_LABEL } from "../labels.ts";
import { hasOneUser } from "../policy.ts";
import { hasOwnData } from "./records.ts";
import { nodesFor } from "./splits.ts";
import { type Storage, sharesData, writtenBy } from "./storage.ts";

/** What a deploy knows of its Compose files. */
export interface Files {
  /** Like `shop/compose.yaml`. Empty if the files have no names. */
  readonly names: readonly string[];
  /** The stack's services that the files don't define, under any profile. */
  readonly orphans: readonly Service[];
}

export interface OtherWriter {
  readonly other: Service;
  /** False if the leader can't tell. */
  readonly isRenamed: boolean;
}

/** @param files undefined for a client that does not say, such as the docker CLI */
export function otherWriterOf(
  tx: ReadTx,
  { service, isNew }: { readonly service: Service; readonly isNew: boolean },
  storage: Storage,
  files: Files | undefined,
): OtherWriter | undefined {
  const { spec } = service;
  if (!writesAlone(spec, storage) && storage.local?.folder === undefined && files === undefined)
    return undefined;
  const others = [...(files?.orphans ?? tx.all("service"))].filter(
    (other) =>
      other.id !== service.id &&
      writtenBy(other).some((one) => sharesData(one, storage) && writesAlone(other.spec, one)) &&
      hasOwnData(other) &&
      mayWrite(tx, other) &&
      (storage.local === undefined || haveCommonNode(tx, spec, other.spec)),
  );
  if (labelOf(spec, VOLUME_LABEL) === "shared") return undefined;
  const renamed = files && others.find((other) => replaces(service, isNew, other, files.names));
  const other = renamed ?? others.find((one) => isTwin(spec, one.spec, repositoryOf));
  return other && { other, isRenamed: renamed !== undefined };
}

/** Tasks that share their storage with each other can take one more writer. */
function writesAlone(spec: ServiceSpec, { name, local }: Storage): boolean {
  const volume = local ?? { name, perSlot: false, writes: true };
  return hasOneUser(spec, volume) && labelOf(spec, VOLUME_LABEL) !== "shared";
}

/** A stopped service counts, because `skep start` starts it with the others. */
function mayWrite(tx: ReadTx, { id, spec, schedule }: Service): boolean {
  const tasks = tx.by("task", "service", id);
  if (tasks.some(isOnNode) || schedule !== undefined) return true;
  if (spec.Mode?.ReplicatedJob === undefined) return mostReplicas(spec) > 0;
  return tasks.length === 0 || tasks.some(({ status }) => !isTerminal(status.state));
}

/** Services that constraints keep apart mean two volumes or folders by one name. */
function haveCommonNode(tx: ReadTx, a: ServiceSpec, b: ServiceSpec): boolean {
  const own = new Set(nodesFor(tx, a));
  return nodesFor(tx, b).some((node) => own.has(node));
}

/** Where the files' names leave a doubt, as after an upgrade, the image and the command decide. */
function replaces(
  { spec }: Service,
  isNew: boolean,
  orphan: Service,
  names: readonly string[],
): boolean {
  const { files = [] } = orphan;
  if (isNew && files.length > 0 && files.every((file) => names.includes(file))) return true;
  const [then, now] = [files.map(baseName), names.map(baseName)];
  const areOthers = then.length > 0 && now.length > 0 && !then.some((one) => now.includes(one));
  return !areOthers && isTwin(spec, orphan.spec, programOf);
}

export function baseName(file: string): string {
  return file.slice(file.lastIndexOf("/") + 1);
}

function isTwin(a: ServiceSpec, b: ServiceSpec, image: (spec: ServiceSpec) => string): boolean {
  const [one, other] = [a, b].map((spec) => {
    const { Command = [], Args = [] } = spec.TaskTemplate?.ContainerSpec ?? {};
    return [image(spec), ...Command, ...Args];
  });
  return isSame(one, other);
}

function repositoryOf(spec: ServiceSpec): string {
  return imageOf(spec).replace(/(:[^/@]*)?(@.*)?$/, "");
}

/** Compose names a built image after its service, so a rename changes that too. */
function programOf(spec: ServiceSpec): string {
  const plain = (text = ""): string => text.toLowerCase().replaceAll("_", "-");
  const repository = repositoryOf(spec);
  return plain(baseName(repository)) === plain(spec.Name) ? "" : repository;
}
