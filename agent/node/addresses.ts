/** Chooses a node's listen, advertise and data path addresses, by Swarm's rules. */
import { ClusterError } from "../../shared/util/errors.ts";
import { bareHost, formatHostPort, type HostPort, portOf } from "../../shared/util/host-port.ts";
import { parseIp } from "../../shared/util/ip.ts";
import type { AddressRequest } from "../membership/lifecycle.ts";
import type { StoredAddresses } from "./phase.ts";

export const DEFAULT_PORT = 2377;

/** With the field names of Node.js. */
export interface InterfaceAddress {
  readonly interface: string;
  readonly address: string;
  readonly family: "IPv4" | "IPv6";
  readonly internal: boolean;
  readonly cidr?: string | null;
}

export const ADDRESS_NAMES = ["listenAddr", "advertiseAddr", "dataPathAddr"] as const;
export type AddressName = (typeof ADDRESS_NAMES)[number];

interface OwnHost {
  readonly host: string;
  /** The device that the address follows. Absent: the operator named the address itself. */
  readonly device?: string;
}

type OwnEndpoint = OwnHost & HostPort;

export interface OwnAddresses {
  readonly listen: OwnEndpoint;
  readonly advertise: OwnEndpoint;
  /** Absent: the advertised address. */
  readonly dataPath?: OwnHost;
}

export interface AddressContext {
  readonly interfaces: readonly InterfaceAddress[];
  /** `--swarm-default-advertise-addr`, or empty. */
  readonly defaultAdvertiseAddr: string;
  /** This machine's address towards the manager; empty for an init. */
  readonly routeAddress: string;
}

const NOT_FOUND = "could not find the system's IP address";
const BAD_LISTEN =
  "listen address must be an IP address or network interface (with optional port number)";
const BAD_ADVERTISE =
  "advertise address must be a non-zero IP address or network interface (with optional port number)";
const BAD_DEFAULT_ADVERTISE =
  "default advertise address must be a non-zero IP address or network interface " +
  "(without a port number)";
const BAD_DATA_PATH =
  "data path address must be a non-zero IP address or network interface (without a port number)";

export function resolveAddresses(request: AddressRequest, context: AddressContext): OwnAddresses {
  const listen = resolveListen(request.listenAddr, DEFAULT_PORT, context);
  return {
    listen,
    advertise: resolveAdvertise(request.advertiseAddr, listen, context),
    ...(request.dataPathAddr !== "" && {
      dataPath: nonZeroHost(request.dataPathAddr, BAD_DATA_PATH, context),
    }),
  };
}

/**
 * Keeps the addresses and ports that the request leaves out. A node that listened only where it
 * advertised goes on doing so, and an advertised port that was the listening one stays that.
 */
export function changeAddresses(
  stored: StoredAddresses,
  request: AddressRequest,
  context: AddressContext,
): StoredAddresses {
  const old = ownAddresses(stored);
  let listen = old.listen;
  if (request.listenAddr !== "") {
    listen = resolveListen(request.listenAddr, listen.port, keeping(listen, context));
    if (!isUnspecified(listen.host) && !isLocal(listen.host, context)) {
      throw invalid("listen address must be an address of this machine", listen.host);
    }
  }
  const port = old.advertise.port === old.listen.port ? listen.port : old.advertise.port;
  let advertise = { ...old.advertise, port };
  if (request.advertiseAddr !== "") {
    advertise = resolveAdvertise(request.advertiseAddr, advertise, keeping(advertise, context));
    const wasOne = request.listenAddr === "" && listen.host === old.advertise.host;
    if (wasOne && isLocal(advertise.host, context)) listen = { ...advertise, port: listen.port };
  }
  const dataPath =
    request.dataPathAddr === ""
      ? old.dataPath
      : nonZeroHost(
          request.dataPathAddr,
          BAD_DATA_PATH,
          keeping(old.dataPath ?? advertise, context),
        );
  // An address that the operator names again may have moved to a router.
  const named = [request.advertiseAddr && advertise.host, request.dataPathAddr && dataPath?.host];
  return {
    ...storedAddresses({ listen, advertise, ...(dataPath !== undefined && { dataPath }) }),
    localAddrs: (stored.localAddrs ?? []).filter((host) => !named.includes(host)),
  };
}

/** Hides the other addresses of the device that has this one. */
function keeping({ host }: OwnHost, context: AddressContext): AddressContext {
  const used = context.interfaces.find(({ address }) => address === host);
  const interfaces = context.interfaces.filter(
    (one) => one === used || one.interface !== used?.interface,
  );
  return { ...context, interfaces };
}

function isLocal(host: string, { interfaces }: AddressContext): boolean {
  // Loopback answers for all of its subnet, and lists one address.
  if (host.startsWith("127.")) return true;
  return interfaces.some(({ address }) => parseIp(address)?.bits === parseIp(host)?.bits);
}

function resolveListen(text: string, defaultPort: number, context: AddressContext): OwnEndpoint {
  const { host, port } = splitHostPort(text === "" ? "0.0.0.0" : text, defaultPort, BAD_LISTEN);
  if (parseIp(host) !== undefined) return { host, port };
  return { host: interfaceAddress(host, BAD_LISTEN, context), port, device: host };
}

