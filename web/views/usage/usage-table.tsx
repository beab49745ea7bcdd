/** Shows the usage, reservations and limits of nodes, services or tasks in a sortable table. */
import type { JSX } from "preact";
import { formatShortBytes } from "../../../shared/util/size.ts";
import { address, link, setParams } from "../../address-client.ts";
import { formatCores } from "../../format.ts";
import { Icon } from "../../parts/icon.tsx";
import {
  type Amounts,
  type Column,
  isNearLimit,
  isOvercommitted,
  type Order,
  parseOrder,
  sortRows,
  type UsageRow,
} from "./usage-rows.ts";

export const KINDS = {
  nodes: { title: "Nodes", one: "Node" },
  services: { title: "Services", one: "Service" },
  tasks: { title: "Tasks", one: "Task" },
} as const;
export type UsageKind = keyof typeof KINDS;

interface UsageTableProps {
  readonly kind: UsageKind;
  readonly rows: readonly UsageRow[];
}

const MOST_ROWS = 500;
const AMOUNTS: readonly (readonly [Column, string])[] = [
  ["tasks", "Tasks"],
  ["cpu", "CPU used"],
  ["cpu-reserved", "Reserved"],
  ["cpu-limit", "Limit"],
  ["memory", "Memory used"],
  ["memory-reserved", "Reserved"],
  ["memory-limit", "Limit"],
];
const ON_A_PHONE: readonly Column[] = ["cpu", "memory"];

export function UsageTable({ kind, rows }: UsageTableProps): JSX.Element {
  const order = parseOrder(address.value.params["sort"]);
  const sorted = sortRows(rows, order).slice(0, MOST_ROWS);
  return (
    <div class="scroll">
      <table class="usage">
        <thead>
          <tr>
            <Head column="name" order={order}>
              {KINDS[kind].one}
            </Head>
            {AMOUNTS.map(([column, title]) => (
              <Head key={column} column={column} order={order}>
                {title}
              </Head>
            ))}
          </tr>
        </thead>
        <tbody>
          {sorted.map((row) => (
            <Row key={row.id} row={row} kind={kind} />
          ))}
        </tbody>
      </table>
      {rows.length > MOST_ROWS && (
        <p class="muted card-body">
          The first {MOST_ROWS} of {rows.length.toLocaleString("en")}
        </p>
      )}
    </div>
  );
}

interface HeadProps {
  readonly column: Column;
  readonly order: Order;
  readonly children: string;
}

function Head({ column, order, children }: HeadProps): JSX.Element {
  const isSorted = order.column === column;
  const direction = order.isDescending ? "descending" : "ascending";
  const next = isSorted && order.isDescending ? column : `-${column}`;
  return (
    <th
      scope="col"
      class={column === "name" ? "" : `number ${ON_A_PHONE.includes(column) ? "" : "wide-only"}`}
      aria-sort={isSorted ? direction : undefined}
    >
      <button type="button" class="quiet" onClick={() => setParams({ sort: next })}>
        {children}{" "}
        <span aria-hidden="true">{isSorted ? (order.isDescending ? "↓" : "↑") : ""}</span>
      </button>
    </th>
  );
}

function addressOf({ id, name }: UsageRow, kind: UsageKind): string {
  if (kind === "nodes") return link(`/nodes/${id}`);
  return link(kind === "services" ? `/services/${name}` : `/logs/${name}`);
}

function Row({ row, kind }: { readonly row: UsageRow; readonly kind: UsageKind }): JSX.Element {
  const { id, name, tasks, cpu, memory } = row;
  return (
    <tr aria-current={address.value.params["of"] === id ? "true" : undefined}>
      <th scope="row">
        <a class="nowrap" href={addressOf(row, kind)}>
          {name}
        </a>{" "}
        {kind !== "tasks" && (
          <button
            type="button"
            class="quiet small"
            aria-label={`Usage of ${name} over time`}
            title="Show in the charts"
            onClick={() => setParams({ of: id })}
          >
            <Icon name="usage" />
          </button>
        )}
      </th>
      <td class="number wide-only">{tasks}</td>
      <Cells amounts={cpu} format={formatCores} />
      <Cells amounts={memory} format={formatShortBytes} />
    </tr>
  );
}

interface CellsProps {
  readonly amounts: Amounts;
  readonly format: (value: number) => string;
}

function Cells({ amounts, format }: CellsProps): JSX.Element {
  const { used, reserved, limit, capacity } = amounts;
  const whole = capacity ?? limit;
  const isNear = isNearLimit(amounts);
  const isOver = isOvercommitted(amounts);
  return (
    <>
      <td class="number">
        <span class="nowrap">{used === undefined ? "–" : format(used)}</span>{" "}
        {capacity !== undefined && <span class="muted nowrap">of {format(capacity)}</span>}
        {isNear && <span class="problem"> near its limit</span>}
        {whole !== undefined && <Share used={used ?? 0} reserved={reserved} whole={whole} />}
      </td>
      <td class="number wide-only">{reserved === 0 ? "–" : format(reserved)}</td>
      <td class={`number wide-only ${isOver ? "over" : ""}`}>
        {limit === undefined ? "No limit" : format(limit)}
        {isOver && <div class="small">overcommitted</div>}
      </td>
    </>
  );
}

interface ShareProps {
  readonly used: number;
  readonly reserved: number;
  readonly whole: number;
}

/** Draws the used amount as a bar, and the reserved amount as a mark on that bar. */
function Share({ used, reserved, whole }: ShareProps): JSX.Element {
  const part = (value: number): string => `${Math.min(100, (100 * value) / whole).toFixed(1)}%`;
  return (
    <div class="share" aria-hidden="true">
      <i style={{ width: part(used) }} />
      {reserved > 0 && <b style={{ left: part(reserved) }} />}
    </div>
  );
}
