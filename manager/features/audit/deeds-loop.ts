/**
 * On the leader: records the moves, backups and signals that touch a team. Each stack gets a record
 * of its own, which names only what that stack knows.
 */
import { SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { stackOrRunsStack } from "../../../shared/domain/labels/run-label.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import { newId } from "../../../shared/util/ids.ts";
import { DAY_MS } from "../../../shared/util/time-units.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { commonOwner, ownerOfVolume, stackOfOwner } from "../../store/owners.ts";
import type { Change, ReadTx } from "../../store/types.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { foreignServersOf } from "../autoscale/reporter.ts";
import { NOTES } from "./notes-loop.ts";
import { headOf, keepMsOf } from "./records.ts";

type Touch = Partial<Pick<Service, "spec" | "owner">> & Record<"action" | "subject", string>;

export function noteDeeds({ store, clock, views, rng }: ActingPorts, signal: AbortSignal): void {
  const note = (tx: ReadTx, changes: readonly Change[]): void => {
    if (tx.count("ownedStack") === 0 || keepMsOf(tx) === undefined) return;
    const stackOf = ({ spec = {}, owner }: Touch) =>
      stackOfOwner(tx, owner) ?? stackOrRunsStack(spec);
    const touches = changes.flatMap((change) => touchesOf(tx, change));
    const records = Map.groupBy(touches, (one) => [one.action, one.owner, stackOf(one)].join());
    for (const some of records.values()) {
      const [first] = some as [Touch];
      const what = { ...first, subject: [...new Set(some.map((one) => one.subject))].join(",") };
      const head = headOf(SKEPD, what, clock.now(), newId(rng));
      const [stacks, owners] = [[stackOf(first) ?? []].flat(), [first.owner ?? ""]];
      views.read(NOTES)?.add(`deed ${stacks}`, { ...head, stacks, owners, changes: [] });
    }
  };
  const { subscription } = store.watch(
    () => {},
    ({ changes }) => store.view((tx) => note(tx, changes)),
  );
  signal.addEventListener("abort", () => subscription.close(), { once: true });
}

function touchesOf(tx: ReadTx, { table, before, after }: Change): readonly Touch[] {
  if (table === "volumeMove" && before === undefined && !after.isDryRun) {
    const action = after.cause === "restore" ? "restore-volumes" : "move-volume";
    const names = after.volumes.map(({ name }) => name);
    const isAsked = ["command", "restore", "use"].includes(after.cause) && after.loss === undefined;
    return ofVolumes(tx, action, names, isAsked);
  }
  if (table === "volumeBackup" && after?.run && after.run.id !== before?.run?.id) {
    const { isManual, startedMs } = after.run;
    // The owner's record of each run of a dense schedule would fill the audit.
    const isRepeat = (after.outcome?.endedMs ?? -1) >= startedMs - (startedMs % DAY_MS);
    return ofVolumes(tx, "back-up-volume", [after.id], isManual || isRepeat);
  }
  if (table !== "service" || after === undefined || after.spec === before?.spec) return [];
  // A new service may be the server that an earlier one has named.
  const known = before ? foreignServersOf(tx, before) : [];
  return [...(before ? [after] : tx.all("service"))]
    .flatMap((asker) => foreignServersOf(tx, asker).map((server) => [asker, server] as const))
    .filter((pair) => pair.some(({ id }) => id === after.id) && !known.includes(pair[1]))
    .flat()
    .map((one) => ({ ...one, action: "read-signal", subject: one.spec.Name ?? "" }));
}

/** @param isTold true if the volumes' owner has a record already */
function ofVolumes(tx: ReadTx, action: string, names: string[], isTold: boolean): readonly Touch[] {
  const view = VolumeView.of(tx);
  const all = names.flatMap((subject) => {
    const owner = ownerOfVolume(tx, subject);
    const users = view.mountersOf(subject).map(({ service }) => service);
    return [...(owner ? [{ owner }] : []), ...users].map((one) => ({ ...one, action, subject }));
  });
  const told = isTold && commonOwner(names.map((name) => ownerOfVolume(tx, name)));
  return all.some(({ owner }) => owner) ? all.filter(({ owner }) => !owner || owner !== told) : [];
}
