/** On the leader: follows which nodes have which images, orders copies, and pairs nodes for transfers. */

import {
  HELD_IMAGES,
  type HeldImage,
  IMAGE_QUESTIONS,
  IMAGE_WORK,
  type ImageAnswer,
  type ImageQuestion,
  type ImageWork,
} from "../../../shared/features/image-copies/topics.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { type NodeId, newId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import type { Change, ReadTx } from "../../store/types.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import type { LeaderTopic } from "../../topics/leader-topic.ts";
import { answerQuestion } from "./answer.ts";
import { Copies, type CopiesView, needsEarlyPull } from "./copies.ts";
import { withReportedImages } from "./ran-images.ts";
import { Witnesses } from "./witnesses.ts";

export const IMAGE_COPIES_VIEW: DutyView<ImageCopiesLoop> = { name: "image copies" };

/** Copies are planned at most this often. A new leader also waits this long for the nodes' reports. */
const PAUSE_MS = 2_000;
/** In a large cluster, the pause grows to this multiple of a plan's own time. */
const PAUSE_FACTOR = 100;
const MAX_PAUSE_MS = 60_000;
/** What the nodes report this soon after an election counts as an earlier leader's copies. */
const HANDOVER_MS = 60_000;
const TABLES: readonly Change["table"][] = ["cluster", "node", "service", "task"];

export class ImageCopiesLoop {
  readonly copies: Copies;
  /** The two nodes of each transfer that the leader may relay, by its id. */
  readonly transfers: Map<string, { readonly source: NodeId; readonly target: NodeId }> = new Map();
  readonly #ports: ActingPorts;
  readonly #view: CopiesView;
  readonly #held: LeaderTopic<object, HeldImage>;
  readonly #questions: LeaderTopic<ImageAnswer, ImageQuestion>;
  readonly #work: LeaderTopic<ImageWork, { readonly error: string }>;
  readonly #wake: () => void;
  readonly #holdings = new Map<string, Map<NodeId, HeldImage>>();
  readonly #imagesOn = new Map<NodeId, readonly string[]>();
  /** Has an entry for each node with open questions. */
  readonly #answers = new Map<NodeId, ReadonlyMap<string, ImageAnswer>>();
  #settledAt: Instant;
  #pausedUntil: Instant;
  #hasImagesToStore = false;
  #planAt: Instant = Number.POSITIVE_INFINITY;

  constructor(ports: ActingPorts, signal: AbortSignal) {
    const { topics, clock, rng } = ports;
    this.#ports = ports;
    this.#settledAt = clock.now() + PAUSE_MS;
    this.#pausedUntil = this.#settledAt;
    this.#view = {
      holdings: this.#holdings,
      witnesses: new Witnesses(),
      isConnected: (nodeId) => this.#held.reportsOf(nodeId) !== undefined,
      countOn: (nodeId) => this.#imagesOn.get(nodeId)?.length ?? 0,
      newId: () => newId<string>(rng),
    };
    this.copies = new Copies(this.#view);
    this.#held = topics.open(HELD_IMAGES, (nodeId) => {
      const reports = this.#held.reportsOf(nodeId);
      if (reports !== undefined) this.#setHoldings(nodeId, reports);
      if (clock.now() < this.#settledAt + HANDOVER_MS)
        for (const image of reports?.keys() ?? []) this.#view.witnesses.noteCopy(nodeId, image);
      if (this.#noteChange()) this.#wake();
    });
    this.#questions = topics.open(IMAGE_QUESTIONS, (nodeId) => {
      if (this.#questions.reportsOf(nodeId)?.size) cached(this.#answers, nodeId, () => new Map());
      if (this.#answers.has(nodeId)) this.#wake();
    });
    this.#work = topics.open(IMAGE_WORK, (nodeId) => this.#noteWork(nodeId));
    this.#wake = runDuty(ports, signal, {
      apply: (change) => {
        if (change.table === "node" && change.kind === "remove")
          this.#setHoldings(change.before.id, new Map());
        const job = change.table === "service" && change.after;
        return TABLES.includes(change.table) && this.#noteChange(job && needsEarlyPull(job));
      },
      plan: (tx, clockWentBack) => this.#pass(tx, clockWentBack),
      execute: async (next) => {
        if (this.#hasImagesToStore)
          await ports.store.update((tx) => {
            for (const one of withReportedImages(tx, this.#view)) tx.update("service", one);
          });
        this.#hasImagesToStore = false;
        return Number.isFinite(next) ? next : null;
      },
      failure: "cannot plan the copies of images",
    });
  }

  /** Makes a plan due, and returns whether the loop must wake. */
  #noteChange(mayNeedPull = false): boolean {
    const hasWork = mayNeedPull || this.#holdings.size > 0 || this.copies.underway.size > 0;
    const isNews = hasWork && this.#planAt > this.#pausedUntil;
    if (isNews) this.#planAt = this.#pausedUntil;
    return isNews || this.#answers.size > 0;
  }

