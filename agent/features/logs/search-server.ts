/**
 * Answers a manager's search of this node's logs. A child process does the search (search/main.ts),
 * so that neither a gigabyte nor a slow pattern delays skepd. The child is killed when the manager
 * hangs up.
 */
import { readFile } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import { REQUEST_LOGS_PATH } from "../../../shared/features/logs/requests.ts";
import {
  encodeEntries,
  LOG_SEARCH_PATH,
  type LogRemark,
  type LogSearch,
  type LogTask,
  type NodeEntry,
  parseLogSearch,
} from "../../../shared/features/logs/search.ts";
import { duringAll } from "../../../shared/node/abort-with.ts";
import { LeasedSlots } from "../../../shared/node/leased-slots.ts";
import { packageFile } from "../../../shared/node/package-file.ts";
import { startProgram } from "../../../shared/node/programs/start.ts";
import { bounded } from "../../../shared/node/with-timeout.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { readDocument } from "../../http/messages-driver.ts";
import type { Runtime } from "../../runtime/runtime.ts";
import type { TaskWorker } from "../../task/worker-loop.ts";
import type { LogKeeper } from "./keeper-loop.ts";
import { hasLog, isContainerGone, isWithoutLog, logTaskOf } from "./log-task.ts";
import { textBlocks, wholeLines } from "./log-text.ts";
import {
  dropped,
  lacksStart,
  lossesOf,
  missing,
  overlaps,
  planSearch,
  rotationText,
  type SearchPlan,
  taskText,
  timeText,
} from "./plan-search.ts";
import type { RequestLog } from "./request-log-driver.ts";
import type { SearchJob } from "./search/find-driver.ts";
import type { LogStore } from "./store-driver.ts";

export interface SearchedNode {
  readonly store: LogStore;
  readonly keeper: Pick<LogKeeper, "hasCopied">;
  readonly loaded: Promise<void>;
  readonly requests: RequestLog;
  readonly runtime: Pick<Runtime, "logs" | "logRotatedAt">;
  readonly worker: Pick<TaskWorker, "known" | "withContainers">;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** The logs that one search reads. */
interface Sources extends SearchPlan {
  readonly store: LogStore;
  /** Yields the text of one of `containers`, and adds what it lacks to `remarks`. */
  textOf(task: LogTask, remarks: LogRemark[], signal: AbortSignal): AsyncGenerator<Buffer>;
}

const PATHS: readonly (string | undefined)[] = [LOG_SEARCH_PATH, REQUEST_LOGS_PATH];
const PROGRAM = "dist/agent/features/logs/search/main.js";
const SEARCHES_AT_ONCE = 4;
/** Then a search counts as slow, or as paused by its reader, and another one may begin. */
const LEASE_MS = 5_000;
export const MAX_SEARCHES = 64;
/** An engine that hangs on one container must not hold the other lines back for long. */
const ENGINE_MS = 15_000;
const ALIVE_MS = 2_000;
const PIPE_BLOCK_BYTES = 64 << 10;

export class SearchCalls {
  /** The capability sets this while the node is in a cluster. */
  node: SearchedNode | undefined;
  readonly #slots: LeasedSlots;
  #open = 0;

  constructor(clock: Clock) {
    this.#slots = new LeasedSlots(clock, SEARCHES_AT_ONCE, LEASE_MS);
  }

  /** Returns false for a request that is no search. */
  readonly answer = (request: IncomingMessage, response: ServerResponse): boolean => {
    if (request.method !== "POST" || !PATHS.includes(request.url)) return false;
    const gone = new AbortController();
    response.once("close", () => gone.abort());
    response.writeHead(200, { "Content-Type": "application/x-ndjson" }).flushHeaders();
    const alive = setInterval(() => response.writableNeedDrain || response.write("\n"), ALIVE_MS);
    this.#open++;
    void this.#search(request, response, gone.signal)
      .catch((error: unknown): NodeEntry[] => [{ kind: "missing", text: messageOf(error) }])
      .then((last) => {
        this.#open--;
        clearInterval(alive);
        response.end(encodeEntries([...last, { kind: "end" }]));
      });
    return true;
  };

  /** Returns the entries that come last. */
  async #search(
    request: IncomingMessage,
    response: ServerResponse,
    gone: AbortSignal,
  ): Promise<readonly NodeEntry[]> {
    const search = parseLogSearch((await readDocument(request)).document);
    const { node } = this;
    if (node === undefined) throw new Error("its skepd is starting or stopping");
    if (this.#open > MAX_SEARCHES) throw new Error(`it runs ${MAX_SEARCHES} searches already`);
    const unread = await (search.requests ? node.requests : node).loaded.then(
      (): LogRemark[] => [],
      (error: unknown) => [missing(`cannot read its kept logs: ${messageOf(error)}`)],
    );
    const sourcesOf = search.requests ? requestSources : taskSources;
    const plan = sourcesOf(node, search);
    if (plan.containers.length + plan.kept.length === 0) return [...openingOf(plan), ...unread];
    return duringAll([gone, node.signal], (signal) =>
      this.#slots.run(async () => {
        // Tasks may have ended during the wait.
        const remarks = await runSearch(search, sourcesOf(node, search), response, signal);
        return [...unread, ...remarks];
      }, signal),
    );
  }
}

