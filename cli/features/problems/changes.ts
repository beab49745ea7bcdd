/** Says what has changed between two looks at a cluster, for `skep status --watch`. */

import { headingOf, type Problem } from "../../../shared/domain/verdict/problem.ts";
import { formatAge } from "../../../shared/util/duration.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import { problemLines, type Style } from "../../waiting/problem-text.ts";
import type { ClusterStatus } from "./read-driver.ts";
import { serviceLines, unexplained, verdictLine } from "./status-text.ts";

/** After a longer time without an answer, nobody knows when a problem ended. */
const MAX_GAP_MS = 10_000;

export interface Look {
  /** The last answer. */
  readonly status: ClusterStatus;
  /** Why the latest request had no answer. */
  readonly failure?: string;
}

/** What happened to the connection and to the leader. */
export function noticesBetween(before: Look, after: Look): readonly string[] {
  if (after.failure !== undefined) {
    const isNew = before.failure === undefined;
    return isNew ? [`No answer, asking again: ${plainLine(after.failure)}`] : [];
  }
  const { leader } = after.status;
  const election =
    leader === undefined
      ? "The managers have no leader."
      : `The managers have elected ${plainLine(leader)} as their leader.`;
  return [
    ...(before.failure === undefined ? [] : ["The manager answers again."]),
    ...(leader === before.status.leader ? [] : [election]),
  ];
}

/**
 * Returns a paragraph for each problem that ended, began or changed its heading or severity, then
 * the verdict with the services that have got into another state.
 * A cause or a reason that only counts further is no news.
 */
export function changesBetween(
  earlier: ClusterStatus,
  later: ClusterStatus,
  style: Style,
): readonly (readonly string[])[] {
  const [before, after] = [earlier.list, later.list];
  const known = new Map(before.problems.map((problem) => [problem.id, problem]));
  const lasting = new Set(after.problems.map(({ id }) => id));
  const endOf = ({ title, startedMs }: Problem): readonly string[] => {
    const isTimed = after.atMs - before.atMs < MAX_GAP_MS;
    const when = isTimed ? `after ${formatAge(after.atMs - startedMs)}` : "meanwhile";
    return [`ENDED ${when}: ${plainLine(title)}`];
  };
  const isNews = (problem: Problem): boolean => {
    const old = known.get(problem.id);
    return old?.severity !== problem.severity || headingOf(old) !== headingOf(problem);
  };
  const paragraphs = [
    ...before.problems.filter(({ id }) => !lasting.has(id)).map(endOf),
    ...after.problems.filter(isNews).map((problem) => problemLines(problem, after.atMs, style)),
  ];
  const verdict = verdictLine(later, style);
  const states = new Map(unexplained(before).map(({ id, state }) => [id, state]));
  const changed = unexplained(after).filter(({ id, state }) => states.get(id) !== state);
  const isSame =
    paragraphs.length === 0 && changed.length === 0 && verdict === verdictLine(earlier, style);
  return isSame ? [] : [...paragraphs, [verdict, ...serviceLines(changed, style)]];
}
