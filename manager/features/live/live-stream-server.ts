/**
 * Sends the live state's lines to all readers of `/skep/v1/live`. Each line is encoded once, and all
 * readers share its bytes. A reader that falls behind loses its connection, and resumes later.
 */
import type { ServerResponse } from "node:http";
import type { LiveChanges, LiveLine, LiveState } from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";

/** Beyond what it got first. */
const MAX_BEHIND_BYTES = 8 << 20;
/** For readers that resume. */
const KEPT_BYTES = 8 << 20;
const KEPT_MS = 600_000;
const MAX_READERS = 500;

interface KeptLine {
  readonly index: number;
  readonly atMs: Instant;
  readonly bytes: Buffer;
  /** Of all bytes sent so far: lines about the managers have the index of the one before. */
  readonly offset: number;
}

export interface LiveNow {
  readonly index: number;
  readonly atMs: Instant;
  state(): LiveState;
  /** Which managers are reachable. */
  reachability(): LiveChanges;
}

export class LiveStream {
  readonly #now: () => LiveNow;
  readonly #readers = new Map<ServerResponse, { readonly allowedBytes: number }>();
  #kept: KeptLine[] = [];
  #keptBytes = 0;
  /** Readers with this index miss nothing of `#kept`. */
  #keptAfter = Number.POSITIVE_INFINITY;
  #offset = 0;
  /** A whole state, shared by readers that come at about the same time. */
  #first: KeptLine | undefined;
  /** Of usage, of the problems and of the leader, for new readers. */
  readonly #latest = new Map<LiveLine["kind"], Buffer>();

  constructor(now: () => LiveNow) {
    this.#now = now;
  }

  get readerCount(): number {
    return this.#readers.size;
  }

  get isFull(): boolean {
    return this.#readers.size >= MAX_READERS;
  }

  /** @param after the index of the last line that the reader got */
  add(response: ServerResponse, after: number | undefined): void {
    const lines = [...this.#missed(after), ...this.#latest.values()];
    const bytes = lines.reduce((sum, { length }) => sum + length, 0);
    this.#readers.set(response, { allowedBytes: bytes + MAX_BEHIND_BYTES });
    response.once("close", () => this.#readers.delete(response));
    response.cork();
    for (const line of lines) response.write(line);
    response.uncork();
  }

  #missed(after: number | undefined): readonly Buffer[] {
    const now = this.#now();
    const { index, atMs } = now;
    if (after === undefined || after < this.#keptAfter || after > index) {
      const first = this.#firstLine(now);
      const later = this.#kept.filter(({ offset }) => offset >= first.offset);
      return [first.bytes, ...later.map(({ bytes }) => bytes)];
    }
    // Another manager may have sent the earlier lines, and seen other managers.
    const seen = encodeLine({ kind: "changes", index, atMs, changes: now.reachability() });
    const later = this.#kept.filter((line) => line.index > after);
    return [...later.map(({ bytes }) => bytes), seen];
  }

  #firstLine(now: LiveNow): KeptLine {
    const known = this.#first;
    const oldest = this.#kept[0]?.offset ?? this.#offset;
    const isRecent =
      known !== undefined &&
      known.offset >= oldest &&
      this.#offset - known.offset <= known.bytes.length;
    if (isRecent) return known;
    const { index, atMs } = now;
    const bytes = encodeLine({ kind: "state", index, atMs, state: now.state() });
    this.#first = { index, atMs, bytes, offset: this.#offset };
    return this.#first;
  }

  /** The state has changed in another way than by lines. */
  reset(): void {
    const now = this.#now();
    this.#kept = [];
    this.#keptBytes = 0;
    this.#keptAfter = now.index;
    this.#first = undefined;
    if (this.#readers.size === 0) return;
    this.#write(this.#firstLine(now).bytes);
    const problems = this.#latest.get("problems");
    if (problems !== undefined) this.#write(problems);
  }

  send(line: LiveLine, bytes: Buffer = encodeLine(line)): void {
    if (line.kind === "changes") this.#keep(line.index, line.atMs, bytes);
    else this.#latest.set(line.kind, bytes);
    this.#write(bytes);
  }

  #keep(index: number, atMs: Instant, bytes: Buffer): void {
    this.#kept.push({ index, atMs, bytes, offset: this.#offset });
    this.#offset += bytes.length;
    this.#keptBytes += bytes.length;
    let dropped = 0;
    for (const oldest of this.#kept) {
      if (this.#keptBytes <= KEPT_BYTES && oldest.atMs >= atMs - KEPT_MS) break;
      dropped++;
      this.#keptBytes -= oldest.bytes.length;
      this.#keptAfter = oldest.index;
    }
    this.#kept.splice(0, dropped);
  }

  #write(bytes: Buffer): void {
    for (const [response, { allowedBytes }] of this.#readers) {
      if (response.writableLength > allowedBytes) response.destroy();
      else response.write(bytes);
    }
  }

  close(): void {
    for (const response of this.#readers.keys()) response.destroy();
  }
}

export function encodeLine(line: LiveLine): Buffer {
  return Buffer.from(`${JSON.stringify(line)}\n`);
}
