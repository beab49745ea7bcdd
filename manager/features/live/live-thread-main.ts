/** Entry point of the live thread, which keeps the live state and its history, and serves both. */
import { rmSync } from "node:fs";
import { getPriority, setPriority } from "node:os";
import { join } from "node:path";
import { parentPort, workerData } from "node:worker_threads";
import { systemClock } from "../../../shared/node/clock.ts";
import { packageFile } from "../../../shared/node/package-file.ts";
import { PageFiles } from "../../../shared/node/page-server/page-files.ts";
import { compactHeapAtRest } from "../../../shared/node/resting-heap.ts";
import { Slots } from "../../../shared/node/slots.ts";
import { listenOnSocket } from "../../../shared/node/unix-socket.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { LiveUsageRequest } from "../../api/requests.ts";
import { NodeDisk } from "../../raft/log/adapters/node-disk.ts";
import { KeyRing } from "../../raft/log/keyring.ts";
import type { FromLive, LiveThreadOptions, ToLive } from "./feed-messages.ts";
import { History } from "./history-driver.ts";
import { HISTORY_MS, LiveLoop } from "./live-loop.ts";
import { createLiveServer } from "./live-server.ts";

/** The manager's other threads go first. */
const NICE = 5;
const ANSWERS_AT_ONCE = 4;
/** Goes with Raft's state, whose entries it tells of. */
const FOLDER = "raft/history";

const port = parentPort;
if (port === null) throw new Error("this file is the entry of a worker thread");
const post = (message: FromLive): void => port.postMessage(message);
const log = (level: "info" | "warn", message: string): void =>
  post({ kind: "log", level, message });

const { socket, stateDir, sealingKey, historyBytes } = workerData as LiveThreadOptions;
const folder = join(stateDir, FOLDER);

/** Undefined: this process keeps no history. */
async function openKeys(): Promise<KeyRing | undefined> {
  const open = (): Promise<KeyRing> => KeyRing.open(new NodeDisk(stateDir), FOLDER, sealingKey);
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  try {
    if (historyBytes > 0) {
      return await open().catch((error: unknown) => {
        // A full disk, for example, has not locked anything.
        if (!(error instanceof ClusterError)) throw error;
        log("warn", `the cluster's history is locked; starting a new one: ${messageOf(error)}`);
        remove();
        return open();
      });
    }
    remove();
  } catch (error) {
    log("warn", `the cluster's history is not recorded until a restart: ${messageOf(error)}`);
  }
  return undefined;
}

const asked = new Map<number, PromiseWithResolvers<Uint8Array>>();
let lastSeq = 0;

/** The main thread answers within the API's timeout. */
function askUsage(request: LiveUsageRequest): Promise<Uint8Array> {
  const answer = Promise.withResolvers<Uint8Array>();
  asked.set(++lastSeq, answer);
  post({ kind: "ask-usage", seq: lastSeq, request });
  return answer.promise;
}

function takeAsked(seq: number): PromiseWithResolvers<Uint8Array> | undefined {
  const one = asked.get(seq);
  asked.delete(seq);
  return one;
}

const clock = systemClock;
const keys = await openKeys();
const loop = new LiveLoop({
  ...{ clock, log, askUsage },
  openHistory:
    keys &&
    ((onEvent) =>
      History.open(
        { folder, ciphers: keys, maxBytes: historyBytes, maxAgeMs: HISTORY_MS, clock },
        onEvent,
      )),
});
post({ kind: "kept-problems", kept: loop.keptProblems });
const pageFiles = new PageFiles(packageFile("dist/web/"));
const server = createLiveServer({
  slots: new Slots(ANSWERS_AT_ONCE),
  loop,
  pageFiles,
});

async function changeKeys(change: Extract<ToLive, { kind: "keys" }>["change"]): Promise<void> {
  try {
    if (change.kind === "rotate") await keys?.rotate(change.sealingKey);
    else await keys?.settle();
  } catch (error) {
    log("warn", `the history still opens with the previous unlock key: ${messageOf(error)}`);
  }
}

port.on("message", (message: ToLive) => {
  switch (message.kind) {
    case "keys":
      void changeKeys(message.change);
      break;
    case "usage":
      takeAsked(message.seq)?.resolve(message.json);
      break;
    case "no-usage":
      takeAsked(message.seq)?.reject(new ClusterError(message.code, message.error));
      break;
    case "close":
      loop.close();
      server.close();
      process.exit(0);
      break;
    default:
      loop.handle(message);
  }
});

compactHeapAtRest({ debug: () => {}, info: () => {} });
await listenOnSocket(server, socket);
// Of this thread only, and not before it serves: a busy machine would take long to start it.
setPriority(0, Math.max(getPriority(), NICE));
