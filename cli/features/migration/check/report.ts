/** Puts together what `skep migrate check` says. `--json` prints the report as it is. */
import type { ConnectedNode } from "../nodes-driver.ts";
import type { Choice } from "../swarm/choice.ts";
import { groupsOf } from "../swarm/groups.ts";
import { obstaclesOf, type Remark } from "../swarm/obstacles.ts";
import type { HiddenRead } from "../swarm/raft/raft-driver.ts";
import { hostnameOf, type SwarmService, type SwarmSnapshot, stackOf } from "../swarm/snapshot.ts";
import { readingWarnings, secretDataOf, unreadSecret } from "../swarm/unread.ts";
import { cautionsOf } from "./cautions.ts";
import { addressOf, type SideBySide, sideBySide } from "./side-by-side.ts";

export interface CheckFacts {
  readonly swarm: SwarmSnapshot;
  readonly hidden: HiddenRead;
  /** Empty while no cluster of Skep answers. */
  readonly skepNodes: readonly ConnectedNode[];
  readonly hostSubnets: readonly string[];
  /** True if this machine lacks `wg`. Once skepd runs here, its word counts. */
  readonly lacksWg?: boolean;
}

interface NodeRow {
  readonly hostname: string;
  readonly address: string;
  readonly role: string;
  readonly availability: string;
  readonly state: string;
  readonly engine: string;
  readonly inSkep: boolean;
}

export interface ServiceRow extends Pick<Choice, "way" | "reasons" | "gap"> {
  readonly name: string;
}

export interface GroupRow {
  readonly name: string;
  readonly networks: readonly string[];
  /** False while one of its services has an obstacle, or a secret that could not be read. */
  readonly canMove: boolean;
  readonly services: readonly ServiceRow[];
}

export interface CheckReport {
  readonly nodes: readonly NodeRow[];
  readonly stacks: readonly { readonly name: string; readonly services: readonly string[] }[];
  readonly secrets: { readonly total: number; readonly readable: number };
  readonly registryLogins: number;
  readonly groups: readonly GroupRow[];
  readonly obstacles: readonly Remark[];
  readonly cautions: readonly Remark[];
  readonly sideBySide: SideBySide;
}

function encryptionObstacles({ swarm, skepNodes, lacksWg }: CheckFacts): readonly Remark[] {
  const lacking = swarm.nodes.filter(({ ID }) => {
    const told = skepNodes.find(({ swarmId }) => swarmId === ID)?.hasWireGuard;
    return told === false || (told === undefined && lacksWg && ID === swarm.manager.nodeId);
  });
  if (lacking.length === 0) return [];
  const text =
    `is encrypted, and WireGuard is missing on ${lacking.map(hostnameOf).join(", ")}. Install ` +
    "wireguard-tools there, and wireguard-go if the kernel has no WireGuard. Then restart skepd";
  return swarm.networks
    .filter(({ Ingress, Options }) => Ingress !== true && Object.hasOwn(Options ?? {}, "encrypted"))
    .map(({ Name }) => ({ kind: "network", name: Name, text }));
}

export function reportOf(facts: CheckFacts): CheckReport {
  const { swarm, hidden, skepNodes, hostSubnets } = facts;
  const unencryptable = encryptionObstacles(facts);
  const unread = swarm.secrets.filter((secret) => secretDataOf(hidden, secret) === undefined);
  const obstacles = [...obstaclesOf(swarm), ...unencryptable, ...unread.map(unreadSecret)];
  const stays = ({ Spec }: SwarmService): boolean =>
    obstacles.some(({ kind, name }) => kind === "service" && name === Spec.Name) ||
    (Spec.TaskTemplate?.ContainerSpec?.Secrets ?? []).some(({ SecretID }) =>
      unread.some(({ ID }) => ID === SecretID),
    );
  const stacks = [...Map.groupBy(swarm.services, (service) => stackOf(service) ?? "")];
  return {
    nodes: swarm.nodes.map((node) => ({
      hostname: hostnameOf(node),
      address: addressOf(node),
      role: node.Spec.Role ?? "",
      availability: node.Spec.Availability ?? "",
      state: node.Status.State,
      engine: node.Description?.Engine?.EngineVersion ?? "",
      inSkep: skepNodes.some(({ swarmId }) => swarmId === node.ID),
    })),
    stacks: stacks
      .filter(([name]) => name !== "")
      .map(([name, services]) => ({ name, services: services.map(({ Spec }) => Spec.Name) })),
    secrets: { total: swarm.secrets.length, readable: swarm.secrets.length - unread.length },
    registryLogins: [...hidden.logins.values()].filter((login) => login !== "").length,
    groups: groupsOf(swarm).map(({ name, networks, members }) => ({
      name,
      networks: networks.map(({ Name }) => Name),
      canMove:
        !members.some(({ service }) => stays(service)) &&
        !networks.some(({ Name }) => unencryptable.some((one) => one.name === Name)),
      services: members.map(({ service, way, reasons, gap }) => {
        return { name: service.Spec.Name, way, reasons, gap };
      }),
    })),
    obstacles,
    cautions: [...readingWarnings(swarm, hidden), ...cautionsOf(swarm)],
    sideBySide: sideBySide(swarm, hostSubnets),
  };
}
