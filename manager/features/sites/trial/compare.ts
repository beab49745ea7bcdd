/** Compares two versions' counts of errors. */

import {
  type AnswerCounts,
  errorShareOf,
  sumOfCounts,
  type VersionCounts,
} from "../../../../shared/domain/specs/update-requests.ts";

const MIN_RISE = 0.05;
const MIN_FACTOR = 1.5;
/** Beyond so many errors, the counts are scaled down. That only makes chance seem likelier. */
const MAX_ERRORS = 2_000;

/** True if the new version's share of errors is so much higher that users would mind. */
export function isClearlyWorse({ new: fresh, old }: VersionCounts): boolean {
  const [share, before] = [errorShareOf(fresh), errorShareOf(old)];
  return share >= before + MIN_RISE && share >= before * MIN_FACTOR;
}

/**
 * Returns the probability that the new version gets at least its errors, if each error is as likely
 * to hit any answer of both versions. This is Fisher's exact test, on one side.
 */
export function chanceOf(counts: VersionCounts): number {
  const scale = Math.min(1, MAX_ERRORS / (counts.new.errors + counts.old.errors));
  const [fresh, old] = [scaled(counts.new, scale), scaled(counts.old, scale)];
  const { answers, errors } = sumOfCounts([fresh, old]);
  let chance = 0;
  let term =
    logChoose(fresh.answers, fresh.errors) +
    logChoose(old.answers, old.errors) -
    logChoose(answers, errors);
  for (let hit = fresh.errors; hit <= Math.min(errors, fresh.answers); hit++) {
    chance += Math.exp(term);
    const others = errors - hit;
    term += Math.log(((fresh.answers - hit) * others) / ((hit + 1) * (old.answers - others + 1)));
  }
  return Math.min(1, chance);
}

function scaled({ answers, errors }: AnswerCounts, scale: number): AnswerCounts {
  return { answers: Math.round(answers * scale), errors: Math.round(errors * scale) };
}

function logChoose(all: number, chosen: number): number {
  let sum = 0;
  for (let at = 1; at <= chosen; at++) sum += Math.log((all - chosen + at) / at);
  return sum;
}

/**
 * HAProxy gives requests to the tasks in turn. With a share like a half or a third, a visitor who
 * repeats a few URLs would send the same one to the same version each time. These shares are far
 * from all simple fractions.
 */
const MIXING_PERCENTS: readonly number[] = [95, 85, 62, 38, 28, 15, 7];

/** Returns the new version's share of the requests during a comparison. It never gets more than usual. */
export function comparingPercentOf(usualPercent: number): number {
  return MIXING_PERCENTS.find((percent) => percent <= usualPercent) ?? Math.ceil(usualPercent);
}
