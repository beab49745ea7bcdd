/** Fills the signals of cluster.ts with the cluster's live state, or its state at a past moment. */
import { batch, computed, effect, type ReadonlySignal } from "@preact/signals";
import type { LiveLine, StateLine, UsageTotals } from "../shared/features/live/protocol.ts";
import type { Instant } from "../shared/util/clock.ts";
import { messageOf } from "../shared/util/errors.ts";
import { moment } from "./address-client.ts";
import { ApiError, api, openStream, session } from "./api-client.ts";
import {
  connection,
  hasLeader,
  now,
  type PastState,
  past,
  pastProblemList,
  problemList,
  recentEvents,
  showAll,
  shownAt,
  showObjects,
  showUsage,
} from "./cluster.ts";
import { LineReader } from "./line-reader.ts";
import { LiveObjects } from "./live-state.ts";

const MOST_EVENTS = 200;
/** The manager sends something at least every 2 s. After this long, the page shows no green. */
const QUIET_MS = 4_500;
/** After this long, it connects again. */
const SILENCE_MS = 25_000;
const REFUSED_MS = 10_000;
/** The page fetches a past state only after a drag over the timeline has rested this long. */
const SETTLE_MS = 120;

/** The status for a time that the manager has no record of. */
const OUT_OF_RANGE = 400;
const NOT_MEASURED: UsageTotals = { nodes: {}, services: {} };

type UsageLine = Extract<LiveLine, { kind: "usage" }>;

/** The live state is updated even while the page shows the past, so that returning is instant. */
const live = new LiveObjects();
let index: number | undefined;
let usage: UsageLine | undefined;
let shownUsage: UsageLine | undefined;
/** How far the manager's clock is ahead of this machine's. */
let aheadMs = 0;
let frame: number | undefined;
/**
 * True if a full state has arrived. `draw` then moves `shownAt` at once, so that the counts that
 * follow `shownAt` need not wait for the next tick.
 */
let isWhole = false;

/** True if the user may change the cluster: the user is an operator, and the page is live. */
export const canAct: ReadonlySignal<boolean> = computed(
  () => session.value?.role === "operator" && moment.value === undefined,
);

export function followCluster(): void {
  tick();
  effect(() => {
    if (session.value === undefined) return;
    const until = new AbortController();
    followStream(until.signal);
    return () => {
      until.abort();
      forget();
    };
  });
  effect(() => {
    if (session.value === undefined) return;
    if (moment.value === undefined) return showLive();
    return showPast(moment.value);
  });
  setInterval(tick, 1000);
}

/** The next login may see other stacks, so it neither resumes this stream nor gets its events. */
function forget(): void {
  index = undefined;
  recentEvents.value = [];
}

function tick(): void {
  now.value = Date.now() + aheadMs;
  // Pages in the background get no frames, but their title counts the problems.
  if (document.hidden) draw();
  if (moment.peek() === undefined) shownAt.value = now.value;
}

function followStream(until: AbortSignal): void {
  let lines = new LineReader<LiveLine>();
  const path = () =>
    `/skep/v1/live${index === undefined ? "" : (`?since=${index}` as const)}` as const;
  let quiet: ReturnType<typeof setTimeout> | undefined;
  const reader = {
    silenceMs: SILENCE_MS,
    opened: () => {
      lines = new LineReader();
    },
    chunk: (bytes: Uint8Array) => {
      for (const line of lines.read(bytes)) take(line);
      if (connection.peek().kind !== "open") connection.value = { kind: "open" };
      clearTimeout(quiet);
      quiet = setTimeout(() => noteLoss("the manager does not answer", QUIET_MS), QUIET_MS);
      // All changes of a frame are drawn together; a page in the background draws none.
      if (frame === undefined) frame = requestAnimationFrame(draw);
    },
    lost: (reason: string, refused: boolean) => {
      clearTimeout(quiet);
      noteLoss(reason, 0);
      if (!refused) return;
      // Another manager may know no such index, or be too old for this page.
      index = undefined;
      setTimeout(() => until.aborted || followStream(until), REFUSED_MS);
    },
  };
  openStream(path, reader, until);
}

function noteLoss(reason: string, agoMs: number): void {
  const known = connection.peek();
  const sinceMs = known.kind === "lost" ? known.sinceMs : now.peek() - agoMs;
  connection.value = { kind: "lost", sinceMs, reason };
}

function take(line: LiveLine): void {
  switch (line.kind) {
    case "state":
      live.replace(line.state);
      index = line.index;
      isWhole = true;
      return;
    case "changes":
      live.apply(line.changes);
      index = line.index;
      if (line.events !== undefined)
        recentEvents.value = [...recentEvents.peek(), ...line.events].slice(-MOST_EVENTS);
      return;
    case "problems":
      problemList.value = line;
      return;
    case "usage":
      usage = line;
      return;
    case "alive":
      aheadMs = line.atMs - Date.now();
      hasLeader.value = line.hasLeader;
  }
}

function draw(): void {
  frame = undefined;
  if (moment.peek() !== undefined) return;
  showObjects(live.tables, live.takeChanged());
  if (isWhole) shownAt.value = Date.now() + aheadMs;
  isWhole = false;
  if (usage === undefined || usage === shownUsage) return;
  showUsage(usage);
  shownUsage = usage;
}

function showLive(): void {
  pastProblemList.value = undefined;
  showAll(live.tables);
  shownUsage = undefined;
  draw();
  tick();
}

/** Starts to fetch and show the state at a past moment. Returns a function that cancels this. */
function showPast(at: Instant): () => void {
  const until = new AbortController();
  past.value = { kind: "fetching" };
  const timer = setTimeout(() => void fetchPast(at, until.signal), SETTLE_MS);
  return () => {
    clearTimeout(timer);
    until.abort();
  };
}

async function fetchPast(at: Instant, signal: AbortSignal): Promise<void> {
  const then = new LiveObjects();
  const show = (state: PastState, line?: StateLine): void =>
    batch(() => {
      if (line !== undefined) then.replace(line.state);
      showAll(then.tables);
      showUsage(line?.usage ?? NOT_MEASURED);
      pastProblemList.value = line?.shown;
      shownAt.value = at;
      past.value = state;
    });
  try {
    show({ kind: "shown" }, await api("GET", `/skep/v1/live/at?time=${at}`, { signal }));
  } catch (error) {
    if (signal.aborted) return;
    const isRefused = error instanceof ApiError && error.status === OUT_OF_RANGE;
    show(isRefused ? { kind: "unrecorded" } : { kind: "failed", reason: messageOf(error) });
  }
}