function taskSources(node: SearchedNode, search: LogSearch): Sources {
  const { store, worker, clock } = node;
  const containers = worker
    .withContainers()
    .flatMap((id) => worker.known(id) ?? [])
    .filter(hasLog)
    .map(logTaskOf);
  const { logs: kept, damagedTasks, options } = store;
  return {
    ...planSearch(search, { ...options, containers, kept, damagedTasks }, clock.now()),
    store,
    textOf: (task, remarks, signal) => containerText(node, search, task, remarks, signal),
  };
}

/** The segments in memory take the place of containers. */
function requestSources({ requests, clock }: SearchedNode, search: LogSearch): Sources {
  const { store } = requests;
  const held = requests.held();
  const containers = [...held.keys()];
  const heldIds = new Set(containers.map(({ id }) => id));
  const kept = store.logs.filter(({ task }) => !heldIds.has(task.id));
  const logs = { ...store.options, containers, kept, damagedTasks: store.damagedTasks };
  const plan = planSearch(search, logs, clock.now());
  const gaps = requests.gaps
    .filter((gap) => overlaps(search, gap))
    .map(({ firstMs, lastMs }) =>
      dropped(
        `it left out some requests from ${timeText(firstMs)} to ${timeText(lastMs)}, because it could not log so many`,
      ),
    );
  return {
    ...plan,
    remarks: [...plan.remarks, ...gaps],
    store,
    async *textOf(task) {
      yield Buffer.from(held.get(task)?.join("") ?? "");
    },
  };
}

function openingOf({ names, containers, kept, remarks }: SearchPlan): NodeEntry[] {
  const tasks = [...containers, ...kept.map(({ task }) => task)];
  return [
    { kind: "start", names },
    ...tasks.map((task) => ({ kind: "task", ...task }) as const),
    ...remarks,
  ];
}

/** Writes the child's entries to the response, and returns what the containers' logs lack. */
async function runSearch(
  search: LogSearch,
  plan: Sources,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<readonly LogRemark[]> {
  const job: SearchJob = {
    search,
    opening: openingOf(plan),
    containers: plan.containers,
    kept: plan.kept.map((log) => ({
      task: log.task,
      parts: log.parts
        .filter((part) => overlaps(search, part))
        .map((part) => ({ ...part, path: plan.store.pathOf(log, part) })),
    })),
  };
  const child = startProgram([process.execPath, packageFile(PROGRAM)], {
    stdio: ["pipe", "pipe", "inherit", ...plan.containers.map(() => "pipe" as const)],
    runsAs: "bulk",
    signal,
  });
  const ended = new Promise<string | undefined>((resolve) => {
    child.on("error", (error) => resolve(error.message));
    child.once("exit", (code, killer) => resolve(code === 0 ? undefined : `${killer ?? code}`));
  });
  // `ended` reports a child that has gone. Its input stays open, so that it notices skepd's end.
  child.stdin.write(`${JSON.stringify(job)}\n`);
  const remarks: LogRemark[] = [];
  for (const [at, task] of plan.containers.entries()) {
    const pipe = child.stdio[3 + at] as Writable;
    const text = plan.textOf(task, remarks, signal);
    pipeline(text, pipe).catch(() => {
      // The text never fails, so the child has gone.
    });
    // If the pipe ends between two writes, `pipeline` waits for ever, and the log would stay open.
    pipe.once("close", () => void text.return(undefined));
  }
  // The signs of life must not land inside an entry.
  await pipeline(wholeLines(child.stdout), response, { end: false, signal });
  const failure = await ended;
  if (failure !== undefined) throw new Error(`its search has ended early (${failure})`);
  return remarks;
}

/** Adds what the text lacks to `remarks`, before it ends. */
async function* containerText(
  { runtime, store, keeper, worker, clock }: SearchedNode,
  search: LogSearch,
  task: LogTask,
  remarks: LogRemark[],
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  const id = task.id as TaskId;
  const { sinceMs, untilMs, grep } = search;
  const counts = [search.tail, search.last].filter((count) => count >= 0);
  const tail = grep === "" && counts.length > 0 ? Math.min(...counts) : -1;
  const request = { stdout: true, stderr: true, follow: false, sinceMs, untilMs, tail };
  try {
    try {
      const rotatedMs = await bounded(
        clock,
        ENGINE_MS,
        signal,
        async (bound) => (await runtime.logRotatedAt?.(id, bound)) ?? 0,
      );
      if (lacksStart(search, task, rotatedMs)) remarks.push(dropped(rotationText(task, rotatedMs)));
      const chunks = runtime.logs(id, request, signal);
      for await (const { text } of textBlocks(chunks, PIPE_BLOCK_BYTES)) yield text;
    } catch (error) {
      if (!isContainerGone(error)) throw error;
      // Somebody has removed the container, perhaps after the search began.
      const isCopied = await keeper.hasCopied(id);
      const log = store.get(id);
      if (log === undefined && !isCopied && worker.known(id)?.task.desiredState === "shutdown") {
        remarks.push(
          dropped(`the container of ${taskText(task)} is gone, and no line of it is kept`),
        );
      }
      const paths = log?.parts.map((part) => store.pathOf(log, part)) ?? [];
      for (const path of paths) yield await promisify(gunzip)(await readFile(path));
      if (log !== undefined) remarks.push(...lossesOf(search, [log]).map(dropped));
    }
  } catch (error) {
    const text = `cannot read the log of ${taskText(task)}: ${messageOf(error)}`;
    remarks.push(isWithoutLog(error) ? dropped(text) : missing(text));
  }
}