  #setHoldings(nodeId: NodeId, reports: ReadonlyMap<string, HeldImage>): void {
    for (const image of this.#imagesOn.get(nodeId) ?? []) {
      const holders = this.#holdings.get(image);
      holders?.delete(nodeId);
      if (holders?.size === 0) this.#holdings.delete(image);
    }
    for (const [image, held] of reports)
      cached(this.#holdings, image, () => new Map<NodeId, HeldImage>()).set(nodeId, held);
    if (reports.size === 0) this.#imagesOn.delete(nodeId);
    else this.#imagesOn.set(nodeId, [...reports.keys()]);
  }

  #noteWork(nodeId: NodeId): void {
    const copy = this.copies.underway.get(nodeId);
    const outcome = copy && this.#work.reportsOf(nodeId)?.get(copy.key);
    if (copy === undefined || outcome === undefined) return;
    this.copies.end(nodeId, copy, outcome.error, this.#ports.clock.now());
    this.#noteChange();
    this.#wake();
  }

  #pass(tx: ReadTx, clockWentBack: boolean): Instant {
    const { clock } = this.#ports;
    const now = clock.now();
    if (clockWentBack) this.#settledAt = now;
    if (now < this.#settledAt) return this.#settledAt;
    if (now >= this.#planAt || clockWentBack) {
      this.#view.witnesses.update(tx, this.#holdings);
      this.#planAt = this.copies.plan(tx, now);
      this.#hasImagesToStore = withReportedImages(tx, this.#view).length > 0;
      const pauseMs = Math.max(PAUSE_MS, (clock.now() - now) * PAUSE_FACTOR);
      this.#pausedUntil = now + Math.min(pauseMs, MAX_PAUSE_MS);
    }
    this.#answer(tx);
    this.#order();
    return this.#planAt;
  }

  #answer(tx: ReadTx): void {
    for (const [nodeId, earlier] of this.#answers) {
      const [node, questions] = [tx.get("node", nodeId), this.#questions.reportsOf(nodeId)];
      if (node === undefined || !questions?.size) {
        this.#answers.delete(nodeId);
        continue;
      }
      const copy = this.copies.underway.get(nodeId);
      const answers = [...questions].map(([key, question]) => {
        const asked = { ...question, node, copy, before: earlier.get(key) };
        return [key, answerQuestion(tx, this.#view, asked)] as const;
      });
      this.#answers.set(nodeId, new Map(answers));
    }
  }

  #order(): void {
    const work = new Map<NodeId, Map<string, ImageWork>>();
    const workOf = (id: NodeId): Map<string, ImageWork> => cached(work, id, () => new Map());
    for (const [nodeId, { key, order }] of this.copies.underway) workOf(nodeId).set(key, order);
    this.transfers.clear();
    for (const [target, answers] of this.#answers) {
      for (const { held, source } of answers.values()) {
        if (held === undefined || source === undefined || source.nodeId === target) continue;
        const { nodeId, transferId } = source;
        this.transfers.set(transferId, { source: nodeId, target });
        workOf(nodeId).set(transferId, { kind: "send", id: held.id, transferId });
      }
    }
    this.#work.order(work);
    this.#questions.order(this.#answers);
  }
}
