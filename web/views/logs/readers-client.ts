/**
 * Chooses what is read of a log. One reader has the search's matches from the whole log. Another
 * has all lines of the chosen levels, and moves to the chosen match to show the lines around it.
 */
import type { Signal } from "@preact/signals";
import { useEffect, useMemo, useState } from "preact/hooks";
import type { Instant } from "../../../shared/util/clock.ts";
import { address, moment, query, setParams } from "../../address-client.ts";
import { nodes } from "../../cluster.ts";
import { LEVELS, type Level, levelPattern } from "./level.ts";
import { LogClient } from "./log-client.ts";
import { type Filter, indexOfSame, MOST_LINES } from "./log-lines.ts";
import { type Search, searchFor } from "./log-search.ts";
import type { LogSource } from "./log-source.ts";
import type { ShownLine } from "./log-stream.ts";

const SETTLE_MS = 150;
/** Each search starts a process on every node, so it waits for a pause in the typing. */
const TYPING_MS = 400;
const PAGE_LINES = 4000;
const FEWEST_OF_A_TASK = 50;
/** The lines around an old match end this long after it. */
const AFTER_MATCH_MS = 5_000;

export interface ReadLog {
  /** The reader of `lines`. */
  readonly reader: LogClient;
  readonly lines: readonly ShownLine[];
  readonly search: Search | undefined;
  /** Undefined without a search, and until it has ended. */
  readonly found: readonly ShownLine[] | undefined;
  readonly filter: "none" | "running" | "done";
}

/** @param attempt a new number reads the log again */
export function useLog(
  source: LogSource,
  chosen: Signal<ShownLine | undefined>,
  attempt: number,
): ReadLog {
  const { params } = address.value;
  const search = useMemo(() => searchFor(query.value), [query.value]);
  const level = LEVELS.find((one) => one === params["level"]);
  const onlyFound = search !== undefined && params["context"] === undefined;
  const until = Math.min(moment.value ?? Infinity, Number(params["until"]) || Infinity);
  const ofLevel = level === undefined ? {} : { grep: levelPattern(level), "ignore-case": "1" };
  const all = useReader(source, onlyFound ? undefined : ofLevel, until, attempt);
  const matches = useReader(source, search?.params, moment.value ?? Infinity, attempt);
  useFilter(all.reader, level, search);
  useFilter(matches.reader, level, search);
  const found = matches.isCurrent ? matches.reader.lines.found : undefined;
  const isAround = !onlyFound && found !== undefined && all.isCurrent;
  useEffect(() => {
    if (!onlyFound && found !== undefined && indexOfSame(found, chosen.value) < 0)
      chosen.value = found.at(-1);
  }, [onlyFound, matches.reader]);
  useEffect(() => {
    if (isAround) moveTo(all.reader, chosen);
  }, [isAround, all.reader, all.reader.lines.all[0], chosen.value]);
  // The lines that were shown stay until the first search has ended.
  const { reader, isCurrent } = onlyFound && matches.reader.search !== undefined ? matches : all;
  const lines = onlyFound ? reader.lines.found : reader.lines.shown;
  const isFiltered = onlyFound || level !== undefined;
  const isShort = isFiltered && lines.length < FEWEST_OF_A_TASK && hasOlder(reader);
  // The nodes also send lines that only look like the level, and a page may have no others.
  useEffect(() => {
    if (isShort && isCurrent) void reader.readOlder();
  }, [isShort, isCurrent, reader.lines.all[0]]);
  const isDone = isCurrent && !reader.isPaging.value;
  return {
    reader,
    lines,
    search,
    found,
    filter: isFiltered ? (isDone ? "done" : "running") : "none",
  };
}

function hasOlder({ isComplete, lines }: LogClient): boolean {
  return !isComplete.value && lines.all.length < MOST_LINES;
}

/** Takes one step towards the chosen line, and chooses the reader's own copy once it has one. */
function moveTo(reader: LogClient, chosen: Signal<ShownLine | undefined>): void {
  const line = chosen.value;
  if (line === undefined) return;
  const own = reader.lines.all[indexOfSame(reader.lines.all, line)];
  const until = Math.min(Math.floor(line.atMs) + AFTER_MATCH_MS, moment.peek() ?? Infinity);
  if (own !== undefined) chosen.value = own;
  else if (reader.until !== until) setParams({ until: String(until) });
  else if (hasOlder(reader)) void reader.readOlder();
}

/**
 * The old reader's lines stay until the new one has loaded, so that the log does not go blank
 * during a drag over the timeline.
 * @param pattern undefined reads nothing
 */
function useReader(
  { paths, scope, tasks: own }: LogSource,
  pattern: Search["params"] | undefined,
  until: Instant,
  attempt: number,
): { readonly reader: LogClient; readonly isCurrent: boolean } {
  const wanted = JSON.stringify([scope, pattern, until, attempt]);
  const [{ reader, key }, setLoaded] = useState(() => ({ reader: new LogClient(0, 0), key: "" }));
  useEffect(() => {
    if (pattern === undefined) return;
    const places = Math.max(1, Math.min(own.length || 4, nodes.all.peek().length));
    const last = Math.max(FEWEST_OF_A_TASK, Math.round(PAGE_LINES / places));
    const end = Number.isFinite(until) ? until : undefined;
    const next = new LogClient(last, end, { params: { ...scope, ...pattern }, last });
    const timer = setTimeout(
      () =>
        void next.read(paths).then(() => next.isClosed || setLoaded({ reader: next, key: wanted })),
      "grep" in pattern ? TYPING_MS : end === undefined ? 0 : SETTLE_MS,
    );
    return () => {
      clearTimeout(timer);
      next.close();
    };
  }, [wanted]);
  useEffect(() => {
    if (reader.state.peek().kind !== "loading" && !reader.isClosed) void reader.read(paths);
  }, [reader, paths.join()]);
  reader.revision.value; // Reading the signal redraws the view when lines arrive.
  return { reader, isCurrent: key === wanted && !reader.isClosed };
}

function useFilter(reader: LogClient, least: Level | undefined, search: Search | undefined): void {
  useMemo(() => {
    const isShown: Filter | undefined =
      least &&
      (({ level }) => level !== undefined && LEVELS.indexOf(level) >= LEVELS.indexOf(least));
    reader.lines.filter(isShown, search && (({ text, whole = text }) => search.finds(whole)));
  }, [reader, search, least]);
}
