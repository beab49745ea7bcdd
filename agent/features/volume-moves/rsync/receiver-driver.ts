/** The target's side: it fills a staging area from another node, one pass for each order. */
import type { Duplex } from "node:stream";
import { pipeBytes } from "../../../../shared/node/direct-streams/pipe-bytes.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import { backoffMs } from "../../../../shared/util/backoff.ts";
import { isEmptyOrMissing } from "../../../paths/empty-folder-driver.ts";
import type { Filled, Filler, FillJob, Progress } from "../../../volumes/filler.ts";
import { refusal } from "../../../volumes/volume-store-driver.ts";
import {
  encodeMessage,
  type Plan,
  parseConfirmation,
  parsePath,
  parsePlan,
  type Request,
} from "./messages.ts";
import type { RsyncPorts } from "./ports.ts";
import { BrokenStream, nextEvent, RecordReader, writeText } from "./record-stream-driver.ts";
import {
  AFTER_KILL_PAUSE_MS,
  isAboutAbsentFile,
  isAboutLiveChange,
  judge,
  OUTDATE_COMMAND,
  parseProgress,
  receiverCommand,
  type Verdict,
} from "./rsync-command.ts";
import { Sandbox } from "./sandbox-driver.ts";

type Job = FillJob<unknown>;

/** This is kept in memory only, because a crash of the machine may have lost a part of a pass. */
interface Copy {
  readonly sandbox: Sandbox;
  readonly folderId: string | undefined;
  /** The plan that was last carried out. */
  planId: string;
}

const RETRY = { firstMs: 20, mostMs: 2_000 };
/** A change of orders breaks a stream once or twice, which is no news for the user. */
const QUIET_BREAKS = 4;
const MAX_RSYNC_FAILURES = 3;
/** xargs ends with this code if one of its commands has failed. */
const COMMAND_FAILED = 123;

export class Receiver implements Filler<unknown> {
  readonly #ports: RsyncPorts;
  readonly #copies = new Map<string, Copy>();

  constructor(ports: RsyncPorts) {
    this.#ports = ports;
  }

  async probe(_from: unknown, signal: AbortSignal): Promise<Progress> {
    await Sandbox.open(this.#ports.host, "/usr", signal);
    return {};
  }

  /** Tries again for as long as the stream breaks, because the leader knows when to give up. */
  async fill(job: Job, signal: AbortSignal): Promise<Filled> {
    const copy = await this.#copyOf(job, signal);
    for (let breaks = 0, failures = 0; ;) {
      try {
        const { plan, verdict } = await this.#pass(job, copy, signal);
        if (verdict.kind === "copied") {
          if (job.order.isLast && !(await this.#confirm(job, plan, signal))) continue;
          copy.planId = plan.planId;
          const settings = { labels: plan.labels, options: plan.options };
          return { bytes: plan.changedBytes, files: plan.changedFiles, settings };
        }
        if (verdict.kind === "failed" || ++failures === MAX_RSYNC_FAILURES) {
          throw refusal(verdict.why);
        }
        const { volume } = job.order;
        this.#ports.logger.warn({ volume, err: verdict.why }, "rsync failed, and runs again");
        if (!verdict.wasKilled) continue;
        job.onProgress({ message: verdict.why });
        await sleep(this.#ports.clock, failures * AFTER_KILL_PAUSE_MS, signal);
      } catch (error) {
        signal.throwIfAborted();
        if (!(error instanceof BrokenStream)) throw error;
        const message = `waits for a stream from the old home: ${error.message}`;
        if (++breaks > QUIET_BREAKS) job.onProgress({ message });
        await sleep(this.#ports.clock, backoffMs(RETRY, breaks), signal);
      }
    }
  }

  forget(transferId: string): void {
    this.#copies.delete(transferId);
  }

  async #copyOf({ order, staging }: Job, signal: AbortSignal): Promise<Copy> {
    const known = this.#copies.get(order.transferId);
    if (known !== undefined && known.folderId === staging.folderId) return known;
    const sandbox = await Sandbox.open(this.#ports.host, staging.hostPath, signal);
    const copy = { sandbox, folderId: staging.folderId, planId: "" };
    this.#copies.set(order.transferId, copy);
    return copy;
  }

  async #pass(
    job: Job,
    { sandbox, planId }: Copy,
    signal: AbortSignal,
  ): Promise<{ readonly plan: Plan; readonly verdict: Verdict }> {
    const isEmpty = await isEmptyOrMissing(job.staging.path);
    const asked = { ask: "pass", planId, isEmpty } as const;
    return this.#ask(job, asked, signal, async (stream, reader) => {
      await outdate(job, sandbox, reader, signal);
      const plan = parsePlan(await reader.next());
      return { plan, verdict: await receive(job, sandbox, plan, stream, reader.rest(), signal) };
    });
  }

  #confirm(job: Job, { planId }: Plan, signal: AbortSignal): Promise<boolean> {
    return this.#ask(
      job,
      { ask: "confirm", planId, isEmpty: false },
      signal,
      async (_stream, reader) => parseConfirmation(await reader.next()).isUnchanged,
    );
  }

