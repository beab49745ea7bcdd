/**
 * The history of the live state on this manager's disk: the stream's lines, in segments that begin
 * with a whole state. Events, usage and the lists of problems have files of their own.
 *
 * Writes are synchronous, since the live thread does nothing urgent, and never synced: after a
 * crash the Raft log brings the lost entries again.
 */

import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  statSync,
  truncateSync,
} from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Problem, ProblemList } from "../../../shared/domain/verdict/problem.ts";
import type { StateLine, TimelineEvent } from "../../../shared/features/live/protocol.ts";
import { unlessMissing } from "../../../shared/node/optional-files.ts";
import type { Clock, Instant, Timer } from "../../../shared/util/clock.ts";
import type { Ciphers } from "../../raft/log/cipher.ts";
import type { KeptProblems } from "../problems/source.ts";
import {
  type DecodedFile,
  decodeFile,
  decodeFrame,
  encodeFrame,
  framesIn,
  type HistoryFrame,
} from "./history-frames.ts";
import {
  type ChangesLine,
  expiredSegments,
  listFrameAt,
  parseSegmentName,
  type Segment,
  segmentAt,
  segmentName,
  stateAt,
} from "./history-segments.ts";
import { readProblems, writeProblems } from "./problem-file-driver.ts";
import type { Election } from "./timeline-events.ts";

export interface HistoryOptions {
  readonly folder: string;
  readonly ciphers: Ciphers;
  readonly maxBytes: number;
  readonly maxAgeMs: number;
  readonly clock: Clock;
}

/** Lines among a segment's events. */
export interface SegmentNotes {
  /** Entries between this time and the segment's start are missing. */
  readonly gapFromMs?: Instant;
  /** The last that this manager knows. */
  readonly election?: Election;
}

interface StoredSegment extends Segment, SegmentNotes {
  bytes: number;
}

export interface Position {
  readonly index: number;
  readonly atMs: Instant;
}

interface SegmentRead {
  readonly key: string;
  readonly lines: Promise<readonly string[]>;
  readonly forget: Timer;
}

const STATES = ".states";
const EVENTS = ".events";
const USAGE = ".usage";
const LISTS = ".lists";
const KINDS = [STATES, EVENTS, USAGE, LISTS] as const;
/** A segment's changes take as much as its state. Reading a moment means reading its segment. */
const MIN_SEGMENT_BYTES = 1 << 20;
const SEGMENT_MS = 24 * 3_600_000;
const KEPT_MS = 30_000;
const BUFFER_BYTES = 256 << 10;
/** The disk belongs to Raft first. */
const SHARE_OF_FREE = 0.25;

export class History {
  readonly #options: HistoryOptions;
  #segments: StoredSegment[] = [];
  #last: Position | undefined;
  /** Bytes until the next segment. A process continues none of an earlier one. */
  #room = 0;
  #lines: Buffer[] = [];
  #waitingBytes = 0;
  #events: Buffer[] = [];
  #kept: SegmentRead | undefined;
  #endedProblems: Problem[] = [];
  /** The list that this process has written last, and where. */
  #listed: { readonly list: ProblemList; readonly segment: Segment } | undefined;

  private constructor(options: HistoryOptions) {
    this.#options = options;
  }

  /** @param onEvent gets the events of the past, oldest first */
  static open(options: HistoryOptions, onEvent: (event: TimelineEvent) => void): History {
    const history = new History(options);
    mkdirSync(options.folder, { recursive: true, mode: 0o700 });
    history.#load(onEvent);
    return history;
  }

  /** The last recorded entry. */
  get last(): Position | undefined {
    return this.#last;
  }

  get lastElection(): Election | undefined {
    return this.#segments.at(-1)?.election;
  }

  get bytes(): number {
    return this.#segments.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  get segments(): readonly (Segment & SegmentNotes)[] {
    return this.#segments;
  }

