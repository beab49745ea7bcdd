/** What requests may do to a service with `skep.scale`: its checks, `pin` and `unpin`. */

import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import { hasFixedAddress } from "../../../shared/domain/network/fixed-addresses.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import {
  RANGE_LABEL,
  type Range,
  rangeOf,
  rangeText,
  wantedReplicas,
  withinRange,
  writtenReplicas,
} from "../../../shared/domain/specs/replica-range.ts";
import { titleOf } from "../../../shared/domain/volumes/folders.ts";
import { localVolumesOf } from "../../../shared/domain/volumes/local-volumes.ts";
import { sharesHome } from "../../../shared/domain/volumes/shared-home.ts";
import { withReplicas } from "../../../shared/features/autoscale/count.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { integer, object, refuse, show } from "../../../shared/util/document.ts";
import { type ActionContext, type ServiceAction, serviceAction } from "../../api/action.ts";
import type { Overruled } from "../../api/feature.ts";
import type { WriteTx } from "../../store/types.ts";
import { VOLUME_LABEL } from "../../volumes/labels.ts";
import { allowsSeveralWriters } from "../../volumes/policy.ts";
import { misfitOf } from "../../volumes/sharing.ts";

const FIELD = "Mode.Replicated.Replicas";

/** Clients read the count in the spec and send it back, and files repeat their first number. */
export function keepCount(spec: ServiceSpec, stored: Service): Overruled | undefined {
  if (rangeOf(stored.spec) === undefined) return undefined;
  const { Global, GlobalJob, ReplicatedJob, Replicated } = spec.Mode ?? {};
  if ((Global ?? GlobalJob ?? ReplicatedJob) !== undefined) return undefined;
  const [asked, count] = [Replicated?.Replicas, wantedReplicas(stored)];
  const range = rangeOf(spec);
  if (range === undefined) {
    if (asked !== undefined || count === writtenReplicas(spec)) return undefined;
    // At zero, nothing would start a task again.
    if (count === 0) return undefined;
    const warning = `${FIELD}: the service keeps its ${count} replicas without ${RANGE_LABEL.name}`;
    return { spec: withReplicas(spec, count), warnings: [warning] };
  }
  const written = writtenReplicas(stored.spec);
  const kept = writtenReplicas(spec) === written ? spec : withReplicas(spec, written);
  if (asked === undefined || asked === count) return { spec: kept, warnings: [] };
  const why =
    `${FIELD}: ${asked} has no effect, because the service has the label ${RANGE_LABEL.name}=` +
    rangeText(range);
  const command = sh`skep autoscale pin ${spec.Name ?? ""} ${asked}`;
  return { spec: kept, warnings: [`${why}. To set its count, use: ${command}`] };
}

/** Names a volume whose data only one replica, or only one node, would have. */
function volumeOfOneTask(spec: ServiceSpec): string | undefined {
  const isCache = labelOf(spec, VOLUME_LABEL) === "anywhere";
  if (isCache || allowsSeveralWriters(spec)) return undefined;
  const volume = localVolumesOf(spec, "service", 1).find(
    ({ perSlot, writes, folder }) => !perSlot && (folder ? writes : !sharesHome(spec)),
  );
  return volume && titleOf(volume.name);
}

/** Says why the service must not have that many replicas. */
export function whyNotSeveral(spec: ServiceSpec, replicas: number): string | undefined {
  const volume = replicas > 1 ? volumeOfOneTask(spec) : undefined;
  return (
    volume &&
    `${volume} has its home on one node, and replicas elsewhere would start without its data: ` +
      "expected at most 1 replica, {{.Task.Slot}} in the volume's name, " +
      `or the label ${VOLUME_LABEL.name}=anywhere`
  );
}

export function checkRange(spec: ServiceSpec, stored: Service | undefined): readonly string[] {
  const range = rangeOf(spec);
  if (range === undefined) return stored === undefined ? [] : warnOfLostRange(spec, stored);
  const pinned = stored?.scale?.isPinned === true ? stored.scale.replicas : 0;
  if (pinned > 1 && hasFixedAddress(spec)) refusePin(pinned, "only one task can have an address");
  const problem = whyNotSeveral(spec, Math.max(range.max, pinned));
  const before = stored && whyNotSeveral(stored.spec, rangeOf(stored.spec)?.max ?? 0);
  if (problem !== undefined && problem !== before) {
    if (range.max <= 1) refusePin(pinned, problem);
    refuse(`Labels[${show(RANGE_LABEL.name)}]`, `${show(rangeText(range))}: ${problem}`);
  }
  return [];
}

function refusePin(pinned: number, why: string): never {
  refuse("", `the service is pinned at ${pinned} replicas, but ${why}`, "FAILED_PRECONDITION");
}

function warnOfLostRange(spec: ServiceSpec, stored: Service): readonly string[] {
  if (rangeOf(stored.spec) === undefined) return [];
  const [count, next] = [wantedReplicas(stored), writtenReplicas(spec)];
  const without = `${FIELD}: without ${RANGE_LABEL.name}, the service`;
  if (next === 0) return [`${without} has 0 replicas, and nothing wakes it: scale it up`];
  return next < count ? [`${without} goes from ${count} replicas to ${next}`] : [];
}

const COUNT = integer(0, 9_999_999, "a number of replicas");

export const SCALE_ACTIONS: Readonly<Record<string, ServiceAction>> = {
  pin: serviceAction(object({ Replicas: COUNT }), pin),
  unpin: serviceAction(object({}), unpin),
};

/** The count may lie outside the range. Without a number, the service keeps its present count. */
function pin(
  tx: WriteTx,
  service: Service,
  { now }: ActionContext,
  { Replicas: replicas = wantedReplicas(service) }: { readonly Replicas?: number },
): void {
  rangeIn(service);
  const misfit = misfitOf(tx, service, replicas);
  const problem =
    replicas > 1 && hasFixedAddress(service.spec)
      ? "only one task can have an address: expected at most 1 replica"
      : (whyNotSeveral(service.spec, replicas) ?? (misfit && `${misfit.text}. ${misfit.ahead}`));
  if (problem !== undefined) refuse("Replicas", `${replicas}: ${problem}`);
  const scale = { replicas, isPinned: true, sinceMs: now, reason: "a user pinned the count" };
  tx.update("service", { ...service, scale });
}

function unpin(tx: WriteTx, service: Service, { now }: ActionContext): void {
  const replicas = withinRange(rangeIn(service), wantedReplicas(service));
  if (service.scale?.isPinned !== true) return;
  const scale = { replicas, isPinned: false, sinceMs: now, reason: "a user unpinned the count" };
  tx.update("service", { ...service, scale });
}

export function rangeIn({ spec }: Service): Range {
  const { Name = "" } = spec;
  const expected = `expected a service with the label ${RANGE_LABEL.name}`;
  const next = `To set its replicas, use: ${sh`skep service scale ${Name}=N`}`;
  const why = `${Name} does not follow its load: ${expected}. ${next}`;
  return rangeOf(spec) ?? refuse("", why, "FAILED_PRECONDITION");
}
