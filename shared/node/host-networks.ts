/** Finds the addresses that the machine itself uses. */
import { closeSync, openSync, readSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { OVERLAY_BRIDGE, routedNetworks } from "../domain/network/kernel-routes.ts";
import { nameServersOf } from "../domain/network/resolv-conf.ts";

/** A router's tables may hold the whole internet. */
const MAX_BYTES = 256 * 1024;
const buffer = Buffer.allocUnsafe(MAX_BYTES);

export interface HostNameServers {
  /** The servers that the machine's programs ask. */
  readonly asked: readonly string[];
  /** The servers to which systemd-resolved forwards. */
  readonly upstream: readonly string[];
}

/** The addresses of the machine's devices in CIDR form. */
export function hostAddresses(): readonly string[] {
  return Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    OVERLAY_BRIDGE.test(name) ? [] : addresses.flatMap(({ cidr }) => cidr ?? []),
  );
}

/** The machine's addresses, and its IPv4 routes, routers and name servers, in CIDR form. */
export function hostNetworks(): readonly string[] {
  const { asked, upstream } = hostNameServers();
  return [
    ...hostAddresses(),
    ...routedNetworks(readStart("/proc/net/route"), readStart("/proc/net/fib_trie")),
    ...[...asked, ...upstream].flatMap((server) => (server.includes(":") ? [] : `${server}/32`)),
  ];
}

export function hostNameServers(): HostNameServers {
  return {
    asked: nameServersOf(readStart("/etc/resolv.conf")),
    upstream: nameServersOf(readStart("/run/systemd/resolve/resolv.conf")),
  };
}

/** Returns "" for a file that is missing or unreadable, which must not keep a node from joining. */
function readStart(path: string): string {
  let file: number | undefined;
  try {
    file = openSync(path, "r");
    // The kernel returns about one page for each call.
    for (let length = 0; ;) {
      const count = readSync(file, buffer, length, MAX_BYTES - length, null);
      length += count;
      if (count === 0 || length === MAX_BYTES) return buffer.toString("latin1", 0, length);
    }
  } catch {
    return "";
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