  #load(onEvent: (event: TimelineEvent) => void): void {
    const names = readdirSync(this.#options.folder)
      .filter((name) => name.endsWith(STATES))
      .map((name) => name.slice(0, -STATES.length))
      .sort();
    for (const name of names) {
      const place = parseSegmentName(name);
      if (place === undefined) continue;
      const sizes = KINDS.map((kind) => this.#sizeOf(name + kind));
      let notes: SegmentNotes = {};
      for (const line of this.#decode(name + EVENTS).lines) {
        const value = JSON.parse(line) as TimelineEvent | SegmentNotes | { problem: Problem };
        if ("id" in value) onEvent(value);
        else if ("problem" in value) this.#endedProblems.push(value.problem);
        else notes = { ...notes, ...value };
      }
      const bytes = sizes.reduce((sum, size) => sum + size, 0);
      this.#segments.push({ ...place, ...notes, bytes });
    }
    this.#findLast();
  }

  /** Drops segments without a readable state, since entries may still come again. */
  #findLast(): void {
    for (let last = this.#segments.at(-1); last !== undefined; last = this.#segments.at(-1)) {
      const name = segmentName(last);
      const line = this.#decode(name + STATES).lines.at(-1);
      if (line !== undefined) {
        const { index, atMs } = JSON.parse(line) as StateLine | ChangesLine;
        this.#last = { index, atMs };
        this.#cutTail(name + USAGE);
        this.#cutTail(name + LISTS);
        return;
      }
      this.#drop([last]);
    }
  }

