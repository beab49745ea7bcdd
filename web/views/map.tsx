/** The map view shows each node with its tasks, marked by their state. */
import { useSignalEffect } from "@preact/signals";
import type { JSX } from "preact";
import { query, setParams } from "../address-client.ts";
import { nodes } from "../cluster.ts";
import { formatCount } from "../format.ts";
import { PageHeader } from "../parts/page-header.tsx";
import { Search } from "../search.tsx";
import { MARKS } from "../task-marks.ts";
import { Details } from "./map/details.tsx";
import { MapFilter, termOf, withTerm } from "./map/filter.ts";
import { counts, filter, stacks } from "./map/map-signals.ts";
import { NodeGrid } from "./map/node-grid.tsx";
import { NoCluster } from "./no-cluster.tsx";

/** The filter applies once typing has paused this long, because filtering all tasks is slow. */
const TYPING_MS = 120;

export function MapView(): JSX.Element {
  useSignalEffect(() => {
    const next = new MapFilter(query.value);
    const timer = setTimeout(() => {
      filter.value = next;
    }, TYPING_MS);
    return () => clearTimeout(timer);
  });
  if (nodes.ids.value.length === 0) return <NoCluster />;
  return (
    <div class="map">
      <div class="stack">
        <PageHeader
          title="Nodes"
          summary={`${formatCount(nodes.ids.value.length, "node")}, and the tasks on each`}
        >
          <Search label="Filter tasks and nodes" placeholder="web, stack:shop, label:disk=ssd" />
          <Stacks />
        </PageHeader>
        <Counts />
        <NodeGrid />
      </div>
      <Details />
    </div>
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
          <i class={`mark ${mark}`} /> {counts.value[mark].toLocaleString("en")} {mark}
        </button>
      ))}
    </fieldset>
  );
}
