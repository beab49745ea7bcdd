/** Shows why tasks wait, node by node, as `skep why` does. */
import type { JSX } from "preact";
import type { NodeAnswer, WaitingTasks, WhyReport } from "../../../shared/domain/plan-report.ts";
import type { LiveService } from "../../../shared/live/protocol.ts";
import { moment } from "../../address-client.ts";
import { formatCount } from "../../format.ts";
import { markOf } from "../../task-marks.ts";
import { useAnswer } from "../answer-client.ts";
import type { SlotRow } from "./slots.ts";

interface WaitingProps {
  readonly service: LiveService;
  readonly rows: readonly SlotRow[];
}

export function Waiting({ service, rows }: WaitingProps): JSX.Element | null {
  const waiting = rows.flatMap(({ current }) =>
    current !== undefined && markOf(current) === "waiting" ? current : [],
  );
  // The managers can explain only the present. For the past, the tasks' own messages must do.
  const asks = waiting.length > 0 && moment.value === undefined;
  const { value, problem } = useAnswer<WhyReport>(
    asks ? `/skep/v1/why/${service.name}` : undefined,
    waiting.map(({ id, message }) => `${id} ${message}`).join(),
  );
  if (service.waitsFor === undefined && !asks) return null;
  return (
    <section class="panel stack waits" aria-label="What tasks wait for">
      {service.waitsFor !== undefined && <p>{service.waitsFor}</p>}
      {problem !== undefined && <p class="problem">{problem}</p>}
      {asks && value === undefined && problem === undefined && (
        <p class="muted">Asking the managers what tasks wait for…</p>
      )}
      {value?.Waiting.map((group) => (
        <Group key={`${group.Reason} ${group.Tasks[0]}`} group={group} />
      ))}
    </section>
  );
}

function Group({ group }: { readonly group: WaitingTasks }): JSX.Element {
  const { Tasks: names, Count: count, Reason: reason, Nodes: answers } = group;
  return (
    <div>
      <h2>
        {count === 1 ? `${names[0]} waits` : `${formatCount(count, "task")} wait`}: {reason}
      </h2>
      {answers !== undefined && (
        <details>
          <summary>Node by node</summary>
          <table>
            <thead>
              <tr>
                <th scope="col">Node</th>
                <th scope="col">Why not there</th>
                <th scope="col" class="number">
                  Tasks
                </th>
              </tr>
            </thead>
            <tbody>
              {answers.map((node) => (
                <Answer key={node.ID} node={node} />
              ))}
            </tbody>
          </table>
        </details>
      )}
    </div>
  );
}

function Answer({ node }: { readonly node: NodeAnswer }): JSX.Element {
  return (
    <tr>
      <td>{node.Node}</td>
      <td>{node.Refusal ?? "has room"}</td>
      <td class="number">{node.Tasks}</td>
    </tr>
  );
}
