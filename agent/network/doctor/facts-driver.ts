/** Collects the facts for doctor/findings.ts. Changes nothing on the node. */

import type { BesideSwarm } from "../../../shared/domain/network/beside-swarm.ts";
import { connect } from "../../../shared/node/owned/net.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { bareHost, portOf } from "../../../shared/util/host-port.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import {
  type CommandOutcome,
  enterProcess,
  NetCommands,
} from "../kernel/commands/commands-driver.ts";
import type { LinkView } from "../kernel/commands/links.ts";
import { bridgeName, vxlanName } from "../kernel/names.ts";
import type { NetworkModel } from "../model.ts";
import type { EncryptionStatus, NetworkDiagnosis } from "../network.ts";
import { networkNamespaceOf } from "../network-namespace-driver.ts";
import { type Overlay, overlaysOf } from "../segments.ts";
import { parseDump } from "../tunnel/plan-tunnel.ts";
import type { SwarmFacts } from "./docker-swarm.ts";
import type { EncryptionFacts } from "./encryption.ts";
import type { DoctorFacts, KernelFacts, NetworkFact, ProbeFact } from "./findings.ts";
import { droppingChains } from "./firewall.ts";
import { fullBytes, type Probe, SMALL_BYTES } from "./probe.ts";
import { askFromContainers, probe } from "./probe-driver.ts";
import { senderTo } from "./sender.ts";

export interface DoctorOptions {
  readonly runtime: string;
  readonly engine: string;
  readonly nodeId: NodeId;
  readonly nodeAddr: string;
  readonly addressProblem: string;
  readonly besideSwarm: () => Promise<BesideSwarm | undefined>;
  readonly model: NetworkModel;
  readonly managers: () => readonly { readonly nodeId: NodeId; readonly addr: string }[];
  readonly diagnose: () => NetworkDiagnosis;
}

const BOUND_MS = 60_000;
const CONNECT_MS = 2_000;
const DEFAULT_PORT = 4789;
const HEALTHY = { lacking: "", failing: "", failed: [], leftOut: [], closedPorts: [] };

export async function doctorFacts(options: DoctorOptions): Promise<DoctorFacts> {
  const { runtime, engine, nodeAddr, nodeId, model, managers } = options;
  const { encryption, containers = [], ...diagnosis } = { ...HEALTHY, ...options.diagnose() };
  const hasKernel = runtime === "docker" && diagnosis.lacking === "";
  const host = new NetCommands(hasKernel ? enterProcess(networkNamespaceOf(engine).pid) : []);
  const signal = AbortSignal.timeout(BOUND_MS);
  const kernel = hasKernel ? await kernelFacts(options, host, signal) : undefined;
  const wanted = kernel === undefined ? [] : peerProbes(model, kernel);
  const probes = await probe(wanted, host, signal);
  const answering = probes.filter(({ ms }) => ms !== undefined).map(({ address }) => address);
  const asked = await askFromContainers(model, containers, answering, signal);
  const probesOf = (id: string): readonly ProbeFact[] => probes.filter((one) => one.nodeId === id);
  const serving = new Set([...model.members()].flatMap((one) => (one.ready ? one.nodeId : [])));
  const hasSite = [...model.members()].some(({ routedPorts = [] }) => routedPorts.length > 0);
  const others = managers().filter((manager) => manager.nodeId !== nodeId);
  return {
    ...diagnosis,
    runtime,
    nodeAddr,
    addressProblem: options.addressProblem,
    swarm: await swarmFacts(options).catch(messageOf),
    dataPathPort: [...model.networks()][0]?.dataPathPort || DEFAULT_PORT,
    kernel,
    managers: await Promise.all(others.map(({ addr }) => reach(addr))),
    peers: [...model.peers()].map((peer) => ({
      name: peer.nodeId,
      addr: peer.addr,
      probes: probesOf(peer.nodeId),
      serves: serving.has(peer.nodeId) || (hasSite && peer.edge === true),
    })),
    asked,
    encryption: encryption && (await encryptionFacts(encryption, model, signal)),
  };
}

async function swarmFacts({ besideSwarm, model }: DoctorOptions): Promise<SwarmFacts | undefined> {
  const node = await besideSwarm();
  const networks = [...model.networks()];
  const pools = networks.flatMap(({ subnets }) => subnets.map(({ subnet }) => subnet));
  // A node without networks uses no port for them.
  const port = networks[0]?.dataPathPort ?? 0;
  return node && { node, dataPath: { port, pools, ingress: [] } };
}

async function encryptionFacts(
  status: EncryptionStatus,
  model: NetworkModel,
  signal: AbortSignal,
): Promise<EncryptionFacts> {
  const networks = [...model.networks()].filter(({ encrypted }) => encrypted);
  const secret = new Set(networks.map(({ id }) => id));
  const tunnels = new NetCommands(["nsenter", `--net=${status.namespace}`]);
  const shown = await tunnels.run("wg", ["show", status.device, "dump"], signal);
  const seen = parseDump(shown.stdout).peers;
  const peers = [...model.peers()]
    .filter(({ gateways }) => gateways.some(({ networkId }) => secret.has(networkId)))
    .map(({ nodeId, addr, wireguardKey, wireguardPort }) => {
      const at = seen.get(wireguardKey)?.handshakeAtMs ?? 0;
      const agoS = at === 0 ? undefined : Math.max(0, Math.round((Date.now() - at) / 1000));
      return { name: nodeId, addr, port: wireguardPort, hasKey: wireguardKey !== "", agoS };
    });
  return { ...status, networks: networks.map(({ name }) => name), peers };
}

