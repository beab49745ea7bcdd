/** Tells a person what a move, or the way back, is about to do with each service. */
import type { Migration } from "../../../../shared/domain/objects.ts";
import { isKept, mountsOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { asksForBackups } from "../../../../shared/features/volume-backups/backup-secrets.ts";
import { isLive } from "../swarm/snapshot.ts";
import { leftInSkep } from "./differences.ts";
import { type ClusterName, type Facts, type Member, nodeOf, TITLES } from "./facts.ts";
import { holdersOf, homeOf, storesOf } from "./homes.ts";
import { replicasOf, settled } from "./swarm-spec.ts";
import { homesFor, planOf } from "./to-skep.ts";
import { planBack } from "./to-swarm.ts";

export function planLines(facts: Facts, to: ClusterName): readonly string[] {
  const left = to === "swarm" ? leftInSkep(facts) : [];
  const names = [...facts.members.map(({ name }) => name), ...left];
  const width = Math.max(...names.map(({ length }) => length));
  const lines = facts.members.map((member) => {
    const plan = to === "skep" ? planOf(facts, member) : planBack(facts, member);
    return `  ${member.name.padEnd(width)}  ${fateOf(facts, member, plan, to)}${backupsOf(member, to)}`;
  });
  const stays = (name: string) =>
    `  ${name.padEnd(width)}  stays in Skep, because the Swarm can't take it back`;
  return [...lines, ...left.map(stays)];
}

function backupsOf({ skep }: Member, to: ClusterName): string {
  const hasBackups = asksForBackups(skep.spec);
  return to === "swarm" && hasBackups ? "; its volumes are then no longer backed up" : "";
}

function fateOf(facts: Facts, member: Member, { way, places }: Migration, to: ClusterName): string {
  const from = TITLES[to === "skep" ? "swarm" : "skep"];
  if (way === "overlap") return `starts in ${TITLES[to]}, and then stops in ${from}`;
  if (way === "idle" && to === "skep") {
    const found = homesFor(facts, member);
    const homes = found.map(
      ({ Name, NodeID }) => `${Name} is on ${nodeOf(facts, NodeID)?.hostname}`,
    );
    const used = facts.members.filter((one) => one.swarm.tasks.some(isLive)).flatMap(volumesOf);
    const lost = volumesOf(member).find(
      (name) => !used.includes(name) && !homeOf(facts, name) && holdersOf(facts, name).length > 1,
    );
    if (lost === undefined) return ["has no task to move", ...homes].join("; ");
    return `has no task to move, so ${lost} gets no home: give its next task a constraint`;
  }
  if (to === "swarm" && places.length === 0 && replicasOf(settled(member.swarm.spec)) === 0) {
    const homes = storesOf(member, member.skep.spec, 1).flatMap(({ name }) => {
      const home = homeOf(facts, name);
      return home ? `${home.Name} is on ${home.Node}, so give its next task a constraint` : [];
    });
    if (homes.length > 0) return ["starts no task in the Swarm", ...homes].join("; ");
  }
  if (way === "idle") return "has no task to move";
  const hosts = new Set(places.map(({ nodeId }) => nodeOf(facts, nodeId)?.hostname ?? nodeId));
  const kept = new Set(places.flatMap(({ volumes }) => volumes.map(({ target }) => target)));
  const where = hosts.size === 0 ? "" : ` on ${[...hosts].sort().join(", ")}`;
  const data =
    kept.size === 0 ? "" : `, with its anonymous volume at ${[...kept].join(" and at ")}`;
  return `stops in ${from}, and then starts in ${TITLES[to]}${where}${data}`;
}

function volumesOf({ skep }: Member): readonly string[] {
  return mountsOf(skep.spec).flatMap((mount) =>
    mount.Type === "volume" && mount.Source && !isKept(mount) ? mount.Source : [],
  );
}
