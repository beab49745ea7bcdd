/**
 * Plans the nftables tables of a small imagined cluster, with the code that plans the real ones.
 * Checking them shows whether this host's nft and kernel take Skep's rules.
 */

import { STICKY_LABEL } from "../../../shared/domain/network/labels.ts";
import type { Port } from "../../../shared/domain/objects.ts";
import { type CommandText, cmd, joined } from "../kernel/commands/command-text.ts";
import { resolverChains, resolverOf } from "../kernel/container/plan-resolver.ts";
import { NO_VIRTUAL, planVirtual } from "../kernel/container/plan-virtual.ts";
import { withIngressIpv6 } from "../kernel/mesh/ingress-ipv6.ts";
import { NO_MESH, planMesh } from "../kernel/mesh/plan-mesh.ts";
import { type NftSet, type NftTable, renderTable } from "../kernel/nft/nft-table.ts";
import { planGuard } from "../kernel/overlay/plan-guard.ts";
import { planOverlay } from "../kernel/overlay/plan-overlay.ts";
import { planNamePath } from "../kernel/plan-name-path.ts";
import { TAKE_QUERIES } from "../kernel/plan-name-sockets.ts";
import { type Topology, topologyOf } from "../kernel/topology.ts";
import { NetworkModel } from "../model.ts";
import { parseUpdate } from "../parse-rows.ts";

/** `basic` leaves out what needs the kernel's hashes: published UDP ports and sticky services. */
export type TrialScope = "basic" | "full";

const NETWORKS = [
  { id: "ingress", vni: 4096, base: "10.0.0", ingress: true },
  { id: "front", vni: 4097, base: "10.0.1", ingress: false },
] as const;
const HERE = "here";

/** Its tables have names of their own, so that they never replace those of the host. */
export function planTrial(scope: TrialScope): CommandText {
  const tables = trialTables(trialTopology(scope)).map((table) => {
    const sets = new Map([...table.sets].map(([key, set]) => [key, shortened(set)]));
    return renderTable({ ...table, sets });
  });
  const scripts = [...tables, TAKE_QUERIES].map(
    (script, at) =>
      script
        .replace(/(?<=^\w+ \w+ \w+ )\w+/gm, `skep_trial_${at}`)
        // These rules need a device that exists.
        .replace(/(?<=device |dup to )"\w+"/g, '"lo"') as CommandText,
  );
  return joined(scripts, "\n");
}

/** Further elements would show nothing new, and cost skepd's start a tenth of a second. */
function shortened({ parts: _, ...set }: NftSet): NftSet {
  return { ...set, elements: new Map([...set.elements].slice(0, 3)) };
}

function trialTables(topology: Topology): readonly NftTable[] {
  const underlay = { networkHost: HERE, address: "", mtu: 1500, ipv6: true } as const;
  const overlays = topology.networks.flatMap((one) => planOverlay(one, topology, underlay) ?? []);
  const nodes = topology.peers.map(({ addr }) => addr);
  const mesh = planMesh(
    { topology, overlays, taken: new Set(), networkHost: HERE, salt: HERE },
    NO_MESH,
  );
  const networkIds = new Set(["front"]);
  const closed = overlays.find(({ ingress }) => ingress);
  const { table: virtual } = planVirtual({ topology, networkIds, closed, salt: HERE }, NO_VIRTUAL);
  const asking = resolverChains(resolverOf(overlays, networkIds));
  // These rules need devices that exist.
  const device = cmd`lo`;
  const onLoopback = overlays.map((overlay) => ({ ...overlay, bridge: device }));
  return [
    planNamePath(onLoopback, device),
    planGuard(overlays, nodes),
    mesh.table,
    mesh.returns,
    mesh.limits,
    planNamePath(overlays, cmd`names`),
    { ...virtual, chains: new Map([...virtual.chains, ...asking]) },
  ];
}

function trialTopology(scope: TrialScope): Topology {
  const isFull = scope === "full";
  const protocols = isFull ? (["tcp", "udp"] as const) : (["tcp"] as const);
  const services = [
    { id: "single", ports: [80], labels: { [STICKY_LABEL.name]: isFull ? "on" : "off" } },
    { id: "several", ports: [81, 82], labels: {} },
  ].map(({ id, ports, labels }, at) => ({
    id,
    name: id,
    labels,
    networkIds: NETWORKS.map((network) => network.id),
    virtualIps: NETWORKS.map(({ id, base }) => ({ networkId: id, addr: `${base}.${100 + at}` })),
    ports: ports.flatMap((port) => protocols.map((protocol) => published(protocol, port))),
    routedPorts: [8000],
    boundPorts: at === 0 ? [{ address: "127.0.0.1", ports: [published("tcp", 90)] }] : [],
  }));
  const members = services.flatMap(({ id: serviceId }, at) =>
    NETWORKS.map(({ id: networkId, base }) => ({
      id: `${serviceId}/${networkId}`,
      taskId: serviceId,
      networkId,
      serviceId,
      nodeId: at === 0 ? "peer" : "own",
      networkHost: at === 0 ? "there" : HERE,
      addresses: [`${base}.${10 + at}`],
      ready: true,
      confinement: { previewId: "preview", openHosts: ["example.com", "192.0.2.0/24"] },
    })),
  );
  const networks = NETWORKS.map(({ id, vni, base, ingress }) => {
    const subnets = [{ subnet: `${base}.0/24`, gateway: `${base}.1` }];
    return { id, name: id, vni, ingress, closed: ingress, subnets };
  });
  const gateways = NETWORKS.map(({ id, base }) => ({ networkId: id, addresses: [`${base}.2`] }));
  const peers = [{ nodeId: "peer", networkHost: "there", addr: "192.0.2.2", gateways, edge: true }];
  const model = new NetworkModel();
  const privatePorts = { ports: [published("tcp", 80)], nodes: ["192.0.2.2"] };
  const rows = { networks, peers, members, services, privatePorts };
  model.apply(parseUpdate(rows, () => undefined).update);
  return withIngressIpv6(topologyOf(model));
}

function published(protocol: Port["protocol"], port: number): Omit<Port, "name"> {
  return { protocol, publishedPort: port, targetPort: port, publishMode: "ingress" };
}
