/** The leader's duty that keeps the records of copies true, and gives every order that deletes one. */

import type { VolumeCopy, VolumeHome } from "../../../shared/domain/objects.ts";
import {
  COPIES,
  type CopyAnswer,
  type CopyOrder,
  type CopyReportRow,
  WHOLE_LIST,
} from "../../../shared/features/volume-copies/copies-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { type NodeId, newId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import type { Change, ReadTx, WriteTx } from "../../store/types.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import type { LeaderTopic } from "../../topics/leader-topic.ts";
import { noteMissing } from "../../volumes/awaited.ts";
import {
  awaitsSetAside,
  canAnswer,
  copiesOf,
  isHomesCopy,
  shortCopyId,
} from "../../volumes/copies.ts";
import { decideDeletion } from "../../volumes/deletion.ts";
import { binds, isAt } from "../../volumes/home.ts";
import { NO_LISTS, VOLUME_LISTS } from "../../volumes/mounts/lists.ts";
import { endRecords } from "../../volumes/mounts/records.ts";
import { listedChange } from "../../volumes/mounts/separated.ts";
import { holdsTasks } from "../../volumes/moving.ts";
import { recordsOf } from "../../volumes/records.ts";
import { AwaitedVolumes } from "./awaited.ts";
import { NodeLists } from "./lists-driver.ts";
import {
  Measurements,
  targetOfCopy,
  targetOfHome,
  withMeasurement,
  writeMeasured,
} from "./measured.ts";
import { isSameBasis, Questions } from "./questions.ts";
import { basisOf, changesOf, type Holdings, holdingsIn, unheardRestore } from "./reconcile.ts";
import { endHome } from "./removals-loop.ts";
import { changedFaults } from "./vanished.ts";

export const COPIES_VIEW: DutyView<CopiesLoop> = { name: "volume copies" };

type Write = (tx: WriteTx) => void;

/** A node that keeps changing its list causes at most one write in this time. */
const LIST_REST_MS = 1_000;
const CONFIRM_EVERY_MS = 10_000;
const RETRY_MS = 10_000;
/** Each try of these may walk a whole volume. */
const SLOW_RETRY_MS = 600_000;
const MAX_FAILURES = 1_000;

export class CopiesLoop {
  /** The nodes that have reported, with their lists. */
  readonly holdings: Map<NodeId, Holdings> = new Map();
  readonly #ports: ActingPorts;
  readonly #topic: LeaderTopic<CopyOrder, CopyReportRow>;
  readonly #questions: Questions;
  readonly #measurements = new Measurements();
  readonly #waiting = new AwaitedVolumes();
  /** The nodes whose lists may differ from the records, and the volumes for which any node's may. */
  readonly #dirtyNodes = new Set<NodeId>();
  readonly #changedNodes = new Set<NodeId>();
  readonly #dirtyVolumes = new Set<string>();
  /** A client waits for these nodes' lists. */
  readonly #awaited = new Set<NodeId>();
  readonly #listAnswers = new Map<NodeId, CopyAnswer>();
  readonly #restsUntil = new Map<NodeId, Instant>();
  readonly #withUnknownTasks = new Set<NodeId>();
  readonly #failures = new Map<string, CopyAnswer>();
  #wake: () => void = () => {};

