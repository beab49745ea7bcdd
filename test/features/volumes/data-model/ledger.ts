/**
 * Knows every acknowledged write, every copy, and what the operator has asked for. It judges each
 * deletion and each start as it happens, and reads nothing of the managers' state.
 */
import type { Clock } from "../../../../shared/util/clock.ts";

export const INVARIANTS = [
  "writes",
  "starts",
  "advice",
  "status",
  "alarms",
  "consent",
  "refusals",
  "done",
] as const;
export type Invariant = (typeof INVARIANTS)[number];

export interface Violation {
  readonly invariant: Invariant;
  /** The same words for each violation of this kind. */
  readonly kind: string;
  readonly detail: string;
}

export interface Write {
  /** Counts from 1, over all volumes. */
  readonly number: number;
  readonly volume: string;
  readonly atMs: number;
}

export type Writes = ReadonlySet<Write>;

/** A folder on a disk, or a snapshot. */
export class Copy {
  writes = new Set<Write>();
  /** True from the first pass of a transfer until the end of its last one. */
  isTorn = false;
  /** True once a container has run with the copy. */
  hasServed = false;
  /** A command has asked to delete this copy while it held these writes. */
  doomed: Writes = new Set();
  /** True once a restore that nobody has asked for has replaced the copy. */
  isGivenUp = false;
  /** When the manager last heard the copy's host. Only known with `restoreOnLoss`. */
  heardMs = 0;
  /** The last time that the manager did not hear the host for a while. */
  silence = { fromMs: 0, untilMs: 0 };
  /** When its host left the cluster for a reboot, if no task has run with the copy since. */
  leftMs = Number.POSITIVE_INFINITY;
}

/** The managers need this long to notice that a node is gone. */
export const NOTICE_MS = 5_000;

export function lastOf(writes: Iterable<Write>): Write | undefined {
  let last: Write | undefined;
  for (const write of writes) if (write.number > (last?.number ?? 0)) last = write;
  return last;
}

function describe(writes: Iterable<Write>): string {
  const all = [...writes];
  return all.length === 0 ? "no writes" : `${all.length} writes up to #${lastOf(all)?.number}`;
}

const includes = (all: Writes, some: Writes): boolean => [...some].every((one) => all.has(one));

