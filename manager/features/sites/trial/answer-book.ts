/** Keeps what each site's versions and tasks have answered, from the edges' reports. */

import type { Service } from "../../../../shared/domain/objects.ts";
import {
  type AnswerCounts,
  NO_ANSWERS,
  sumOfCounts,
  type UpdateRequests,
  type VersionCounts,
} from "../../../../shared/domain/specs/update-requests.ts";
import { hasRoutes } from "../../../../shared/features/sites/labels.ts";
import type {
  ReportedCounts,
  SiteOrder,
  TasksReport,
} from "../../../../shared/features/sites/sites-topic.ts";
import { cached } from "../../../../shared/util/cached.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import type { NodeId, ServiceId, TaskId } from "../../../../shared/util/ids.ts";
import { isSame } from "../../../../shared/util/is-same.ts";
import { MINUTE_MS } from "../../../../shared/util/time-units.ts";
import type { RequestVerdicts } from "../../../orchestrator/context.ts";
import { compareSpecs } from "../../../orchestrator/dirty.ts";
import type { ReadTx } from "../../../store/types.ts";
import type { DutyView } from "../../../topics/duty-views.ts";
import { chanceOf, isClearlyWorse } from "./compare.ts";
import { isDisturbed, isJudged, isOutdated } from "./judged.ts";
import { Series } from "./series.ts";
import { type Sample, Trial } from "./trial.ts";

export const ANSWER_BOOK: DutyView<AnswerBook> = { name: "answers of sites" };

const VERSION_MS = 600_000;
/** Errors have come with a deploy if they begin so soon after its end, or within so many answers. */
const ONSET = { ms: 5 * MINUTE_MS, answers: 200, atMostMs: 60 * MINUTE_MS };
const RISE = { errors: 10, chance: 0.0001 };
const CALM_ANSWERS = 20;

/** One site's answers to its visitors. */
class Site {
  service: Service;
  current: Series = new Series(VERSION_MS);
  before: Series = new Series(VERSION_MS);
  readonly tasks: Map<TaskId, Series> = new Map();
  readonly reports: Map<NodeId, TasksReport> = new Map();
  trial: Trial | undefined;
  /** True while the errors last that came with the last update. */
  hasRisen = false;

  constructor(service: Service) {
    this.service = service;
  }

  follow(tx: ReadTx, service: Service): void {
    const { spec } = this.service;
    const isNewVersion = spec !== service.spec && compareSpecs(spec, service.spec) === "task";
    this.service = service;
    if (isNewVersion) {
      // After a failed update, the version before it may be the one that serves.
      if (this.current.lastMs >= this.before.lastMs) this.before = this.current;
      this.current = new Series(VERSION_MS);
      this.trial = undefined;
      this.hasRisen = false;
    }
    // A change that replaces no task leaves the update without a status for a moment.
    if (isJudged(tx, service)) this.trial ??= new Trial(this.before);
    else if (service.updateStatus !== undefined) this.trial = undefined;
  }

  /** A new leader has only the counts that the update has stored. */
  get usual(): AnswerCounts {
    const { worst } = this.before;
    return worst.answers > 0 ? worst : (this.service.updateStatus?.requests?.old ?? NO_ANSWERS);
  }
}

export class AnswerBook implements RequestVerdicts {
  readonly #sites = new Map<ServiceId, Site>();

