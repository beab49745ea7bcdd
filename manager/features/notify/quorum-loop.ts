/**
 * Runs on every manager, and tells the receivers of a lost quorum or a stalled leader, and of the
 * end. Nothing can be written to the store then. These outboxes are in a file, since a repair may
 * restart the manager.
 */
import { rm } from "node:fs/promises";
import { decodeOutbox, encodeOutbox } from "../../../shared/domain/gen/objects.ts";
import type { Outbox, Receiver } from "../../../shared/domain/objects.ts";
import { readFileIfAny, writeFileAtomic } from "../../../shared/node/atomic-file.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { ProblemSource } from "../../api/problem-source.ts";
import { type CourierPorts, type Outboxes, startCourier } from "./courier-loop.ts";
import { isLostQuorum, isSpeaker, stallOf } from "./lost-quorum.ts";
import { emptyOutbox } from "./outbox.ts";
import { managerName, problemsFor } from "./situation.ts";

const FILE_TIMEOUT_MS = 10_000;

export interface QuorumPorts extends CourierPorts {
  readonly problems: ProblemSource;
  readonly file: string;
}

export async function watchQuorum(ports: QuorumPorts, signal: AbortSignal): Promise<void> {
  const { store, consensus, problems: source, clock } = ports;
  const startedMs = clock.now();
  let hadLeader = consensus.status().leader !== undefined;
  const { close } = consensus.onStatus(({ leader }) => {
    hadLeader ||= leader !== undefined;
  });
  signal.addEventListener("abort", close, { once: true });
  const look: Outboxes["look"] = (now) => {
    const status = consensus.status();
    const { cluster, problems: all } = source.list();
    const stall = status.role === "leader" && source.isStalled() ? stallOf(all) : undefined;
    const lost = stall === undefined ? all.filter(isLostQuorum) : [stall];
    // A manager that has just started knows neither that the quorum is lost, nor that it is back.
    if (lost.length === 0 && status.leader === undefined) return undefined;
    const manager = store.view((tx) => managerName(tx, status));
    const speaks =
      stall !== undefined || isSpeaker({ status, hadLeader, runsForMs: now - startedMs });
    return (receiver, outbox) => {
      // After a restart of this manager, the same outage may have another id.
      const begun = outbox.problems.find(({ goneMs }) => goneMs === undefined);
      const due = lost.filter(({ isExpected }) => begun || !isExpected);
      const problems = due.map((one) => ({ ...one, id: begun?.listedId ?? one.id }));
      const open = problemsFor(receiver, outbox, all).length;
      return { cluster, manager, problems: speaks || begun ? problems : [], open };
    };
  };
  startCourier(ports, { ...(await openFile(ports)), look }, signal);
}

/** The disk may be why the quorum is lost, so a file that fails or hangs stops no message. */
async function openFile({
  file,
  store,
  clock,
  logger,
}: QuorumPorts): Promise<Omit<Outboxes, "look">> {
  const warn = (error: unknown): void =>
    logger.warn({ file, error: messageOf(error) }, "cannot keep notifications over a restart");
  const outboxes = new Map<string, Outbox>();
  try {
    const stored: Record<string, Outbox> = JSON.parse((await readFileIfAny(file)) ?? "{}");
    for (const [id, outbox] of Object.entries(stored)) {
      outboxes.set(id, decodeOutbox(encodeOutbox(outbox)));
    }
  } catch (error) {
    warn(error);
  }
  const write = (): Promise<void> => {
    const kept = [...outboxes].filter(
      ([id, { problems }]) => problems.length > 0 && store.view((tx) => tx.get("receiver", id)),
    );
    return kept.length === 0
      ? rm(file, { force: true })
      : writeFileAtomic(file, JSON.stringify(Object.fromEntries(kept)), 0o600);
  };
  const read = ({ id }: Receiver): Outbox => outboxes.get(id) ?? emptyOutbox(0);
  let written = Promise.resolve();
  return {
    read,
    change(receiver, change) {
      outboxes.set(receiver.id, change(read(receiver)));
      written = written.then(write).catch(warn);
      return new Promise((resolve) => {
        const timer = clock.after(FILE_TIMEOUT_MS, resolve);
        void written.then(resolve).then(() => timer.cancel());
      });
    },
  };
}
