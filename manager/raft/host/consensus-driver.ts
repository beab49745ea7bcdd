/** Starts the raft thread and represents it in the main thread. */
import type { Worker } from "node:worker_threads";
import { ClusterError } from "../../../shared/util/errors.ts";
import { StateLockedError } from "../log/keyring.ts";
import type { ToLoop } from "../loop-protocol.ts";
import type { ConsensusOptions, RunningConsensus } from "../options.ts";
import { callJoin } from "../peers/adapters/join-client.ts";
import { HostConsensus } from "./host-consensus.ts";
import { answerJoin } from "./join-relay-driver.ts";
import type { RaftThreadOptions } from "./raft-thread.ts";
import { type FromThread, ownBuffers } from "./thread-protocol.ts";

const THREAD_END_MS = 2_000;
const APPLIED_LATER_MS = 5;

/**
 * Resolves when this manager takes part and has restored its last snapshot. Rejects with
 * StateLockedError, DATA_LOSS, FAILED_PRECONDITION, UNAVAILABLE or the refusal of a join.
 *
 * @param worker from `spawnRaftThread`
 */
export async function startConsensusThread(
  options: ConsensusOptions,
  worker: Worker,
): Promise<RunningConsensus> {
  options.signal?.throwIfAborted();
  worker.postMessage(threadOptions(options));
  const post = (messages: readonly ToLoop[]): void =>
    worker.postMessage(messages, messages.flatMap(ownBuffers));
  const { machine, logger, stateDir } = options;
  const host = new HostConsensus({ machine, logger, stateDir, post: lazyApplied(post) });
  const refused = new Promise<never>((_, reject) => {
    const receive = (message: FromThread): void => {
      if (message.kind === "log") logger[message.level](message.fields, message.message);
      else if (message.kind === "start-failed") reject(startError(message));
      else if (message.kind === "call-join") void answerJoin(message, callJoin);
      else host.receive(message);
    };
    const fail = (error: Error): void => {
      host.end({ kind: "failed", error });
      reject(error);
    };
    // Node reads up to 1,000 messages in a row. If each answer brings the next message, as for a
    // snapshot's chunks, no socket and no timer gets a turn for seconds.
    worker.on("message", (message: FromThread) => setImmediate(receive, message));
    worker.on("error", (error: Error) => {
      logger.error({ error }, "the raft thread died");
      setImmediate(fail, error);
    });
    worker.on("exit", () =>
      setImmediate(fail, new ClusterError("INTERNAL", "the raft thread ended")),
    );
    options.signal?.addEventListener("abort", () => {
      reject(new ClusterError("CANCELLED", "the start was cancelled"));
    });
  });
  refused.catch(() => {});
  try {
    await Promise.race([host.started, refused]);
  } catch (error) {
    await worker.terminate();
    throw error;
  }
  void host.stopped.then(() => {
    const timer = setTimeout(() => void worker.terminate(), THREAD_END_MS);
    worker.once("exit", () => clearTimeout(timer));
  });
  return host;
}

/** Delays `applied` until the next message: waking the other thread costs more. */
function lazyApplied(post: (messages: readonly ToLoop[]) => void): (message: ToLoop) => void {
  let held: ToLoop | undefined;
  let armed = false;
  const flush = (...next: readonly ToLoop[]): void => {
    const messages = held === undefined ? next : [held, ...next];
    held = undefined;
    if (messages.length > 0) post(messages);
  };
  return (message) => {
    if (message.kind !== "applied") {
      flush(message);
      return;
    }
    held = message;
    if (armed) return;
    armed = true;
    setTimeout(() => {
      armed = false;
      flush();
    }, APPLIED_LATER_MS);
  };
}

function threadOptions(options: ConsensusOptions): RaftThreadOptions {
  const { machine: _m, logger: _l, signal: _s, ...rest } = options;
  return rest;
}

function startError(message: FromThread & { kind: "start-failed" }): Error {
  if (message.locked) return new StateLockedError(message.error.message);
  return new ClusterError(message.error.code, message.error.message);
}
