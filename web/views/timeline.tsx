/** The timeline view shows how long each problem lasted, and lists the events, newest first. */
import { type Signal, signal } from "@preact/signals";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import {
  TIMELINE_KINDS,
  type TimelineEvent,
  type TimelineKind,
} from "../../shared/features/live/protocol.ts";
import { here, moment, query } from "../address-client.ts";
import { formatMoment, shortDigests } from "../format.ts";
import { Card } from "../parts/card.tsx";
import { Sentences } from "../parts/command.tsx";
import { Empty } from "../parts/empty.tsx";
import { PageHeader } from "../parts/page-header.tsx";
import { Table } from "../parts/table.tsx";
import { Search } from "../search.tsx";
import { detailsOf, EventText } from "./timeline/event-text.tsx";
import { KIND_NAMES } from "./timeline/kinds.ts";
import { ProblemSpans } from "./timeline/problem-spans.tsx";
import {
  shownWindow,
  timeline,
  timelineProblem,
  timelineProblems,
} from "./timeline/timeline-client.ts";
import { momentAfter, withoutEchoes } from "./timeline/window.ts";

const hidden: Signal<ReadonlySet<TimelineKind>> = signal(new Set());

export function TimelineView(): JSX.Element {
  const words = query.value.toLowerCase().split(/\s+/);
  const matches = (text: string): boolean =>
    words.every((word) => text.toLowerCase().includes(word));
  const events = withoutEchoes(timeline.value?.events ?? []).filter(
    (event) =>
      !hidden.value.has(event.kind) &&
      matches(
        [event.text, detailsOf(event), ...(event.parts ?? []).map(({ text }) => text)].join(" "),
      ),
  );
  const problems = timelineProblems.value.filter(({ title, cause }) =>
    matches(`${title} ${cause}`),
  );
  return (
    <div class="view">
      <PageHeader
        title={`The last ${shownWindow.value.range}`}
        summary="Choose a time to see the cluster as it was. The strip below sets the period."
      >
        <Search label="Filter problems and events" />
      </PageHeader>
      {problems.length > 0 && <ProblemSpans problems={problems} />}
      <Card title="Events" aside={<Kinds />} flush>
        {events.length > 0 ? <Events events={events} /> : <Nothing />}
      </Card>
    </div>
  );
}

function Nothing(): JSX.Element {
  if (timelineProblem.value !== undefined)
    return (
      <Empty icon="critical" title="The timeline could not be loaded">
        {timelineProblem.value}
      </Empty>
    );
  if (timeline.value === undefined) return <p class="empty">Loading the timeline…</p>;
  if (timeline.value.events.length > 0) return <Empty title="No event matches." />;
  return (
    <Empty icon="timeline" title="Nothing happened">
      Deploys, failures, elections and changes of health appear here.
    </Empty>
  );
}

function Kinds(): JSX.Element {
  const toggle = (kind: TimelineKind) => () => {
    const next = new Set(hidden.peek());
    if (!next.delete(kind)) next.add(kind);
    hidden.value = next;
  };
  return (
    <fieldset class="row counts kinds" aria-label="Kinds of events">
      {TIMELINE_KINDS.map((kind) => (
        <button
          key={kind}
          type="button"
          class="quiet"
          aria-pressed={!hidden.value.has(kind)}
          onClick={toggle(kind)}
        >
          <i data-kind={kind} /> {KIND_NAMES[kind][1]}
        </button>
      ))}
    </fieldset>
  );
}

function Events({ events }: { readonly events: readonly TimelineEvent[] }): JSX.Element {
  const at = moment.value ?? Number.POSITIVE_INFINITY;
  return (
    <Table
      class="events"
      caption="Events, the newest first"
      columns={["Time", "Kind", "What happened"]}
    >
      {events.toReversed().map((event) => (
        <tr key={event.id} class={momentAfter(event) > at ? "later" : undefined}>
          <td>
            <Time event={event} />
          </td>
          <td class="muted">
            <i data-kind={event.kind} /> {KIND_NAMES[event.kind][0]}
          </td>
          <td>
            <EventText event={event} linksToPast />
            <Parts event={event} />
          </td>
        </tr>
      ))}
    </Table>
  );
}

function Time({ event }: { readonly event: Pick<TimelineEvent, "atMs"> }): JSX.Element {
  return (
    <a
      href={here({ at: String(momentAfter(event)) })}
      aria-current={momentAfter(event) === moment.value ? "time" : undefined}
      title="Show the cluster at this moment"
    >
      {formatMoment(event.atMs)}
    </a>
  );
}

/** Opens a row that stands for several events. */
function Parts({ event }: { readonly event: TimelineEvent }): JSX.Element | null {
  const { parts = [], count = parts.length } = event;
  const [isOpen, setOpen] = useState(false);
  if (parts.length < 2) return null;
  return (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary class="detail">
        {parts.length < count ? `${parts.length} of the ${count}` : `All ${count}`} events
      </summary>
      {isOpen &&
        parts.toReversed().map((part, at) => (
          <div key={at}>
            <Time event={part} /> <Sentences text={shortDigests(part.text)} />
          </div>
        ))}
    </details>
  );
}
