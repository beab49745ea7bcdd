/**
 * The topic between manager/features/sites/floating and the edges. The leader only says which
 * addresses and edges exist. The edges choose each address's holder among themselves.
 */
import type { FloatingAddress } from "../../../domain/objects.ts";
import type { Topic } from "../../../domain/topic.ts";
import { choice, conform, object, refuse, string } from "../../../util/document.ts";
import { plainLine } from "../../../util/plain-text.ts";
import { MAX_ADDRESSES } from "./address.ts";

/** An edge has this one row, and only while the cluster has a floating address. */
export const ORDER_KEY = "addresses";

export interface AddressesOrder {
  readonly addresses: readonly FloatingAddress[];
  /** The node addresses of all edges that take part. Each gets them in the same order. */
  readonly edges: readonly string[];
  readonly own: string;
  /** A drained edge holds an address only if no other edge can. */
  readonly isDrained: boolean;
}

const HOLDER_STATES = ["holding", "ready", "not-serving", "unable"] as const;
export type HolderState = (typeof HOLDER_STATES)[number];

/** The key of this row is the address, without a prefix length. */
export interface HolderReport {
  readonly state: HolderState;
  /** Says what the operator must fix. Empty while there is nothing. */
  readonly problem: string;
}

const MAX_TEXT_LENGTH = 500;
const REPORT = object({ state: choice(...HOLDER_STATES), problem: string });

export const ADDRESSES_TOPIC: Topic<AddressesOrder, HolderReport> = {
  name: "floating-addresses",
  parseReport(document) {
    const { state, problem = "" } = conform(document, REPORT, "address");
    if (state === undefined) refuse("address.state", "expected a state");
    return { state, problem: plainLine(problem, MAX_TEXT_LENGTH) };
  },
  maxReports: 2 * MAX_ADDRESSES,
};
