/** Lists a few nodes with their load. For many, it draws a cell each and lists those in trouble. */

import type { JSX } from "preact";
import { link } from "../../address-client.ts";
import { nodePath, usageOf } from "../../cluster.ts";
import { formatCount } from "../../format.ts";
import { roleOf } from "../../node-state.ts";
import { Badge } from "../../parts/badge.tsx";
import { Card } from "../../parts/card.tsx";
import { Meter } from "../../parts/meter.tsx";
import { TONES } from "../../service-state.ts";
import { isTrouble } from "../trouble-first.ts";
import type { NodeRow } from "./summary.ts";

const MOST_LISTED = 6;
const MOST_BELOW_CELLS = 3;

export function NodesCard({ rows }: { readonly rows: readonly NodeRow[] }): JSX.Element {
  const isFew = rows.length <= MOST_LISTED;
  const telling = rows.filter((row) => isTrouble(row) || row.node.role === "manager");
  return (
    <Card title="Nodes" aside={<a href={link("/nodes")}>All nodes</a>} flush>
      <ul class="entries">
        {!isFew && <Cells rows={rows} />}
        {(isFew ? rows : telling.slice(0, MOST_BELOW_CELLS)).map((row) => (
          <Node key={row.node.id} row={row} />
        ))}
      </ul>
    </Card>
  );
}

function Node({ row }: { readonly row: NodeRow }): JSX.Element {
  const { node, tone, word, tasks, isSilent } = row;
  const [cpu, memory] = usageOf("nodes", node.id) ?? [];
  return (
    <li class="node-entry" data-tone={tone}>
      <div class="entry-head">
        <a class="entry-name clip" href={link(nodePath(node))}>
          {node.name}
        </a>
        <span class="muted small nowrap grow">
          {roleOf(node)}
          {!isSilent && `, ${formatCount(tasks, "task")}`}
        </span>
        <Badge tone={tone} plain>
          {word}
        </Badge>
      </div>
      {!isSilent && (
        <div class="meter-pair">
          <Meter label="CPU" used={cpu} whole={node.cpus} />
          <Meter label="Memory" used={memory} whole={node.memoryBytes} />
        </div>
      )}
    </li>
  );
}

/** Draws one path for each tone, because an element for each of a thousand nodes would be slow. */
function Cells({ rows }: { readonly rows: readonly NodeRow[] }): JSX.Element {
  const columns = Math.max(20, Math.ceil(Math.sqrt(rows.length * 2.5)));
  const cell = (i: number): string =>
    `M${(i % columns) * 10 + 3} ${Math.floor(i / columns) * 10 + 3}h4v4h-4z`;
  const words = Map.groupBy(rows, ({ word }) => word);
  return (
    <li class="stack">
      <svg
        class="cells"
        viewBox={`0 0 ${columns * 10} ${Math.ceil(rows.length / columns) * 10}`}
        aria-hidden="true"
      >
        {TONES.map((tone) => (
          <path
            key={tone}
            data-tone={tone}
            d={rows.map((row, i) => (row.tone === tone ? cell(i) : "")).join("")}
          />
        ))}
      </svg>
      <div class="row small">
        {[...words].map(([word, some]) => (
          <Badge key={word} tone={some[0]?.tone ?? "idle"} plain>
            {some.length.toLocaleString("en")} {word.toLowerCase()}
          </Badge>
        ))}
      </div>
    </li>
  );
}
