/** Tells a person what a move, or the way back, is about to do with each service. */
import type { Migration } from "../../../shared/domain/objects.ts";
import { isKept, mountsOf } from "../../../shared/migration/kept-mounts.ts";
import { isLive } from "../swarm/snapshot.ts";
import { type ClusterName, type Facts, type Member, nodeOf, TITLES } from "./facts.ts";
import { planOf } from "./to-skep.ts";
import { planBack } from "./to-swarm.ts";

export function planLines(facts: Facts, to: ClusterName): readonly string[] {
  const width = Math.max(...facts.members.map(({ name }) => name.length));
  return facts.members.map((member) => {
    const plan = to === "skep" ? planOf(facts, member) : planBack(facts, member);
    return `  ${member.name.padEnd(width)}  ${fateOf(facts, member, plan, to)}`;
  });
}

function fateOf(facts: Facts, member: Member, { way, places }: Migration, to: ClusterName): string {
  const from = TITLES[to === "skep" ? "swarm" : "skep"];
  if (way === "overlap") return `starts in ${TITLES[to]}, and then stops in ${from}`;
  if (way === "idle") {
    const used = facts.members.filter((one) => one.swarm.tasks.some(isLive)).flatMap(volumesOf);
    const volume = volumesOf(member).find((name) => !used.includes(name));
    if (volume === undefined || to === "swarm") return "has no task to move";
    return `has no task to move, so ${volume} gets no home: give its next task a constraint`;
  }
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
