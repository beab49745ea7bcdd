/** Shows the details of the chosen task or node beside the map. */
import type { JSX } from "preact";
import type { LiveNode, LiveTask } from "../../../shared/live/protocol.ts";
import { address, here, link, setParams } from "../../address-client.ts";
import { nodes, services, shownAt, taskName, tasks } from "../../cluster.ts";
import { formatBytes, formatCount, formatDuration, formatMoment } from "../../format.ts";
import { markOf } from "../../task-marks.ts";
import { isOutdated } from "../service/slots.ts";
import { inOrder } from "./map-signals.ts";
import { NodeActions } from "./node-actions.tsx";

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
          ✕
        </button>
      </div>
      {task !== undefined && <TaskDetails task={task} />}
      {node !== undefined && <NodeDetails node={node} />}
      {task === undefined && node === undefined && (
        <p class="muted">The cluster no longer has it, or did not have it yet.</p>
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
        <a href={link(`/services/${service?.name ?? task.service}`)}>Service</a>
        <a href={link(`/logs/${name}`)}>Logs</a>
        {task.state === "running" && <a href={link(`/console/${name}`)}>Console</a>}
      </div>
      <dl class="facts">
        <Fact name="State">
          <i class={`mark ${markOf(task)}`} /> {task.unhealthy ? "unhealthy" : task.state} for{" "}
          {formatDuration(shownAt.value - task.sinceMs)}
        </Fact>
        {task.message !== undefined && <Fact name="Message">{task.message}</Fact>}
        {task.exitCode !== undefined && <Fact name="Exit code">{task.exitCode}</Fact>}
        <Fact name="Node">
          {node === undefined ? (
            "none yet"
          ) : (
            <a href={here({ node: node.id, task: undefined })}>{node.name}</a>
          )}
        </Fact>
        <Fact name="Image">{service?.image ?? "–"}</Fact>
        <Fact name="Version">
          {task.version}
          {service !== undefined && isOutdated(service, task) && ", to be replaced"}
        </Fact>
        <Fact name="Created">{formatMoment(task.createdMs)}</Fact>
        <Fact name="Id">
          <code>{task.id}</code>
        </Fact>
      </dl>
    </>
  );
}

function NodeDetails({ node }: { readonly node: LiveNode }): JSX.Element {
  const there = inOrder(tasks.with("node", node.id)).filter((task) => markOf(task) !== "ended");
  const labels = Object.entries(node.labels);
  return (
    <>
      <NodeActions key={node.id} node={node} />
      <dl class="facts">
        <Fact name="State">
          {node.state}, {node.availability}
          {node.message !== undefined && `: ${node.message}`}
        </Fact>
        <Fact name="Role">
          {node.role}
          {node.reachability !== undefined && `, ${node.reachability}`}
        </Fact>
        <Fact name="Address">{node.addr}</Fact>
        <Fact name="Size">
          {formatCount(node.cpus, "core")}, {formatBytes(node.memoryBytes)}
        </Fact>
        <Fact name="Runs">
          {node.engine}, Skep {node.skep}
        </Fact>
        {labels.length > 0 && (
          <Fact name="Labels">{labels.map(([key, value]) => `${key}=${value}`).join(", ")}</Fact>
        )}
      </dl>
      <table>
        <caption class="unseen">Tasks on {node.name}</caption>
        <thead>
          <tr>
            <th scope="col">Task</th>
            <th scope="col">State</th>
          </tr>
        </thead>
        <tbody>
          {there.map((task) => (
            <tr key={task.id}>
              <td>
                <a href={here({ task: task.id, node: undefined })}>{taskName(task)}</a>
              </td>
              <td>
                <i class={`mark ${markOf(task)}`} /> {task.state}
                {task.message !== undefined && <div class="muted small">{task.message}</div>}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </>
  );
}

function Fact({ name, children }: { readonly name: string; readonly children: unknown }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children as JSX.Element}</dd>
    </div>
  );
}