  async #ask<Result>(
    { order: { transferId, pass, isLast } }: Job,
    asked: Pick<Request, "ask" | "planId" | "isEmpty">,
    signal: AbortSignal,
    read: (stream: Duplex, reader: RecordReader) => Promise<Result>,
  ): Promise<Result> {
    const { connect, host, store } = this.#ports;
    const users = { keepsOwners: host.isRoot, rootUid: await store.rootUid(signal) };
    const { stream, paired } = await connect(transferId, signal);
    try {
      await writeText(stream, encodeMessage({ ...asked, ...users, pass, isLast }));
      await nextEvent(stream, ["readable"]);
      paired();
      return await read(stream, new RecordReader(stream));
    } finally {
      stream.destroy();
    }
  }
}

/** Passes the paths of the changed files to OUTDATE_COMMAND. */
async function outdate(
  { staging }: Job,
  sandbox: Sandbox,
  reader: RecordReader,
  signal: AbortSignal,
): Promise<void> {
  let xargs: ReturnType<Sandbox["run"]> | undefined;
  try {
    for await (const paths of reader.list()) {
      if (paths.length === 0) continue;
      xargs ??= sandbox.run(staging.hostPath, "write", OUTDATE_COMMAND, signal, isAboutAbsentFile);
      const text = paths.map((path) => `${parsePath(path)}\0`).join("");
      // If xargs has ended, its outcome says why.
      if (!xargs.stdin.write(text, "latin1")) await nextEvent(xargs.stdin, ["drain"]);
    }
  } finally {
    xargs?.stdin.end();
    await xargs?.ended;
  }
  if (xargs === undefined) return;
  const { code, errors, harmless } = await xargs.ended;
  signal.throwIfAborted();
  // The copy lacks each file that is new at the source.
  if (code === 0 || (code === COMMAND_FAILED && errors.length === 0 && harmless > 0)) return;
  throw refusal(`can't mark the changed files: ${errors[0] ?? `xargs ended with ${code}`}`);
}

async function receive(
  { order, staging, onProgress }: Job,
  sandbox: Sandbox,
  plan: Plan,
  stream: Duplex,
  head: Buffer,
  signal: AbortSignal,
): Promise<Verdict> {
  const command = receiverCommand(
    { ...plan, keepsOwners: sandbox.host.isRoot },
    sandbox.rsyncVersion,
  );
  const isHarmless = order.isLast ? undefined : isAboutLiveChange;
  const rsync = sandbox.run(staging.hostPath, "write", command, signal, isHarmless);
  rsync.socket.write(head);
  pipeBytes(stream, rsync.socket);
  pipeBytes(rsync.socket, stream, { end: false });
  void nextEvent(stream, []).then(() => rsync.socket.end());
  // The files that have not changed count as done, so that the time left is that of the others.
  const report = (length: number): void => {
    const shareLeft = 1 - Math.min(1, length / Math.max(1, plan.changedLength));
    onProgress({ bytes: Math.max(0, Math.round(plan.bytes - shareLeft * plan.changedBytes)) });
  };
  report(0);
  rsync.stdout.setEncoding("latin1").on("data", (output: string) => {
    const length = parseProgress(output);
    if (length !== undefined) report(length);
  });
  const verdict = judge(await rsync.ended, order.isLast);
  signal.throwIfAborted();
  if (verdict.kind === "again" && stream.errored) throw new BrokenStream(stream.errored.message);
  return verdict;
}
