/** Reads the logs of a service or task: the last lines, what follows, and older ones on demand. */
import { type Signal, signal } from "@preact/signals";
import type { KnownPath } from "../../../shared/contract/lookup.ts";
import { LOG_SEARCH_PATH, type PlacedTask } from "../../../shared/features/logs/search.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { ApiError, openSocket, openStream } from "../../api-client.ts";
import { FoundLines } from "./log-found.ts";
import { type Filter, LogLines, MOST_LINES, newestOf, type Page, wholePage } from "./log-lines.ts";
import type { LogPath } from "./log-source.ts";
import { type LogBatch, LogParser, type ShownLine } from "./log-stream.ts";

export type LogReadState =
  | { readonly kind: "loading" }
  /** The first page is loaded. A live log also receives new lines until the client is closed. */
  | { readonly kind: "open" }
  | { readonly kind: "lost"; readonly reason: string }
  | { readonly kind: "refused"; readonly reason: string; readonly isUnknown?: boolean };

/** Reads the pages with a search on the nodes, which knows removed tasks and can filter. */
export interface PageSearch {
  readonly params: Readonly<Record<string, string>>;
  /** How many lines of each node one page reads. */
  readonly last: number;
}

/** Lines come in bursts: they are drawn a few times a second at most. */
const DRAW_MS = 100;
/** The clocks and log streams of nodes may lag behind each other by up to this much. */
const LAG_MS = 10_000;
const QUERY = "stdout=1&stderr=1&timestamps=1&details=1";

export class LogClient {
  readonly lines: LogLines = new LogLines();
  /** Increases whenever lines are added, so that the view is drawn again. */
  readonly revision: Signal<number> = signal(0);
  /** The tasks that the searches have named. */
  readonly tasks: Map<string, PlacedTask> = new Map();
  /** What the nodes have dropped of these logs. */
  readonly dropped: Signal<readonly string[]> = signal([]);
  readonly state: Signal<LogReadState> = signal({ kind: "loading" });
  /** The managers' warnings about lines that they could not get, and errors of `readOlder`. */
  readonly warnings: Signal<readonly string[]> = signal([]);
  /** True once the log has been read back to its first line. */
  readonly isComplete: Signal<boolean> = signal(false);
  readonly isPaging: Signal<boolean> = signal(false);
  readonly #closed = new AbortController();
  readonly #tail: number;
  readonly until: Instant | undefined;
  readonly search: PageSearch | undefined;
  /** The first page has all wanted lines up to this time. */
  #searchedMs: Instant = 0;
  #sources: readonly LogPath[] = [];
  #pending: ShownLine[] = [];
  #drawing: ReturnType<typeof setTimeout> | undefined;

  /**
   * @param tail how many lines of each task one page reads
   * @param until the past moment at which the log ends; if undefined, the client follows new lines
   */
  constructor(tail: number, until: Instant | undefined, search?: PageSearch) {
    this.search = search;
    this.#tail = tail;
    this.until = until;
  }

  get isClosed(): boolean {
    return this.#closed.signal.aborted;
  }

