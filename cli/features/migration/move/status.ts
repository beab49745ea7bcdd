/** Says where each service stands, and what keeps the engines from leaving the Swarm. */
import type { MigratingService } from "../../../../shared/features/migration/api.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { Group } from "../swarm/groups.ts";
import { liveTasksOf, type SwarmService, type SwarmSnapshot, stackOf } from "../swarm/snapshot.ts";
import { isStopped, specDigest } from "./swarm-spec.ts";

export type State =
  | "not-imported"
  | "changed"
  | "swarm"
  | "to-skep"
  | "to-swarm"
  | "skep"
  | "both"
  | "removed"
  | "orphan"
  | "leaving";

const STATES: Readonly<Record<State, string>> = {
  "not-imported": "not imported: run `skep migrate import`",
  changed: "changed in the Swarm: run `skep migrate import` again",
  swarm: "in the Swarm",
  "to-skep": "on its way to Skep",
  "to-swarm": "on its way back to the Swarm",
  skep: "in Skep",
  both: "in Skep, and the Swarm runs it again: scale it to 0 there, or go back",
  removed: "removed from Skep after its move",
  orphan: "held in Skep, but gone from the Swarm: remove it with `skep service rm`",
  leaving: "in Skep; the engines are leaving the Swarm",
};

export interface StatusRow {
  readonly Group: string;
  readonly Service: string;
  readonly State: State;
  readonly Description: string;
}

/** @param swarm undefined once the engines have begun to leave */
export function statusOf(
  swarm: SwarmSnapshot | undefined,
  groups: readonly Group[],
  imported: readonly MigratingService[],
): readonly StatusRow[] {
  const row = (Group: string, Service: string, State: State): StatusRow => ({
    Group,
    Service,
    State,
    Description: STATES[State],
  });
  const alone = imported.filter(
    ({ Migration }) => !swarm?.services.some(({ ID }) => ID === Migration.swarmId),
  );
  return [
    ...groups.flatMap(({ name, members }) =>
      members.map(({ service }) => {
        const runs = swarm !== undefined && liveTasksOf(swarm, service).length > 0;
        return row(name, service.Spec.Name, stateOf(service, runs, ownOf(imported, service)));
      }),
    ),
    ...alone.map(({ Name, Migration: { heading, stage } }) =>
      row("", Name, heading === "out" ? "leaving" : stage === "serving" ? "skep" : "orphan"),
    ),
  ];
}

export function ownOf(
  imported: readonly MigratingService[],
  { ID }: SwarmService,
): MigratingService | undefined {
  return imported.find(({ Migration }) => Migration.swarmId === ID);
}

function stateOf({ Spec }: SwarmService, runs: boolean, own: MigratingService | undefined): State {
  if (own === undefined) return isStopped(Spec) ? "removed" : "not-imported";
  const { heading, stage, swarmDigest } = own.Migration;
  if (heading !== undefined) return heading === "out" ? "leaving" : `to-${heading}`;
  if (stage === "held") return specDigest(Spec) === swarmDigest ? "swarm" : "changed";
  return runs ? "both" : "skep";
}

export function isSettled({ State }: StatusRow): boolean {
  return State === "skep" || State === "removed" || State === "leaving";
}

export function adviceOf(rows: readonly StatusRow[]): string {
  const has = (...states: State[]): boolean => rows.some(({ State }) => states.includes(State));
  if (has("leaving")) return "Run `skep migrate finish` again.";
  if (has("to-skep", "to-swarm")) {
    return "Unless a command still runs, continue with `skep migrate move` or `skep migrate back`.";
  }
  if (has("not-imported", "changed")) return "Next: `skep migrate import`.";
  if (has("swarm")) return "Next: `skep migrate move`.";
  return rows.every(isSettled) ? "Next: `skep migrate finish`." : "Fix what is named above.";
}

/** @param names of stacks, services or groups; none for all groups */
export function chooseGroups(groups: readonly Group[], names: readonly string[]): readonly Group[] {
  const isNamed = (group: Group, name: string): boolean =>
    group.name === name ||
    group.members.some(({ service }) => [stackOf(service), service.Spec.Name].includes(name));
  const unknown = names.find((name) => !groups.some((group) => isNamed(group, name)));
  if (unknown !== undefined) {
    const next = "`skep migrate status` lists them";
    const message = `the Swarm has no stack or service "${unknown}". ${next}`;
    throw new CliError(EXIT.notFound, message);
  }
  return groups.filter((group) => names.length === 0 || names.some((one) => isNamed(group, one)));
}