  constructor(ports: ActingPorts) {
    this.#ports = ports;
    this.#topic = ports.topics.open(COPIES, (nodeId) => {
      const rows = this.#topic.reportsOf(nodeId);
      if (rows === undefined) this.holdings.delete(nodeId);
      else this.holdings.set(nodeId, holdingsIn(rows));
      this.#withUnknownTasks.add(nodeId);
      this.#dirtyNodes.add(nodeId);
      this.#wake();
    });
    this.#questions = new Questions(this.#topic, () => newId(ports.rng));
  }

  start(signal: AbortSignal): void {
    const { store, clock, views } = this.#ports;
    views.publish(COPIES_VIEW, this, signal);
    const lists = new NodeLists({
      clock,
      holdings: this.holdings,
      awaited: this.#awaited,
      answers: this.#listAnswers,
      liveNodes: () =>
        store.view((tx) =>
          [...tx.all("node")].flatMap(({ id, status }) => (status.state === "down" ? [] : id)),
        ),
      isWhole: (nodeId) => this.#topic.reportsOf(nodeId)?.has(WHOLE_LIST) === true,
      ask: (nodeIds) => {
        for (const nodeId of nodeIds) {
          // A listing that is under way may have passed a volume that is there by now.
          this.#questions.drop(nodeId, { action: "list" });
          this.#awaited.add(nodeId);
        }
        this.#wake();
      },
    });
    views.publish(VOLUME_LISTS, lists, signal);
    this.#wake = runDuty(this.#ports, signal, {
      load: (tx) => {
        this.#waiting.load(tx);
        for (const nodeId of this.holdings.keys()) this.#dirtyNodes.add(nodeId);
      },
      apply: (change) => this.#apply(change),
      plan: (tx) => ({ writes: this.#plan(tx, clock.now()), wakeAt: this.#questions.endRound() }),
      execute: async ({ writes, wakeAt }) => {
        await updateInParts(store, writes, signal, (tx, write) => write(tx));
        return writes.length > 0 ? clock.now() : wakeAt;
      },
      failure: "cannot record the copies of volumes yet",
    });
  }

  /** Has the nodes list and measure the copies of one volume, or of all that have a record. */
  refresh(tx: ReadTx, volume: string | undefined): void {
    const now = this.#ports.clock.now();
    const records = recordsOf(tx);
    const moved = [...tx.all("volumeMove")].flatMap(({ volumes }) =>
      volumes.map((one) => one.name),
    );
    const homes = [...tx.all("volumeHome")].filter(({ id }) => !id.includes("/")).filter(binds);
    const names = new Set([...[...tx.all("volumeCopy")].map((copy) => copy.volume), ...moved]);
    const copies = [...names].flatMap((name) => copiesOf(records, name));
    const targets = [
      ...homes.map(targetOfHome),
      ...copies.filter((copy) => !awaitsSetAside(copy)).map(targetOfCopy),
    ];
    this.#measurements.keepOnly(new Set(targets.map(({ key }) => key)));
    for (const target of targets) {
      if (volume !== undefined && target.volume !== volume) continue;
      // A person who names the volume is about to delete something.
      if (volume !== undefined) this.#measurements.forget(target.key);
      this.#measurements.begin(target, now);
      this.#awaitList(target.nodeId);
    }
    if (volume !== undefined) for (const nodeId of this.holdings.keys()) this.#awaitList(nodeId);
    this.#wake();
  }

  isRefreshing(volume: string | undefined): boolean {
    return this.#awaited.size > 0 || this.#measurements.isBusy(volume);
  }

  /** True if the node has sent its whole list, and owes no newer one. */
  hasListed(nodeId: NodeId): boolean {
    return !this.#awaited.has(nodeId) && this.#topic.reportsOf(nodeId)?.has(WHOLE_LIST) === true;
  }

  measurementOf(key: string): CopyAnswer | undefined {
    return this.#measurements.resultOf(key);
  }

  /** Why the node has not deleted the copy with this id. */
  failureOf(id: string): CopyAnswer | undefined {
    return this.#failures.get(id);
  }

  /** A question that stands for another reason may have an old answer. */
  #awaitList(nodeId: NodeId): void {
    if (!this.#awaited.has(nodeId)) this.#questions.drop(nodeId, { action: "list" });
    this.#awaited.add(nodeId);
  }

  #apply({ table, before, after }: Change): boolean {
    if (table === "task") return this.#waiting.put((after ?? before).id, after);
    if (table === "volumeCopy" && before?.isInUse && !after?.isInUse)
      this.#measurements.forget(before.id);
    if (table === "node" && after === undefined)
      for (const byNode of [this.#restsUntil, this.#listAnswers]) byNode.delete(before.id);
    // The list must have a new volume, or its deletion would not change the list.
    if (table === "volumeHome" && after?.used && !before?.used) this.#awaited.add(after.nodeId);
    if (table === "node") this.#changedNodes.add((after ?? before).id);
    else if (table === "volumeCopy") this.#dirtyVolumes.add((after ?? before).volume);
    else if (table === "volumeHome") this.#dirtyVolumes.add((after ?? before).id);
    else if (table === "volumeMove")
      for (const { name } of (after ?? before).volumes) this.#dirtyVolumes.add(name);
    else return table === "mountRecord";
    return true;
  }

  #plan(tx: ReadTx, now: Instant): readonly Write[] {
    for (const nodeId of this.#changedNodes) {
      this.#dirtyNodes.add(nodeId);
      for (const { volume } of tx.by("volumeCopy", "node", nodeId)) this.#dirtyVolumes.add(volume);
    }
    this.#changedNodes.clear();
    const volumes = [...this.#dirtyVolumes];
    this.#dirtyVolumes.clear();
    if (volumes.length > 0) {
      for (const [nodeId, held] of this.holdings) {
        if (volumes.some((name) => held.has(name))) this.#dirtyNodes.add(nodeId);
      }
      for (const { nodeId } of volumes.flatMap((name) => tx.by("volumeCopy", "volume", name)))
        this.#dirtyNodes.add(nodeId);
    }
    const copies = [...tx.all("volumeCopy")];
    for (const copy of copies) {
      if (
        copy.size === undefined &&
        copy.fate === undefined &&
        canAnswer(tx.get("node", copy.nodeId))
      )
        this.#measurements.begin(targetOfCopy(copy), now, RETRY_MS);
    }
    this.#measurements.collect(tx, this.#questions, now);
    for (const nodeId of this.#waiting.look(tx, this.#questions, now)) this.#awaited.add(nodeId);
    const nodes = new Set([...this.#dirtyNodes, ...this.#awaited]);
    for (const nodeId of this.#withUnknownTasks) this.#release(tx, nodeId, now);
    const lists = this.#ports.views.read(VOLUME_LISTS) ?? NO_LISTS;
    const isFresh = (nodeId: NodeId): boolean => {
      const answer = this.#askForList(nodeId, basisOf(tx, nodeId), now);
      return answer !== undefined && answer.error === undefined;
    };
    return [
      ...[listedChange(tx, lists, isFresh) ?? []].flat(),
      ...this.#waiting.check(tx, this.#questions, now),
      ...[...nodes].flatMap((nodeId) => this.#planNode(tx, nodeId, now) ?? []),
      ...copies.flatMap((copy) => {
        const write = this.#planCopy(tx, copy, now);
        const guarded: Write = (next) => next.get("volumeCopy", copy.id) === copy && write?.(next);
        return write === undefined ? [] : guarded;
      }),
    ];
  }

  /** A node also lists on a timer, but only a list that is newer than the records may change them. */
  #planNode(tx: ReadTx, nodeId: NodeId, now: Instant): Write | undefined {
    const [node, holdings] = [tx.get("node", nodeId), this.holdings.get(nodeId)];
    const isAnswering = canAnswer(node) && holdings !== undefined;
    const differs =
      isAnswering &&
      (unheardRestore(tx, node) !== undefined ||
        changesOf(tx, node, holdings).length > 0 ||
        this.#changedFaults(tx, nodeId, holdings).length > 0);
    if (!differs) this.#dirtyNodes.delete(nodeId);
    if (!isAnswering) this.#awaited.delete(nodeId);
    if (!isAnswering || (!differs && !this.#awaited.has(nodeId))) return undefined;
    const restsUntil = this.#restsUntil.get(nodeId) ?? 0;
    if (differs && now < restsUntil && restsUntil - now <= LIST_REST_MS) {
      this.#questions.wakeAt(restsUntil);
      return undefined;
    }
    const basis = basisOf(tx, nodeId);
    const answer = this.#askForList(nodeId, basis, now);
    if (answer === undefined) return undefined;
    if (answer.error !== undefined || !differs) this.#awaited.delete(nodeId);
    if (answer.error !== undefined) return undefined;
    this.#listAnswers.set(nodeId, answer);
    this.#questions.drop(nodeId, { action: "list" });
    if (!differs) return undefined;
    this.#restsUntil.set(nodeId, now + LIST_REST_MS);
    return (next) => {
      if (isSameBasis(basisOf(next, nodeId), basis)) this.#writeList(next, nodeId, holdings);
    };
  }

  #changedFaults(tx: ReadTx, nodeId: NodeId, holdings: Holdings): readonly VolumeHome[] {
    return this.#topic.reportsOf(nodeId)?.has(WHOLE_LIST)
      ? changedFaults(tx, nodeId, holdings)
      : [];
  }

  #askForList(nodeId: NodeId, basis: readonly unknown[], now: Instant): CopyAnswer | undefined {
    return this.#questions.ask(nodeId, { action: "list" }, now, { basis, everyMs: RETRY_MS });
  }

  #writeList(tx: WriteTx, nodeId: NodeId, holdings: Holdings): void {
    const node = tx.get("node", nodeId);
    if (node === undefined) return;
    for (const { kind, copy } of changesOf(tx, node, holdings)) {
      if (kind === "remove") tx.remove("volumeCopy", copy.id);
      else if (kind === "update") tx.update("volumeCopy", copy);
      else tx.create("volumeCopy", { ...copy, id: shortCopyId(newId(this.#ports.rng)) });
    }
    for (const home of this.#changedFaults(tx, nodeId, holdings)) tx.update("volumeHome", home);
    const heardRestoreMs = unheardRestore(tx, node);
    if (heardRestoreMs === undefined) return;
    tx.update("node", { ...node, heardRestoreMs });
    noteMissing(
      tx,
      node,
      (name) => !!holdings.get(name)?.copies.some(({ role }) => role === "other"),
    );
  }

  /** A task that the managers don't know runs on while its copy is disputed. */
  #release(tx: ReadTx, nodeId: NodeId, now: Instant): void {
    const node = tx.get("node", nodeId);
    const held = [...(this.holdings.get(nodeId) ?? [])].filter(([, one]) => one.hasUnknownTask);
    if (held.length === 0) this.#withUnknownTasks.delete(nodeId);
    if (node === undefined || held.length === 0 || unheardRestore(tx, node) !== undefined) return;
    const { nodeOf } = recordsOf(tx);
    for (const [volume] of held) {
      const isForced = tx
        .by("volumeMove", "volume", volume)
        .some((move) => holdsTasks(move) && move.stoppedMs !== undefined);
      const isKept = tx
        .by("volumeCopy", "volume", volume)
        .some((copy) => copy.isDisputed && copy.role === "other" && isAt(copy, nodeId, nodeOf));
      if (isForced || !isKept)
        this.#questions.ask(nodeId, { action: "release", volume, isForced }, now, {
          everyMs: RETRY_MS,
        });
    }
  }

  #planCopy(tx: ReadTx, copy: VolumeCopy, now: Instant): Write | undefined {
    const node = tx.get("node", copy.nodeId);
    // A removed machine keeps its copies, and lists them if it joins again.
    if (node === undefined) return (next) => next.remove("volumeCopy", copy.id);
    if (!canAnswer(node)) return undefined;
    if (copy.fate !== undefined) return this.#carryOut(copy, now);
    const measured = withMeasurement(copy, this.#measurements.resultOf(copy.id));
    if (measured !== copy) return (next) => writeMeasured(next, copy, measured);
    if (copy.size === undefined) this.#questions.wakeAt(now + RETRY_MS);
    return this.#deleteIfDue(tx, copy, now);
  }

  /** The verdict is not stored, so the order is withdrawn as soon as its reason is gone. */
  #deleteIfDue(tx: ReadTx, copy: VolumeCopy, now: Instant): Write | undefined {
    const records = recordsOf(tx);
    let verdict = decideDeletion(records, copy, now);
    const home = records.homeOf(copy.volume);
    if (
      verdict.kind === "confirm" &&
      home !== undefined &&
      canAnswer(records.nodeOf(home.nodeId))
    ) {
      const { key: _, nodeId, ...address } = targetOfHome(home);
      const asking = { everyMs: CONFIRM_EVERY_MS };
      const answer = this.#questions.ask(nodeId, { action: "confirm", ...address }, now, asking);
      verdict = decideDeletion(records, copy, now, answer);
    }
    if (verdict.kind === "wait" && verdict.until !== undefined)
      this.#questions.wakeAt(verdict.until);
    if (verdict.kind !== "delete") return undefined;
    const { volume, name, identity, copiedMs } = copy;
    const guard = copiedMs !== undefined && { unchangedSinceMs: copiedMs };
    const request = { action: "delete", volume, name, identity, ...guard } as const;
    const answer = this.#questions.ask(copy.nodeId, request, now, { everyMs: SLOW_RETRY_MS });
    if (answer === undefined) return undefined;
    if (answer.error === undefined) return (next) => next.remove("volumeCopy", copy.id);
    if (this.#noteFailure(copy, answer)) {
      this.#measurements.forget(copy.id);
      this.#measurements.begin(targetOfCopy(copy), now);
      this.#questions.wakeAt(now);
    }
    return undefined;
  }

  /** A copy under the volume's name gets one try, because tasks and moves wait for the outcome. */
  #carryOut(copy: VolumeCopy, now: Instant): Write | undefined {
    const { id, volume, name, identity, fate, nodeId, role } = copy;
    if (copy.isInUse) return undefined;
    const request =
      fate === "delete"
        ? ({ action: "delete", volume, name, identity } as const)
        : ({ action: "set-aside", volume, name, identity, transferId: `${id}-0` } as const);
    const everyMs = role === "other" ? Number.POSITIVE_INFINITY : RETRY_MS;
    const answer = this.#questions.ask(nodeId, request, now, { basis: [copy], everyMs });
    if (answer === undefined) return undefined;
    if (answer.error === undefined) {
      this.#failures.delete(id);
      return (next) => writeGone(next, copy);
    }
    this.#noteFailure(copy, answer);
    const { fate: _, ...spared } = copy;
    return role === "other" ? (next) => next.update("volumeCopy", spared) : undefined;
  }

  /** Returns false if the node has said the same before. */
  #noteFailure({ id, volume, name, hostname }: VolumeCopy, answer: CopyAnswer): boolean {
    const { error } = answer;
    if (this.#failures.get(id)?.error === error) return false;
    if (this.#failures.size >= MAX_FAILURES) this.#failures.clear();
    this.#failures.set(id, answer);
    this.#ports.logger.warn({ volume, copy: name, node: hostname, error }, "a copy stays for now");
    return true;
  }
}

function writeGone(tx: WriteTx, copy: VolumeCopy): void {
  tx.remove("volumeCopy", copy.id);
  const home = tx.get("volumeHome", copy.volume);
  if (!binds(home) && copy.role === "other") endRecords(tx, copy.volume);
  if (home !== undefined && isHomesCopy(home, copy, recordsOf(tx).nodeOf)) endHome(tx, home);
}
