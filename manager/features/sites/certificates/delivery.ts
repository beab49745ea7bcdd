/** Gives the edges the certificates and the thumbprint, and knows what the edges have in force. */

import type { Rows } from "../../../../shared/domain/topic.ts";
import {
  type CertificateOrder,
  type CertificateReport,
  CHALLENGE_KEY,
  type SiteCertificate,
} from "../../../../shared/features/sites/certificates-topic.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import type { ReadTx } from "../../../store/types.ts";
import type { DutyView } from "../../../topics/duty-views.ts";
import type { LeaderTopic } from "../../../topics/leader-topic.ts";
import { rowsOf } from "./served.ts";
import type { Wanted } from "./wanted.ts";

export const DELIVERY: DutyView<Delivery> = { name: "delivery of certificates" };

/** An edge that is dead or lacks HAProxy never answers, and must not hold back the orders. */
const SLOW_EDGE_MS = 15_000;

export class Delivery {
  readonly #topic: LeaderTopic<CertificateOrder, CertificateReport>;
  #rows: Rows<SiteCertificate> = new Map();
  #edges: readonly NodeId[] | undefined;
  #thumbprint: string | undefined;
  /** When the first edge answered with the thumbprint. */
  #answeredMs: Instant | undefined;

  constructor(topic: LeaderTopic<CertificateOrder, CertificateReport>) {
    this.#topic = topic;
  }

  /** `edges` must be the same array for as long as the edges are the same. */
  order(tx: ReadTx, wanted: Wanted, edges: readonly NodeId[], thumbprint?: string): void {
    const before = this.#rows;
    const rows = rowsOf(tx, wanted, before);
    const isSame =
      edges === this.#edges &&
      thumbprint === this.#thumbprint &&
      rows.size === before.size &&
      [...rows].every(([key, row]) => before.get(key) === row);
    if (isSame) return;
    [this.#rows, this.#edges, this.#thumbprint] = [rows, edges, thumbprint];
    const orders = new Map<string, CertificateOrder>(rows);
    if (thumbprint !== undefined) orders.set(CHALLENGE_KEY, { kind: "challenge", thumbprint });
    this.#topic.order(new Map(orders.size === 0 ? [] : edges.map((id) => [id, orders])));
  }

  /** Returns an edge that does not serve the row, and its reason. */
  errorOf(
    key: string,
    ignored: ReadonlySet<NodeId>,
  ): { readonly nodeId: NodeId; readonly error: string } | undefined {
    for (const nodeId of this.#edges ?? []) {
      const error = this.#topic.reportsOf(nodeId)?.get(key)?.error;
      if (error !== undefined && !ignored.has(nodeId)) return { nodeId, error: plainLine(error) };
    }
    return undefined;
  }

  /** True if some edge answers the CA's challenges. */
  isAnswering(): boolean {
    return this.#answers().includes(true);
  }

  /** Returns when the CA may fetch challenges. It may ask any edge, so all should have answered. */
  challengesDueMs(now: Instant): Instant {
    const answers = this.#answers();
    this.#answeredMs = answers.includes(true) ? Math.min(this.#answeredMs ?? now, now) : undefined;
    if (this.#answeredMs === undefined) return Number.POSITIVE_INFINITY;
    return answers.includes(false) ? this.#answeredMs + SLOW_EDGE_MS : 0;
  }

  /** Says for each edge whether it has the thumbprint. One without a session may still serve. */
  #answers(): readonly boolean[] {
    if (this.#thumbprint === undefined) return [];
    return (this.#edges ?? []).map(
      (nodeId) => this.#topic.reportsOf(nodeId)?.get(CHALLENGE_KEY)?.inForce === this.#thumbprint,
    );
  }
}
