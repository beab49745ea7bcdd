/** Says which ports the machines need, and whose fault it is if one is closed. */
import { DEFAULT_DATA_PATH } from "../../../../shared/domain/network/beside-swarm.ts";
import { CONTROL_PORT } from "../../../../shared/domain/nodes/default-ports.ts";
import type { Facts } from "../survey/facts.ts";
import type { ClusterFacts, Probe } from "../survey/survey.ts";

/** Each like "2377/tcp". */
export interface Ports {
  readonly control: string;
  readonly raft: string;
  readonly all: readonly string[];
}

export function portsOf({ raftPort, wireguardPort }: Facts, cluster?: ClusterFacts): Ports {
  const [control, raft] = [`${CONTROL_PORT}/tcp`, `${raftPort}/tcp`];
  const udp = [cluster?.dataPathPort ?? DEFAULT_DATA_PATH.port, wireguardPort, wireguardPort + 1];
  return { control, raft, all: [control, raft, ...udp.map((port) => `${port}/udp`)] };
}

export interface Peer {
  readonly login: string;
  readonly ip: string;
  readonly isManager: boolean;
  readonly ports: Ports;
}

/** Returns a cause and a fix for each new machine that has a closed port, by its login. */
export function closedPorts(
  peers: readonly Peer[],
  probes: readonly Probe[],
): ReadonlyMap<string, string> {
  const byLogin = new Map(peers.map((peer) => [peer.login, peer]));
  const needed = probes.filter(({ from, member, to, ip, port }) => {
    const [sender, receiver] = [member ?? byLogin.get(from), byLogin.get(to)];
    if (sender === undefined || to === "") return sender !== undefined;
    if (receiver?.ip !== ip) return false;
    if (port === receiver.ports.raft) return receiver.isManager && sender.isManager;
    return port !== receiver.ports.control || receiver.isManager;
  });
  // A machine that reaches nobody, while others reach each other, has the firewall itself.
  const isSendersFault = ({ from, member, to, port }: Probe): boolean => {
    if (to === "" || member !== undefined) return to === "";
    const same = needed.filter((one) => one.port === port);
    if (same.some((one) => one.from === from && one.isOpen)) return false;
    return same.some((one) => one.to === to && one.isOpen);
  };
  const closed = needed.filter(({ isOpen }) => !isOpen);
  const reasons = peers.flatMap(({ login, ip }) => {
    const inward = closed.filter((one) => one.to === login && !isSendersFault(one));
    const outward = closed.filter((one) => one.from === login && isSendersFault(one));
    const causes = [
      inward.length > 0 &&
        `${listOf(inward, "from")} cannot reach ${listOf(inward, "port")} at its address ${ip}`,
      outward.length > 0 &&
        `it cannot reach ${listOf(outward, "port")} at ${listOf(outward, "ip")}`,
    ].filter(Boolean);
    const fix = "Open the ports in the firewalls of the machines and of their provider";
    const reason = `${causes.join(", and ")}. ${fix}, or choose another network with --network`;
    return causes.length === 0 ? [] : [[login, reason] as const];
  });
  return new Map(reasons);
}

function listOf(probes: readonly Probe[], field: "from" | "port" | "ip"): string {
  return [...new Set(probes.map((probe) => probe[field]))].join(", ");
}
