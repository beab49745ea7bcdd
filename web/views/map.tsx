/** The map view shows each node with its tasks, marked by their state. */
import { useSignalEffect } from "@preact/signals";
import type { JSX } from "preact";
import { link, moment, query, setParams } from "../address-client.ts";
import { connection, nodes, services } from "../cluster.ts";
import { Search } from "../search.tsx";
import { MARKS } from "../task-marks.ts";
import { Details } from "./map/details.tsx";
import { MapFilter, termOf, withTerm } from "./map/filter.ts";
import { filter, overview, stacks } from "./map/map-signals.ts";
import { NodeGrid } from "./map/node-grid.tsx";

/** The filter applies once typing has paused this long, because filtering all tasks is slow. */
const TYPING_MS = 120;
const MOST_CONCERNS = 6;

export function MapView(): JSX.Element {
  useSignalEffect(() => {
    const next = new MapFilter(query.value);
    const timer = setTimeout(() => {
      filter.value = next;
    }, TYPING_MS);
    return () => clearTimeout(timer);
  });
  if (nodes.ids.value.length === 0) return <Nothing />;
  return (
    <div class="map">
      <div class="stack">
        <h1 class="unseen">Map</h1>
        <div class="row">
          <Search label="Filter tasks and nodes" placeholder="web, stack:shop, label:disk=ssd" />
          <Stacks />
          <Counts />
        </div>
        <Concerns />
        <NodeGrid />
        {services.ids.value.length === 0 && <FirstService />}
      </div>
      <Details />
    </div>
  );
}

function Nothing(): JSX.Element {
  const state = connection.value;
  if (state.kind !== "lost") return <p class="empty">Loading the cluster…</p>;
  return <p class="empty">The cluster has not answered yet: {state.reason}.</p>;
}

function FirstService(): JSX.Element {
  if (moment.value !== undefined) return <p class="empty">There were no services yet.</p>;
  return (
    <p class="empty">
      No services yet. Start one:
      <br />
      <code>docker service create --name web --replicas 3 --publish 8080:80 nginx</code>
    </p>
  );
}

function Stacks(): JSX.Element | null {
  if (stacks.value.length === 0) return null;
  return (
    <select
      aria-label="Stack"
      value={termOf(query.value, "stack")}
      onChange={({ currentTarget }) =>
        setParams({ q: withTerm(query.value, "stack", currentTarget.value) })
      }
    >
      <option value="">All stacks</option>
      {stacks.value.map((name) => (
        <option key={name} value={name}>
          {name}
        </option>
      ))}
    </select>
  );
}

/** Shows how many tasks have each mark. The buttons filter the map and serve as its legend. */
function Counts(): JSX.Element {
  const chosen = termOf(query.value, "is");
  const toggle = (mark: string) => () =>
    setParams({ q: withTerm(query.peek(), "is", mark === chosen ? "" : mark) });
  return (
    <fieldset class="row counts" aria-label="Tasks by state">
      {MARKS.filter((mark) => mark !== "ended").map((mark) => (
        <button
          key={mark}
          type="button"
          class="quiet"
          aria-pressed={mark === chosen}
          onClick={toggle(mark)}
        >
          <i class={`mark ${mark}`} /> {overview.value.counts[mark].toLocaleString("en")} {mark}
        </button>
      ))}
    </fieldset>
  );
}

function Concerns(): JSX.Element | null {
  const { concerns } = overview.value;
  if (concerns.length === 0) return null;
  const more = concerns.length - MOST_CONCERNS;
  return (
    <section class="concerns" aria-label="Needs attention">
      <ul>
        {concerns.slice(0, MOST_CONCERNS).map(({ mark, subject, path, params, text }) => (
          <li key={`${subject} ${text}`}>
            <i class={`mark ${mark}`} />
            <span class="text">
              <a href={link(path, params)}>{subject}</a> {text}
            </span>
          </li>
        ))}
      </ul>
      {more > 0 && <a href={link("/", { q: "is:problem" })}>and {more} more</a>}
    </section>
  );
}
