/** Turns facts about this node's networks into findings in words. */

import type { Finding } from "../../../shared/domain/api/node-reports.ts";
import type { NetworkDiagnosis } from "../network.ts";
import { type Link, misfitOf } from "../packet-sizes.ts";
import { type AskedFact, containerFindings } from "./containers.ts";
import { type SwarmFacts, swarmFinding } from "./docker-swarm.ts";
import { type EncryptionFacts, encryptionFindings } from "./encryption.ts";
import { foundBy, ok, problem, warning } from "./finding.ts";

export interface ProbeFact {
  readonly network: string;
  readonly address: string;
  readonly bytes: number;
  /** True on the ingress network, which all nodes are on. */
  readonly mayRefuse?: boolean;
  /** Undefined: no answer. */
  readonly ms: number | undefined;
}

export interface NetworkFact {
  readonly name: string;
  readonly bridge: string;
  readonly hasBridge: boolean;
  readonly vxlan: string;
  readonly hasVxlan: boolean;
  readonly mtu: number;
  /** Effective value on the bridge: 0 off, 1 strict, 2 loose. */
  readonly rpFilter: number;
  readonly encrypted: boolean;
}

export interface KernelFacts {
  readonly vxlan: string;
  readonly nft: string;
  /** Why nftables can't filter bridged packets; empty if it can, or if nft doesn't work at all. */
  readonly nftBridge: string;
  readonly ipForward: boolean;
  readonly bridgeFilter: boolean;
  readonly underlay: { readonly device: string; readonly mtu: number } | undefined;
  readonly networks: readonly NetworkFact[];
  /** Foreign chains with a DROP policy on the input hook. */
  readonly dropping: readonly string[];
  /** The same on the forward hook. */
  readonly blocking: readonly string[];
}

export interface DoctorFacts extends Required<Omit<NetworkDiagnosis, "encryption" | "containers">> {
  readonly runtime: string;
  readonly nodeAddr: string;
  /** Set while an address of this node is gone. */
  readonly addressProblem?: string;
  /** Set if the engine is in a Docker Swarm; a text says why the engine can't tell. */
  readonly swarm?: SwarmFacts | string | undefined;
  readonly dataPathPort: number;
  readonly kernel: KernelFacts | undefined;
  readonly managers: readonly { readonly addr: string; readonly reason: string }[];
  readonly peers: readonly {
    readonly name: string;
    readonly addr: string;
    readonly probes: readonly ProbeFact[];
    /** False: it has no ready task on this node's networks, is no site's edge, and may be down. */
    readonly serves?: boolean;
  }[];
  readonly asked: readonly AskedFact[];
  readonly encryption: EncryptionFacts | undefined;
}

/** @param ofCapabilities are the findings of the node's capabilities */
export function findingsOf(
  facts: DoctorFacts,
  ofCapabilities: readonly Finding[] = [],
): readonly Finding[] {
  const { addressProblem = "", swarm } = facts;
  return [
    ...foundBy([
      addressProblem !== "" && problem("address", addressProblem),
      swarm !== undefined && swarmFinding(swarm),
    ]),
    ...clusterFindings(facts, ofCapabilities),
  ];
}

function clusterFindings(
  facts: DoctorFacts,
  ofCapabilities: readonly Finding[],
): readonly Finding[] {
  if (facts.lacking !== "") {
    return [
      problem("node", `cluster networks are unavailable on this node: ${facts.lacking}`),
      ...facts.managers.map(managerFinding),
      ...ofCapabilities,
    ];
  }
  const { kernel, failing, encryption } = facts;
  return [
    ...(kernel === undefined ? [] : kernelFindings(facts, kernel)),
    ...foundBy([
      failing !== "" && problem("node", `the managers' network state is not applied: ${failing}`),
    ]),
    ...facts.failed.map(({ row, why }) => problem(row, why)),
    ...facts.leftOut.map(({ row, why }) => warning(row, `skipped on this node: ${why}`)),
    ...facts.managers.map(managerFinding),
    ...facts.peers.flatMap((peer) => peerFindings(facts, peer)),
    ...(encryption === undefined ? [] : encryptionFindings(encryption)),
    ...ofCapabilities,
    ...containerFindings(facts.asked, kernel?.blocking ?? []),
    ...facts.closedPorts.map(({ port, reason }) =>
      problem("published ports", `${port} is not open here: ${reason}`),
    ),
  ];
}

