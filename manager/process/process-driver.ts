/** Runs a manager for skepd, the parent process, which talks to it over Node's IPC channel. */
import type { Worker } from "node:worker_threads";
import { formatUnlockKey } from "../../shared/domain/nodes/join-token.ts";
import type {
  FromManager,
  ManagerStart,
  Successor,
  ToManager,
} from "../../shared/domain/nodes/manager-ipc.ts";
import { systemClock, systemRng } from "../../shared/node/clock.ts";
import { waitForFarServers } from "../../shared/node/far-servers.ts";
import { createLogger, type LogLevel } from "../../shared/node/logger.ts";
import { compactHeapAtRest } from "../../shared/node/resting-heap.ts";
import { sourceStack } from "../../shared/node/source-stack.ts";
import { raiseThreadPriority } from "../../shared/node/thread-priority.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { startConsensusThread } from "../raft/host/consensus-driver.ts";
import { RemovedError } from "../raft/host/host-consensus.ts";
import { StateLockedError } from "../raft/log/keyring.ts";
import { HandOver, tellParent } from "../task-streams/hand-over-driver.ts";
import { LockedError } from "./identity-driver.ts";
import { type Manager, startManager } from "./manager-driver.ts";

const STOP_TIMEOUT_MS = 15_000;
/** Enough to fetch a large snapshot. */
const READABLE_TIMEOUT_MS = 120_000;

const handOver = new HandOver(tellParent);
let running: Manager | undefined;
/** The certificate read during start-up may be old. */
let renewedDuringStart = false;
let stopping = false;

function tell(message: FromManager): void {
  if (process.connected) process.send?.(message);
}

function endAfter(message: FromManager, exitCode: number): void {
  if (!process.connected) process.exit(exitCode);
  process.send?.(message, () => process.exit(exitCode));
}

async function start(message: ManagerStart, raftThread: Worker): Promise<void> {
  const logger = createLogger({
    name: "skep-manager",
    level: message.logLevel as LogLevel,
    format: message.logFormat,
  });
  process.on("uncaughtException", (error) => die(logger, error));
  process.on("unhandledRejection", (error) => die(logger, error));
  // Busy tasks on this node must not delay the cluster.
  const refusal = raiseThreadPriority("above-normal");
  if (refusal !== undefined)
    logger.info({ reason: refusal }, "cannot raise the manager's priority");
  // The raft thread's heap is small, and that thread must not pause.
  compactHeapAtRest(logger);
  waitForFarServers();
  try {
    running = await startManager({
      start: message,
      onUnlockKey: (key) => tell({ kind: "unlock-key", unlockKey: formatUnlockKey(key) }),
      handOver,
      clock: systemClock,
      rng: systemRng(),
      logger,
      startConsensus: (consensus) => startConsensusThread(consensus, raftThread),
    });
    // Peers may refuse the old certificate.
    if (renewedDuringStart) void running.reloadCertificate();
    const successor = await running.whenReadable(AbortSignal.timeout(READABLE_TIMEOUT_MS));
    if (successor !== undefined) return await giveWay(successor);
  } catch (error) {
    // Demoted while it was down: with its old state it could never start.
    if (error instanceof RemovedError) return endAfter({ kind: "removed" }, 0);
    logger.error({ err: messageOf(error) }, "the manager cannot start");
    endAfter(
      {
        kind: "failed",
        code: (error as { code?: string }).code ?? "INTERNAL",
        message: messageOf(error),
        locked: error instanceof LockedError || error instanceof StateLockedError,
      },
      1,
    );
    return;
  }
  running.onStatus((status) => tell({ kind: "status", ...status }));
  tell({ kind: "ready", nodeId: running.nodeId, clusterId: running.clusterId });
  const cause = await running.stopped;
  if (cause.kind === "removed") {
    await running.stop();
    endAfter({ kind: "removed" }, 0);
  } else if (cause.kind === "superseded") {
    await giveWay(cause.by);
  } else if (cause.kind === "failed") {
    die(logger, cause.error);
  }
}

/** skepd hears first, so that it passes on no more requests while this manager stops. */
function giveWay({ addr, atMs, isRestore }: Successor): Promise<void> {
  tell({ kind: "superseded", by: { addr, atMs, isRestore } });
  return stop();
}

async function certify(csrPem: string): Promise<void> {
  try {
    if (running === undefined) throw new Error("the manager is still starting");
    tell({ kind: "certified", csrPem, certPem: await running.certify(csrPem) });
  } catch (error) {
    tell({ kind: "certified", csrPem, refusal: messageOf(error) });
  }
}

/** Ends the process to limit the damage; skepd restarts it. */
function die(logger: Logger, error: unknown): void {
  logger.error({ err: messageOf(error), stack: sourceStack(error) }, "the manager exits");
  process.exit(1);
}

async function stop(): Promise<void> {
  if (stopping) return;
  stopping = true;
  setTimeout(() => process.exit(1), STOP_TIMEOUT_MS).unref();
  await running?.stop();
  process.exit(0);
}

/** @param raftThread from `spawnRaftThread` */
export function serveParent(raftThread: Worker): void {
  process.on("message", (message: ToManager) => {
    switch (message.kind) {
      case "start":
        void start(message, raftThread);
        break;
      case "certificate-renewed":
        if (running === undefined) renewedDuringStart = true;
        else void running.reloadCertificate();
        break;
      case "certify":
        void certify(message.csrPem);
        break;
      case "sealed":
        running?.sealed(message.unlockKey);
        break;
      case "stream-closed":
        handOver.hear(message);
        break;
      case "stop":
        void stop();
        break;
    }
  });
  // Otherwise this process would keep the port from its successor.
  process.on("disconnect", () => void stop());
  process.on("SIGTERM", () => void stop());
  // Ctrl-C reaches the whole process group, but skepd decides the order.
  process.on("SIGINT", () => {});
  // skepd died while this process loaded its modules.
  if (!process.connected) process.exit(1);
}
