/** Plays updates of drawn sites against the real trial, with a report each second. */
import { comparingPercentOf } from "../../../../manager/features/sites/trial/compare.ts";
import { Series } from "../../../../manager/features/sites/trial/series.ts";
import { Trial } from "../../../../manager/features/sites/trial/trial.ts";
import { type Rng, seededRng } from "../../../../shared/util/rng.ts";

const HISTORY_S = 300;
const MONITOR_S = 5;
const CANARY_S = 60;
export const ORDERS = ["start-first", "canary", "stop-first"];

const between = (rng: Rng, low, high) => low + rng.fraction() * (high - low);
const logBetween = (rng: Rng, low, high) => Math.exp(between(rng, Math.log(low), Math.log(high)));

function poisson(rng: Rng, mean) {
  const gap = () => -Math.log(rng.fraction());
  let count = 0;
  for (let at = gap(); at < mean; at += gap()) count++;
  return count;
}

/** Returns times of trouble, in seconds from the first answer of the new version. */
function spells(rng: Rng, everyS, draw) {
  return Array.from({ length: poisson(rng, (HISTORY_S + 200) / everyS) }, () => ({
    from: between(rng, -HISTORY_S, 200),
    ...draw(),
  }));
}

/** Nothing here depends on the version, except errors in the first moment of a cold task. */
function drawSite(rng: Rng, order) {
  const some = (share) => rng.fraction() < share;
  const harm = (lasts) => ({ lasts, share: between(rng, 0.3, 1), hitsRoot: some(0.5) });
  const bursts = some(0.4) ? spells(rng, 60, () => harm(between(rng, 0.2, 3))) : [];
  const outages = spells(rng, 3_600, () => harm(logBetween(rng, 5, 300)));
  const visit = () => ({ lasts: logBetween(rng, 5, 600), perSecond: logBetween(rng, 0.2, 5) });
  return {
    order,
    perSecond: logBetween(rng, 0.1, 200),
    replicas: (order === "canary" ? 2 : 1) + rng.below(4),
    usualShare: some(0.5) ? 0 : logBetween(rng, 0.001, 0.3),
    troubles: [...bursts, ...outages],
    brokenUrls: some(0.2) ? spells(rng, 300, visit) : [],
    coldS: some(0.1) ? between(rng, 0.2, 2) : 0,
    badShare: 0,
    isRootBad: false,
  };
}

const isOn = (at) => (spell) => spell.from <= at && at < spell.from + spell.lasts;

function fails(rng: Rng, site, at, isNew, isRoot) {
  const hits = (one) => isOn(at)(one) && (one.hitsRoot || !isRoot) && rng.fraction() < one.share;
  if (site.troubles.some(hits) || (!isRoot && rng.fraction() < site.usualShare)) return true;
  if (!isNew) return false;
  return at < site.coldS || ((site.isRootBad || !isRoot) && rng.fraction() < site.badShare);
}

const noCounts = () => ({ new: { answers: 0, errors: 0 }, old: { answers: 0, errors: 0 } });

function count(counts, hasFailed) {
  counts.answers += 1;
  counts.errors += Number(hasFailed);
}

/** Chance picks each request's version here. HAProxy takes turns, which varies less. */
function visitors(rng: Rng, site, second, newShare) {
  const counts = noCounts();
  const broken = site.brokenUrls.filter(isOn(second)).reduce((sum, one) => sum + one.perSecond, 0);
  for (let left = poisson(rng, site.perSecond + broken); left > 0; left--) {
    const isNew = rng.fraction() < newShare;
    const isBroken = rng.fraction() * (site.perSecond + broken) < broken;
    const hasFailed = isBroken || fails(rng, site, second + rng.fraction(), isNew, false);
    count(isNew ? counts.new : counts.old, hasFailed);
  }
  return counts;
}

function ownRequests(rng: Rng, site, second, rounds, versions) {
  const counts = noCounts();
  for (let round = 0; round < rounds; round++) {
    const at = second + round / rounds;
    for (const version of versions)
      count(counts[version], fails(rng, site, at, version === "new", true));
  }
  return counts;
}

/** Returns whether the update has failed, and when it has ended. */
function play(rng: Rng, site) {
  const { order, replicas } = site;
  const before = new Series(600_000);
  for (let second = -HISTORY_S; second < 0; second++)
    before.add(visitors(rng, site, second, 0).old, (HISTORY_S + second) * 1_000);
  const trial = new Trial(before);
  const hasOldTask = order !== "stop-first";
  const circumstances = { hasOldTask, isSticky: false, isDisturbed: () => false };
  const usual = order === "canary" ? 1 / replicas : replicas / (replicas + 1);
  const watchedS = order === "canary" ? CANARY_S : MONITOR_S;
  let comparedS = 0;
  for (let second = -1; ; second++) {
    const atMs = (HISTORY_S + second + 1) * 1_000;
    const compared = comparingPercentOf(100 * usual) / 100;
    const calm = order === "canary" ? usual : 1;
    const newShare = second < 0 ? 0 : hasOldTask && comparedS > 0 ? compared : calm;
    const visits = visitors(rng, site, second, newShare);
    before.add(visits.old, atMs);
    const isSideBySide = hasOldTask && comparedS > 0;
    trial.note({ ...visits, source: "visitors", atMs, isSideBySide }, circumstances);
    const isAsking = site.perSecond < 10 && (second < 5 || second % 5 === 0);
    const rounds = comparedS > 0 ? 9 : isAsking ? (second < 5 ? 5 : 1) : 0;
    const versions = second < 0 ? ["old"] : hasOldTask ? ["new", "old"] : ["new"];
    const own = ownRequests(rng, site, second, rounds, versions);
    const sample = { ...own, source: "edge", atMs, isSideBySide: own.old.answers > 0 };
    trial.note(sample, circumstances);
    const { verdict } = trial.verdictAt(atMs);
    comparedS = verdict === "suspected" ? comparedS + 1 : 0;
    // The last second's report comes too late for the end of the watch.
    const isOver = verdict !== "suspected" && second + 2 >= watchedS;
    if (verdict === "worse") return { hasFailed: true, seconds: second + 1 };
    if (isOver) return { hasFailed: false, seconds: second + 2, isLate: second + 2 > watchedS };
  }
}

export function playHarmless(seed, order, deploys) {
  const rng = seededRng(seed);
  const outcomes = Array.from({ length: deploys }, () => play(rng, drawSite(rng, order)));
  const stopped = outcomes.filter(({ hasFailed }) => hasFailed).length;
  return { stopped, late: outcomes.filter(({ isLate }) => isLate).length };
}

/** Returns the sorted times of the verdicts on a site that was well. */
export function playBad(seed, deploys, fields) {
  const rng = seededRng(seed);
  const well = { usualShare: 0, troubles: [], brokenUrls: [], coldS: 0 };
  const site = () => ({ ...drawSite(rng, fields.order), ...well, ...fields });
  return Array.from({ length: deploys }, () => play(rng, site()))
    .flatMap(({ hasFailed, seconds }) => (hasFailed ? seconds : []))
    .sort((a, b) => a - b);
}
