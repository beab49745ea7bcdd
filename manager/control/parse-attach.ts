/**
 * Parses a node's request to attach a container. Limits its size, because other nodes receive it.
 */
import type { skep } from "../../proto/messages.ts";
import { parseDnsName } from "../../shared/domain/network/values.ts";
import { refuse, show } from "../../shared/util/document.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { parseIpAddress } from "../../shared/util/ip.ts";
import { plainLine } from "../../shared/util/plain-text.ts";
import type { AttachRequest } from "./attachment-writes.ts";

const CONTAINER = /^[a-zA-Z0-9][\w.-]{0,127}$/;
const MAX_NAME = 128;
const MAX_ADDRESSES = 8;
const ASKED = { names: 64, text: 2_048 };
/** The engine adds a container's name, short id and host name. */
const NAMED = { names: ASKED.names + 3, text: ASKED.text + 512 };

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
    aliases: parseAliases(aliases ?? [], ASKED),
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

export function parseContainerNames(texts: readonly string[]): readonly string[] {
  return parseAliases(texts, NAMED);
}

/** Drops names that DNS can't resolve. */
function parseAliases(texts: readonly string[], most: typeof ASKED): readonly string[] {
  const length = texts.reduce((sum, text) => sum + text.length, 0);
  if (texts.length > most.names || length > most.text) {
    refuse(
      "aliases",
      `${texts.length} names of ${length} characters in all: ` +
        `expected at most ${most.names} of ${most.text}`,
    );
  }
  return texts.flatMap((text) => parseDnsName(text) ?? []);
}
