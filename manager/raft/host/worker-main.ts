/** Entry point of the raft thread. */
import { parentPort } from "node:worker_threads";
import { raiseThreadPriority } from "../../../shared/node/thread-priority.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { StateLockedError } from "../log/keyring.ts";
import type { ToLoop } from "../loop-protocol.ts";
import { joinThrough } from "./join-relay-driver.ts";
import { type RaftThreadOptions, startRaft } from "./raft-thread.ts";
import { type FromThread, type LogLevel, ownBuffers } from "./thread-protocol.ts";

const port = parentPort;
if (port === null) throw new Error("this file is the entry of a worker thread");

function post(message: FromThread): void {
  port?.postMessage(message, ownBuffers(message));
  if (message.kind === "stopped") port?.close();
}

function threadLogger(context: object): Logger {
  const log =
    (level: LogLevel) =>
    (fields: object, message: string): void => {
      post({ kind: "log", level, fields: cloneable({ ...context, ...fields }), message });
    };
  return {
    debug: log("debug"),
    info: log("info"),
    warn: log("warn"),
    error: log("error"),
    child: (fields) => threadLogger({ ...context, ...fields }),
  };
}

/** Cloning fails on functions and drops errors' own properties. */
function cloneable(fields: object): object {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [
      name,
      value instanceof Error ? (value.stack ?? value.message) : value,
    ]),
  );
}

// A late heartbeat costs an election.
raiseThreadPriority("high");

port.once("message", (options: RaftThreadOptions) => {
  const raft = startRaft(options, post, threadLogger({}), joinThrough(port));
  port.on("message", (messages: readonly ToLoop[]) => {
    for (const message of messages) raft.handle(message);
  });
  raft.started.catch((error: unknown) => {
    const code = error instanceof ClusterError ? error.code : "UNAVAILABLE";
    const locked = error instanceof StateLockedError;
    post({ kind: "start-failed", error: { code, message: messageOf(error) }, locked });
    port.close();
  });
});
