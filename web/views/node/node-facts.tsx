/** Lists what machine a node is. The node's view and the map's details both show it. */
import type { JSX } from "preact";
import type { LiveNode } from "../../../shared/features/live/protocol.ts";
import { formatShortBytes } from "../../../shared/util/size.ts";
import { formatCount } from "../../format.ts";
import { Fact, Facts } from "../../parts/facts.tsx";

const AVAILABILITY = {
  active: "Takes new tasks",
  pause: "Paused: keeps its tasks, takes no new ones",
  drain: "Drained: runs no tasks",
} as const;
const ROLES = {
  leader: "Manager, the leader",
  reachable: "Manager",
  unreachable: "Manager, unreachable",
} as const;

export function MachineFacts({ node }: { readonly node: LiveNode }): JSX.Element {
  const { role, reachability = "reachable", availability, cpus, memoryBytes, engine, skep } = node;
  return (
    <Facts>
      <Fact name="Role">{role === "manager" ? ROLES[reachability] : "Worker"}</Fact>
      <Fact name="Availability">{AVAILABILITY[availability]}</Fact>
      <Fact name="Size">
        {formatCount(cpus, "core")}, {formatShortBytes(memoryBytes)} of memory
      </Fact>
      <Fact name="Engine">
        {engine === "processes" ? "None: tasks run as processes" : engine || "Not known yet"}
      </Fact>
      <Fact name="Skep version">{skep || "Not known yet"}</Fact>
      <Fact name="ID">
        <code>{node.id}</code>
      </Fact>
    </Facts>
  );
}
