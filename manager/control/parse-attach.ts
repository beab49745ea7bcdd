/**
 * Parses a node's request to attach a container. Limits its size, because other nodes receive it.
 */
import type { skep } from "../../proto/messages.ts";
import { refuse, show } from "../../shared/document.ts";
import type { NodeId } from "../../shared/ids.ts";
import { parseIpAddress } from "../../shared/ip.ts";
import { parseDnsName } from "../../shared/network/values.ts";
import { plainLine } from "../../shared/plain-text.ts";
import type { AttachRequest } from "./attachment-writes.ts";

const CONTAINER = /^[a-zA-Z0-9][\w.-]{0,127}$/;
const MAX_NAME = 128;
const MAX_ADDRESSES = 8;
const MAX_ALIASES = 64;
const MAX_ALIAS_TEXT = 2_048;

export function parseAttach(
  message: skep.v1.AttachNetworkRequest.$Properties,
  nodeId: NodeId,
): AttachRequest {
  const { containerId = "", containerName = "", addresses, aliases } = message;
  if (!CONTAINER.test(containerId ?? "")) {
    refuse("container_id", `${show(containerId)}: expected a container's id`);
  }
  return {
    network: plainLine(message.network ?? "", MAX_NAME),
    containerId: containerId ?? "",
    containerName: CONTAINER.test(containerName ?? "") ? (containerName ?? "") : "",
    addresses: parseAddresses(addresses ?? []),
    aliases: parseAliases(aliases ?? []),
    nodeId,
  };
}

function parseAddresses(texts: readonly string[]): readonly string[] {
  if (texts.length > MAX_ADDRESSES) {
    refuse("addresses", `${texts.length}: expected at most ${MAX_ADDRESSES}`);
  }
  return texts.map(
    (text) => parseIpAddress(text) ?? refuse("addresses", `${show(text)}: expected an IP address`),
  );
}

/** Drops names that DNS can't resolve. */
export function parseAliases(texts: readonly string[]): readonly string[] {
  const length = texts.reduce((sum, text) => sum + text.length, 0);
  if (texts.length > MAX_ALIASES || length > MAX_ALIAS_TEXT) {
    refuse(
      "aliases",
      `${texts.length} names of ${length} characters in all: ` +
        `expected at most ${MAX_ALIASES} of ${MAX_ALIAS_TEXT}`,
    );
  }
  return texts.flatMap((text) => parseDnsName(text) ?? []);
}
