/** Chooses the ports and addresses with which Skep runs beside a Swarm, and words the commands. */

import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import {
  DEFAULT_DATA_PATH,
  findOverlaps,
  flagsOf,
} from "../../../../shared/domain/network/beside-swarm.ts";
import { CONTROL_PORT, RAFT_PORT } from "../../../../shared/domain/nodes/default-ports.ts";
import { joinHostPort } from "../../../../shared/util/host-port.ts";
import { poolsOf } from "../swarm/network-spec.ts";
import type { SwarmSnapshot } from "../swarm/snapshot.ts";

export interface SideBySide {
  /** For /etc/skep/skepd.json on every node. */
  readonly settings: Readonly<Record<string, number>>;
  /** For the manager that was asked. */
  readonly init: string;
  /** For every other node. */
  readonly join: string;
  readonly ports: readonly { readonly port: string; readonly between: string }[];
}

/** @param hostSubnets those of this machine's devices */
export function sideBySide(swarm: SwarmSnapshot, hostSubnets: readonly string[]): SideBySide {
  const { cluster, nodes, services, manager } = swarm;
  const published = services.flatMap(({ Endpoint }) => Endpoint?.Ports ?? []);
  const addresses = nodes.map(addressOf).map((one) => `${one}/${one.includes(":") ? 128 : 32}`);
  const managers = nodes.flatMap(({ ManagerStatus }) => ManagerStatus?.Addr ?? []);
  const theirs = {
    controlPorts: managers.map((address) => Number(address.split(":").at(-1))),
    dataPathPort: cluster.DataPathPort || DEFAULT_DATA_PATH.port,
    subnets: [...poolsOf(swarm), ...swarm.engineSubnets],
    hostPorts: published.flatMap(({ PublishedPort }) => PublishedPort ?? []),
    hostSubnets: [...hostSubnets, ...addresses],
  };
  // By default, WireGuard has the number of Raft's port, in UDP.
  const defaults = { listenPort: CONTROL_PORT, raftPort: RAFT_PORT, wireguardPort: RAFT_PORT };
  const node = { swarm: theirs, listenHost: "0.0.0.0", ...defaults };
  const overlaps = findOverlaps(node, DEFAULT_DATA_PATH);
  const all = overlaps.map(({ flags }) => flags).join(" ");
  const portOf = (flag: string, otherwise: number): number =>
    Number(new RegExp(`--${flag} (?:\\S+:)?(\\d+)`).exec(all)?.[1] ?? otherwise);
  const control = portOf("listen-addr", CONTROL_PORT);
  const [raft, tunnel] = [portOf("raft-port", RAFT_PORT), portOf("wireguard-port", RAFT_PORT)];
  const own = nodes.filter(({ ID }) => ID === manager.nodeId).map(addressOf)[0] ?? "ADDRESS";
  const listen = flagsOf(overlaps, "node");
  const isEncrypted = swarm.networks.some(({ Options = {} }) => "encrypted" in Options);
  const words = (...parts: readonly (string | false | undefined)[]): string =>
    parts.filter(Boolean).join(" ");
  return {
    settings: { "raft-port": raft, "wireguard-port": tunnel },
    init: words(
      `skep init --advertise-addr ${own}`,
      listen,
      flagsOf(overlaps, "cluster"),
      cluster.Spec.EncryptionConfig?.AutoLockManagers && "--autolock",
    ),
    join: words("skep join --token TOKEN", listen, joinHostPort(own, control)),
    ports: [
      { port: `${control}/tcp`, between: "from all nodes to the managers" },
      { port: `${raft}/tcp`, between: "between the managers" },
      {
        port: `${portOf("data-path-port", DEFAULT_DATA_PATH.port)}/udp`,
        between: "between all nodes",
      },
      ...(isEncrypted ? [tunnel, tunnel + 1] : []).map((port) => ({
        port: `${port}/udp`,
        between: "between all nodes, for encrypted networks",
      })),
    ],
  };
}

/** A manager's `Status.Addr` may be 0.0.0.0 or a loopback address. */
export function addressOf({ ManagerStatus, Status }: ApiNode): string {
  return ManagerStatus?.Addr.replace(/:\d+$/, "").replace(/[[\]]/g, "") ?? Status.Addr ?? "";
}
