/** The usage view shows the CPU and memory of nodes, services and tasks, now and over time. */
import type { JSX } from "preact";
import { address, moment, query, setParams } from "../address-client.ts";
import { nodes, services, shownAt, tasks, usageOf } from "../cluster.ts";
import { Card } from "../parts/card.tsx";
import { PageHeader } from "../parts/page-header.tsx";
import { Search } from "../search.tsx";
import { useAnswer } from "./answer-client.ts";
import { UsageHistory } from "./usage/history.tsx";
import { nodeRows, serviceRows, taskRows, type UsageRow } from "./usage/usage-rows.ts";
import { KINDS, type UsageKind, UsageTable } from "./usage/usage-table.tsx";

export function UsageView(): JSX.Element {
  const kind = (Object.keys(KINDS) as UsageKind[]).find(
    (one) => one === address.value.params["by"],
  );
  const shown = kind ?? "nodes";
  return (
    <div class="view">
      <PageHeader
        title="Usage"
        summary="CPU and memory: what is used, what is reserved, and the limits."
      />
      <UsageHistory />
      <div class="row">
        <fieldset class="segments" aria-label="Usage by">
          {Object.entries(KINDS).map(([one, { title }]) => (
            <button
              key={one}
              type="button"
              aria-pressed={one === shown}
              onClick={() => setParams({ by: one, q: undefined })}
            >
              {title}
            </button>
          ))}
        </fieldset>
        <Search label={`Find ${shown}`} />
      </div>
      <Card flush>
        {shown === "tasks" ? <Tasks /> : <Table kind={shown} rows={rowsOf(shown)} />}
      </Card>
    </div>
  );
}

function Table({ kind, rows }: { readonly kind: UsageKind; readonly rows: readonly UsageRow[] }) {
  const wanted = query.value.toLowerCase();
  const found = rows.filter(({ name }) => name.toLowerCase().includes(wanted));
  return <UsageTable kind={kind} rows={found} />;
}

function rowsOf(kind: "nodes" | "services"): readonly UsageRow[] {
  shownAt.value; // Redraws once a second, because numbers that flicker can't be read.
  if (kind === "services")
    return serviceRows(services.peekAll(), tasks.peekAll(), (id) => usageOf("services", id));
  const owners = new Map(services.peekAll().map((service) => [service.id, service]));
  return nodeRows(nodes.peekAll(), owners, tasks.peekAll(), (id) => usageOf("nodes", id));
}

/** The usage of tasks is reported at this interval, so the table fetches it as often. */
const REPORT_MS = 10_000;

/** The live state has no usage of single tasks, since a cluster may have very many. */
function Tasks(): JSX.Element {
  const path = moment.value === undefined ? "/skep/v1/top?by=task" : undefined;
  const changed = Math.floor(shownAt.value / REPORT_MS);
  const { value, problem } = useAnswer(path, changed);
  if (moment.value !== undefined)
    return <p class="empty">The managers keep the past usage of nodes and services only.</p>;
  if (problem !== undefined) return <p class="empty problem">{problem}</p>;
  if (value === undefined) return <p class="empty">Loading…</p>;
  return <Table kind="tasks" rows={taskRows(value, services.peekAll(), nodes.peekAll())} />;
}
