/** Draws each problem of the shown period as a bar from its start to its end. */
import type { JSX } from "preact";
import type { Problem } from "../../../shared/domain/verdict/problem.ts";
import { formatDuration } from "../../../shared/util/duration.ts";
import { formatAddress } from "../../address.ts";
import { moment } from "../../address-client.ts";
import { now } from "../../cluster.ts";
import { formatWhen, shortDigests } from "../../format.ts";
import { Card } from "../../parts/card.tsx";
import { Icon } from "../../parts/icon.tsx";
import { Axis } from "./axis.tsx";
import { shownWindow } from "./timeline-client.ts";
import { percent, positionOf, spanStyle } from "./window.ts";

const MOST_SPANS = 50;

export function ProblemSpans({ problems }: { readonly problems: readonly Problem[] }): JSX.Element {
  const newest = problems.toSorted((a, b) => b.startedMs - a.startedMs).slice(0, MOST_SPANS);
  const cut = problems.length > MOST_SPANS && `The newest ${MOST_SPANS} of ${problems.length}`;
  return (
    <Card title="Problems" aside={cut} flush>
      <ul class="entries spans">
        {newest.map((problem) => (
          <Span key={`${problem.id} ${problem.startedMs}`} problem={problem} />
        ))}
        <li aria-hidden="true">
          <Axis />
        </li>
      </ul>
    </Card>
  );
}

function Span({ problem }: { readonly problem: Problem }): JSX.Element {
  const { severity, title, cause, startedMs, endedMs } = problem;
  const window = shownWindow.value;
  const lasted = formatDuration((endedMs ?? now.value) - startedMs);
  const start = formatWhen(startedMs, now.value);
  const params = endedMs === undefined ? {} : { at: String(endedMs - 1) };
  return (
    <li data-tone={severity}>
      <div class="entry-head">
        {endedMs === undefined ? (
          <Icon name={severity} tone={severity} />
        ) : (
          <Icon name="check" tone="idle" />
        )}
        <div class="grow">
          <a class="entry-name" href={formatAddress({ path: "/", params })} title={cause}>
            {shortDigests(title)}
          </a>
          <div class="muted small">
            {endedMs === undefined
              ? `Since ${start}, ${lasted} so far`
              : `Lasted ${lasted}, from ${start} to ${formatWhen(endedMs, now.value)}`}
          </div>
        </div>
      </div>
      <div class="track" aria-hidden="true">
        <i class="span" style={spanStyle(window, startedMs, endedMs ?? window.toMs)} />
        {moment.value !== undefined && (
          <i class="head" style={{ left: percent(positionOf(window, moment.value)) }} />
        )}
      </div>
    </li>
  );
}
