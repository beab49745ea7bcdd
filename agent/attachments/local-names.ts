/**
 * Collects containers' names on the engine's own networks, such as a Compose project's. Our name
 * server (../name-server) needs them for containers that are also on a cluster network.
 */
import { overlayOfEngineNetwork } from "../../shared/domain/network/engine-names.ts";
import type { LocalNetwork } from "../network/beside.ts";
import type { ListedContainer } from "./plan-attachments.ts";

export interface NamedEndpoint {
  readonly Aliases?: readonly string[] | null;
  /** The engine reports these names from API 1.45 on. */
  readonly DNSNames?: readonly string[] | null;
}

/** Holds each container's names, by the container's id and then by the network's name. */
export type KnownNames = ReadonlyMap<string, ReadonlyMap<string, readonly string[]>>;

const NAMELESS: ReadonlySet<string> = new Set(["bridge", "host", "none"]);

export function localNetworksOf({ NetworkSettings: settings }: ListedContainer): readonly string[] {
  return Object.keys(settings?.Networks ?? {}).filter(
    (name) => !NAMELESS.has(name) && overlayOfEngineNetwork(name) === undefined,
  );
}

export function namesOf(name: string, { Aliases, DNSNames }: NamedEndpoint): readonly string[] {
  const all = [name.replace(/^\//, ""), ...(Aliases ?? []), ...(DNSNames ?? [])];
  return [...new Set(all.map((one) => one.toLowerCase()))];
}

export function localNetwork(
  network: { readonly name: string; readonly internal: boolean },
  containers: readonly ListedContainer[],
  known: KnownNames,
): LocalNetwork {
  const addresses = new Map<string, readonly string[]>();
  for (const { Id, NetworkSettings: settings } of containers) {
    const { IPAddress = "", GlobalIPv6Address = "" } = settings?.Networks?.[network.name] ?? {};
    const own = [IPAddress, GlobalIPv6Address].filter((address) => address !== "");
    if (own.length === 0) continue;
    for (const name of known.get(Id)?.get(network.name) ?? []) {
      addresses.set(name, [...(addresses.get(name) ?? []), ...own]);
    }
  }
  return { ...network, addresses };
}