/** Adds a table for bridges with a hook; `nft -c` only checks it. */
const BRIDGE_TABLE =
  "add table bridge sk_look; add chain bridge sk_look c { type filter hook prerouting priority 10; }";

async function kernelFacts(
  { nodeAddr, model }: DoctorOptions,
  host: NetCommands,
  signal: AbortSignal,
): Promise<KernelFacts> {
  const links = await host.list<LinkView>("ip", ["-d", "addr", "show"], signal);
  const sysctl = async (name: string): Promise<string> =>
    (await host.run("cat", [`/proc/sys/net/${name}`], signal)).stdout.trim();
  const underlay = links.find(({ addr_info: all }) => all?.some(({ local }) => local === nodeAddr));
  const chains = await host.run("nft", ["-j", "list", "chains"], signal);
  const nft = problemOf(chains);
  const rpAll = Number(await sysctl("ipv4/conf/all/rp_filter"));
  const networks = await Promise.all(
    [...model.networks()]
      .flatMap(overlaysOf)
      .map((overlay) => networkFact(overlay, links, rpAll, sysctl)),
  );
  return {
    vxlan: networks.some(({ hasVxlan }) => hasVxlan) ? "" : await vxlanProblem(host, signal),
    nft,
    nftBridge: nft === "" ? problemOf(await host.run("nft", ["-c", BRIDGE_TABLE], signal)) : "",
    ipForward: (await sysctl("ipv4/ip_forward")) === "1",
    bridgeFilter: (await sysctl("bridge/bridge-nf-call-iptables")) === "1",
    underlay: underlay && { device: underlay.ifname, mtu: underlay.mtu ?? 0 },
    networks,
    dropping: nft === "" ? droppingChains(chains.stdout, "input") : [],
    blocking: nft === "" ? droppingChains(chains.stdout, "forward") : [],
  };
}

/** Empty: the command succeeded. */
function problemOf({ code, stderr }: CommandOutcome): string {
  if (code === 0) return "";
  return stderr.trim().split("\n")[0] || `exit status ${code}`;
}

async function networkFact(
  { id, name, encrypted }: Overlay,
  links: readonly LinkView[],
  rpAll: number,
  sysctl: (name: string) => Promise<string>,
): Promise<NetworkFact> {
  const [bridge, vxlan] = [bridgeName(id), vxlanName(id)];
  const isUp = (device: string): boolean =>
    links.some(({ ifname, flags }) => ifname === device && flags?.includes("UP"));
  const rpFilter = Math.max(rpAll, Number(await sysctl(`ipv4/conf/${bridge}/rp_filter`)));
  const mtu = links.find(({ ifname }) => ifname === vxlan)?.mtu ?? 0;
  const [hasBridge, hasVxlan] = [isUp(bridge), isUp(vxlan)];
  return { name, bridge, hasBridge, vxlan, hasVxlan, mtu, rpFilter, encrypted };
}

/** Tries to make a VXLAN device. */
async function vxlanProblem(host: NetCommands, signal: AbortSignal): Promise<string> {
  const device = `skdoctor${process.pid % 10_000}`;
  const add = ["link", "add", device, "type", "vxlan", "id", "1", "dstport", "0"];
  const problem = problemOf(await host.run("ip", add, signal));
  if (problem === "") await host.run("ip", ["link", "del", device], signal);
  return problem;
}

interface Wanted extends Probe {
  readonly nodeId: string;
  readonly network: string;
  readonly bytes: number;
}

/** Sends each peer a small and a full-size packet on each network. */
function peerProbes(model: NetworkModel, kernel: KernelFacts): readonly Wanted[] {
  // A node whose tasks are processes has no VXLAN device.
  const plain = new Set([...model.members()].flatMap((one) => (one.hostAddr ? one.nodeId : [])));
  const peers = [...model.peers()].filter(({ nodeId }) => !plain.has(nodeId));
  return peers.flatMap(({ nodeId, gateways }) =>
    gateways.flatMap(({ networkId, addresses }) => {
      const network = model.network(networkId);
      if (network === undefined) return [];
      const mtu = kernel.networks.find(({ name }) => name === network.name)?.mtu ?? 0;
      return addresses.flatMap((address) => {
        const from = senderTo(network, address);
        const full = fullBytes(mtu, address);
        // A node may have no server on the ingress network, but its refusal also comes back.
        const to = { nodeId, from, network: network.name, address, mayRefuse: network.ingress };
        return [SMALL_BYTES, full]
          .filter((bytes) => bytes >= SMALL_BYTES)
          .map((bytes) => ({ ...to, bytes }));
      });
    }),
  );
}

function reach(addr: string): Promise<{ readonly addr: string; readonly reason: string }> {
  return new Promise((resolve) => {
    const socket = connect({ host: bareHost(addr), port: portOf(addr), timeout: CONNECT_MS });
    const end = (reason: string): void => {
      socket.destroy();
      resolve({ addr, reason });
    };
    socket.once("connect", () => end(""));
    socket.once("timeout", () => end(`no answer within ${CONNECT_MS} ms`));
    socket.once("error", (error) => end(messageOf(error)));
  });
}
