/**
 * Judges one update of a site by its answers. More errors than before only raise a suspicion. The
 * verdict rests on later answers, which both versions give side by side if an old task runs.
 */

import {
  type AnswerCounts,
  errorShareOf,
  NO_ANSWERS,
  sumOfCounts,
  type UpdateRequests,
  type VersionCounts,
} from "../../../../shared/domain/specs/update-requests.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { chanceOf, isClearlyWorse } from "./compare.ts";
import { latestOf, type Series } from "./series.ts";

/** The edge's own requests all go to one path, so they are never added to the visitors'. */
const SOURCES = ["visitors", "edge"] as const;
type Source = (typeof SOURCES)[number];

/** What one edge has counted between two of its reports. */
export interface Sample extends VersionCounts {
  readonly source: Source;
  readonly atMs: Instant;
  /** True if both versions got the same kinds of requests for all of that time. */
  readonly isSideBySide: boolean;
}

export interface Circumstances {
  /** True if an old task runs. */
  readonly hasOldTask: boolean;
  /** Visitors keep their task, so an old task may get none of them. */
  readonly isSticky: boolean;
  /** True while a lost node or another service may cause errors. */
  isDisturbed(): boolean;
}

interface Suspicion {
  readonly sinceMs: Instant;
  /** The share of errors that has raised it. */
  readonly share: number;
}

/**
 * These thresholds weigh a quick verdict against false ones. In `npm run scenario -- sim-releases`,
 * a bad release gets its verdict after a median of 6 s, and under 2 of 1,000 harmless ones stop.
 */
const SUSPICION = { errors: 2, chance: 0.005, ofAnswers: 100 };
const SIDE_BY_SIDE = { errors: 5, chance: 0.003, afterMs: 3_500 };
const ALONE = { errors: 10, chance: 0.003, afterMs: 8_000 };
/** Errors of the old version hint at a cause that both share, so the proof must be that much stronger. */
const SHARED_CAUTION = 10;
/** The new version is cleared after so many answers, or once it has failed to make so many errors. */
const ACQUITTAL = { answers: 40, missingErrors: 6, afterMs: 1_500 };
const MAX_SUSPICION_MS = 30_000;
/** After a suspicion, the update gets this long to go on. */
const REST_MS = 2_000;
const MAX_SAMPLES = 2_000;

const NO_COUNTS: VersionCounts = { new: NO_ANSWERS, old: NO_ANSWERS };

export class Trial {
  readonly #before: Series;
  readonly #totals: Record<Source, VersionCounts> = { visitors: NO_COUNTS, edge: NO_COUNTS };
  /** The samples since a suspicion last began or ended. */
  #samples: Sample[] = [];
  /** These outlast a suspicion that ends undecided, because a canary may get few requests. */
  #sideBySide: Sample[] = [];
  #suspicion: Suspicion | undefined;
  #restsUntil: Instant = Number.NEGATIVE_INFINITY;
  #conviction: VersionCounts | undefined;

  /** @param before the visitors' answers of the old version. The caller goes on adding to it. */
  constructor(before: Series) {
    this.#before = before;
  }

