/** Shows why tasks wait, node by node, as `skep why` does. */

import type { JSX } from "preact";
import type { NodeAnswer, WaitingTasks } from "../../../shared/domain/api/plan-report.ts";
import type { LiveService } from "../../../shared/features/live/protocol.ts";
import { moment } from "../../address-client.ts";
import { formatCount } from "../../format.ts";
import { Card } from "../../parts/card.tsx";
import { Choice } from "../../parts/choice.tsx";
import { Sentences } from "../../parts/command.tsx";
import { Table } from "../../parts/table.tsx";
import { markOf } from "../../task-marks.ts";
import { useAnswer } from "../answer-client.ts";
import { NodeLink } from "../lists.tsx";
import { capitalized } from "./change-words.ts";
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
  const { value, problem } = useAnswer(
    asks ? `/skep/v1/why/${service.name}` : undefined,
    waiting.map(({ id, message }) => `${id} ${message}`).join(),
  );
  if (service.waitsFor === undefined && !asks) return null;
  return (
    <Card title="What tasks wait for">
      {service.waitsFor !== undefined && (
        <p>
          <Sentences text={capitalized(service.waitsFor)} />
        </p>
      )}
      {problem !== undefined && (
        <p class="problem">
          <Sentences text={problem} />
        </p>
      )}
      {asks && value === undefined && problem === undefined && (
        <p class="muted">Asking the managers what tasks wait for…</p>
      )}
      {value?.Waiting.map((group) => (
        <Group key={`${group.Reason} ${group.Tasks[0]}`} group={group} />
      ))}
    </Card>
  );
}

/** With more nodes than this, the list of nodes starts folded. */
const FEW_NODES = 6;

function Group({ group }: { readonly group: WaitingTasks }): JSX.Element {
  const {
    Tasks: names,
    Count: count,
    Reason,
    Cause = Reason,
    Choice: advice,
    Nodes: answers,
  } = group;
  return (
    <div class="waits">
      <p>
        <strong>{count === 1 ? `${names[0]} waits` : `${formatCount(count, "task")} wait`}:</strong>{" "}
        <Sentences text={Cause} />
      </p>
      {advice !== undefined && <Choice advice={advice} />}
      {answers !== undefined && (
        <details open={answers.length <= FEW_NODES}>
          <summary>Node by node</summary>
          <Table caption="Nodes" columns={["Node", "Why not there", ["Tasks", "number"]]}>
            {answers.map((node) => (
              <Answer key={node.ID} node={node} />
            ))}
          </Table>
        </details>
      )}
    </div>
  );
}

function Answer({ node }: { readonly node: NodeAnswer }): JSX.Element {
  return (
    <tr>
      <th scope="row">
        <NodeLink name={node.Node} />
      </th>
      <td>
        <Sentences text={node.Refusal ?? "has room"} />
      </td>
      <td class="number">{node.Tasks}</td>
    </tr>
  );
}
