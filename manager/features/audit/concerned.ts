/** Finds the stacks that a record concerns, and so who may read it. */

import { stackOrRunsStack } from "../../../shared/domain/labels/run-label.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { AuditRecord, Service } from "../../../shared/domain/objects.ts";
import { ownerOfVolume } from "../../store/owners.ts";
import type { Change, ReadTx } from "../../store/types.ts";

export type Concerned = Pick<AuditRecord, "stacks" | "owners">;

/** An empty `owner` stands for the admins. A team reads only the records that are wholly its own. */
interface Place {
  readonly stack?: string | undefined;
  readonly owner?: string | undefined;
}

export function concernedByChanges(tx: ReadTx, changes: readonly Change[]): Concerned {
  return concernedBy(
    tx,
    changes.flatMap((change) => placesOf(tx, change)),
  );
}

export function concernedByService(tx: ReadTx, service: Service | undefined): Concerned {
  return concernedBy(tx, [service === undefined ? {} : placeOfService(service)]);
}

/** For a refusal, whose target may be anything. */
export function concernedByLogin(tx: ReadTx, accessId: string | undefined): Concerned {
  const stacks = tx.get("access", accessId ?? "")?.stacks ?? [];
  const places = stacks.map((stack) => ({ stack, owner: tx.get("ownedStack", stack)?.owner }));
  return concernedBy(tx, places.length > 0 ? places : [{}]);
}

function concernedBy(tx: ReadTx, places: readonly Place[]): Concerned {
  const owners = [...new Set(places.map(({ owner = "" }) => owner))];
  const stacks = new Set(places.flatMap(({ stack }) => stack ?? []));
  if (owners.some((owner) => owner !== "")) {
    tx.each("ownedStack", ({ id, owner }) => void (owners.includes(owner) && stacks.add(id)));
  }
  return { stacks: [...stacks].sort(), owners };
}

function placeOfService({ spec, owner }: Service): Place {
  return { stack: stackOrRunsStack(spec), owner };
}

function placesOf(tx: ReadTx, change: Change): readonly Place[] {
  const ofVolume = (name: string): Place => ({ owner: ownerOfVolume(tx, name) });
  switch (change.table) {
    case "service":
      return [placeOfService(change.after ?? change.before)];
    case "network":
    case "secret":
    case "config": {
      const { spec, owner } = change.after ?? change.before;
      return [{ stack: spec.Labels?.[STACK_LABEL], owner }];
    }
    case "task": {
      const service = tx.get("service", (change.after ?? change.before).serviceId);
      return service === undefined ? [] : [placeOfService(service)];
    }
    case "volumeHome":
    case "volumeBackup":
      return [ofVolume((change.after ?? change.before).id)];
    case "volumeCopy":
      return [ofVolume((change.after ?? change.before).volume)];
    case "volumeMove":
      return (change.after ?? change.before).volumes.map(({ name }) => ofVolume(name));
    case "ownedStack":
    case "ownedVolume":
    case "uploadedImage":
      return [{ owner: (change.after ?? change.before).owner }];
    case "stackVariables": {
      const { id: stack } = change.after ?? change.before;
      return [{ stack, owner: tx.get("ownedStack", stack)?.owner }];
    }
    case "access":
      return [{}, ...(change.after ?? change.before).stacks.map((stack) => ({ stack }))];
    case "specRevision":
    case "stackVersion":
    case "lastingVolume":
    case "mountRecord":
    case "stackOrigin":
    case "backupRepository":
      return [];
    default:
      return [{}];
  }
}
