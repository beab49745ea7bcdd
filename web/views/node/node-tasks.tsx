/** Lists the tasks of a node, those in trouble first. */

import type { JSX } from "preact";
import type { LiveNode, LiveTask } from "../../../shared/features/live/protocol.ts";
import { link } from "../../address-client.ts";
import { services, taskName } from "../../cluster.ts";
import { Sentences } from "../../parts/command.tsx";
import { Empty } from "../../parts/empty.tsx";
import { Table } from "../../parts/table.tsx";
import { seesPart } from "../../visitor-client.ts";
import { inOrder, markOnMap, tasksOn, wordOnMap } from "../map/map-signals.ts";
import { shortImage } from "../service/change-words.ts";
import { isOutdated } from "../service/slots.ts";
import { failureText } from "../service/task-words.ts";

export function NodeTasks({ node }: { readonly node: LiveNode }): JSX.Element {
  const isWell = (task: LiveTask): number => Number(markOnMap(task) === "running");
  const rows = inOrder(tasksOn(node.id)).toSorted((a, b) => isWell(a) - isWell(b));
  const whose = seesPart.value ? " of your stacks" : "";
  if (rows.length === 0)
    return <Empty icon="service" title={`No task${whose} runs on this node`} />;
  return (
    <Table
      caption={`Tasks on ${node.name}`}
      columns={["Task", "State", ["Image", "wide-only"], ["Logs", "number"]]}
    >
      {rows.map((task) => (
        <Row key={task.id} task={task} />
      ))}
    </Table>
  );
}

function Row({ task }: { readonly task: LiveTask }): JSX.Element {
  const name = taskName(task);
  const service = services.get(task.service);
  const isCurrent = service !== undefined && !isOutdated(service, task);
  return (
    <tr>
      <th scope="row">
        <a href={link(`/services/${service?.name ?? task.service}`)}>{name}</a>
      </th>
      <td>
        <span class="nowrap">
          <i class={`mark ${markOnMap(task)}`} /> {wordOnMap(task)}
        </span>
        {task.message !== undefined && (
          <div class="muted small event-text">
            <Sentences text={failureText(task)} />
          </div>
        )}
      </td>
      <td class="muted wide-only event-text">
        {isCurrent ? shortImage(service.image) : `that of version ${task.version}`}
      </td>
      <td class="number">
        <a href={link(`/logs/${name}`)} aria-label={`Logs of ${name}`}>
          Logs
        </a>
      </td>
    </tr>
  );
}