  /**
   * Starts to read these sources. Call it again to add a source, such as a new task of the slot.
   */
  async read(sources: readonly LogPath[]): Promise<void> {
    const added = sources.filter((source) => !this.#sources.includes(source));
    const isFirst = this.state.peek().kind === "loading";
    this.#sources = [...this.#sources, ...added];
    try {
      if (isFirst) await this.#readPage(this.until, () => true);
    } catch (error) {
      const isUnknown = error instanceof ApiError && error.status === NOT_FOUND;
      if (!this.isClosed)
        this.state.value = { kind: "refused", reason: messageOf(error), isUnknown };
      return;
    }
    if (isFirst) this.state.value = { kind: "open" };
    if (this.until === undefined) for (const source of added) this.#follow(source);
  }

  async readOlder(): Promise<void> {
    const [oldest] = this.lines.all;
    if (oldest === undefined || this.isPaging.value || this.isComplete.value) return;
    try {
      await this.#readPage(oldest.atMs, ({ atMs }) => atMs < oldest.atMs);
    } catch (error) {
      if (!this.#closed.signal.aborted) this.#warn([messageOf(error)]);
    }
  }

  close(): void {
    this.#closed.abort();
    clearTimeout(this.#drawing);
  }

  /** @param endMs the page ends with this whole millisecond */
  async #readPage(endMs: Instant | undefined, isNew: Filter): Promise<void> {
    this.isPaging.value = true;
    const until = endMs === undefined ? "" : `&until=${Math.floor(endMs) / 1000}`;
    try {
      const { lines, isFirst } = await (this.search === undefined
        ? this.#listedPage(until)
        : this.#wholeTimes(this.search, until, isNew));
      this.isComplete.value = isFirst;
      this.#add(lines.filter(isNew));
    } finally {
      this.isPaging.value = false;
    }
  }

  /**
   * Many lines may have one time, and a page may begin among them. Those are left to the next page.
   * If no new line remains, a larger page is read.
   */
  async #wholeTimes(search: PageSearch, until: string, isNew: Filter): Promise<Page> {
    const page = await this.#searchPage(search, until);
    if (page.isFirst || search.last >= MOST_LINES) return page;
    const cutMs = page.lines.reduce((first, { atMs }) => Math.min(first, atMs), Infinity);
    const lines = page.lines.filter(({ atMs }) => atMs > cutMs);
    if (lines.some(isNew)) return { lines, isFirst: false };
    return this.#wholeTimes({ ...search, last: 4 * search.last }, until, isNew);
  }

  async #searchPage({ params, last }: PageSearch, until: string): Promise<Page> {
    const found = new FoundLines();
    const path = `${LOG_SEARCH_PATH}?${new URLSearchParams(params)}&last=${last}${until}` as const;
    await readAll(path, (bytes) => found.push(bytes), this.#closed.signal);
    if (!found.hasEnded) throw new Error("the search broke off");
    this.#searchedMs ||= found.startMs;
    for (const task of found.tasks) this.tasks.set(task.id, task);
    this.#warn(found.missing);
    this.dropped.value = [...new Set([...this.dropped.peek(), ...found.dropped])];
    return wholePage(found.lines, last, (task) => this.tasks.get(task)?.node ?? "");
  }

  /** Reads the tasks that the cluster lists, through Docker's API. */
  async #listedPage(until: string): Promise<Page> {
    const batches: LogBatch[] = [];
    const read = (source: LogPath): Promise<void> => {
      const parser = new LogParser();
      const path = `${source}/logs?${QUERY}&tail=${this.#tail}${until}` as const;
      return readAll(path, (bytes) => batches.push(parser.push(bytes)), this.#closed.signal);
    };
    await Promise.all(this.#sources.map(read));
    this.#warn(batches.flatMap((batch) => batch.warnings));
    return wholePage(
      batches.flatMap((batch) => batch.lines),
      this.#tail,
    );
  }

  #follow(source: LogPath): void {
    let parser = new LogParser();
    let newest = newestOf([]);
    let pagedMs = 0;
    const path = () => {
      this.#draw();
      parser = new LogParser();
      newest = newestOf(this.lines.all);
      // Older lines come with their page.
      pagedMs = this.isComplete.peek() ? 0 : (this.lines.all[0]?.atMs ?? 0);
      const last = Math.max(this.#searchedMs, ...newest.values());
      const since = last === 0 ? "" : `&since=${Math.floor(Math.max(0, last - LAG_MS)) / 1000}`;
      return `${source}/logs?${QUERY}&follow=1${since}` as const;
    };
    const chunk = (bytes: Uint8Array): void => {
      const { lines, warnings } = parser.push(bytes);
      this.#warn(warnings);
      // A new connection repeats lines that the page already has, so those are dropped.
      this.#addSoon(lines.filter(({ atMs, task }) => atMs > (newest.get(task) ?? pagedMs)));
      if (this.state.peek().kind !== "open") this.state.value = { kind: "open" };
    };
    const lost = (reason: string, refused: boolean): void => {
      this.state.value = { kind: refused ? "refused" : "lost", reason };
    };
    openStream(path, { chunk, lost }, this.#closed.signal);
  }

  #addSoon(lines: readonly ShownLine[]): void {
    for (const line of lines) this.#pending.push(line);
    if (lines.length > 0) this.#drawing ??= setTimeout(() => this.#draw(), DRAW_MS);
  }

  #draw(): void {
    clearTimeout(this.#drawing);
    this.#drawing = undefined;
    const lines = this.#pending;
    this.#pending = [];
    this.#add(lines);
  }

  #add(lines: readonly ShownLine[]): void {
    if (lines.length === 0) return;
    this.lines.add(lines);
    this.revision.value++;
  }

  #warn(warnings: readonly string[]): void {
    if (warnings.length === 0) return;
    this.warnings.value = [...new Set([...this.warnings.peek(), ...warnings])];
  }
}

const ENDED = 1000;
const REFUSED = 4000;
const NOT_FOUND = 404;

/** Reads a log that is not followed, and resolves when the stream ends. */
function readAll<Path extends string>(
  path: KnownPath<"GET", Path>,
  take: (bytes: Uint8Array) => void,
  until: AbortSignal,
): Promise<void> {
  const socket = openSocket(`/stream${path}`);
  const close = (): void => socket.close();
  until.addEventListener("abort", close, { once: true });
  return new Promise((resolve, reject) => {
    socket.onmessage = ({ data }: MessageEvent<ArrayBuffer>) => take(new Uint8Array(data));
    socket.onclose = ({ code, reason }) => {
      until.removeEventListener("abort", close);
      if (code === ENDED) resolve();
      else reject(new ApiError(code - REFUSED, reason || "the connection was lost"));
    };
  });
}
