/**
 * Turns each pass's findings into problems that have an id, a start and an end. The leader keeps the
 * ledger and the other managers copy it, so the next leader goes on with the same problems.
 */

import {
  type Consequence,
  type Evidence,
  type Notice,
  PROBLEM_KINDS,
  type Problem,
  SEVERITIES,
  type Subject,
  withAlternatives,
} from "../../../shared/domain/verdict/problem.ts";
import type { NodeDisk } from "../../../shared/features/problems/disks-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { type Finding, keyFor } from "../../checks/finding.ts";
import { hashOf } from "../../checks/wording.ts";
import type { Shares } from "../backup-places/exposed.ts";
import type { Streak } from "./services/streak.ts";

export interface Entry {
  readonly key: string;
  readonly aliases: readonly string[];
  readonly problem: Problem;
  /** The `Finding.failure` that the problem's evidence belongs to. */
  readonly failure?: string;
  /** Since when the checks don't find the problem. */
  readonly goneMs?: Instant;
}

export interface Ledger {
  readonly open: readonly Entry[];
  /** The last ones, for the history of a manager that has missed their end. */
  readonly ended: readonly Problem[];
  /** These two let a new leader go on where neither the store nor a node tells it enough. */
  readonly streaks: Readonly<Record<string, readonly Streak[]>>;
  readonly disks: Readonly<Record<string, readonly NodeDisk[]>>;
  readonly needReboot?: readonly Subject[];
  readonly notices?: readonly Notice[];
  /** Only the leader hears of them, and each manager needs them to judge the backups. */
  readonly shares?: Shares;
}

export const EMPTY_LEDGER: Ledger = { open: [], ended: [], streaks: {}, disks: {} };

/** A problem that is found again within this time has not ended. */
const GONE_MS = 3_000;
const MAX_OF_A_KIND = 10;
const MAX_SUBJECTS = 100;
const MAX_CONSEQUENCES = 12;
const MAX_ENDED = 30;

function compareProblems(a: Finding | Problem, b: Finding | Problem): number {
  return (
    SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity) ||
    PROBLEM_KINDS.indexOf(a.kind) - PROBLEM_KINDS.indexOf(b.kind) ||
    a.startedMs - b.startedMs ||
    (a.title < b.title ? -1 : 1)
  );
}

/** @param mayEnd false while a new leader has not yet heard from all nodes */
export function record(
  before: Pick<Ledger, "open" | "ended">,
  found: readonly Finding[],
  now: Instant,
  mayEnd: boolean,
): Pick<Ledger, "open" | "ended"> {
  const findings = bounded(found, new Set(before.open.map(({ key }) => key)));
  const keys = new Set(findings.map(({ key }) => key));
  const byKey = new Map(before.open.map((entry) => [entry.key, entry]));
  const left = new Set(before.open.filter(({ key }) => !keys.has(key)));
  const open = findings.map((finding) => {
    const aliases = (finding.aliases ?? finding.services.map(({ id }) => id)).slice(
      0,
      MAX_SUBJECTS,
    );
    const earlier =
      byKey.get(finding.key) ??
      [...left].find(({ key }) => finding.joinedKeys?.includes(key)) ??
      [...left].find((entry) => entry.aliases.some((alias) => aliases.includes(alias)));
    if (earlier !== undefined) left.delete(earlier);
    const problem = problemOf(finding, earlier, before.ended, now);
    const { failure } = problem.evidence === earlier?.problem.evidence ? earlier : finding;
    return { key: finding.key, aliases, problem, failure } as Entry;
  });
  const ended = [...before.ended];
  for (const entry of left) {
    const goneMs = Math.min(entry.goneMs ?? now, now);
    if (!mayEnd || now - goneMs < GONE_MS) open.push({ ...entry, goneMs });
    else ended.push({ ...entry.problem, endedMs: Math.max(goneMs, entry.problem.startedMs) });
  }
  open.sort((a, b) => compareProblems(a.problem, b.problem));
  return {
    open,
    ended: ended.length === before.ended.length ? before.ended : ended.slice(-MAX_ENDED),
  };
}

