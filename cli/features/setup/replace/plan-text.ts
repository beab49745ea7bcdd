/** Words the plan of a replacement. */

import { isPublicAddress } from "../../../../shared/domain/network/public-address.ts";
import { STAND_IN_PREFIX } from "../../../../shared/domain/nodes/stand-in.ts";
import { shortSnapshotId } from "../../../../shared/features/volume-backups/backups-topic.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../../shared/util/size.ts";
import { isDown, isManager, nameOf } from "../nodes.ts";
import type { MachinePlan } from "../plan/plan.ts";
import { type ClusterFacts, homesOn, isFolder } from "../retire/facts.ts";
import type { LeftData } from "../retire/left-data.ts";
import { bullets } from "../retire/plan.ts";
import { anchorOf, groupsOf, titleOf, type VolumeStep } from "./lost-data.ts";
import type { Inheritance } from "./place.ts";

/** What becomes of the old node's data. */
export interface DataPlan {
  /** No flag overrides these. */
  readonly obstacles: readonly string[];
  readonly left: readonly LeftData[];
  /** Only for a node that is down. The volumes of any other are moved. */
  readonly steps: readonly VolumeStep[];
}

export interface Replacement extends DataPlan {
  readonly facts: ClusterFacts;
  readonly machine: Pick<MachinePlan, "login" | "ip" | "entry"> & { readonly name: string };
  readonly inheritance: Inheritance;
  /** The names of docker's contexts that lead to the old node. */
  readonly contexts: readonly string[];
}

export function replacementText(plan: Replacement): string {
  const { facts, machine, left, contexts } = plan;
  const [old, isLost] = [nameOf(facts.node), isDown(facts.node)];
  const demotion = isManager(facts.node) ? [`Demote ${old}.`] : [];
  const data = isLost ? groupsOf(plan.steps).flatMap((one) => groupText(plan, one)) : moves(plan);
  // A context may leave a lost manager as soon as that is demoted (../../../connection).
  const isNext = !isLost && plan.inheritance.spec.Role === "manager";
  const next = isNext ? machine.login : "another manager";
  const steps = [
    ...(isLost ? demotion : []),
    ...entryText(plan),
    ...data,
    ...(isLost ? [] : [`Drain ${old}, and wait for its services on the other nodes.`, ...demotion]),
    ...contexts.map((name) => `Point the context "${name}" at ${next}.`),
    `Remove ${old} from the cluster${isLost ? ", and wait for its services" : ""}.`,
  ];
  const waiting = plan.steps.flatMap(leftText);
  const heading = isLost ? "This loses:" : "Left behind:";
  const caution = `${old} is down. Continue only if it is off for good: if it is only cut off, its tasks still run.`;
  const lines = [
    escapedLine(`To replace ${old} with ${machine.name}, Skep will:`),
    ...steps.map((step, at) => `  ${at + 1}. ${escapedLine(step)}`),
    ...(left.length > 0 ? [heading, ...bullets(left.map(({ text }) => text))] : []),
    ...(waiting.length > 0 ? ["Left for you to do:", ...bullets(waiting)] : []),
    ...[...edgeText(plan), ...(isLost ? [caution] : [])].map(escapedLine),
  ];
  return `${lines.join("\n")}\n`;
}

function entryText({ facts, machine, inheritance }: Replacement): readonly string[] {
  const { labels, pinned, spec } = inheritance;
  const old = nameOf(facts.node);
  const pairs = Object.entries(labels).map(([key, value]) =>
    key.startsWith(STAND_IN_PREFIX) ? key : `${key}=${spec.Labels?.[key] ?? value}`,
  );
  const { Role, Availability = "active" } = spec;
  const traits = [
    ...(pairs.length > 0 ? [`the label${pairs.length > 1 ? "s" : ""} ${pairs.join(", ")}`] : []),
    ...(Availability === "active" ? [] : [`the availability ${Availability}`]),
  ];
  const entry = machine.entry === "join" ? `Join ${machine.name} as` : `Make ${machine.name}`;
  const standIn = `Let ${machine.name} meet the constraints that ${old} met, for ${pinned.join(", ")}`;
  return [
    `${entry} a ${Role}${traits.length > 0 ? `, with ${traits.join(" and ")}` : ""}.`,
    ...(pinned.length > 0 ? [`${standIn} (the label ${STAND_IN_PREFIX}${old}).`] : []),
  ];
}

function moves({ facts, machine }: Replacement): readonly string[] {
  return homesOn(facts)
    .filter((volume) => !isFolder(volume))
    .map(({ Name, Services }) => {
      const stop = Services.length > 0 ? `, with a short stop of ${Services.join(", ")}` : "";
      return `Move volume ${Name} to ${machine.name}${stop}.`;
    });
}

function groupText({ facts, machine }: Replacement, group: readonly VolumeStep[]): string[] {
  const target = anchorOf(facts, group)?.Node ?? machine.name;
  return group.flatMap((step) => stepText(step, target) ?? []);
}

function stepText(step: VolumeStep, target: string): string | undefined {
  const title = titleOf(step.volume);
  const { Moving } = step.volume;
  if (Moving) return `Wait for ${title}, which is on its way to ${Moving.To}.`;
  switch (step.kind) {
    case "refill":
      return `Start with an empty ${title}, which the other replicas fill.`;
    case "abandon":
      return `Continue without the data of ${title}.`;
    case "use":
      return `Use the copy of ${title} on ${step.copy.Node}.`;
    case "restore": {
      const { ID, Bytes } = step.snapshot;
      return `Restore ${title} (${formatBytes(Bytes)}) on ${target}, from snapshot ${shortSnapshotId(ID)}.`;
    }
    case "leave":
    case "obstacle":
      return undefined;
  }
}

export function leftText(step: VolumeStep): readonly string[] {
  if (step.kind !== "leave") return [];
  const { Services } = step.volume;
  const waits = Services.length > 0 ? `, so ${Services.join(", ")} will wait` : "";
  return [`The ${titleOf(step.volume)} stays in its backup${waits}: ${step.why}.`];
}

function edgeText({ facts, machine }: Replacement): readonly string[] {
  const edge = facts.http.Edges.find(({ NodeID }) => NodeID === facts.node.ID);
  if (edge === undefined || edge.Addr === machine.ip || facts.http.Routes.length === 0) return [];
  const change = isPublicAddress(edge.Addr)
    ? `${edge.Addr} with ${machine.ip}`
    : `its public address with that of ${machine.name}`;
  return [`${nameOf(facts.node)} is an edge. In your sites' DNS records, replace ${change}.`];
}
