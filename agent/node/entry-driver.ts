/** Works out the addresses with which a node enters a cluster, or goes on in one. */

import { once } from "node:events";
import {
  type BesideSwarm,
  checkBesideSwarm,
  type DockerSwarm,
} from "../../shared/domain/network/beside-swarm.ts";
import type { OverlayAbility } from "../../shared/domain/network/public-links.ts";
import { createServer } from "../../shared/node/owned/net.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import { formatHostPort, portOf } from "../../shared/util/host-port.ts";
import type {
  AddressRequest,
  PresentAddresses,
  ReconnectRequest,
} from "../membership/lifecycle.ts";
import { checkManager } from "./adapters/ca-client.ts";
import {
  type AddressContext,
  changeAddresses,
  type InterfaceAddress,
  type OwnAddresses,
  parseRemote,
  resolveAddresses,
  spelledHost,
} from "./addresses.ts";
import type { ClusterMember } from "./member-driver.ts";

export interface EntryOptions {
  readonly defaultAdvertiseAddr: string;
  readonly interfaces: () => readonly InterfaceAddress[];
  /** This machine's address as host:port sees it; rejects without a route. */
  readonly routeTo: (host: string, port: number) => Promise<string>;
  /** Absent on a node without an engine. */
  readonly engine?: {
    readonly findSwarm: () => Promise<DockerSwarm | undefined>;
    readonly raftPort: number;
    readonly wireguardPort: number;
  };
  /** Absent on a node without an engine, which has no overlay networks. */
  readonly findOverlays?: () => Promise<OverlayAbility>;
}

export function addressContext(options: EntryOptions, routeAddress = ""): AddressContext {
  const { interfaces, defaultAdvertiseAddr } = options;
  return { interfaces: interfaces(), defaultAdvertiseAddr, routeAddress };
}

export async function joinAddresses(
  options: EntryOptions,
  request: AddressRequest,
  remote: string,
): Promise<OwnAddresses> {
  const { host, port } = parseRemote(remote);
  let noWay: unknown;
  const route = await options.routeTo(host, port).catch((error: unknown) => {
    noWay = error;
    return "";
  });
  try {
    return resolveAddresses(request, addressContext(options, route));
  } catch (error) {
    // The missing route explains more than "could not choose an address".
    if (noWay === undefined || request.advertiseAddr !== "") throw error;
    throw new ClusterError("UNAVAILABLE", `cannot reach ${remote}: ${messageOf(noWay)}`, {
      cause: noWay,
    });
  }
}

/** Undefined unless the node's engine is in a Docker Swarm. */
export async function besideSwarm(
  { engine }: Pick<EntryOptions, "engine">,
  { listenAddr, advertiseAddr }: Pick<AddressRequest, "listenAddr" | "advertiseAddr">,
): Promise<BesideSwarm | undefined> {
  const swarm = await engine?.findSwarm();
  if (engine === undefined || swarm === undefined) return undefined;
  const { host: listenHost, port: listenPort } = parseRemote(listenAddr || "0.0.0.0");
  const advertiseHost = spelledHost(advertiseAddr, listenPort);
  const { raftPort, wireguardPort } = engine;
  const ports = { listenPort, raftPort, wireguardPort };
  return { swarm, listenHost, ...ports, ...(advertiseHost !== undefined && { advertiseHost }) };
}

/** Finds out what decides whether this machine may enter a cluster, and with which networks. */
export async function surveyMachine(
  options: EntryOptions,
  request: AddressRequest,
): Promise<{ readonly beside: BesideSwarm | undefined; readonly overlays: OverlayAbility }> {
  const [beside, overlays] = await Promise.all([
    besideSwarm(options, request),
    options.findOverlays?.(),
  ]);
  return { beside, overlays: overlays ?? { kind: "none" } };
}

/** Throws what a restore at these addresses would, while the node is still at the present ones. */
export async function checkRestore(
  options: EntryOptions,
  request: AddressRequest,
  present: PresentAddresses | undefined,
): Promise<void> {
  const { listen } = resolveAddresses(request, addressContext(options));
  const beside = await besideSwarm(options, request);
  // The backup decides the data path.
  if (beside) checkBesideSwarm("restore", beside, { port: 0, pools: [], ingress: [] });
  // This node's manager frees its own port.
  const isOwn = present !== undefined && portOf(present.listenAddr) === listen.port;
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(isOwn ? 0 : listen.port, listen.host), "listening").catch((cause) => {
    const message = `cannot listen on ${formatHostPort(listen)}: ${messageOf(cause)}`;
    throw new ClusterError("FAILED_PRECONDITION", message, { cause });
  });
  await once(server.close(), "close");
}

/** Checks the whole request before it changes anything. */
export async function reconnect(
  options: EntryOptions,
  member: ClusterMember,
  request: ReconnectRequest,
): Promise<void> {
  const addresses = changeAddresses(member.state, request, addressContext(options));
  const remotes = request.remoteAddrs.map((text) => formatHostPort(parseRemote(text)));
  await Promise.all(remotes.map((remote) => checkManager(remote, member.identity)));
  await member.reconnect(addresses, remotes);
}
