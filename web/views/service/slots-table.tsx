/** Lists a service's tasks by slot. During an update, a slot shows its old task above its new one. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { isTerminal } from "../../../shared/domain/task-state.ts";
import type { LiveTask } from "../../../shared/features/live/protocol.ts";
import { formatDuration } from "../../../shared/util/duration.ts";
import { link } from "../../address-client.ts";
import { nodes, services, shownAt } from "../../cluster.ts";
import { formatCount } from "../../format.ts";
import { canAct } from "../../live-client.ts";
import { Badge } from "../../parts/badge.tsx";
import { Card } from "../../parts/card.tsx";
import { Sentences } from "../../parts/command.tsx";
import { Empty } from "../../parts/empty.tsx";
import { Table } from "../../parts/table.tsx";
import { markOf } from "../../task-marks.ts";
import { Ago, NodeLink, None, useFirst } from "../lists.tsx";
import { failuresOf, type SlotRow } from "./slots.ts";
import { failureText, taskWord } from "./task-words.ts";

interface SlotsTableProps {
  readonly rows: readonly SlotRow[];
  /** True while the service is in a crash loop. */
  readonly isCrashing: boolean;
}

/** More rows would push the spec and the versions far down. */
const FIRST_ROWS = 12;

export function SlotsTable({ rows, isCrashing }: SlotsTableProps): JSX.Element {
  const [onlyFailing, setOnlyFailing] = useState(false);
  const isShaky = (row: SlotRow): boolean => isCrashing && failuresOf(row).length > 0;
  const isFailing = (row: SlotRow): boolean => isShaky(row) || isDown(row);
  const failing = rows.filter(isFailing);
  const hasChoice = failing.length > 0 && failing.length < rows.length;
  // A failing task must not hide behind "Show more".
  const all =
    rows.length > FIRST_ROWS ? [...failing, ...rows.filter((row) => !isFailing(row))] : rows;
  const [shown, more] = useFirst(onlyFailing && hasChoice ? failing : all, "task", FIRST_ROWS);
  const hasFailures = rows.some((row) => failuresOf(row).length > 0);
  const choice = (
    <label class="row">
      <input type="checkbox" checked={onlyFailing} onChange={() => setOnlyFailing(!onlyFailing)} />
      Show failing tasks only
    </label>
  );
  return (
    <Card title="Tasks" aside={hasChoice && choice} flush>
      {rows.length === 0 ? (
        <Empty title="This service has no tasks" />
      ) : (
        <Table
          caption="Tasks"
          class="listing slots"
          columns={[
            "Task",
            "State",
            ["Node", "wide-only"],
            ["Version", "wide-only"],
            ...(hasFailures ? [["Earlier failures", "wide-only"] as const] : []),
            ["Links", "unnamed"],
          ]}
        >
          {shown.map((row) => (
            <Slot key={row.name} row={row} hasFailures={hasFailures} isShaky={isShaky(row)} />
          ))}
        </Table>
      )}
      {more}
    </Card>
  );
}

function isDown({ current, before }: SlotRow): boolean {
  const shown = current ?? before;
  return shown === undefined || !["running", "ended"].includes(markOf(shown));
}

interface SlotProps {
  readonly row: SlotRow;
  readonly hasFailures: boolean;
  /** The slot keeps crashing, so a task that runs is no good news yet. */
  readonly isShaky: boolean;
}

function Slot({ row, hasFailures, isShaky }: SlotProps): JSX.Element {
  const { name, current, before } = row;
  const tasks = [before, current].flatMap((task) => task ?? []);
  return (
    <>
      {tasks.map((task, at) => (
        <tr key={task.id} class={at < tasks.length - 1 ? "continued" : undefined}>
          <th scope="row">
            <span class={at === 0 ? undefined : "unseen"}>{name}</span>
          </th>
          <td>
            <State task={task} isShaky={isShaky} />
            {task.node !== "" && (
              <div class="detail narrow-only">
                On <NodeLink name={nodes.get(task.node)?.name ?? task.node} />
              </div>
            )}
          </td>
          <td class="wide-only">
            {task.node === "" ? (
              <None />
            ) : (
              <NodeLink name={nodes.get(task.node)?.name ?? task.node} />
            )}
          </td>
          <td class="wide-only nowrap">
            {task.version}{" "}
            {task === before && task.version !== current?.version && <span class="tag">old</span>}
          </td>
          {hasFailures && (
            <td class="wide-only">{at === 0 && <Failures tasks={failuresOf(row)} />}</td>
          )}
          <td class="row-links">
            {at === 0 && canAct.value && (current ?? before)?.state === "running" && (
              <a href={link(`/console/${name}`)} aria-label={`Console of ${name}`}>
                Console
              </a>
            )}
            {at === 0 && (
              <a href={link(`/logs/${name}`)} aria-label={`Logs of ${name}`}>
                Logs
              </a>
            )}
          </td>
        </tr>
      ))}
    </>
  );
}

function State({ task, isShaky }: { readonly task: LiveTask; readonly isShaky: boolean }) {
  const [word, tone] = taskWord(task, isShaky, services.get(task.service)?.serve);
  const age = formatDuration(shownAt.value - task.sinceMs);
  // These states begin without a change of the task's time.
  const hasAge = !task.check && !["Out of touch", "Unhealthy", "Stopping"].includes(word);
  const reason = failureText(task);
  return (
    <>
      <Badge tone={tone} plain>
        {word}
      </Badge>{" "}
      {hasAge && (
        <span class="muted nowrap">{isTerminal(task.state) ? `${age} ago` : `for ${age}`}</span>
      )}
      {reason !== "" && (
        <div class="detail">
          <Sentences text={reason} />
        </div>
      )}
    </>
  );
}

function Failures({ tasks }: { readonly tasks: readonly LiveTask[] }): JSX.Element {
  const [last, ...earlier] = tasks;
  if (last === undefined) return <None />;
  const line = (task: LiveTask): JSX.Element => (
    <div key={task.id} class="text">
      <span class="problem">
        <Sentences text={failureText(task) || taskWord(task)[0]} />
      </span>{" "}
      <a class="muted" href={link(`/logs/${task.id}`)}>
        <Ago at={task.sinceMs} from={shownAt.value} />
      </a>
    </div>
  );
  return (
    <>
      {line(last)}
      {earlier.length > 0 && (
        <details>
          <summary class="detail">{formatCount(earlier.length, "failure")} before that</summary>
          {earlier.map(line)}
        </details>
      )}
    </>
  );
}
