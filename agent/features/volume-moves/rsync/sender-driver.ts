/** The source's side of one transfer: it answers the target's requests (messages.ts). */
import { randomUUID } from "node:crypto";
import type { Duplex } from "node:stream";
import type { TransferOrder } from "../../../../shared/features/volume-moves/transfer-topic.ts";
import { pipeBytes } from "../../../../shared/node/direct-streams/pipe-bytes.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import { backoffMs } from "../../../../shared/util/backoff.ts";
import type { Progress } from "../../../volumes/filler.ts";
import { fileSystemOf, flush } from "../../../volumes/folder-driver.ts";
import {
  inUse,
  refusal,
  stopAdvice,
  type VolumeFolder,
} from "../../../volumes/volume-store-driver.ts";
import { type Baseline, ChangeFinder, keepsChangeTimes } from "./changes.ts";
import { ClockSteps, MARGIN_MS } from "./clock-steps.ts";
import { listVolume, requireNoMount, requireNoTrusted } from "./listing-driver.ts";
import { encodeMessage, parseRequest, portableOptions, type Request } from "./messages.ts";
import type { PeerStream, RsyncPorts } from "./ports.ts";
import { BrokenStream, nextEvent, RecordReader, writeText } from "./record-stream-driver.ts";
import {
  AFTER_KILL_PAUSE_MS,
  type CopyMode,
  RSYNC_KILLED,
  senderCommand,
  wasKilled,
} from "./rsync-command.ts";
import { Sandbox } from "./sandbox-driver.ts";

type SourceOrder = TransferOrder<"measure" | "send">;

/** What the sender remembers of a plan. After a restart it knows none, and all files are compared. */
interface SentPlan {
  readonly folderId: string | undefined;
  readonly clockSteps: number;
  /** Undefined if change times do not tell what changes from then on. */
  readonly baseline: Baseline | undefined;
  readonly digest: string;
}

const RETRY = { firstMs: 20, mostMs: 1_000 };
const WATCH_CLOCK_MS = 250;
const MAX_LAST_PASSES = 3;
/** The target gives up one failure later, and would not know the cause. */
const MAX_KILLS = 2;

export class Sender {
  readonly #ports: RsyncPorts;
  /** Holds the plan that the target has carried out, and the one that it is working on. */
  readonly #plans = new Map<string, SentPlan>();
  readonly #steps = new ClockSteps();
  #sandbox: Sandbox | undefined;
  #spoiledLastPasses = 0;
  #kills = 0;

  constructor(ports: RsyncPorts) {
    this.#ports = ports;
  }

  async measure(order: SourceOrder, signal: AbortSignal): Promise<Progress> {
    const finder = new ChangeFinder(undefined);
    const opened = await this.#open(order, false, signal);
    // Both walk the whole volume, and the second finds in the cache what the first has read.
    const walks = [listVolume({ ...opened, finder }, signal), requireNoTrusted(opened, signal)];
    for (const walk of await Promise.allSettled(walks))
      if (walk.status === "rejected") throw walk.reason;
    return { bytes: finder.totals.bytes, files: finder.totals.files };
  }

