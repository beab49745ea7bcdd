/** Lists a service's tasks by slot. During an update, old and new tasks get separate columns. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { isTerminal } from "../../../shared/domain/task-state.ts";
import type { LiveTask } from "../../../shared/live/protocol.ts";
import { link } from "../../address-client.ts";
import { nodes, shownAt } from "../../cluster.ts";
import { formatCount, formatDuration } from "../../format.ts";
import { canAct } from "../../live-client.ts";
import { markOf } from "../../task-marks.ts";
import { failuresOf, type SlotRow } from "./slots.ts";

interface SlotsTableProps {
  readonly rows: readonly SlotRow[];
}

const FIRST_ROWS = 100;

export function SlotsTable({ rows }: SlotsTableProps): JSX.Element {
  const most = useSignal(FIRST_ROWS);
  const onlyProblems = useSignal(false);
  const problems = rows.filter(isProblem);
  const chosen = onlyProblems.value ? problems : rows;
  const hasFailures = rows.some((row) => failuresOf(row).length > 0);
  const isMixed = rows.some(({ before }) => before !== undefined);
  return (
    <section class="stack" aria-label="Tasks">
      <div class="row">
        <h2 class="grow">{formatCount(rows.length, "task")}</h2>
        {problems.length > 0 && (
          <label class="row switch">
            <input
              type="checkbox"
              checked={onlyProblems.value}
              onChange={() => {
                onlyProblems.value = !onlyProblems.value;
              }}
            />
            Only the {problems.length} that {problems.length === 1 ? "does" : "do"} not run
          </label>
        )}
      </div>
      <div class="scroll">
        <table class="slots">
          <thead>
            <tr>
              <th scope="col">Task</th>
              {isMixed && <th scope="col">Before</th>}
              <th scope="col">{isMixed ? "Updated" : "State"}</th>
              {hasFailures && <th scope="col">Failed earlier</th>}
            </tr>
          </thead>
          <tbody>
            {chosen.slice(0, most.value).map((row) => (
              <Slot key={row.name} row={row} isMixed={isMixed} hasFailures={hasFailures} />
            ))}
          </tbody>
        </table>
      </div>
      {chosen.length > most.value && (
        <button
          type="button"
          onClick={() => {
            most.value *= 4;
          }}
        >
          Show more of {formatCount(chosen.length, "task")}
        </button>
      )}
    </section>
  );
}

function isProblem({ current, before }: SlotRow): boolean {
  const shown = current ?? before;
  return shown === undefined || !["running", "ended"].includes(markOf(shown));
}

interface SlotProps {
  readonly row: SlotRow;
  readonly isMixed: boolean;
  readonly hasFailures: boolean;
}

function Slot({ row, isMixed, hasFailures }: SlotProps): JSX.Element {
  const { name, current, before } = row;
  const failures = failuresOf(row);
  return (
    <tr>
      <th scope="row">
        <div class="row links">
          <span class="grow">{name}</span>
          <span class="pair">
            <a href={link(`/logs/${name}`)} aria-label={`Logs of ${name}`}>
              Logs
            </a>
            {canAct.value && (current ?? before)?.state === "running" && (
              <a href={link(`/console/${name}`)} aria-label={`Console of ${name}`}>
                Console
              </a>
            )}
          </span>
        </div>
      </th>
      {isMixed && <td>{before !== undefined && <Task task={before} withVersion />}</td>}
      <td>{current !== undefined && <Task task={current} withVersion={isMixed} />}</td>
      {hasFailures && <td>{failures.length > 0 && <Failures tasks={failures} />}</td>}
    </tr>
  );
}

interface TaskProps {
  readonly task: LiveTask;
  readonly withVersion?: boolean;
}

function Task({ task, withVersion = false }: TaskProps): JSX.Element {
  const { state, unhealthy, sinceMs, message, exitCode, node, version, desired } = task;
  const age = formatDuration(shownAt.value - sinceMs);
  const isStopping = state === "running" && (desired === "shutdown" || desired === "remove");
  return (
    <>
      <i class={`mark ${markOf(task)}`} /> {withVersion && `version ${version}, `}
      {task.outOfTouch && "was "}
      {isStopping ? "stopping" : unhealthy ? "unhealthy" : state}{" "}
      {isTerminal(state) ? `${age} ago` : `for ${age}`}
      {node !== "" && ` on ${nodes.get(node)?.name ?? node}`}
      {exitCode !== undefined && exitCode !== 0 && `, exit code ${exitCode}`}
      {message !== undefined && <div class="muted small">{message}</div>}
    </>
  );
}

function Failures({ tasks }: { readonly tasks: readonly LiveTask[] }): JSX.Element {
  return (
    <details>
      <summary>{formatCount(tasks.length, "time")}</summary>
      <ul class="failures">
        {tasks.map((task) => (
          <li key={task.id}>
            <Task task={task} withVersion /> <a href={link(`/logs/${task.id}`)}>Logs</a>
          </li>
        ))}
      </ul>
    </details>
  );
}
