/**
 * Validates agents' messages and passes them on. Limits each node's rate, so that a busy one delays
 * no other. An invalid message ends the session and marks the node as down.
 */
import type { skep } from "../../proto/messages.ts";
import { Allowances } from "../../shared/util/allowance.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { RepeatedWarning } from "../../shared/util/repeated-warning.ts";
import { nodeAddresses } from "../ca/node-address.ts";
import type { Store } from "../store/types.ts";
import type { TelemetryStore } from "../telemetry/telemetry-store.ts";
import type { NodeUpdate } from "./node-writes.ts";
import { parseDescription } from "./parse-description.ts";
import { type AgentReport, parseMessage, weightOf } from "./parse-message.ts";
import type { ReportLoop } from "./report-loop.ts";
import type { DispatcherSession } from "./session-loop.ts";

export interface IncomingOptions {
  readonly store: Pick<Store, "view">;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly telemetry: Pick<TelemetryStore, "recordUsage" | "recordHealth">;
  readonly reports: ReportLoop;
  /** Such a pause must not count as the node's silence. */
  readonly onSlowed: (session: DispatcherSession, forMs: number) => void;
  /** No pause may be longer. */
  readonly timeoutMs: () => number;
}

/** By weightOf: a thousand tasks that start at once are 1 MB. */
const BURST_BYTES = 4 << 20;
const BYTES_PER_SECOND = 64 << 10;
/** A session starts with the complete state. */
const SESSION_WEIGHT = 64 << 10;
/** With more debt, a node can't start a session. */
const MAX_DEBT_MS = 3_000;
const COMPLAIN_EVERY_MS = 3_600_000;

export class Incoming {
  readonly #options: IncomingOptions;
  readonly #allowances = new Allowances<NodeId>(BURST_BYTES, BYTES_PER_SECOND);
  readonly #complaints: RepeatedWarning;

  constructor(options: IncomingOptions) {
    this.#options = options;
    const { logger, clock } = options;
    const message = "part of a node's report was refused";
    this.#complaints = new RepeatedWarning(logger, () => clock.now(), message, COMPLAIN_EVERY_MS);
  }

  hello(
    nodeId: NodeId,
    { advertiseAddr, addressGone, description }: skep.v1.AgentHello.$Properties,
    peer: string,
  ): Pick<NodeUpdate, "addresses" | "description"> {
    const debtMs = this.#spend(nodeId, SESSION_WEIGHT);
    if (debtMs > MAX_DEBT_MS) {
      const reason = `sends more than the managers accept: try again in ${Math.ceil(debtMs / 1_000)} s`;
      this.complain(nodeId, reason);
      throw new ClusterError("RESOURCE_EXHAUSTED", `node ${nodeId} ${reason}`);
    }
    return this.#orRefuse(nodeId, () => ({
      addresses: {
        ...nodeAddresses(advertiseAddr ?? "", peer),
        ...(addressGone && { isGone: true }),
      },
      ...(description && { description: parseDescription(description).description }),
    }));
  }

  /** Returns undefined for reports that it handled itself. */
  take(
    session: DispatcherSession,
    wire: skep.v1.AgentMessage.$Properties,
  ): AgentReport | undefined {
    const { nodeId } = session;
    const report = this.#orRefuse(nodeId, () => parseMessage(wire));
    const { telemetry, reports, timeoutMs, clock } = this.#options;
    const origin = { nodeId, timestampMs: clock.now() };
    // Not a spread: V8 would give each sample a hidden class of its own.
    const stamped = <T>(sample: T) => Object.assign({}, sample, origin);
    const debtMs = this.#spend(nodeId, weightOf(report));
    if (debtMs > 0) this.#slowDown(session, Math.min(debtMs, timeoutMs()));
    switch (report.kind) {
      case "statuses": {
        session.batchCame();
        const updates = this.#own(nodeId, report.updates);
        reports.statuses({ nodeId, session: session.id, seq: report.seq, updates });
        return undefined;
      }
      case "usage": {
        const tasks = this.#own(nodeId, report.tasks).map(stamped);
        telemetry.recordUsage({ node: stamped(report.node), tasks });
        return undefined;
      }
      case "health": {
        const events = this.#own(nodeId, report.events);
        telemetry.recordHealth(events.map(stamped));
        return undefined;
      }
      case "description":
        reports.node(nodeId, { description: report.description });
        return undefined;
      default:
        return report;
    }
  }

  /** Once an hour per node and kind of reason. */
  complain(nodeId: NodeId, reason: string): void {
    // The text after the first colon may vary.
    const [topic = reason] = reason.split(":");
    const node = this.#options.store.view((tx) => tx.get("node", nodeId));
    const fields = { node: nodeId, hostname: node?.description?.hostname, reason };
    this.#complaints.warn(`${nodeId} ${topic}`, fields);
  }

  forget(nodeId: NodeId): void {
    this.#allowances.forget(nodeId);
  }

  #spend(nodeId: NodeId, amount: number): number {
    return this.#allowances.spend(nodeId, amount, this.#options.clock.now());
  }

  #slowDown(session: DispatcherSession, forMs: number): void {
    const { clock, onSlowed } = this.#options;
    this.complain(session.nodeId, "sends more than the managers accept, and is slowed down");
    session.pause();
    onSlowed(session, forMs);
    clock.after(forMs, () => session.resume());
  }

  #orRefuse<R>(nodeId: NodeId, parse: () => R): R {
    try {
      return parse();
    } catch (error) {
      const reason = messageOf(error);
      this.complain(nodeId, reason);
      const at = this.#options.clock.now();
      const isAddress = error instanceof ClusterError && error.reason?.field === "advertise_addr";
      const fault = isAddress && ({ reason: { kind: "address-taken" } } as const);
      const state = { state: "down", message: reason, ...fault, at, refused: true } as const;
      this.#options.reports.node(nodeId, { state });
      throw error;
    }
  }

  #own<T extends { readonly taskId: TaskId }>(nodeId: NodeId, items: readonly T[]): readonly T[] {
    return this.#options.store.view((tx) =>
      items.filter(({ taskId }) => tx.get("task", taskId)?.nodeId === nodeId),
    );
  }
}
