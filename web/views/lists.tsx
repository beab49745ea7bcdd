/** What the lists of stacks, services, routes, volumes and schedules have in common. */

import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import type { ProblemKind } from "../../shared/domain/verdict/problem.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { formatDuration } from "../../shared/util/duration.ts";
import { link, moment, query } from "../address-client.ts";
import { now } from "../cluster.ts";
import { formatCount, formatMoment } from "../format.ts";
import { Sentences } from "../parts/command.tsx";
import { Empty } from "../parts/empty.tsx";
import { ProblemCards } from "../parts/problem-card.tsx";
import { problems } from "../problems.ts";
import { capitalized } from "./service/change-words.ts";

/** Returns true if one of the texts has what the user has typed into the search field. */
export function isFound(...texts: readonly (string | undefined)[]): boolean {
  const wanted = query.value.trim().toLowerCase();
  return texts.some((text) => text?.toLowerCase().includes(wanted));
}

/** Returns the first rows, and a button that shows more. Thousands of rows would stall the page. */
export function useFirst<Row>(
  rows: readonly Row[],
  noun: string,
  first = 100,
): readonly [shown: readonly Row[], more: JSX.Element | null] {
  const [most, setMost] = useState(first);
  if (rows.length <= most) return [rows, null];
  return [
    rows.slice(0, most),
    <div key="more" class="card-foot row">
      <span class="muted grow">
        {most.toLocaleString("en")} of {formatCount(rows.length, noun)}
      </span>
      <button type="button" onClick={() => setMost(Math.max(100, most * 4))}>
        Show more
      </button>
    </div>,
  ];
}

interface UnansweredProps {
  /** Begins a sentence: "The volumes". */
  readonly what: string;
  readonly problem: string | undefined;
}

/** Stands in for an answer that has not come, or says why none will. */
export function Unanswered({ what, problem }: UnansweredProps): JSX.Element {
  if (problem === undefined) return <p class="empty">Loading…</p>;
  return (
    <div role="status">
      <Empty title={`${what} could not be loaded`}>
        <Sentences text={capitalized(problem)} />
      </Empty>
    </div>
  );
}

/** Shows the problems of these kinds above a list that has no history, or says that it has none. */
export function ProblemsNow({ kinds }: { readonly kinds: readonly ProblemKind[] }): JSX.Element {
  if (moment.value === undefined)
    return <ProblemCards problems={problems.value.filter(({ kind }) => kinds.includes(kind))} />;
  return <p class="card present">This view has no history, so it shows the present.</p>;
}

interface AgoProps {
  readonly at: Instant | string;
  /** The time from which the age counts. Without it, that is the present. */
  readonly from?: Instant;
}

/** Says "5 min ago" or "in 2 h", with the exact time as its title. */
export function Ago({ at, from = now.value }: AgoProps): JSX.Element {
  const ms = typeof at === "string" ? Date.parse(at) : at;
  const age = formatDuration(Math.abs(from - ms));
  return (
    <span class="nowrap" title={formatMoment(ms)}>
      {ms > from + 1000 ? `in ${age}` : `${age} ago`}
    </span>
  );
}

interface Named {
  readonly name: string;
  readonly children?: ComponentChildren;
}

export function ServiceLink({ name, children = name }: Named): JSX.Element {
  return <a href={link(`/services/${encodeURIComponent(name)}`)}>{children}</a>;
}

export function NodeLink({ name }: Named): JSX.Element {
  return <a href={link(`/nodes/${encodeURIComponent(name)}`)}>{name}</a>;
}

export function stackPath(name: string): string {
  return `/stacks/${encodeURIComponent(name)}`;
}

/** Fills a cell that has no value, so that the column does not look broken. */
export function None({ children = "–" }: { readonly children?: string }): JSX.Element {
  return <span class="muted">{children}</span>;
}
