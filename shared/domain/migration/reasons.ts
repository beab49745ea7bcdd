/**
 * Gives each stored sentence its typed reason. Tasks store one from level 5 on, and all other kinds
 * from level 7 on. A reason and its sentence are always written together, so neither is outdated.
 */
import type { Dependencies } from "../labels/start-condition.ts";
import type { Node, Service, SpecRevision, StackVersion, Task } from "../objects.ts";
import { nodeReasonIn, sicknessIn, witnessIn } from "./node-texts.ts";
import { revisionOriginIn, stackOriginIn, updateReasonIn } from "./service-texts.ts";
import { readTaskText } from "./task-texts.ts";

export function withTaskReason<T extends Pick<Task, "status">>(task: T): T {
  const { status } = task;
  const reason = status.reason ? undefined : readTaskText(status.err ?? "", status.message);
  return reason ? { ...task, status: { ...status, reason } } : task;
}

export function withNodeReasons(node: Node): Node {
  const { status } = node;
  const { message } = status;
  if (message === "" || (status.reason ?? status.sickness ?? status.witness)) return node;
  const reason = nodeReasonIn(message);
  const sickness = sicknessIn(message);
  const witness = witnessIn(message);
  if (!(reason ?? sickness ?? witness)) return node;
  const typed = {
    ...(reason && { reason }),
    ...(sickness && { sickness }),
    ...(witness && { witness }),
  };
  return { ...node, status: { ...status, ...typed } };
}

export function withUpdateReason(service: Service): Service {
  const { updateStatus } = service;
  if (updateStatus === undefined || updateStatus.reason !== undefined) return service;
  const reason = updateReasonIn(updateStatus.message);
  return reason ? { ...service, updateStatus: { ...updateStatus, reason } } : service;
}

export function withUnmetConditions(service: Service): Service {
  const { waitsFor, hold } = service;
  const unmet = service.unmet ? undefined : conditionsIn(waitsFor);
  const ofHold = hold?.unmet ? undefined : conditionsIn(hold?.reason);
  if (!(unmet ?? ofHold)) return service;
  return {
    ...service,
    ...(unmet && { unmet }),
    ...(hold && ofHold && { hold: { ...hold, unmet: ofHold } }),
  };
}

function conditionsIn(text = ""): Dependencies | undefined {
  const reason = readTaskText(text, "");
  return reason?.kind === "services" ? reason.dependencies : undefined;
}

export function withRevisionOrigin(revision: SpecRevision): SpecRevision {
  const origin = revision.origin ? undefined : revisionOriginIn(revision.cause);
  return origin ? { ...revision, origin } : revision;
}

export function withStackOrigin(version: StackVersion): StackVersion {
  return version.origin ? version : { ...version, origin: stackOriginIn(version.cause) };
}
