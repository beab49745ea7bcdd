/** Shows the details of the chosen task or node beside the map. */

import type { JSX } from "preact";
import type { LiveNode, LiveTask } from "../../../shared/features/live/protocol.ts";
import { address, here, link, setParams } from "../../address-client.ts";
import { nodePath, nodes, services, taskName, tasks } from "../../cluster.ts";
import { formatMoment, shortDigests } from "../../format.ts";
import { nodeState } from "../../node-state.ts";
import { Badge } from "../../parts/badge.tsx";
import { Sentences } from "../../parts/command.tsx";
import { Fact, Facts } from "../../parts/facts.tsx";
import { Icon } from "../../parts/icon.tsx";
import { problems } from "../../problems.ts";
import { NodeActions } from "../node/node-actions.tsx";
import { MachineFacts } from "../node/node-facts.tsx";
import { isOutdated } from "../service/slots.ts";
import { markOnMap, wordOnMap } from "./map-signals.ts";

export function Details(): JSX.Element | null {
  const { task: taskId, node: nodeId } = address.value.params;
  if (taskId === undefined && nodeId === undefined) return null;
  const task = tasks.get(taskId ?? "");
  const node = nodes.get(nodeId ?? "");
  return (
    <aside class="panel details stack" aria-label="Details">
      <div class="row">
        <h2 class="grow clip">{task ? taskName(task) : (node?.name ?? "Gone")}</h2>
        <button
          type="button"
          class="quiet"
          aria-label="Close details"
          onClick={() => setParams({ task: undefined, node: undefined })}
        >
          <Icon name="close" />
        </button>
      </div>
      {task !== undefined && <TaskDetails task={task} />}
      {node !== undefined && <NodeDetails node={node} />}
      {task === undefined && node === undefined && (
        <p class="muted">The cluster has no such task or node at this time.</p>
      )}
    </aside>
  );
}

function TaskDetails({ task }: { readonly task: LiveTask }): JSX.Element {
  const name = taskName(task);
  const service = services.get(task.service);
  const node = nodes.get(task.node);
  return (
    <>
      <div class="row">
        <a class="button" href={link(`/services/${service?.name ?? task.service}`)}>
          Service
        </a>
        <a class="button" href={link(`/logs/${name}`)}>
          Logs
        </a>
        {task.state === "running" && (
          <a class="button" href={link(`/console/${name}`)}>
            Console
          </a>
        )}
      </div>
      <Facts>
        <Fact name="State">
          <i class={`mark ${markOnMap(task)}`} /> {wordOnMap(task)}
        </Fact>
        {task.message !== undefined && (
          <Fact name="Message">
            <Sentences text={shortDigests(task.message)} />
          </Fact>
        )}
        {task.exitCode !== undefined && <Fact name="Exit code">{task.exitCode}</Fact>}
        <Fact name="Node">
          {node === undefined ? (
            "none yet"
          ) : (
            <a href={here({ node: node.id, task: undefined })}>{node.name}</a>
          )}
        </Fact>
        <Fact name="Image">{shortDigests(service?.image ?? "–")}</Fact>
        <Fact name="Version">
          {task.version}
          {service !== undefined && isOutdated(service, task) && ", to be replaced"}
        </Fact>
        <Fact name="Created">{formatMoment(task.createdMs)}</Fact>
        <Fact name="ID">
          <code>{task.id}</code>
        </Fact>
      </Facts>
    </>
  );
}

function NodeDetails({ node }: { readonly node: LiveNode }): JSX.Element {
  const { tone, word } = nodeState(node, problems.value);
  return (
    <>
      <div class="row">
        <Badge tone={tone}>{word}</Badge>
        <span class="muted small">{node.message ?? node.addr}</span>
      </div>
      <MachineFacts node={node} />
      <div class="row">
        <a class="button" href={link(nodePath(node))}>
          Open the node
        </a>
        <NodeActions key={node.id} node={node} />
      </div>
    </>
  );
}
