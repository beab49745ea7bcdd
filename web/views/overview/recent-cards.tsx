/** Lists the last week's newest deploys, and its problems that have ended. */
import type { JSX } from "preact";
import { formatDuration } from "../../../shared/util/duration.ts";
import { formatAddress } from "../../address.ts";
import { link, moment } from "../../address-client.ts";
import { shownAt } from "../../cluster.ts";
import { formatMoment, shortDigests } from "../../format.ts";
import { Card } from "../../parts/card.tsx";
import { Icon } from "../../parts/icon.tsx";
import { EventText } from "../timeline/event-text.tsx";
import { eventsUntil } from "../timeline/window.ts";
import { latestDeploys } from "./summary.ts";
import type { Week } from "./week-client.ts";

const MOST_DEPLOYS = 4;
const MOST_SOLVED = 4;

export function DeploysCard({ week }: { readonly week: Week }): JSX.Element {
  const at = shownAt.value;
  const deploys = latestDeploys(
    moment.value === undefined ? week.events : eventsUntil(week.events, at),
  );
  return (
    <Card title="Latest deploys" aside={<a href={link("/timeline")}>Timeline</a>} flush>
      <ul class="entries">
        {deploys.slice(0, MOST_DEPLOYS).map((event) => (
          <li key={event.id} class="entry-head">
            <Icon name="deploy" tone="idle" />
            <EventText event={event} />
            <Ago at={event.atMs} />
          </li>
        ))}
        {deploys.length === 0 && <li class="muted">{week.none}</li>}
      </ul>
    </Card>
  );
}

export function SolvedCard({ week }: { readonly week: Week }): JSX.Element {
  const at = shownAt.value;
  const solved = week.problems
    .flatMap(({ endedMs, ...rest }) =>
      endedMs !== undefined && endedMs <= at ? { ...rest, endedMs } : [],
    )
    .sort((a, b) => b.endedMs - a.endedMs);
  return (
    <Card title="Solved problems" flush>
      <ul class="entries">
        {solved.slice(0, MOST_SOLVED).map(({ id, title, startedMs, endedMs }) => (
          <li key={`${id} ${startedMs}`} class="entry-head">
            <Icon name="check" tone="idle" />
            <div class="grow">
              <a
                class="entry-text"
                href={formatAddress({ path: "/", params: { at: String(endedMs - 1) } })}
              >
                {shortDigests(title)}
              </a>
              <div class="muted small">Lasted {formatDuration(endedMs - startedMs)}</div>
            </div>
            <Ago at={endedMs} />
          </li>
        ))}
        {solved.length === 0 && <li class="muted">{week.none}</li>}
      </ul>
    </Card>
  );
}

function Ago({ at }: { readonly at: number }): JSX.Element {
  return (
    <span class="muted small nowrap" title={formatMoment(at)}>
      {formatDuration(shownAt.value - at)} ago
    </span>
  );
}
