/**
 * Starts a stopped service in the Swarm with each slot on the node that has its data. A Swarm knows
 * no such rule. For one node a constraint does it. For several, the service grows by one replica at
 * a time, while all nodes but that slot's are paused.
 */

import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import type { NodeSpec, ServiceSpec } from "../../../../shared/domain/spec.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { type Facts, type Member, nodeOf, wantedTasks, wayOf } from "./facts.ts";
import { withKeptVolumes } from "./kept-volumes.ts";
import { onlyNodeOf } from "./places.ts";
import { type Step, updated, type Write, writing } from "./steps.ts";
import { constraintsOf, isNoted, isStopped, replicasOf, settled, started } from "./swarm-spec.ts";

/** It is set in the same update as the pause, so any later run can end the pause. */
const PAUSED_LABEL = "skep.migrate.paused";

/** @param swarmId undefined to end all pauses that a run has begun */
export function pauseAllBut(facts: Facts, swarmId: string | undefined): Step | undefined {
  const writes = facts.swarmNodes.flatMap(({ ID: id, Version, Spec }): Write[] => {
    const { [PAUSED_LABEL]: mark, ...Labels } = Spec.Labels ?? {};
    const write = (spec: NodeSpec): Write[] => [
      { kind: "swarmNode", id, version: Version.Index, spec: { ...Spec, ...spec } },
    ];
    if (swarmId !== undefined && id !== swarmId) {
      if (Spec.Availability !== "active") return [];
      return write({ Availability: "pause", Labels: { ...Labels, [PAUSED_LABEL]: "true" } });
    }
    if (mark === undefined) return [];
    return write({ Labels, ...(Spec.Availability === "pause" && { Availability: "active" }) });
  });
  return writing(writes);
}

/** True if the node takes new tasks, or will once a run has ended its pause. */
export function isOpen({ Spec }: ApiNode): boolean {
  const isOurs = Spec.Availability === "pause" && Spec.Labels?.[PAUSED_LABEL] !== undefined;
  return isOurs || Spec.Availability === "active";
}

function isPinned(member: Member): boolean {
  return wayOf(member) === "restart" && member.swarm.spec.Mode?.Replicated !== undefined;
}

/** True if the member's slots lie on several nodes. */
export function isSpread(member: Member): boolean {
  const { places } = member.migration;
  return isPinned(member) && places.length > 1 && onlyNodeOf(places) === undefined;
}

/** @param replicas undefined for all of them */
export function startedSpec(facts: Facts, member: Member, replicas?: number): ServiceSpec {
  const { places } = member.migration;
  const swarmIdOf = (id: string): string => {
    const swarmId = nodeOf(facts, id)?.swarmId;
    if (swarmId !== undefined) return swarmId;
    throw new CliError(EXIT.failed, `${member.name} needs node ${id}, which is not in the Swarm`);
  };
  if (wayOf(member) !== "restart") return started(member.swarm.spec);
  const only = isPinned(member) ? onlyNodeOf(places) : undefined;
  const spec = withKeptVolumes(member.swarm.spec, places, swarmIdOf);
  return started(spec, replicas, only && swarmIdOf(only));
}

/** True until each slot of a spread member has a task on a node. */
export function isGrowing(member: Member): boolean {
  const { spec } = member.swarm;
  if (!isSpread(member) || !isNoted(spec)) return false;
  return isStopped(spec) || placedSlots(member).size < replicasOf(settled(spec));
}

/** True if the Swarm has yet to start one of the member's slots on its data. */
export function awaitsStart(member: Member): boolean {
  return wayOf(member) === "restart" && (isStopped(member.swarm.spec) || isGrowing(member));
}

/** The Swarm keeps a slot's ended tasks from before its stop. */
function placedSlots({ swarm }: Member): ReadonlySet<number | undefined> {
  return new Set(wantedTasks(swarm).flatMap(({ Slot, NodeID }) => (NodeID ? [Slot] : [])));
}

export function growBySlot(facts: Facts, member: Member): Step | undefined {
  const replicas = replicasOf(member.swarm.spec);
  const hasNode = placedSlots(member).has(replicas);
  const slot = replicas === 0 || hasNode ? replicas + 1 : replicas;
  const node = nodeOf(facts, member.migration.places.find((one) => one.slot === slot)?.nodeId);
  const text = `${member.name}.${slot} on ${node?.hostname ?? "any node"} in the Swarm`;
  const pauses = pauseAllBut(facts, node?.swarmId);
  if (pauses !== undefined) return pauses;
  if (slot === replicas || slot > replicasOf(settled(member.swarm.spec))) {
    return { kind: "wait", key: text, text };
  }
  return writing([updated(member, startedSpec(facts, member, slot))], `starting ${text}`);
}

/** The Swarm replaces a failed task on any node, and so does a deploy or a scale after the move. */
export function strayOf(facts: Facts, member: Member): string | undefined {
  const { name, swarm, migration } = member;
  if (wayOf(member) === "restart" && migration.stage === "serving") {
    return isStopped(swarm.spec) ? undefined : `the Swarm has started ${name} again`;
  }
  if (!isPinned(member) || !isNoted(swarm.spec)) return undefined;
  const only = nodeOf(facts, onlyNodeOf(migration.places));
  if (only?.swarmId && !constraintsOf(swarm.spec).includes(`node.id==${only.swarmId}`)) {
    return `the Swarm does not keep ${name} on ${only.hostname}, where its data are`;
  }
  for (const { Slot, NodeID } of wantedTasks(swarm)) {
    const home = nodeOf(facts, migration.places.find(({ slot }) => slot === Slot)?.nodeId);
    const node = nodeOf(facts, NodeID);
    if (home === undefined || node === undefined || home === node) continue;
    return `the Swarm has put ${name}.${Slot} on ${node.hostname}, but its data are on ${home.hostname}`;
  }
  return undefined;
}
