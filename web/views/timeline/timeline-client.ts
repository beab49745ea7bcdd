/** Fetches the timeline of the shown period, and adds live events to it. */
import { computed, effect, type ReadonlySignal, type Signal, signal } from "@preact/signals";
import type { Problem } from "../../../shared/domain/verdict/problem.ts";
import type { Timeline } from "../../../shared/features/live/protocol.ts";
import { moment, setParams } from "../../address-client.ts";
import { api, session } from "../../api-client.ts";
import { connection, now, problemList, recentEvents } from "../../cluster.ts";
import {
  momentAfter,
  type Range,
  type Window,
  windowOf,
  withLasting,
  withNewEvents,
} from "./window.ts";

interface Fetched {
  readonly window: Window;
  readonly timeline: Timeline;
}
const fetched: Signal<Fetched | undefined> = signal(undefined);

/** True while the record is so short that an hour would be mostly empty. */
export const isYoung: ReadonlySignal<boolean> = computed(
  () =>
    fetched.value !== undefined && now.value - fetched.value.timeline.recordedFromMs < 15 * 60_000,
);

/** The range that the user chose last. The window is longer if the shown moment lies before it. */
export const range: Signal<Range | undefined> = signal(undefined);

/** Holds the window as a string, because a new object each second would redraw every reader. */
const windowKey = computed(() => {
  const wanted = range.value ?? (isYoung.value ? "15 minutes" : "hour");
  return JSON.stringify(windowOf(wanted, now.value, moment.value));
});
export const shownWindow: ReadonlySignal<Window> = computed(
  () => JSON.parse(windowKey.value) as Window,
);

/** The error message of the last fetch, if that fetch failed. */
export const timelineProblem: Signal<string | undefined> = signal(undefined);

export const timeline: ReadonlySignal<Timeline | undefined> = computed(() => {
  if (fetched.value === undefined) return undefined;
  return withNewEvents(fetched.value.timeline, fetched.value.window, recentEvents.value);
});

/** The problems of the shown period, ended or not. */
export const timelineProblems: ReadonlySignal<readonly Problem[]> = computed(() =>
  withLasting(fetched.value?.timeline.problems ?? [], problemList.value),
);

/** Changes when a problem begins or ends, but not when its evidence does. */
export const lastingIds: ReadonlySignal<string> = computed(() =>
  (problemList.value?.problems ?? []).map(({ id }) => id).join(" "),
);

const isLost = computed(() => connection.value.kind === "lost");
const hasClock = computed(() => now.value > 0);

export function followTimeline(): void {
  effect(() => {
    const window = shownWindow.value;
    lastingIds.value; // Only the timeline tells when a problem ended.
    // The effect reads `isLost`, so it fetches the timeline again when the connection is back.
    if (session.value === undefined || isLost.value || !hasClock.value) return;
    const until = new AbortController();
    void fetchTimeline(window, until.signal);
    return () => until.abort();
  });
}

async function fetchTimeline(window: Window, signal: AbortSignal): Promise<void> {
  const { fromMs, toMs, buckets } = window;
  const path = `/skep/v1/live/timeline?from=${fromMs}&to=${toMs}&buckets=${buckets}` as const;
  try {
    const timeline = await api("GET", path, { signal });
    fetched.value = { window, timeline };
    timelineProblem.value = undefined;
  } catch (error) {
    if (!signal.aborted) timelineProblem.value = String((error as Error).message);
  }
}

/** Moves the shown moment to the previous or next event. After the last event, the page is live. */
export function stepToEvent(step: -1 | 1): void {
  const events = timeline.peek()?.events ?? [];
  const at = moment.peek() ?? Number.POSITIVE_INFINITY;
  const moments = events.map(momentAfter);
  const next = step < 0 ? moments.findLast((one) => one < at) : moments.find((one) => one > at);
  if (next !== undefined) setParams({ at: String(next) });
  else if (step > 0) setParams({ at: undefined });
}