  /** Serves the order's pass until the signal aborts, or throws why this node can't. */
  async send(order: TransferOrder<"send">, signal: AbortSignal): Promise<never> {
    const { connect, clock, logger } = this.#ports;
    const watch = setInterval(() => this.#clockSteps(), WATCH_CLOCK_MS);
    try {
      for (let failures = 0; ;) {
        signal.throwIfAborted();
        let peer: PeerStream | undefined;
        try {
          peer = await connect(order.transferId, signal);
          const { stream, paired } = peer;
          const reader = new RecordReader(stream);
          const request = parseRequest(await reader.next());
          paired();
          await this.#answer(order, request, stream, reader, signal);
          failures = 0;
        } catch (error) {
          if (!(error instanceof BrokenStream)) throw error;
          logger.debug({ volume: order.volume, err: error.message }, "a volume's stream broke");
          await sleep(clock, backoffMs(RETRY, ++failures), signal);
        } finally {
          peer?.stream.destroy();
        }
      }
    } finally {
      clearInterval(watch);
    }
  }

  async #answer(
    order: TransferOrder<"send">,
    request: Request,
    stream: Duplex,
    reader: RecordReader,
    signal: AbortSignal,
  ): Promise<void> {
    if (request.pass !== order.pass || request.isLast !== order.isLast) {
      // One of the two nodes is about to get its next order, which ends this stream.
      stream.resume();
    } else if (request.ask === "confirm") {
      const isUnchanged = await this.#isUnchanged(order, request.planId, signal);
      stream.end(encodeMessage({ isUnchanged })).resume();
    } else {
      const { sandbox, volume } = await this.#open(order, order.isLast, signal);
      await this.#requireSameIds(request, signal);
      const mode = await this.#sendPlan(request, sandbox, volume, stream, signal);
      const rsync = sandbox.run(volume.hostPath, "read", senderCommand(mode), signal);
      rsync.stdin.write(reader.rest());
      pipeBytes(stream, rsync.stdin);
      pipeBytes(rsync.stdout, stream);
      void nextEvent(stream, []).then(rsync.kill);
      // The target judges the pass, since its rsync hears this one's errors.
      const outcome = await rsync.ended;
      const { code, errors } = outcome;
      if (code !== 0) this.#ports.logger.debug({ code, errors }, "the sending rsync ended");
      stream.unpipe().resume();
      if (wasKilled(outcome)) {
        if (++this.#kills === MAX_KILLS) throw refusal(RSYNC_KILLED);
        await sleep(this.#ports.clock, AFTER_KILL_PAUSE_MS, signal);
      }
    }
    await nextEvent(stream, []);
  }

  async #requireSameIds({ rootUid }: Request, signal: AbortSignal): Promise<void> {
    const own = await this.#ports.store.rootUid(signal);
    if (own === rootUid) return;
    throw refusal(
      `a container's root is user ${own} here and user ${rootUid} on the new home, so the files would belong to the wrong users. Give both engines the same userns-remap and ids`,
    );
  }

  async #sendPlan(
    request: Request,
    sandbox: Sandbox,
    volume: VolumeFolder,
    stream: Duplex,
    signal: AbortSignal,
  ): Promise<CopyMode> {
    const clockSteps = this.#clockSteps();
    const { folderId } = volume;
    const base = this.#plans.get(request.planId);
    const holds = base?.clockSteps === clockSteps && base.folderId === folderId;
    const finder = new ChangeFinder(holds && !request.isEmpty ? base.baseline : undefined);
    // The time comes first. A page that became dirty between a flush and a later time could be
    // written again and again without a new change time.
    const sinceMs = this.#ports.clock.now() - MARGIN_MS;
    const isBaseline =
      !request.isLast && keepsChangeTimes((await fileSystemOf(volume.path, signal)).type);
    if (isBaseline) await flush(volume.path, signal);
    const onChanged = request.isEmpty
      ? undefined
      : (paths: readonly string[]) => writeText(stream, paths.map((one) => `${one}\0`).join(""));
    const digest = await listVolume({ sandbox, volume, finder, onChanged }, signal);
    const planId = randomUUID();
    for (const id of this.#plans.keys()) if (id !== request.planId) this.#plans.delete(id);
    const baseline = isBaseline ? { sinceMs, folders: finder.folders } : undefined;
    this.#plans.set(planId, { folderId, clockSteps, baseline, digest });
    const { holeBytes, files: _, ...sizes } = finder.totals;
    const mode = { isSparse: holeBytes > 0, isCompressed: holeBytes > sizes.changedBytes };
    const { labels, options } = volume;
    const plan = { planId, ...sizes, ...mode, labels, options };
    await writeText(stream, `\0${encodeMessage(plan)}`);
    return { ...mode, keepsOwners: request.keepsOwners };
  }

  /** Finds a writer that the runtime does not know, or that has come and gone during the pass. */
  async #isUnchanged(order: SourceOrder, planId: string, signal: AbortSignal): Promise<boolean> {
    const sent = this.#plans.get(planId);
    if (sent === undefined) return false;
    const opened = await this.#open(order, true, signal);
    const digest = await listVolume({ ...opened, finder: new ChangeFinder(undefined) }, signal);
    if (digest === sent.digest) return true;
    if (++this.#spoiledLastPasses < MAX_LAST_PASSES) return false;
    throw refusal(
      `something still writes to volume ${order.volume}, although its tasks have ended. Stop the program that uses ${opened.volume.hostPath}`,
    );
  }

  /** A container of `docker run` fails the move early, before it has stopped any task. */
  async #open(
    order: SourceOrder,
    isLast: boolean,
    signal: AbortSignal,
  ): Promise<{ readonly sandbox: Sandbox; readonly volume: VolumeFolder }> {
    const { store, host } = this.#ports;
    const volume = await store.open(order.volume, order.identity, signal);
    portableOptions(volume.options);
    this.#sandbox ??= await Sandbox.open(host, volume.hostPath, signal);
    const opened = { sandbox: this.#sandbox, volume };
    await requireNoMount(opened);
    const users = await store.users(order.volume, signal);
    const writer = users.find(({ mayWrite, isTask }) => mayWrite && (isLast || !isTask));
    if (writer !== undefined) {
      const fact = `${writer.title} runs with volume ${order.volume}, and may write`;
      throw inUse(order.volume, `${fact}. ${stopAdvice(writer)}`);
    }
    return opened;
  }

  #clockSteps(): number {
    return this.#steps.observe(this.#ports.clock.now(), performance.now());
  }
}
