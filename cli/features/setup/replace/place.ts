/** Decides what a new node takes over from the old one: its role, its labels and its constraints. */

import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import { queuedRebootOf, REBOOT_LABEL } from "../../../../shared/domain/nodes/node-reboot.ts";
import { standInLabels } from "../../../../shared/domain/nodes/stand-in.ts";
import type { Labels, NodeSpec } from "../../../../shared/domain/spec.ts";
import { nodeFrom } from "../../../../shared/domain/specs/api-node.ts";
import { nodeMeets } from "../../../../shared/domain/specs/constraint.ts";
import { isReady, nameOf } from "../nodes.ts";
import { type ClusterFacts, homesOn, tasksOn } from "../retire/facts.ts";

/**
 * A label of the old node, like `manager,active`. The command demotes and drains that node, so a
 * second run needs the label to know what it was.
 */
const PLACE_LABEL = "skep.being-replaced";

export type Place = Required<Pick<NodeSpec, "Role" | "Availability">>;

/** What constraints can ask of the new machine. */
export type Successor = Parameters<typeof nodeFrom>[0];

export function isBeingReplaced({ Spec }: ApiNode): boolean {
  return Spec.Labels?.[PLACE_LABEL] !== undefined;
}

/** Two nodes have one name after a machine was installed again. Returns the old one, if that is clear. */
export function oldNamesake(nodes: readonly ApiNode[], name: string): ApiNode | undefined {
  const named = nodes.filter((node) => nameOf(node) === name);
  const choices = [named.filter(isBeingReplaced), named.filter((node) => !isReady(node))];
  return named.length > 1 ? choices.find(({ length }) => length === 1)?.[0] : undefined;
}

const MIN_ID_PREFIX = 6;

/**
 * The managers also find a node by the beginning of its id. After the removal of `a`, a second run
 * must not replace a healthy node whose id begins with that letter.
 */
export function isMeant(node: ApiNode, name: string): boolean {
  const isByChance = name.length < MIN_ID_PREFIX && node.ID.startsWith(name);
  return !isByChance || nameOf(node) === name || isBeingReplaced(node);
}

/** A node that has had tasks or data was drained for its trouble. Any other is meant to stay idle. */
export function placeOf(facts: ClusterFacts): Place {
  const { Spec } = facts.node;
  const [role, recorded] = Spec.Labels?.[PLACE_LABEL]?.split(",") ?? [];
  const isIdle = tasksOn(facts).length === 0 && homesOn(facts).length === 0;
  const own = queuedRebootOf(Spec)?.availability ?? Spec.Availability;
  const availability = recorded ?? (isIdle ? own : "active");
  return {
    Role: role === "manager" || Spec.Role === "manager" ? "manager" : "worker",
    Availability: availability === "drain" || availability === "pause" ? availability : "active",
  };
}

export function withPlace(spec: NodeSpec, { Role, Availability }: Place): NodeSpec {
  return { ...spec, Labels: { ...spec.Labels, [PLACE_LABEL]: `${Role},${Availability}` } };
}

export interface Inheritance {
  /** The old node's own labels. */
  readonly labels: Labels;
  /** The services whose constraints name the old node, such as by its hostname. */
  readonly pinned: readonly string[];
  /** The new node's. */
  readonly spec: NodeSpec;
}

/** A node that was in the cluster before keeps the values of its own labels, and is never demoted. */
export function inherit(facts: ClusterFacts, place: Place, successor: Successor): Inheritance {
  const {
    [REBOOT_LABEL]: _reboot,
    [PLACE_LABEL]: _place,
    ...labels
  } = facts.node.Spec.Labels ?? {};
  const old = nodeFrom({ ...facts.node, Spec: { Role: place.Role, Labels: labels } });
  const isManager = place.Role === "manager" || successor.Spec.Role === "manager";
  const plain: NodeSpec = {
    ...successor.Spec,
    Role: isManager ? "manager" : "worker",
    ...(place.Availability !== "active" && { Availability: place.Availability }),
    Labels: { ...labels, ...successor.Spec.Labels },
  };
  const standIn = { ...plain, Labels: { ...standInLabels(old, place.Role), ...plain.Labels } };
  const pinned = facts.services.flatMap(({ Spec: { Name = "", TaskTemplate } }) => {
    const constraints = TaskTemplate?.Placement?.Constraints;
    const meets = (Spec: NodeSpec): boolean =>
      nodeMeets(constraints, nodeFrom({ ...successor, Spec }));
    return !meets(plain) && meets(standIn) ? Name : [];
  });
  return { labels, pinned, spec: pinned.length > 0 ? standIn : plain };
}
