/** Remembers the outside hosts that previews have looked up in vain, for the leader. */
import { parseDnsName } from "../../shared/domain/network/values.ts";
import {
  type BlockedHosts,
  hostOfRecord,
  MAX_BLOCKED_HOSTS,
} from "../../shared/features/previews/open-hosts.ts";
import { cached } from "../../shared/util/cached.ts";
import type { Clock, Timer } from "../../shared/util/clock.ts";

/** A name is forgotten this long after its last look-up. */
const KEEP_MS = 3_600_000;
/** A name without a dot is more likely a service that does not exist yet. */
const NO_OUTSIDE_HOST = /^(?:tasks\.)?[^.]+$|\.(?:arpa|localhost|\d+)$/;

export class BlockedHostLog {
  /** By the preview's id. */
  readonly #names = new Map<string, Map<string, Timer>>();
  readonly #clock: Clock;
  readonly #report: (previewId: string, report: BlockedHosts | undefined) => void;

  constructor(clock: Clock, report: (previewId: string, report: BlockedHosts | undefined) => void) {
    this.#clock = clock;
    this.#report = report;
  }

  note(previewId: string, asked: string): void {
    const name = parseDnsName(hostOfRecord(asked));
    if (name === undefined || NO_OUTSIDE_HOST.test(name)) return;
    const names = cached(this.#names, previewId, () => new Map<string, Timer>());
    const known = names.get(name);
    if (known === undefined && names.size >= MAX_BLOCKED_HOSTS) return;
    known?.cancel();
    const tell = (): void => {
      if (names.size === 0) this.#names.delete(previewId);
      this.#report(previewId, names.size === 0 ? undefined : { names: [...names.keys()] });
    };
    const forget = (): void => {
      names.delete(name);
      tell();
    };
    names.set(name, this.#clock.after(KEEP_MS, forget));
    if (known === undefined) tell();
  }

  close(): void {
    for (const names of this.#names.values()) for (const timer of names.values()) timer.cancel();
  }
}