function problemOf(
  finding: Finding,
  earlier: Entry | undefined,
  ended: readonly Problem[],
  now: Instant,
): Problem {
  const { key, aliases: _, explainedBy, joinedKeys, outlook, path, ...rest } = finding;
  const { awaitsEvidence, isUnread, failure, ...told } = rest;
  // The start of a problem that comes again may lie in its last time.
  const prefix = `${hashOf(key)}-`;
  const lastEndMs = ended.findLast(({ id }) => id.startsWith(prefix))?.endedMs ?? 0;
  const same = earlier && isOfLaterDeploy(finding, earlier.problem) ? undefined : earlier;
  const startedMs =
    same?.problem.startedMs ?? Math.min(now, Math.max(told.startedMs, lastEndMs + 1));
  return {
    id: earlier?.problem.id ?? prefix + startedMs.toString(36),
    ...told,
    startedMs,
    evidence: evidenceOf(finding, same),
    next: withAlternatives(told.next),
    consequences: fewOf(told.consequences),
    services: told.services.slice(0, MAX_SUBJECTS),
    nodes: told.nodes.slice(0, MAX_SUBJECTS),
  };
}

/** The problem goes on under its id, but must not give the start and the deploy of the version before. */
function isOfLaterDeploy({ kind, evidence }: Finding, earlier: Problem): boolean {
  const before = earlier.evidence.deploy?.stackVersion ?? 0;
  return kind === "update" && (evidence.deploy?.stackVersion ?? 0) > before;
}

/**
 * Keeps what a node or the store can't tell any more. The deploy is the one before the problem, and
 * stays when its service leaves the problem: a stack's rollback needs it to skip that version.
 */
function evidenceOf(finding: Finding, earlier: Entry | undefined): Evidence {
  const { evidence, awaitsEvidence, isUnread, failure } = finding;
  if (earlier === undefined) return evidence;
  const { task, logLines, healthOutput, deploy = evidence.deploy } = earlier.problem.evidence;
  const hasOutput = task !== undefined && (logLines ?? healthOutput) !== undefined;
  if (hasOutput && (awaitsEvidence || (isUnread && failure === earlier.failure)))
    return earlier.problem.evidence;
  return { ...evidence, ...(deploy && { deploy }) };
}

function fewOf(all: readonly Consequence[]): readonly Consequence[] {
  if (all.length <= MAX_CONSEQUENCES) return all;
  const shown = all.slice(0, MAX_CONSEQUENCES - 1);
  return [...shown, { text: `and ${all.length - shown.length} more` }];
}

/** Keeps a team's first few notices of each kind, and counts the others. */
export function fewNotices(notices: readonly Notice[]): readonly Notice[] {
  const sorted = notices.toSorted((a, b) => compareNames(a.text, b.text));
  return [...Map.groupBy(sorted, ({ kind, owner }) => keyFor(owner, kind)).values()].flatMap(
    (alike) =>
      alike.slice(0, MAX_OF_A_KIND).map((notice, at) => {
        const more = at === MAX_OF_A_KIND - 1 ? alike.length - MAX_OF_A_KIND : 0;
        return {
          ...notice,
          text: more > 0 ? `${notice.text} (And ${more} more like it.)` : notice.text,
          services: notice.services.slice(0, MAX_SUBJECTS),
          nodes: notice.nodes.slice(0, MAX_SUBJECTS),
        };
      }),
  );
}

/** Beyond a team's first few of a kind, the others are one finding. Open problems keep their places. */
function bounded(found: readonly Finding[], open: ReadonlySet<string>): readonly Finding[] {
  return [...Map.groupBy(found, ({ kind, owner }) => keyFor(owner, kind))].flatMap(
    ([kind, alike]) => {
      if (alike.length <= MAX_OF_A_KIND) return alike;
      const all = alike.toSorted(
        (a, b) => Number(open.has(b.key)) - Number(open.has(a.key)) || compareProblems(a, b),
      );
      const rest = all.slice(MAX_OF_A_KIND).sort(compareProblems);
      const first = rest[0] as Finding;
      if (rest.length === 1 && !open.has(`more ${kind}`)) return all;
      const more: Finding = {
        ...first,
        key: `more ${kind}`,
        aliases: rest.flatMap(({ aliases, services }) => aliases ?? services.map(({ id }) => id)),
        title:
          rest.length === 1 ? first.title : `${first.title}, and ${rest.length - 1} more like it`,
        consequences: rest.slice(1).map(({ title }) => ({ text: title })),
        services: rest.flatMap(({ services }) => services),
        nodes: [
          ...new Map(rest.flatMap(({ nodes }) => nodes).map((one) => [one.id, one])).values(),
        ],
      };
      return [...all.slice(0, MAX_OF_A_KIND), more];
    },
  );
}
