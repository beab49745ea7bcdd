/**
 * A node that stands in for a lost one meets the constraints that the lost one met. So services,
 * and the files that they are deployed from, work unchanged on a recovered cluster. A label of the
 * node, `skep.replaces.HOSTNAME`, holds what constraints can ask of the lost one.
 */
import { cached } from "../../util/cached.ts";
import { choice, conform, map, object, string, type TypeOf } from "../../util/document.ts";
import { ClusterError } from "../../util/errors.ts";
import type { NodeId } from "../../util/ids.ts";
import type { Node } from "../objects.ts";
import type { Labels } from "../spec.ts";
import { hostnameOf } from "./hostname.ts";

export const STAND_IN_PREFIX = "skep.replaces.";

type Traits = Pick<Node, "id" | "spec" | "role" | "status" | "description">;

const PREDECESSOR = object({
  ID: string,
  Role: choice("worker", "manager"),
  Addr: string,
  Labels: map(string),
  EngineLabels: map(string),
});

type Predecessor = TypeOf<typeof PREDECESSOR> & { readonly hostname: string };

const NONE: readonly never[] = [];
const known: WeakMap<Labels, readonly Predecessor[]> = new WeakMap();

/** Returns the labels of a node that stands in for this one, and for those that this one stood in for. */
export function standInLabels(lost: Traits, role: Node["role"]): Labels {
  const labels = Object.entries(lost.spec.Labels ?? {});
  const isInherited = ([name]: readonly [string, string]): boolean =>
    name.startsWith(STAND_IN_PREFIX);
  const traits = {
    ID: lost.id,
    Role: role,
    Addr: lost.status.addr,
    Labels: Object.fromEntries(labels.filter((label) => !isInherited(label))),
    EngineLabels: lost.description?.engineLabels ?? {},
  };
  return {
    ...Object.fromEntries(labels.filter(isInherited)),
    [`${STAND_IN_PREFIX}${hostnameOf(lost)}`]: JSON.stringify(traits),
  };
}

/** The platform stays the node's own, because that decides which images can run. */
export function predecessorsOf(node: Traits): readonly Traits[] {
  const { Labels: labels } = node.spec;
  const all = labels === undefined ? NONE : cached(known, labels, () => parseLabels(labels));
  if (all.length === 0) return NONE;
  return all.map(
    ({ hostname, ID = "", Role = "worker", Addr = "", Labels = {}, EngineLabels }) => ({
      id: ID as NodeId,
      role: Role,
      spec: { Labels },
      status: { ...node.status, addr: Addr },
      ...(node.description && {
        description: { ...node.description, hostname, engineLabels: EngineLabels ?? {} },
      }),
    }),
  );
}

/** Anybody may edit a node's labels. One that is faulty counts like any other label. */
function parseLabels(labels: Labels): readonly Predecessor[] {
  return Object.entries(labels).flatMap(([name, value]) => {
    if (!name.startsWith(STAND_IN_PREFIX)) return [];
    try {
      const traits = conform(JSON.parse(value), PREDECESSOR, "");
      return { ...traits, hostname: name.slice(STAND_IN_PREFIX.length) };
    } catch (error) {
      if (error instanceof SyntaxError || error instanceof ClusterError) return [];
      throw error;
    }
  });
}
