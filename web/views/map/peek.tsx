/** Shows a tooltip for the task or node that is under the pointer or has the focus. */

import type { ReadonlySignal } from "@preact/signals";
import type { JSX } from "preact";
import { formatShortBytes } from "../../../shared/util/size.ts";
import { nodes, taskName, tasks, usageOf } from "../../cluster.ts";
import { formatCores, formatCount } from "../../format.ts";
import { nodeState, roleOf } from "../../node-state.ts";
import { Sentences } from "../../parts/command.tsx";
import { problems } from "../../problems.ts";
import { failureText } from "../service/task-words.ts";
import { markOnMap, wordOnMap } from "./map-signals.ts";

export interface Peeked {
  readonly task: string | undefined;
  readonly node: string | undefined;
  readonly x: number;
  readonly y: number;
}

export function Peek({
  peeked,
}: {
  readonly peeked: ReadonlySignal<Peeked | undefined>;
}): JSX.Element | null {
  if (peeked.value === undefined) return null;
  const { task, node, x, y } = peeked.value;
  const style = { "--x": `${x}px`, "--y": `${y}px` };
  return (
    <div class={y > innerHeight / 2 ? "peek above" : "peek"} style={style} aria-hidden="true">
      {task !== undefined && <TaskPeek id={task} />}
      {node !== undefined && <NodePeek id={node} />}
    </div>
  );
}

function TaskPeek({ id }: { readonly id: string }): JSX.Element | null {
  const task = tasks.get(id);
  if (task === undefined) return null;
  const { message, node } = task;
  return (
    <>
      <strong>{taskName(task)}</strong>
      <div>
        <i class={`mark ${markOnMap(task)}`} /> {wordOnMap(task)}
      </div>
      {message !== undefined && (
        <div>
          <Sentences text={failureText(task)} />
        </div>
      )}
      <div class="muted">{nodes.get(node)?.name ?? "no node yet"}</div>
    </>
  );
}

function NodePeek({ id }: { readonly id: string }): JSX.Element | null {
  const node = nodes.get(id);
  if (node === undefined) return null;
  const [cpus, bytes] = usageOf("nodes", id) ?? [];
  return (
    <>
      <strong>{node.name}</strong>
      <div>
        {roleOf(node)}, {nodeState(node, problems.value).word.toLowerCase()}
      </div>
      {node.message !== undefined && (
        <div>
          <Sentences text={node.message} />
        </div>
      )}
      {cpus !== undefined && bytes !== undefined && (
        <div class="muted">
          {formatCores(cpus)} of {formatCount(node.cpus, "core")}, {formatShortBytes(bytes)} of{" "}
          {formatShortBytes(node.memoryBytes)}
        </div>
      )}
    </>
  );
}