  verdictAt(now: Instant): UpdateRequests {
    if (this.#conviction !== undefined) return { verdict: "worse", ...this.#conviction };
    const fresh = sumOfCounts(SOURCES.map((source) => this.#totals[source].new));
    const old = sumOfCounts([this.#before.all, this.#totals.edge.old]);
    const calm = fresh.answers > 0 && old.answers > 0 ? "no-worse" : "not-judged";
    return { verdict: this.#isSuspectedAt(now) ? "suspected" : calm, new: fresh, old };
  }

  note(sample: Sample, circumstances: Circumstances): void {
    const { source, atMs: now } = sample;
    if (this.#conviction !== undefined || sample.new.answers + sample.old.answers === 0) return;
    this.#totals[source] = sumOf([this.#totals[source], sample]);
    if (this.#suspicion !== undefined && !this.#isSuspectedAt(now)) this.#endSuspicion(now);
    this.#samples = [...this.#samples.slice(-MAX_SAMPLES), sample];
    const suspicion = this.#suspicion;
    if (suspicion === undefined) {
      if (now >= this.#restsUntil) this.#suspicion = this.#suspect(sample, circumstances);
      if (this.#suspicion !== undefined) this.#samples = [];
      return;
    }
    if (sample.isSideBySide) this.#sideBySide = [...this.#sideBySide.slice(-MAX_SAMPLES), sample];
    const lastedMs = now - suspicion.sinceMs;
    if (sample.new.errors > 0) this.#conviction = this.#convict(lastedMs, now, circumstances);
    if (lastedMs < ACQUITTAL.afterMs || !this.#isAcquitted(suspicion, circumstances)) return;
    this.#endSuspicion(now);
    this.#sideBySide = [];
  }

  /** A clock that is set ends a suspicion too. */
  #isSuspectedAt(now: Instant): boolean {
    return (
      this.#suspicion !== undefined && Math.abs(now - this.#suspicion.sinceMs) < MAX_SUSPICION_MS
    );
  }

  #endSuspicion(now: Instant): void {
    this.#suspicion = undefined;
    this.#restsUntil = now + REST_MS;
    this.#samples = [];
  }

  /** What the old version did before, as far as no answers side by side can tell. */
  #usualOf(source: Source, { hasOldTask }: Circumstances): AnswerCounts {
    if (source === "edge") return this.#totals.edge.old;
    return hasOldTask ? this.#before.latest(SUSPICION.ofAnswers) : this.#before.worst;
  }

  #suspect(sample: Sample, circumstances: Circumstances): Suspicion | undefined {
    const { source, atMs: sinceMs } = sample;
    if (sample.new.errors === 0) return undefined;
    const own = this.#samples.flatMap((one) => (one.source === source ? one.new : []));
    const old = this.#usualOf(source, circumstances);
    const counts = { new: latestOf(own, SUSPICION.ofAnswers), old };
    if (old.answers === 0 && !circumstances.hasOldTask) return undefined;
    if (counts.new.errors < SUSPICION.errors || !isClearlyWorse(counts)) return undefined;
    const wasClean = (source === "edge" ? old : this.#before.all).errors === 0;
    if (!wasClean && chanceOf(counts) >= SUSPICION.chance) return undefined;
    return { sinceMs, share: errorShareOf(counts.new) };
  }

  /** Returns the counts that prove the new version worse. */
  #convict(
    lastedMs: number,
    now: Instant,
    circumstances: Circumstances,
  ): VersionCounts | undefined {
    // A version that fails only while it warms up has stopped failing by the second half.
    const late = this.#samples.filter(({ atMs }) => atMs >= now - lastedMs / 2);
    const lasting = SOURCES.filter((source) => isClearlyWorse(sumOf(late, source)));
    const { hasOldTask, isSticky } = circumstances;
    if (lastedMs < SIDE_BY_SIDE.afterMs || (isSticky && this.#isOneVisitorMoved()))
      return undefined;
    const compared = lasting.map((source) => sumOf(this.#sideBySide, source));
    const proof = proofOf(compared, SIDE_BY_SIDE);
    if (proof !== undefined || lastedMs < ALONE.afterMs || (hasOldTask && !isSticky)) return proof;
    if (sumOf(this.#samples).old.errors > 0 || circumstances.isDisturbed()) return undefined;
    const alone = lasting.flatMap((source) => this.#againstThePast(source, late) ?? []);
    return proofOf(alone, ALONE);
  }

  /** Returns undefined if the old version had a time as bad as the late samples. */
  #againstThePast(source: Source, late: readonly Sample[]): VersionCounts | undefined {
    const own = this.#totals.edge.old;
    const [old, worst] = source === "edge" ? [own, own] : [this.#before.all, this.#before.worst];
    const isWorse = isClearlyWorse({ new: sumOf(late, source).new, old: worst });
    return isWorse ? { new: sumOf(this.#samples, source).new, old } : undefined;
  }

  /** A sticky visitor takes its errors along to one task, and the site has no more than before. */
  #isOneVisitorMoved(): boolean {
    const { new: fresh, old } = sumOf(this.#samples, "visitors");
    const before = this.#before.worst;
    if (fresh.errors === 0 || before.errors === 0) return false;
    return !isClearlyWorse({ new: sumOfCounts([fresh, old]), old: before });
  }

  #isAcquitted({ share }: Suspicion, circumstances: Circumstances): boolean {
    const counts = SOURCES.map((source): VersionCounts => {
      const { new: fresh, old } = sumOf(this.#samples, source);
      return { new: fresh, old: old.answers > 0 ? old : this.#usualOf(source, circumstances) };
    });
    const [visitors = NO_COUNTS, edge = NO_COUNTS] = counts;
    // The edge's own requests can tell that errors have ended only if they have met them too.
    const { answers, errors } = (this.#totals.edge.new.errors > 0 ? edge : visitors).new;
    const isOver = errors === 0 && answers * share >= ACQUITTAL.missingErrors;
    return (isOver || answers >= ACQUITTAL.answers) && !counts.some(isClearlyWorse);
  }
}

function sumOf(samples: readonly (VersionCounts | Sample)[], source?: Source): VersionCounts {
  const chosen = samples.filter((one) => !source || ("source" in one && one.source === source));
  return {
    new: sumOfCounts(chosen.map((one) => one.new)),
    old: sumOfCounts(chosen.map((one) => one.old)),
  };
}

/** @param counts one for each source */
function proofOf(
  counts: readonly VersionCounts[],
  limits: { readonly errors: number; readonly chance: number },
): VersionCounts | undefined {
  const worse = counts.filter(isClearlyWorse);
  const sum = sumOf(worse);
  const chance = worse.reduce((product, one) => product * chanceOf(one), 1);
  const limit = sum.old.errors === 0 ? limits.chance : limits.chance / SHARED_CAUTION;
  return sum.new.errors >= limits.errors && chance < limit ? sum : undefined;
}