  /** Usage and lists are added to the last segment, even if it is an earlier process'. */
  #cutTail(file: string): void {
    if (this.#sizeOf(file) > 0)
      truncateSync(join(this.#options.folder, file), this.#decode(file).end);
  }

  /** Whether what happened at this time needs a new segment. */
  isFull(atMs: Instant): boolean {
    const segment = this.#segments.at(-1);
    if (segment === undefined || this.#room <= 0) return true;
    // A late entry: its segment must begin before it.
    return atMs < segment.fromMs || atMs > segment.fromMs + SEGMENT_MS;
  }

  begin({ index, atMs }: StateLine, bytes: Buffer, notes: SegmentNotes): void {
    this.flush();
    this.#removeExpired();
    const segment = { index, fromMs: atMs, bytes: 0, ...notes };
    this.#segments.push(segment);
    try {
      this.#append(segment, STATES, atMs, bytes);
      this.#append(segment, EVENTS, atMs, encodeJson(notes));
    } catch (error) {
      this.#drop([segment]);
      throw error;
    }
    this.#last = { index, atMs };
    this.#room = Math.max(MIN_SEGMENT_BYTES, bytes.length);
  }

  add({ index, atMs }: ChangesLine, bytes: Buffer): void {
    this.#lines.push(bytes);
    this.#waitingBytes += bytes.length;
    this.#room -= bytes.length;
    this.#last = { index, atMs };
    if (this.#waitingBytes > BUFFER_BYTES) this.flush();
  }

  addEvents(events: readonly TimelineEvent[]): void {
    this.#events.push(...events.map(encodeJson));
  }

  /** Returns the problems of earlier processes. Call it once. */
  takeProblems(): { readonly ended: readonly Problem[]; readonly kept: KeptProblems | undefined } {
    const { folder, ciphers } = this.#options;
    return { ended: this.#endedProblems.splice(0), kept: readProblems(folder, ciphers) };
  }

  addEndedProblems(problems: readonly Problem[]): void {
    this.#events.push(...problems.map((problem) => encodeJson({ problem })));
  }

  keepProblems(kept: KeptProblems): void {
    writeProblems(this.#options.folder, this.#options.ciphers, kept);
  }

  noteElection(election: Election): void {
    this.#events.push(encodeJson({ election } satisfies SegmentNotes));
  }

  /** Throws for a full disk. The next line then begins a segment. */
  flush(): void {
    const [lines, events] = [this.#lines, this.#events];
    this.#lines = [];
    this.#events = [];
    this.#waitingBytes = 0;
    const segment = this.#segments.at(-1);
    if (segment === undefined) return;
    const atMs = this.#last?.atMs ?? 0;
    if (lines.length > 0) this.#append(segment, STATES, atMs, Buffer.concat(lines));
    if (events.length > 0) this.#append(segment, EVENTS, atMs, Buffer.concat(events));
  }

  addUsage(atMs: Instant, bytes: Buffer): void {
    const segment = this.#segments.at(-1);
    if (segment !== undefined) this.#append(segment, USAGE, atMs, bytes);
  }

  /** Records that the list holds at this time. A list that the segment has already costs a mark. */
  addList(atMs: Instant, list: ProblemList): void {
    const segment = this.#segments.at(-1);
    if (segment === undefined) return;
    const isKnown = this.#listed?.list === list && this.#listed.segment === segment;
    this.#append(segment, LISTS, atMs, isKnown ? Buffer.alloc(0) : encodeJson(list));
    this.#listed = { list, segment };
  }

  /** Undefined if this manager has recorded no list for that time. */
  async listAt(time: Instant): Promise<ProblemList | undefined> {
    const { ciphers, clock } = this.#options;
    const at = this.#segments.findLastIndex(({ fromMs }) => fromMs <= time);
    const frames: (HistoryFrame & { readonly file: string })[] = [];
    // The frames before and after that time may be in the neighbours.
    for (const segment of this.#segments.slice(Math.max(0, at - 1), at + 2)) {
      const file = segmentName(segment) + LISTS;
      for (const frame of framesIn(await this.#readLater(file))) frames.push({ ...frame, file });
    }
    const frame = listFrameAt(frames, time, clock.now());
    const text = frame && decodeFrame(ciphers, frame.file, frame);
    return text && { ...(JSON.parse(text.toString()) as ProblemList), atMs: time };
  }

  #append(segment: StoredSegment, kind: string, atMs: Instant, text: Buffer): void {
    const { folder, ciphers } = this.#options;
    const file = segmentName(segment) + kind;
    const frame = encodeFrame(ciphers.current(), file, atMs, text);
    try {
      appendFileSync(join(folder, file), frame, { mode: 0o600 });
      segment.bytes += frame.length;
      if (kind === USAGE || kind === LISTS) this.#room -= frame.length;
    } catch (error) {
      // The file may end in a part of the frame.
      this.#room = 0;
      throw error;
    }
  }

  #removeExpired(): void {
    const { folder, maxBytes, maxAgeMs, clock } = this.#options;
    const { bavail, bsize } = statfsSync(folder);
    const available = (bavail * bsize + this.bytes) * SHARE_OF_FREE;
    // A clock that is ahead for a moment must not cost the past.
    const now = Math.min(clock.now(), this.#last?.atMs ?? 0);
    const limits = { now, maxAgeMs, maxBytes: Math.min(maxBytes, available) };
    this.#drop(expiredSegments(this.#segments, limits));
  }

  #drop(segments: readonly StoredSegment[]): void {
    for (const segment of segments) {
      for (const kind of KINDS) {
        rmSync(join(this.#options.folder, segmentName(segment) + kind), { force: true });
      }
    }
    this.#segments = this.#segments.filter((segment) => !segments.includes(segment));
  }

  /** The state at a time; undefined if it is older than the history. */
  async at(time: Instant): Promise<StateLine | undefined> {
    const segment = segmentAt(this.#segments, time);
    if (segment === undefined) return undefined;
    return stateAt(await this.#linesOf(segment), time);
  }

  /** Keeps the last segment for a while, because people drag the time. */
  #linesOf(segment: StoredSegment): Promise<readonly string[]> {
    const file = segmentName(segment) + STATES;
    const key = `${file} ${segment.bytes}`;
    if (this.#kept?.key !== key) {
      this.#kept?.forget.cancel();
      const { ciphers, clock } = this.#options;
      const lines = this.#readLater(file).then((bytes) => decodeFile(ciphers, file, bytes).lines);
      const forget = clock.after(KEPT_MS, () => {
        this.#kept = undefined;
      });
      this.#kept = { key, lines, forget };
    }
    return this.#kept.lines;
  }

  /** At most `most` lines, evenly spread. */
  async usageBetween(fromMs: Instant, toMs: Instant, most: number): Promise<readonly string[]> {
    const first = segmentAt(this.#segments, fromMs);
    const segments = this.#segments.slice(first === undefined ? 0 : this.#segments.indexOf(first));
    const found: string[] = [];
    let next = fromMs;
    for (const segment of segments) {
      // A later one may begin earlier, since clocks are set right.
      if (segment.fromMs > toMs) continue;
      const file = segmentName(segment) + USAGE;
      for (const frame of framesIn(await this.#readLater(file))) {
        if (frame.atMs < next || frame.atMs > toMs) continue;
        const text = decodeFrame(this.#options.ciphers, file, frame);
        if (text !== undefined) found.push(text.toString());
        next = frame.atMs + (toMs - fromMs) / most;
      }
    }
    return found;
  }

  #sizeOf(file: string): number {
    return statSync(join(this.#options.folder, file), { throwIfNoEntry: false })?.size ?? 0;
  }

  #decode(file: string): DecodedFile {
    return decodeFile(this.#options.ciphers, file, this.#read(file));
  }

  /** A missing file is empty: each kind begins with its first line. */
  #read(file: string): Buffer {
    try {
      return readFileSync(join(this.#options.folder, file));
    } catch (error) {
      return unlessMissing(error) ?? Buffer.alloc(0);
    }
  }

  async #readLater(file: string): Promise<Buffer> {
    const bytes = await readFile(join(this.#options.folder, file)).catch(unlessMissing);
    return bytes ?? Buffer.alloc(0);
  }
}

function encodeJson(value: object): Buffer {
  return Buffer.from(`${JSON.stringify(value)}\n`);
}