function resolveAdvertise(text: string, listen: OwnEndpoint, context: AddressContext): OwnEndpoint {
  if (text !== "") {
    const { host, port } = splitHostPort(text, listen.port, BAD_ADVERTISE);
    return { ...nonZeroHost(host, BAD_ADVERTISE, context), port };
  }
  const { port } = listen;
  if (context.defaultAdvertiseAddr !== "") {
    return { ...nonZeroHost(context.defaultAdvertiseAddr, BAD_DEFAULT_ADVERTISE, context), port };
  }
  // Swarm advertises the system's address here, where nothing listens.
  if (!isUnspecified(listen.host)) return listen;
  const host = context.routeAddress || systemAddress(context.interfaces);
  const device = context.interfaces.find(({ address }) => address === host)?.interface;
  return { host, port, ...(device !== undefined && { device }) };
}

function nonZeroHost(host: string, refusal: string, context: AddressContext): OwnHost {
  if (parseIp(host) === undefined) {
    return { host: interfaceAddress(host, refusal, context), device: host };
  }
  if (isUnspecified(host)) throw invalid(refusal, host);
  return { host };
}

/** A device gets such an address by itself, with or without a network. */
export function isLinkLocal(address: string): boolean {
  return /^(169\.254\.|fe80:)/.test(address);
}

/** Prefers IPv4, as overlays do. */
function interfaceAddress(name: string, refusal: string, context: AddressContext): string {
  const onDevice = context.interfaces.filter((entry) => entry.interface === name);
  const routed = onDevice.filter(({ address }) => !isLinkLocal(address));
  const all = routed.length > 0 ? routed : onDevice;
  for (const family of ["IPv4", "IPv6"] as const) {
    const [first, second] = all.filter((entry) => entry.family === family);
    if (first !== undefined && second !== undefined) {
      throw new ClusterError(
        "INVALID_ARGUMENT",
        `interface ${name} has more than one ${family} address ` +
          `(${first.address} and ${second.address})`,
      );
    }
    if (first !== undefined) return first.address;
  }
  throw invalid(refusal, name);
}

/** Other machines can't reach these interfaces. */
const NOT_OF_THE_SYSTEM = /^(docker|br-|veth|virbr|cni|flannel|cali|vxlan|skep)/;

function systemAddress(interfaces: readonly InterfaceAddress[]): string {
  const usable = interfaces.filter(
    (entry) => !entry.internal && !NOT_OF_THE_SYSTEM.test(entry.interface),
  );
  for (const family of ["IPv4", "IPv6"] as const) {
    const [first, second] = usable.filter(
      (entry) => entry.family === family && !entry.address.startsWith("fe80:"),
    );
    if (first === undefined) continue;
    if (second === undefined) return first.address;
    const where =
      first.interface === second.interface
        ? `on interface ${first.interface} (${first.address} and ${second.address})`
        : "on different interfaces " +
          `(${first.address} on ${first.interface} and ${second.address} on ${second.interface})`;
    throw new ClusterError(
      "INVALID_ARGUMENT",
      `could not choose an IP address to advertise since this system has multiple addresses ${where}`,
    );
  }
  throw new ClusterError("INVALID_ARGUMENT", NOT_FOUND);
}

export function parseRemote(text: string): HostPort {
  return splitHostPort(
    text,
    DEFAULT_PORT,
    "remote address must be a host name or IP address (with optional port number)",
  );
}

/** As `state.json` has them. */
export function storedAddresses({ listen, advertise, dataPath }: OwnAddresses): StoredAddresses {
  return {
    listenAddr: formatHostPort(listen),
    advertiseAddr: formatHostPort(advertise),
    dataPathAddr: dataPath?.host ?? "",
    devices: {
      ...(listen.device !== undefined && { listenAddr: listen.device }),
      ...(advertise.device !== undefined && { advertiseAddr: advertise.device }),
      ...(dataPath?.device !== undefined && { dataPathAddr: dataPath.device }),
    },
  };
}

/** The new addresses, with the old data path address unless they name one. */
export function withDataPathOf(old: StoredAddresses, next: StoredAddresses): StoredAddresses {
  return storedAddresses({ ...ownAddresses(old), ...ownAddresses(next) });
}

function ownAddresses(stored: StoredAddresses): OwnAddresses {
  const own = (name: AddressName, host: string): OwnHost => {
    const device = stored.devices[name];
    return { host, ...(device !== undefined && { device }) };
  };
  const endpoint = (name: AddressName): OwnEndpoint => ({
    ...own(name, bareHost(stored[name])),
    port: portOf(stored[name]),
  });
  return {
    listen: endpoint("listenAddr"),
    advertise: endpoint("advertiseAddr"),
    ...(stored.dataPathAddr !== "" && { dataPath: own("dataPathAddr", stored.dataPathAddr) }),
  };
}

/** The host of `text`, if it spells out that port. */
export function spelledHost(text: string, port: number): string | undefined {
  if (text === "") return undefined;
  const found = splitHostPort(text, 0, BAD_ADVERTISE);
  return found.port === port ? found.host : undefined;
}

function splitHostPort(text: string, defaultPort: number, refusal: string): HostPort {
  const bracketed = /^\[([^\]]+)\](?::(\d+))?$/.exec(text);
  const plain = /^([^:\s]+)(?::(\d+))?$/.exec(text);
  const match = bracketed ?? plain;
  if (match === null && parseIp(text) !== undefined) return { host: text, port: defaultPort };
  const host = match?.[1];
  const port = match?.[2] === undefined ? defaultPort : Number(match[2]);
  if (host === undefined || port > 65_535) throw invalid(refusal, text);
  return { host, port };
}

function isUnspecified(host: string): boolean {
  return parseIp(host)?.bits === 0n;
}

function invalid(refusal: string, value: string): ClusterError {
  return new ClusterError("INVALID_ARGUMENT", `${refusal}: ${JSON.stringify(value)}`);
}
