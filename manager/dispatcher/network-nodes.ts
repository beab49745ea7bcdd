/** Finds changes of a node that matter to other nodes' networks. */

import { dataAddressOf } from "../../shared/domain/nodes/data-address.ts";
import { absenceOf } from "../../shared/domain/nodes/node-absence.ts";
import { hasFailingEngineDisk } from "../../shared/domain/nodes/node-sickness.ts";
import type { NetworkAttachment, Node } from "../../shared/domain/objects.ts";
import { isSame } from "../../shared/util/is-same.ts";
import { bareAddress } from "../api/json.ts";

export function networkHostOf(node: Node | undefined): string {
  return node?.description?.networkHost ?? "";
}

export function attachmentsOf(node: Node | undefined): readonly NetworkAttachment[] {
  return networkHostOf(node) === "" ? [] : (node?.attachments ?? []);
}

export function sameNode(a: Node, b: Node): boolean {
  return samePlace(a, b) && isSame(a.attachments ?? [], b.attachments ?? []) && sameKeys(a, b);
}

/**
 * Returns the networks whose hosts see a change of the node. A host learns only of the networks
 * that it shares with a peer, so joining a small network is no news for the whole ingress network.
 */
export function changedFor(
  before: Node | undefined,
  after: Node | undefined,
): readonly NetworkAttachment[] {
  const [was, is] = [attachmentsOf(before), attachmentsOf(after)];
  if (!before || !after || !samePlace(before, after) || !sameKeys(before, after)) {
    return [...was, ...is];
  }
  const lacking = (some: typeof was, others: typeof was): typeof was => {
    const byId = new Map(others.map((one) => [one.networkId, one]));
    return some.filter((one) => !isSame(one, byId.get(one.networkId)));
  };
  return [...lacking(was, is), ...lacking(is, was)];
}

function sameKeys(a: Node, b: Node): boolean {
  const [one, other] = [a, b].map(({ description }) => [
    description?.wireguardPublicKey,
    description?.wireguardNextPublicKey,
    description?.wireguardPort,
    description?.wireguardNextPort,
  ]);
  return isSame(one, other);
}

export function samePlace(a: Node, b: Node): boolean {
  return (
    networkHostOf(a) === networkHostOf(b) &&
    dataAddressOf(a) === dataAddressOf(b) &&
    bareAddress(a.status.addr) === bareAddress(b.status.addr) &&
    a.description?.runtime === b.description?.runtime &&
    absenceOf(a) === absenceOf(b) &&
    hasFailingEngineDisk(a) === hasFailingEngineDisk(b)
  );
}
