import { expect, test } from "vitest";
import { DOWN_BECAUSE } from "../../shared/domain/nodes/node-absence.ts";
import type { Node } from "../../shared/domain/objects.ts";
import { node } from "../../test/lib/objects.ts";
import { storeForTest } from "../store/testing.ts";
import { KEPT_WHILE_DOWN_MS, settleAddresses } from "./address-claim.ts";
import { nodeAddresses } from "./node-address.ts";

const NOW = 10 * KEPT_WHILE_DOWN_MS;
const [OWN, OTHER, THIRD] = ["192.0.2.1", "192.0.2.2", "192.0.2.3"];

const live = node("other", { addr: OTHER });
const down = (forMs: number, message = ""): Node => ({
  ...live,
  status: { state: "down", message, addr: OTHER },
  downSinceMs: NOW - forMs,
});
const naming: Node = { ...live, status: { ...live.status, addr: THIRD, dataAddr: OTHER } };
const managing = (one: Node): Node => ({ ...one, manager: { raftId: 1, addr: `${OTHER}:2377` } });

interface Claim {
  readonly names: string;
  readonly from: string;
  readonly has?: string;
  readonly isGone?: boolean;
  readonly sharesHost?: boolean;
}

/** @returns the node's address and its data address */
async function settled(claim: Claim, other?: Node): Promise<string> {
  const { names, from, has = OWN, isGone = false, sharesHost = false } = claim;
  const { store } = storeForTest();
  const self = node("self", { addr: has });
  await store.update((tx) => {
    for (const one of other === undefined ? [self] : [self, other]) tx.create("node", one);
  });
  const claimant = { node: self, networkHost: sharesHost ? undefined : "own" };
  const told = { ...nodeAddresses(names, `${from}:4711`), isGone };
  const { addresses, reason } = store.view((tx) => settleAddresses(tx, claimant, told, NOW));
  expect(reason !== "").toBe(isGone || addresses.dataAddr === "0.0.0.0");
  return Object.values(addresses).join(" ");
}

const lie = { names: OTHER, from: OWN };
const [REFUSED, GRANTED] = [`${OWN} 0.0.0.0`, `${OWN} ${OTHER}`];

test.each<[string, Claim, Node | undefined, string]>([
  ["A has lost its address", { names: OWN, from: THIRD, isGone: true }, live, `${THIRD} 0.0.0.0`],
  ["A is alone", { names: OWN, from: "127.0.0.1", isGone: true }, undefined, OWN],
  ["A lies over loopback", { names: OTHER, from: "127.0.0.1", isGone: true }, live, REFUSED],
  ["B swaps addresses, or shares a NAT", { names: OTHER, from: OTHER }, live, OTHER],
  ["B follows a dead manager", { names: OTHER, from: OTHER }, managing(down(1)), OTHER],
  ["B keeps what another node took later", { ...lie, has: OTHER }, live, GRANTED],
  ["C names a node's address", lie, live, REFUSED],
  ["C names it over loopback", { names: OTHER, from: "127.0.0.1" }, live, "127.0.0.1 0.0.0.0"],
  ["C names that of a node that is briefly down", lie, down(KEPT_WHILE_DOWN_MS - 1), REFUSED],
  ["C names that of a manager that is long down", lie, managing(down(NOW)), REFUSED],
  ["C names that of a manager behind NAT", lie, managing(naming), REFUSED],
  ["D names that of a dead node", lie, down(KEPT_WHILE_DOWN_MS), GRANTED],
  ["D names that of a node that has left", lie, down(1, DOWN_BECAUSE.left), GRANTED],
  ["D names what a liar named first", lie, naming, GRANTED],
  ["D names that of its own network host", { ...lie, sharesHost: true }, live, GRANTED],
])("a node that %s", async (_, claim, other, expected) => {
  expect(await settled(claim, other)).toBe(expected);
});
