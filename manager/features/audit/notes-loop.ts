/**
 * On every manager: sends the leader the records that belong to no write, such as an exec or a
 * refusal. Nobody waits for that, so an admin can still enter a task without a quorum.
 */
import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { StandingPorts } from "../../api/feature.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import type { NewRecord } from "./records.ts";

export const NOTES: DutyView<Notes> = { name: "audit notes" };

export const NOTES_PER_WINDOW = 60;
export const WINDOW_MS = 60_000;
/** Bounds the memory while there is no quorum. Further notes are counted. */
const MAX_WAITING = 10_000;
const NOTES_PER_WRITE = 100;
const RETRY_MS = 1_000;

type NotesPorts = Pick<StandingPorts, "clock" | "logger" | "rng" | "control">;

interface Window {
  readonly endsMs: Instant;
  taken: number;
  dropped: number;
  /** It is stored when the window ends, with the number of the others. */
  lastDropped?: NewRecord;
}

export class Notes {
  readonly ports: NotesPorts;
  readonly #waiting: NewRecord[] = [];
  readonly #windows = new Map<string, Window>();
  readonly #sender: Reconciler;

  constructor(ports: NotesPorts, signal: AbortSignal) {
    this.ports = ports;
    this.#sender = new Reconciler({
      loop: { name: "storing audit records" },
      clock: ports.clock,
      signal,
      retryMs: RETRY_MS,
      pass: () => this.#send(signal),
      onFailure: (error) => ports.logger.debug({ error: messageOf(error) }, "audit records wait"),
    });
  }

  /** @param sender the records of one sender share a rate limit */
  add(sender: string, record: NewRecord): void {
    const now = this.ports.clock.now();
    this.#endWindows(now);
    const window = this.#windows.getOrInsertComputed(sender, () => ({
      endsMs: now + WINDOW_MS,
      taken: 0,
      dropped: 0,
    }));
    if (window.taken++ < NOTES_PER_WINDOW && this.#waiting.length < MAX_WAITING) this.#take(record);
    else {
      window.dropped++;
      window.lastDropped = record;
    }
    this.#sender.wake();
  }

  #take(record: NewRecord): void {
    const { who, from, action, subject, refusal, omitted } = record;
    // The log has the note even if this manager stops before there is a quorum.
    this.ports.logger.info({ who, from, action, subject, refusal, omitted }, "audit");
    this.#waiting.push(record);
  }

  #endWindows(now: Instant): void {
    for (const [sender, { endsMs, dropped, lastDropped }] of this.#windows) {
      const isOpen = now < endsMs && now >= endsMs - WINDOW_MS;
      if (isOpen || this.#waiting.length >= MAX_WAITING) continue;
      this.#windows.delete(sender);
      if (lastDropped) this.#take({ ...lastDropped, ...(dropped > 1 && { omitted: dropped - 1 }) });
    }
  }

  async #send(signal: AbortSignal): Promise<Instant | null> {
    const { clock, control } = this.ports;
    this.#endWindows(clock.now());
    while (this.#waiting.length > 0) {
      const part = this.#waiting.slice(0, NOTES_PER_WRITE);
      await control.actOnCluster(
        { action: "store-audit-notes", argumentsJson: jsonBytes(part) },
        signal,
      );
      this.#waiting.splice(0, part.length);
    }
    const ends = [...this.#windows.values()].map(({ endsMs }) => endsMs);
    return ends.length === 0 ? null : Math.min(...ends);
  }
}
