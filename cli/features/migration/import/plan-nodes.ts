/** Gives Skep's nodes the roles, labels and availability that their engines have in the Swarm. */

import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import { LABEL_PREFIX } from "../../../../shared/domain/labels/service-labels.ts";
import type { NodeSpec } from "../../../../shared/domain/spec.ts";
import { isWindows, type Remark } from "../swarm/obstacles.ts";
import { hostnameOf } from "../swarm/snapshot.ts";
import { joined, type Plan, type Sides, type SkepNode } from "./plan.ts";

/** Managers come first, so that a demotion never meets the last manager. */
export function planNodes({ swarm, skep }: Sides): Plan {
  const rank = ({ Spec }: ApiNode): number => (Spec.Role === "manager" ? 0 : 1);
  const nodes = swarm.nodes.filter((node) => !isWindows(node));
  return joined(
    nodes
      .toSorted((a, b) => rank(a) - rank(b))
      .map((theirs) => {
        const ours = skep.nodes.find(({ swarmId }) => swarmId === theirs.ID);
        if (ours !== undefined) return planNode(theirs, ours);
        const check = "`skep migrate check`";
        const text = `is not in Skep, or does not answer. ${check} says how it joins`;
        const remark: Remark = { kind: "node", name: hostnameOf(theirs), text };
        return theirs.Status.State === "down" ? { warnings: [remark] } : { left: [remark] };
      }),
  );
}

function planNode(theirs: ApiNode, ours: SkepNode): Plan {
  const about = (text: string): Remark => ({ kind: "node", name: hostnameOf(theirs), text });
  const own = Object.entries(ours.Spec.Labels ?? {}).filter(([key]) =>
    key.startsWith(LABEL_PREFIX),
  );
  const mirrored = {
    ...theirs.Spec,
    Labels: { ...theirs.Spec.Labels, ...Object.fromEntries(own) },
  };
  const body = ours.hasTasks ? withAdditions(ours.Spec, mirrored) : mirrored;
  const [changes, withheld] = [changesOf(ours.Spec, body), changesOf(body, mirrored)];
  const warnings = [
    withheld !== "" &&
      `runs tasks of Skep that a change could end. To follow the Swarm, set by hand: ${withheld}`,
    hostnameOf(ours) !== hostnameOf(theirs) &&
      `has the name ${hostnameOf(ours)} in Skep, which constraints on node.hostname will see`,
  ];
  const request = { method: "POST", query: { version: ours.Version.Index }, body } as const;
  return {
    steps: changes === "" ? [] : [{ ...about(changes), path: `/nodes/${ours.ID}/update`, request }],
    left: [],
    warnings: warnings.filter((text) => text !== false).map(about),
  };
}

/** A user who drains a node of the Swarm after a move does not ask to end Skep's tasks there. */
function withAdditions(ours: NodeSpec, theirs: NodeSpec): NodeSpec {
  return {
    ...ours,
    ...(theirs.Role === "manager" && { Role: "manager" }),
    Labels: { ...theirs.Labels, ...ours.Labels },
  };
}

function changesOf(from: NodeSpec, to: NodeSpec): string {
  const [old, next] = [from.Labels ?? {}, to.Labels ?? {}];
  return [
    ...(from.Role === to.Role ? [] : [`role ${to.Role}`]),
    ...(from.Availability === to.Availability ? [] : [`availability ${to.Availability}`]),
    ...Object.entries(next).flatMap(([key, one]) =>
      old[key] === one ? [] : `label ${key}=${one}`,
    ),
    ...Object.keys(old).flatMap((key) => (Object.hasOwn(next, key) ? [] : `no label ${key}`)),
  ].join(", ");
}