  /** Call this for each change of a service. */
  follow(tx: ReadTx, id: ServiceId): void {
    const service = tx.get("service", id);
    if (service === undefined || !hasRoutes(service.spec)) this.#sites.delete(id);
    else cached(this.#sites, id, () => new Site(service)).follow(tx, service);
  }

  /** @param report is undefined while the edge has no session */
  note(
    tx: ReadTx,
    order: SiteOrder,
    nodeId: NodeId,
    report: TasksReport | undefined,
    now: Instant,
  ): void {
    const site = this.#sites.get(order.id);
    const last = site?.reports.get(nodeId);
    if (site === undefined || last === report) return;
    if (report === undefined) site.reports.delete(nodeId);
    else site.reports.set(nodeId, report);
    // What an edge had counted before its first report belongs to an earlier time.
    if (last === undefined || report === undefined) return;
    const visitors = noteVisitors(tx, site, last, report, now);
    const edge = {
      new: countedSince(last.own?.new, report.own?.new),
      old: countedSince(last.own?.old, report.own?.old),
    };
    const hasOld = (order.trial?.old ?? []).some((id) => report.ready.includes(id));
    const isCompared =
      hasOld && last.isComparing && report.isComparing && isSame(last.ready, report.ready);
    const samples: readonly Sample[] = [
      { ...visitors, source: "visitors", atMs: now, isSideBySide: isCompared === true },
      { ...edge, source: "edge", atMs: now, isSideBySide: edge.old.answers > 0 },
    ];
    const circumstances = {
      hasOldTask: (order.trial?.old.length ?? 0) > 0,
      isSticky: order.sticky === true,
      isDisturbed: () => isDisturbed(tx, site.service, now),
    };
    for (const sample of samples) site.trial?.note(sample, circumstances);
    if (visitors.new.errors > 0 || site.hasRisen) site.hasRisen = hasRisen(tx, site, now);
  }

  verdictOf({ id, specVersion }: Service, now: Instant): UpdateRequests | undefined {
    const site = this.#sites.get(id);
    return site?.service.specVersion === specVersion ? site.trial?.verdictAt(now) : undefined;
  }

  hasCalmed({ id }: Service, now: Instant): boolean {
    const site = this.#sites.get(id);
    if (site === undefined) return false;
    const lately = site.current.since(now - MINUTE_MS);
    return lately.answers >= CALM_ANSWERS && !isClearlyWorse({ new: lately, old: site.usual });
  }

  /** Returns the sites whose errors have risen with an update that has completed. */
  risenAt(now: Instant): readonly { readonly service: Service; readonly counts: VersionCounts }[] {
    return [...this.#sites.values()].flatMap((site) => {
      if (!site.hasRisen || now - site.current.lastMs > VERSION_MS) return [];
      const counts = { new: site.current.latest(ONSET.answers), old: site.before.all };
      const old = counts.old.answers > 0 ? counts.old : site.usual;
      return { service: site.service, counts: { ...counts, old } };
    });
  }

  /** Returns each task's answers in the last minute. */
  tasksOf(id: ServiceId, now: Instant): ReadonlyMap<TaskId, AnswerCounts> {
    const tasks = [...(this.#sites.get(id)?.tasks ?? [])];
    return new Map(tasks.map(([taskId, series]) => [taskId, series.since(now - MINUTE_MS)]));
  }
}

function noteVisitors(
  tx: ReadTx,
  site: Site,
  last: TasksReport,
  report: TasksReport,
  now: Instant,
): VersionCounts {
  const known = new Map(last.ready.map((id, at) => [id, last.counts?.[at]]));
  const fresh: AnswerCounts[] = [];
  const old: AnswerCounts[] = [];
  for (const [at, id] of report.ready.entries()) {
    const task = tx.get("task", id);
    if (task?.serviceId !== site.service.id) continue;
    const counts = countedSince(known.get(id), report.counts?.[at]);
    if (counts.answers === 0) continue;
    (isOutdated(tx, site.service, task) ? old : fresh).push(counts);
    cached(site.tasks, id, () => new Series(MINUTE_MS)).add(counts, now);
  }
  for (const [id, { lastMs }] of site.tasks) if (now - lastMs > MINUTE_MS) site.tasks.delete(id);
  const counts = { new: sumOfCounts(fresh), old: sumOfCounts(old) };
  site.current.add(counts.new, now);
  site.before.add(counts.old, now);
  return counts;
}

/** A count that has gone back comes from a new HAProxy or skepd, so that interval is unknown. */
function countedSince(before?: ReportedCounts, after?: ReportedCounts): AnswerCounts {
  if (before === undefined || after === undefined || after[0] < before[0]) return NO_ANSWERS;
  const answers = after[0] - before[0];
  return { answers, errors: Math.min(answers, Math.max(0, after[1] - before[1])) };
}

function hasRisen(tx: ReadTx, site: Site, now: Instant): boolean {
  const { state, completedMs = 0, requests } = site.service.updateStatus ?? {};
  const lately = site.current.latest(ONSET.answers);
  if (!isClearlyWorse({ new: lately, old: site.usual })) return false;
  if (site.hasRisen) return true;
  if (state !== "completed" || requests === undefined || lately.errors < RISE.errors) return false;
  const sinceMs = now - completedMs;
  const isEarly = sinceMs < ONSET.ms || site.current.all.answers <= ONSET.answers;
  if (!isEarly || sinceMs > ONSET.atMostMs || isDisturbed(tx, site.service, now)) return false;
  const old = site.before.all.answers > 0 ? site.before.all : requests.old;
  // One burst is no rise: the errors must have begun a while ago, and go on.
  const isLasting = site.current.since(now - MINUTE_MS / 4).errors < site.current.all.errors;
  return isLasting && chanceOf({ new: lately, old }) < RISE.chance;
}
