/**
 * Tells of networks whose traffic crosses the internet unencrypted, as after an upgrade, a
 * migration or a change of address. A problem would hold up upgrades, reboots and scripts, so this
 * is a notice that the headline shows.
 */
import { isPlainByDefault } from "../../../shared/domain/network/encrypted.ts";
import { ENCRYPT_COMMAND, exposedAmong } from "../../../shared/domain/network/public-links.ts";
import { dataAddressOf } from "../../../shared/domain/nodes/data-address.ts";
import type { Notice } from "../../../shared/domain/verdict/problem.ts";
import { clusterLinksIn } from "../../ca/cluster-links.ts";
import type { Scene } from "../../checks/finding.ts";
import { namesOf } from "../../checks/wording.ts";
import type { ReadTx } from "../../store/types.ts";
import { carries, membersOf } from "./obstacles.ts";

/** @notice plain-networks Networks are not encrypted between public addresses. */
export function plainNetworkNotices({ tx }: Pick<Scene, "tx">): readonly Notice[] {
  const { spec, plainNetworks, addresses } = clusterLinksIn(tx);
  if (plainNetworks.length === 0) return [];
  const exposed = exposedAmong([...addresses, ...processAddresses(tx)], spec);
  if (exposed.length === 0) return [];
  const names = namesOf(plainNetworks);
  const subject = plainNetworks.length === 1 ? `network ${names} is` : `networks ${names} are`;
  const title = `The ${subject} not encrypted between public addresses`;
  const trust = "`skep settings set trusted-links RANGES`";
  const text = `${title}: anyone on the network path to ${namesOf(exposed, "or")} can read and forge the traffic. ${ENCRYPT_COMMAND} encrypts it, and restarts no task. If you trust those links, say so with ${trust}.`;
  return [
    { kind: "plain-networks", title, command: ENCRYPT_COMMAND, text, services: [], nodes: [] },
  ];
}

/** Nodes without an engine relay to each other, so all count once one has a task on a network. */
function processAddresses(tx: ReadTx): readonly string[] {
  const nodes = membersOf(tx).filter(({ description }) => description?.runtime === "process");
  const plain = [...tx.all("network")].filter(({ spec }) => isPlainByDefault(spec));
  return nodes.some((node) => carries(tx, node, plain)) ? nodes.map(dataAddressOf) : [];
}
