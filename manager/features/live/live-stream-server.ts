/**
 * Sends the live state's lines to all readers of `/skep/v1/live`. Each line is encoded once, and all
 * readers share its bytes, except for the limited ones. A reader that falls behind loses its
 * connection, and resumes later.
 */
import type { ServerResponse } from "node:http";
import type { LiveChanges, LiveLine, LiveState } from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { OwnLines } from "../access/reads/own-lines.ts";
import type { Rights } from "../access/rights.ts";

/** Beyond what it got first. */
const MAX_BEHIND_BYTES = 8 << 20;
/** For readers that resume. */
const KEPT_BYTES = 8 << 20;
const KEPT_MS = 600_000;
export const MAX_READERS = 500;

interface KeptLine {
  readonly index: number;
  readonly atMs: Instant;
  readonly bytes: Buffer;
  /** Of all bytes sent so far: lines about the managers have the index of the one before. */
  readonly offset: number;
}

interface Reader {
  allowedBytes: number;
  /** Returns undefined while the reader sees everything, and throws once it may see nothing. */
  readonly limits: () => Rights | undefined;
  own: OwnLines | undefined;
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
  readonly #readers = new Map<ServerResponse, Reader>();
  #kept: KeptLine[] = [];
  #keptBytes = 0;
  /** Readers with this index miss nothing of `#kept`. */
  #keptAfter = Number.POSITIVE_INFINITY;
  #offset = 0;
  /** A whole state, shared by readers that come at about the same time. */
  #first: KeptLine | undefined;
  /** Of usage, of the problems and of the leader, for new readers. */
  readonly #latest = new Map<
    LiveLine["kind"],
    { readonly line: LiveLine; readonly bytes: Buffer }
  >();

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
  add(
    response: ServerResponse,
    after: number | undefined,
    limits: Reader["limits"] = () => undefined,
  ): void {
    const rights = limits();
    const reader = { allowedBytes: 0, limits, own: rights && new OwnLines(rights) };
    this.#begin(response, reader, after);
    this.#readers.set(response, reader);
    response.once("close", () => this.#readers.delete(response));
  }

  /** A limited reader always begins with a whole state, because the kept lines are only bytes. */
  #begin(response: ServerResponse, reader: Reader, after?: number): void {
    const { own } = reader;
    const lines =
      own === undefined
        ? [...this.#missed(after), ...Array.from(this.#latest.values(), ({ bytes }) => bytes)]
        : [stateLine(this.#now()), ...Array.from(this.#latest.values(), ({ line }) => line)]
            .flatMap((line) => own.of(line) ?? [])
            .map(encodeLine);
    reader.allowedBytes = lines.reduce((sum, { length }) => sum + length, MAX_BEHIND_BYTES);
    response.cork();
    for (const line of lines) response.write(line);
    response.uncork();
  }

  /** Ends the streams of logins that are gone, and restarts those of logins that see otherwise. */
  checkReaders(): void {
    for (const [response, reader] of this.#readers) {
      let rights: Rights | undefined;
      try {
        rights = reader.limits();
      } catch {
        // The reader hears the reason when it connects again.
        this.#readers.delete(response);
        response.destroy();
        continue;
      }
      if (sightText(rights) === sightText(reader.own?.rights)) continue;
      reader.own = rights && new OwnLines(rights);
      this.#begin(response, reader);
    }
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
    const bytes = encodeLine(stateLine(now));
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
    if (problems !== undefined) this.#write(problems.bytes);
    for (const [response, reader] of this.#readers) if (reader.own) this.#begin(response, reader);
  }

  send(line: LiveLine, bytes: Buffer = encodeLine(line)): void {
    if (line.kind === "changes") this.#keep(line.index, line.atMs, bytes);
    else this.#latest.set(line.kind, { line, bytes });
    this.#write(bytes);
    for (const [response, reader] of this.#readers) {
      if (reader.own?.isOutdatedBy(line)) this.#begin(response, reader);
      const own = reader.own?.of(line);
      if (own !== undefined) write(response, reader, encodeLine(own));
    }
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
    for (const [response, reader] of this.#readers) {
      if (reader.own === undefined) write(response, reader, bytes);
    }
  }

  close(): void {
    for (const response of this.#readers.keys()) response.destroy();
  }
}

function write(response: ServerResponse, { allowedBytes }: Reader, bytes: Buffer): void {
  if (response.writableLength > allowedBytes) response.destroy();
  else response.write(bytes);
}

function stateLine(now: LiveNow): LiveLine {
  return { kind: "state", index: now.index, atMs: now.atMs, state: now.state() };
}

function sightText(rights: Rights | undefined): string | undefined {
  return rights && [rights.role, rights.seesAll, ...rights.owners.keys()].join();
}

export function encodeLine(line: LiveLine): Buffer {
  return Buffer.from(`${JSON.stringify(line)}\n`);
}
