/**
 * For 0.7.0: that release accepted a renamed service of the docker CLI, and let it wait for the end
 * of the older one. Such a service must not start because of an upgrade. Nothing makes new records.
 */

import type { MountRecord, Service } from "../../../shared/domain/objects.ts";
import { nodeMeets } from "../../../shared/domain/specs/constraint.ts";
import { isOnNode } from "../../../shared/domain/task-state.ts";
import { type Storage, sharesData, writtenBy } from "../../../shared/domain/volumes/storage.ts";
import { cached } from "../../../shared/util/cached.ts";
import { deleteFrom } from "../../../shared/util/delete-from.ts";
import { allowsSeveralWriters } from "../policy.ts";
import type { VolumeView } from "../volume-view.ts";
import { hasOwnData } from "./records.ts";
import { programIn, stackOf, twinKeyOf } from "./twins.ts";
import { mayStart } from "./writers.ts";

/** The names of the services that have an `awaiting` record. */
export class AwaitingServices {
  readonly #recordIds = new Map<string, Set<string>>();

  put({ id, state, service }: MountRecord, after: MountRecord | undefined): void {
    if (state !== "awaiting") return;
    if (after === undefined) deleteFrom(this.#recordIds, service, id);
    else cached(this.#recordIds, service, () => new Set()).add(id);
  }

  has(name: string): boolean {
    return this.#recordIds.has(name);
  }
}

export interface Predecessor {
  readonly name: string;
  /** The volume or the folder that both would write. */
  readonly storage: string;
}

export function predecessorOf(view: VolumeView, service: Service): Predecessor | undefined {
  const { spec, meta } = service;
  if (!view.awaiting.has(spec.Name ?? "") || allowsSeveralWriters(spec)) return undefined;
  for (const other of view.services()) {
    if (stackOf(other.spec) !== stackOf(spec) || other.meta.createdMs >= meta.createdMs) continue;
    if (!hasOwnData(other) || allowsSeveralWriters(other.spec)) continue;
    if (programIn(other) !== programIn(service) && twinKeyOf(other) !== twinKeyOf(service))
      continue;
    const theirs = stillWritten(view, other);
    const shared = writtenBy(service).find(
      (storage) =>
        theirs.some((one) => sharesData(one, storage)) &&
        (!storage.local || haveCommonNode(view, service, other)),
    );
    if (shared !== undefined) return { name: other.spec.Name ?? "", storage: shared.name };
  }
  return undefined;
}

/** A task writes what its own spec mounts until it has stopped. */
function stillWritten(view: VolumeView, service: Service): readonly Storage[] {
  const { id, spec } = service;
  const tasks = view.tasksOf(id);
  const running = tasks
    .filter(isOnNode)
    .flatMap(({ specVersion }) => view.specOf(id, specVersion) ?? []);
  const specs = mayStart(service, tasks) ? [spec, ...running] : running;
  return specs.flatMap((one) => writtenBy({ id, spec: one }));
}

function haveCommonNode(view: VolumeView, ...both: readonly Service[]): boolean {
  return [...view.nodes()].some((node) =>
    both.every(({ spec }) => nodeMeets(spec.TaskTemplate?.Placement?.Constraints, node)),
  );
}
