/** Joins the parts of one NetworkState version into one unchecked update. */
import type { skep } from "../../proto/messages.ts";
import type { NetworkUpdate } from "./model.ts";
import type { Unchecked } from "./parse-rows.ts";

type NetworkState = skep.v1.NetworkState.$Properties;

/** @param parts in order of arrival */
export function decodeNetworkState(parts: readonly NetworkState[]): Unchecked<NetworkUpdate> {
  const all = <Row>(rowsOf: (part: NetworkState) => readonly Row[] | null | undefined): Row[] =>
    parts.flatMap((part) => rowsOf(part) ?? []);
  return {
    complete: parts[0]?.complete ?? false,
    networks: all((part) => part.networks),
    removedNetworks: all((part) => part.removedNetworks),
    peers: all((part) => part.peers).map(({ gateways, ...peer }) => ({
      ...peer,
      wireguardKey: base64(peer.wireguardPublicKey),
      wireguardNextKey: base64(peer.wireguardNextPublicKey),
      gateways: gateways ?? [],
    })),
    removedPeers: all((part) => part.removedPeers),
    members: all((part) => part.members),
    removedMembers: all((part) => part.removedMembers),
    services: all((part) => part.services),
    removedServices: all((part) => part.removedServices),
    drainedTasks: all((part) => part.drainedTasks),
    knownKey: base64(parts.find(({ knownWireguardKey: key }) => key?.length)?.knownWireguardKey),
    privatePorts: parts[0]?.privatePorts,
  };
}

const KEY_BYTES = 32;

function base64(bytes: Uint8Array | null | undefined): string {
  return bytes?.length === KEY_BYTES ? bytes.toBase64() : "";
}