function kernelFindings(
  { nodeAddr, asked, addressProblem = "" }: DoctorFacts,
  { vxlan, nft, nftBridge, ipForward, bridgeFilter, underlay, networks, blocking }: KernelFacts,
): readonly Finding[] {
  const link = underlay && { mtu: underlay.mtu, address: nodeAddr };
  const findings = foundBy([
    vxlan !== "" && problem("kernel", `no VXLAN devices: ${vxlan}`),
    nft !== "" && problem("kernel", `nftables does not work: ${nft}`),
    nftBridge !== "" &&
      problem(
        "kernel",
        "nftables has no tables for bridges (CONFIG_NF_TABLES_BRIDGE), so replies of published " +
          `ports have no return route: ${nftBridge}`,
      ),
    // skepd switches these two on with the node's first network.
    networks.length > 0 &&
      !ipForward &&
      problem("kernel", "net.ipv4.ip_forward is 0: no container reaches another host; set it to 1"),
    networks.length > 0 &&
      !bridgeFilter &&
      warning("kernel", "br_netfilter is not loaded: replies over bridges miss translation"),
    // A container that has tried the way to another node says more than a policy.
    blocking.length > 0 &&
      asked.every(({ reachesPeer }) => reachesPeer === undefined) &&
      warning(
        "firewall",
        `${blocking.join(" and ")} drops packets by default: let it accept what comes ` +
          "from or goes to devices skb*, or containers and published ports are cut off",
      ),
  ]);
  return [
    ...(findings.length > 0 ? findings : [ok("kernel", "VXLAN, nftables and forwarding work")]),
    ...foundBy([
      underlay === undefined &&
        addressProblem === "" &&
        warning(
          "address",
          `no device has this node's address ${nodeAddr}: behind NAT, unencrypted overlays ` +
            "need forwarded ports",
        ),
    ]),
    ...networks.flatMap((one) => networkFindings(one, link)),
  ];
}

function networkFindings(network: NetworkFact, link: Link | undefined): readonly Finding[] {
  const { name, bridge, hasBridge, vxlan, hasVxlan, mtu, rpFilter } = network;
  const misfit = link && misfitOf(network, link);
  const subject = `network ${name}`;
  const findings = foundBy([
    !hasBridge && problem(subject, `its bridge ${bridge} is missing or down`),
    !hasVxlan && problem(subject, `its device ${vxlan} is missing or down`),
    hasVxlan && misfit !== undefined && problem(subject, misfit),
    rpFilter === 1 &&
      problem(subject, `rp_filter of ${bridge} is strict: set net.ipv4.conf.${bridge}.rp_filter=2`),
  ]);
  return findings.length > 0 ? findings : [ok(subject, `bridge, VXLAN and MTU ${mtu} are right`)];
}

function managerFinding({ addr, reason }: DoctorFacts["managers"][number]): Finding {
  const subject = `manager ${addr}`;
  if (reason === "") return ok(subject, "answers");
  return problem(subject, `does not answer (${reason}): is its port open to this node?`);
}

function peerFindings(
  { dataPathPort, kernel, encryption }: DoctorFacts,
  { name, addr, probes, serves }: DoctorFacts["peers"][number],
): readonly Finding[] {
  const subject = `peer ${name}`;
  if (probes.length === 0) return [];
  const dropping = kernel?.dropping ?? [];
  const because = dropping.length === 0 ? "" : ` Here, ${dropping.join(" and ")} may drop them.`;
  const networks = [...new Set(probes.map(({ network }) => network))];
  const findings = networks.flatMap((network) => {
    const own = probes.filter((one) => one.network === network);
    const smallest = Math.min(...own.map(({ bytes }) => bytes));
    if (!own.some(({ bytes, ms }) => bytes === smallest && ms !== undefined)) {
      const secret = encryption?.networks.includes(network) === true;
      const [way, ports] = secret
        ? ["WireGuard", encryption.ports.join(" or ")]
        : ["VXLAN", String(dataPathPort)];
      const isIdle = serves === false && own.some(({ mayRefuse }) => mayRefuse);
      return [
        (isIdle ? warning : problem)(
          subject,
          `network ${network}: no answer through ${way}: ${ports}/udp between this node and ` +
            `${addr} is closed somewhere, or that node runs no name server.${because}`,
        ),
      ];
    }
    const lost = own.filter(({ ms }) => ms === undefined).map(({ bytes }) => bytes);
    if (lost.length === 0) return [];
    return [
      problem(
        subject,
        `network ${network}: small packets arrive, those of ${Math.min(...lost)} bytes do not: ` +
          "the MTU between the nodes is smaller than that of their devices",
      ),
    ];
  });
  if (findings.length > 0) return findings;
  const slowest = Math.max(...probes.map(({ ms }) => ms ?? 0));
  return [ok(subject, `answers on ${networks.join(", ")} within ${Math.ceil(slowest)} ms`)];
}
