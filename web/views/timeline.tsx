/** The timeline view lists the cluster's events, newest first. */
import { type Signal, signal } from "@preact/signals";
import type { JSX } from "preact";
import {
  TIMELINE_KINDS,
  type TimelineEvent,
  type TimelineKind,
} from "../../shared/live/protocol.ts";
import { formatAddress } from "../address.ts";
import { here, moment, query } from "../address-client.ts";
import { services } from "../cluster.ts";
import { formatMoment } from "../format.ts";
import { Search } from "../search.tsx";
import { KIND_NAMES } from "./timeline/kinds.ts";
import { shownWindow, timeline, timelineProblem } from "./timeline/timeline-client.ts";
import { momentAfter } from "./timeline/window.ts";

const hidden: Signal<ReadonlySet<TimelineKind>> = signal(new Set());

export function TimelineView(): JSX.Element {
  const words = query.value.toLowerCase().split(/\s+/);
  const events = (timeline.value?.events ?? []).filter(
    ({ kind, text }) =>
      !hidden.value.has(kind) && words.every((word) => text.toLowerCase().includes(word)),
  );
  return (
    <div class="stack">
      <div class="row">
        <h1>The last {shownWindow.value.range}</h1>
        <Search label="Filter events" />
        <Kinds />
      </div>
      {events.length > 0 ? <Events events={events} /> : <Nothing />}
    </div>
  );
}

function Nothing(): JSX.Element {
  if (timelineProblem.value !== undefined)
    return <p class="empty problem">{timelineProblem.value}</p>;
  if (timeline.value === undefined) return <p class="empty">Loading the timeline…</p>;
  return (
    <p class="empty">
      {timeline.value.events.length > 0
        ? "No event matches."
        : "Nothing happened. Deploys, failures, elections and changes of health appear here."}
    </p>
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
    <table class="events">
      <caption class="unseen">Events, the newest first</caption>
      <thead>
        <tr>
          <th scope="col">Time</th>
          <th scope="col">Kind</th>
          <th scope="col">What happened</th>
        </tr>
      </thead>
      <tbody>
        {events.toReversed().map((event) => (
          <tr key={event.id} class={momentAfter(event) > at ? "later" : undefined}>
            <td>
              <a
                href={here({ at: String(momentAfter(event)) })}
                aria-current={momentAfter(event) === at ? "time" : undefined}
                title="Show the cluster at this moment"
              >
                {formatMoment(event.atMs)}
              </a>
            </td>
            <td class="muted">
              <i data-kind={event.kind} /> {KIND_NAMES[event.kind][0]}
            </td>
            <td class="text">
              <Text event={event} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** Shows an event's text. The service's name links to the service as it was after the event. */
function Text({ event }: { readonly event: TimelineEvent }): JSX.Element {
  const { text, service } = event;
  const name = services.get(service ?? "")?.name;
  const at = name === undefined ? -1 : text.indexOf(name);
  if (name === undefined || at < 0) return <>{text}</>;
  return (
    <>
      {text.slice(0, at)}
      <a
        href={formatAddress({
          path: `/services/${name}`,
          params: { at: String(momentAfter(event)) },
        })}
      >
        {name}
      </a>
      {text.slice(at + name.length)}
    </>
  );
}