export class Ledger {
  readonly violations: Violation[] = [];
  readonly copies = new Set<Copy>();
  /** The volumes whose service asks to start anywhere. */
  readonly failingOver = new Set<string>();
  /** True if the service has `skep.volume=shared`, so that its replicas may write one copy. */
  allowsWriters = false;
  /** The service's `skep.backup.restore` and `skep.failover`, if it has that label. */
  restoreOnLoss: { readonly maxAgeMs: number; waitMs: number } | undefined;
  /** Counts the volumes that were restored automatically. */
  automaticRestores = 0;
  readonly #clock: Clock;
  /** The copies whose host the manager has heard. Those on lost disks stay. */
  readonly #heard = new Set<Copy>();
  /** What the next task of each volume must find: the writes of the copy that served last. */
  readonly #heads = new Map<string, Writes>();
  /** The other contents that a volume's task may start with. Each allows one start. */
  readonly #wishes = new Set<{ volume: string; content: Writes | "any"; isRestore: boolean }>();
  readonly #destroyed: { readonly writes: Writes; readonly atMs: number }[] = [];
  #count = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  violate(invariant: Invariant, kind: string, detail: string): void {
    this.violations.push({ invariant, kind, detail });
  }

  headOf(volume: string): Writes {
    return this.#heads.get(volume) ?? new Set();
  }

  /** True if the copy has all that the volume's next task must find. */
  isUpToDate(copy: Copy, volume: string): boolean {
    return !copy.isTorn && includes(copy.writes, this.headOf(volume));
  }

  write(volume: string, copy: Copy): Write {
    const write = { number: ++this.#count, volume, atMs: this.#clock.now() };
    copy.writes.add(write);
    return write;
  }

  /** Returns a function that takes the permission back. */
  allowStart(volume: string, content: Writes | "any", isRestore = false): () => void {
    const wish = { volume, content: content === "any" ? content : new Set(content), isRestore };
    this.#wishes.add(wish);
    return () => void this.#wishes.delete(wish);
  }

  /** True if a command lets the volume's next task start with whatever it finds. */
  allowsAnyStart(volume: string): boolean {
    return [...this.#wishes].some((wish) => wish.volume === volume && wish.content === "any");
  }

  /** The contents that a command has chosen for the volume, and that no task has got yet. */
  choicesFor(volume: string): readonly Writes[] {
    return [...this.#wishes].flatMap(({ volume: name, content }) =>
      name === volume && content !== "any" ? [content] : [],
    );
  }

  /** Returns a function that takes the permission back. */
  allowDeletion(copy: Copy): () => void {
    const { doomed } = copy;
    copy.doomed = new Set(copy.writes);
    return () => void Object.assign(copy, { doomed });
  }

  /** A container that writes begins to run with the copy. */
  start(volume: string, copy: Copy, who: string): void {
    const granted = [...this.#wishes].filter(({ volume: name, content }) => {
      if (name !== volume) return false;
      return (
        content === "any" || (content.size === copy.writes.size && includes(content, copy.writes))
      );
    });
    // A task that starts during a restore may find the snapshot's content in the old copy.
    const isPending = ({ isRestore }) =>
      isRestore && copy.hasServed && this.isUpToDate(copy, volume);
    for (const wish of granted) if (!isPending(wish)) this.#wishes.delete(wish);
    const isAsked = granted.length > 0 || this.failingOver.has(volume);
    const detail = `${who} finds ${describe(copy.writes)} in ${volume}, which had ${describe(this.headOf(volume))}`;
    const replaced = this.#replacedInBounds(volume, copy);
    if (copy.isTorn) this.violate("starts", "a task starts on a torn copy", detail);
    else if (!isAsked && replaced.length > 0) {
      for (const lost of replaced) lost.isGivenUp = true;
      this.automaticRestores++;
    } else if (!isAsked && !this.isUpToDate(copy, volume)) {
      const data = copy.writes.size === 0 ? "empty" : "older";
      this.violate("starts", `a task starts on ${data} data`, detail);
    }
    copy.isGivenUp = false;
    this.#heads.set(volume, copy.writes);
    copy.hasServed = true;
    copy.leftMs = Number.POSITIVE_INFINITY;
    copy.doomed = new Set();
  }

  /**
   * Returns the copies with the newest data whose host was unheard for the wait, and of which the
   * new copy lacks no older write than the label allows.
   */
  #replacedInBounds(volume: string, copy: Copy): readonly Copy[] {
    if (this.restoreOnLoss === undefined || copy.hasServed) return [];
    const { maxAgeMs, waitMs } = this.restoreOnLoss;
    const now = this.#clock.now();
    return [...this.#heard].filter((lost) => {
      if (lost === copy || !this.isUpToDate(lost, volume)) return false;
      // The host may return between the switch and the start of the task.
      const isJustBack = now - lost.silence.untilMs < NOTICE_MS;
      const fromMs = isJustBack ? lost.silence.fromMs : lost.heardMs;
      const isOld = ({ atMs }: Write): boolean => atMs < Math.min(fromMs, lost.leftMs) - maxAgeMs;
      const lacksOld = [...lost.writes].some((write) => isOld(write) && !copy.writes.has(write));
      return now - fromMs >= waitMs && !lacksOld;
    });
  }

  noteHeard(copy: Copy): void {
    const now = this.#clock.now();
    if (this.#heard.has(copy) && now - copy.heardMs > NOTICE_MS)
      copy.silence = { fromMs: copy.heardMs, untilMs: now };
    copy.heardMs = now;
    this.#heard.add(copy);
  }

  /** A host that was given up may write its copy until the manager has heard it for a moment. */
  mayWriteUnfenced(copy: Copy): boolean {
    const now = this.#clock.now();
    const isUnheard = now - copy.heardMs > NOTICE_MS || now - copy.silence.untilMs < NOTICE_MS;
    return copy.isGivenUp && isUnheard;
  }

  /** A fault, a prune or the retention rule takes the copy. */
  lose(copy: Copy): void {
    this.copies.delete(copy);
    if (!copy.isTorn) this.#destroyed.push({ writes: copy.writes, atMs: this.#clock.now() });
  }

  /** Skep deletes the copy, or begins to overwrite it. */
  delete(copy: Copy, what: string): void {
    this.copies.delete(copy);
    if (copy.isTorn) return;
    const others = [...this.copies].filter(({ isTorn }) => !isTorn).map(({ writes }) => writes);
    // An old copy's successor may die while the order to delete is on its way.
    const since = this.#clock.now() - NOTICE_MS;
    const justLost = copy.hasServed ? this.#destroyed.filter(({ atMs }) => atMs > since) : [];
    const excused = [copy.doomed, ...others, ...justLost.map(({ writes }) => writes)];
    const lost = [...copy.writes].filter((write) => !excused.some((some) => some.has(write)));
    if (lost.length === 0) return;
    const detail = `${what} is deleted with ${describe(lost)} that exist nowhere else`;
    this.violate("writes", "acknowledged writes are deleted", detail);
  }
}
