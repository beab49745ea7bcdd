/** Decides which volumes of services with `skep.volume=follow` must leave their home, and for where. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import { rebootOf } from "../../../shared/domain/nodes/node-reboot.ts";
import type { Node, Service, VolumeHome, VolumeMove } from "../../../shared/domain/objects.ts";
import { nodeMeets } from "../../../shared/domain/specs/constraint.ts";
import { servedSpec } from "../../../shared/domain/specs/served-spec.ts";
import { isOnNode, isWanted } from "../../../shared/domain/task-state.ts";
import { localVolumesOf } from "../../../shared/domain/volumes/local-volumes.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { Dependents, maxWaitMs } from "../../orchestrator/stop-order.ts";
import type { SchedulerView } from "../../scheduler/scheduler-view.ts";
import type { ReadTx } from "../../store/types.ts";
import { binds, isAt, isReachable } from "../../volumes/home.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import { type MoveContext, planMove } from "./begin.ts";
import { groupOf, sharersOf } from "./group.ts";
import { chooseTarget } from "./target.ts";

/** Each failure may have stopped the tasks, so a volume gets only so many in a day. */
const MAX_FAILURES = 3;

export interface Departure {
  readonly home: VolumeHome;
  readonly source: Node;
  readonly cause: "drain" | "constraint";
  /** The services that the volume follows, and those whose constraints exclude its home. */
  readonly causers: readonly (readonly Service[])[];
}

/** Returns the volumes whose home is up but must give them away, and that are not on their way. */
export function departuresOf(tx: ReadTx, view: VolumeView): readonly Departure[] {
  const names = [...view.followers.ids()].flatMap((id) => {
    const spec = view.service(id)?.spec ?? {};
    const slots = tx.by("task", "service", id).flatMap((task) => (isWanted(task) ? task.slot : []));
    return [1, ...slots].flatMap((slot) => localVolumesOf(spec, id, slot).map(({ name }) => name));
  });
  return [...new Set(names)].sort().flatMap((name) => departureOf(view, name) ?? []);
}

export function departureOf(view: VolumeView, name: string): Departure | undefined {
  const home = view.homes.get(name);
  const source = binds(home) && home.used ? view.nodeOf(home.nodeId) : undefined;
  if (home === undefined || !isReachable(source)) return undefined;
  if (view.movesOf(name).some(isUnderWay)) return undefined;
  const users = view.usersOf(name).map(({ service }) => service);
  const followers = users.filter(({ id }) => view.followers.has(id));
  if (followers.length === 0 || rebootOf(source.spec) !== undefined) return undefined;
  if (source.spec.Availability === "drain")
    return { home, source, cause: "drain", causers: [followers] };
  const excluded = users.filter(
    (service) => !nodeMeets(servedSpec(service).TaskTemplate?.Placement?.Constraints, source),
  );
  if (excluded.length === 0) return undefined;
  return { home, source, cause: "constraint", causers: [followers, excluded] };
}

/** The failures since somebody last changed the home's node or one of the volume's services. */
function failuresOf(view: VolumeView, { home, source }: Departure): readonly VolumeMove[] {
  const services = sharersOf(view, [home.id]).map(({ service }) => service);
  const since = Math.max(...[source, ...services].map(({ specSince = 0 }) => specSince));
  return view
    .movesOf(home.id)
    .filter(({ error, isDryRun, sourceId }) => error && !isDryRun && sourceId === source.id)
    .filter(({ meta }) => meta.versionIndex > since);
}

/** Returns the move to store, or what users read about why the volume stays. */
export function planDeparture(
  tx: ReadTx,
  view: SchedulerView,
  departure: Departure,
  context: MoveContext,
): VolumeMove | string {
  const { home, source, cause, causers } = departure;
  const { volumes } = view;
  const why = cause === "drain" ? "it is drained" : "the constraints exclude it";
  const stays = (reason: string): string =>
    `volume ${home.id} stays on ${hostnameOf(source)}, although ${why}: ${reason}`;
  const failures = failuresOf(volumes, departure);
  const last = failures.at(-1);
  const gaveUp =
    last &&
    stays(
      `its move to ${last.targetHostname} failed (${last.error}). ` +
        `To try again: \`skep volume move ${home.id} NODE\``,
    );
  if (gaveUp && (last.isCancelled || failures.length >= MAX_FAILURES)) return gaveUp;
  const isNew = ({ id }: Node): boolean =>
    !isAt(home, id, volumes.nodeOf) && !failures.some(({ targetId }) => targetId === id);
  const choice = chooseTarget(tx, view, groupOf(volumes, home).sharers, isNew);
  if (choice.node === undefined) return gaveUp ?? stays(`no node can take it (${choice.refusal})`);
  const move = planMove(tx, view, { name: home.id, target: choice.node, cause, causers }, context);
  return typeof move === "string" ? stays(move) : move;
}

/** True while the drained node has tasks that must end before the move stops the volume's services. */
export function awaitsDependents(
  tx: ReadTx,
  { followers }: VolumeView,
  { source, cause, causers }: Departure,
  now: Instant,
): boolean {
  if (cause !== "drain") return false;
  const all = new Dependents(tx.all("service"));
  // The tasks of a follower run until its own move.
  const dependents = [...new Set(causers.flat().flatMap((service) => all.of(service)))].filter(
    (service) => !followers.takeAlong(service),
  );
  if (Math.abs(now - source.meta.updatedMs) >= maxWaitMs(dependents)) return false;
  return tx
    .by("task", "node", source.id)
    .some((task) => isOnNode(task) && dependents.some(({ id }) => id === task.serviceId));
}
