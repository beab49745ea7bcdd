/** Draws a card for each node and a mark for each task. The grid handles the events of them all. */
import { type Signal, signal, useComputed } from "@preact/signals";
import type { JSX, TargetedEvent } from "preact";
import { setParams } from "../../address-client.ts";
import { nodes, taskName, tasks, usageOf } from "../../cluster.ts";
import { nodeState, roleOf } from "../../node-state.ts";
import { Badge } from "../../parts/badge.tsx";
import { Meter } from "../../parts/meter.tsx";
import { markOf } from "../../task-marks.ts";
import {
  density,
  filter,
  type IdList,
  idsIn,
  isCrashing,
  nodeOrder,
  nodeProblems,
  shownTasks,
} from "./map-signals.ts";
import { Peek, type Peeked } from "./peek.tsx";

const peeked: Signal<Peeked | undefined> = signal(undefined);

export function NodeGrid(): JSX.Element {
  return (
    <>
      <ul
        class={`nodes ${density.value}`}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: arrow keys move inside, as in a grid
        tabIndex={0}
        aria-label="Nodes and their tasks. Arrow keys move between them, Enter shows more."
        onClick={({ target }) => open(target)}
        onKeyDown={moveFocus}
        onPointerOver={({ target, clientX: x, clientY: y, pointerType }) => {
          // Only a mouse gets the tooltip, because a touch opens the details at once.
          if (pointerType === "mouse") peekAt(target, x, y);
        }}
        onPointerLeave={() => peekAt(null, 0, 0)}
        onFocusIn={peekAtFocused}
        onFocusOut={() => peekAt(null, 0, 0)}
      >
        <WaitingCard />
        {idsIn(nodeOrder.value).map((id) => (
          <NodeCard key={id} id={id} />
        ))}
      </ul>
      <Peek peeked={peeked} />
    </>
  );
}

function NodeCard({ id }: { readonly id: string }): JSX.Element | null {
  const list = useComputed(() => shownTasks(id));
  const shown = list.value;
  const crashing = useComputed(() => idsIn(list.value).filter(isCrashing).join(" ")).value;
  const node = nodes.get(id);
  if (node === undefined) return null;
  if (shown === "" && !filter.value.isEmpty && !filter.value.matchesNode(node)) return null;
  const { word, tone, isSilent } = nodeState(node, nodeProblems.value);
  const isRoomy = density.value === "roomy";
  const about = tone === "good" ? node.reachability === "leader" && "Leader" : word;
  return (
    <li
      class={isSilent ? "node absent" : "node"}
      data-tone={tone}
      style={{ "--tasks": idsIn(shown).length }}
    >
      <button type="button" class="name" tabIndex={-1} data-node={id}>
        <span class="clip">{node.name}</span>
        {(isRoomy || about) && <small>{isRoomy ? roleOf(node) : about}</small>}
        {isRoomy && (
          <Badge tone={tone} plain>
            {word}
          </Badge>
        )}
      </button>
      <NodeMeters id={id} isSilent={isSilent} />
      <Tasks ids={shown} crashing={crashing} />
    </li>
  );
}

function NodeMeters({ id, isSilent }: { readonly id: string; readonly isSilent: boolean }) {
  const node = nodes.get(id);
  const [cpus, bytes] = (isSilent ? undefined : usageOf("nodes", id)) ?? [];
  if (node === undefined) return null;
  const labelled = density.value === "roomy";
  return (
    <div class={cpus === undefined && !labelled ? "meters unknown" : "meters"}>
      <Meter used={cpus} whole={node.cpus} label={labelled ? "CPU" : undefined} />
      <Meter used={bytes} whole={node.memoryBytes} label={labelled ? "Memory" : undefined} />
    </div>
  );
}

function WaitingCard(): JSX.Element | null {
  const shown = useComputed(() => shownTasks("")).value;
  if (shown === "") return null;
  return (
    <li class="node homeless" style={{ "--tasks": idsIn(shown).length }}>
      <span class="name">{density.value === "dense" ? "No node yet" : "Waiting for a node"}</span>
      <Tasks ids={shown} />
    </li>
  );
}

function Tasks({ ids, crashing = "" }: { readonly ids: IdList; readonly crashing?: IdList }) {
  return (
    <div class="tasks">
      {idsIn(ids).map((id) => (
        <TaskMark key={id} id={id} crashes={idsIn(crashing).includes(id)} />
      ))}
    </div>
  );
}

function TaskMark({ id, crashes }: { readonly id: string; readonly crashes: boolean }) {
  const task = tasks.get(id);
  if (task === undefined) return null;
  const name = taskName(task);
  const label = `${name} ${crashes ? "crashing" : task.unhealthy ? "unhealthy" : task.state}`;
  const mark = `mark ${crashes ? "failed" : markOf(task)}`;
  if (density.value !== "roomy")
    return <button type="button" class={mark} tabIndex={-1} data-task={id} aria-label={label} />;
  return (
    <button type="button" class="task" tabIndex={-1} data-task={id} aria-label={label}>
      <i class={mark} />
      {name}
    </button>
  );
}

function subjectOf(target: EventTarget | null): DOMStringMap | undefined {
  return (target as Element | null)?.closest<HTMLElement>("[data-task], [data-node]")?.dataset;
}

function open(target: EventTarget | null): void {
  const { task, node } = subjectOf(target) ?? {};
  if (task !== undefined || node !== undefined) setParams({ task, node });
}

function peekAt(target: EventTarget | null, x: number, y: number): void {
  const { task, node } = subjectOf(target) ?? {};
  const nothing = task === undefined && node === undefined;
  peeked.value = nothing ? undefined : { task, node, x, y };
}

function peekAtFocused({ target }: FocusEvent): void {
  const element = target as Element;
  if (!element.matches(":focus-visible")) return;
  const { left, bottom } = element.getBoundingClientRect();
  peekAt(element, left, bottom);
}

/** Left and right move the focus through all nodes and tasks. Up and down move between nodes. */
function moveFocus(event: TargetedEvent<HTMLElement, KeyboardEvent>): void {
  const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
  if (step === undefined) return;
  event.preventDefault();
  const byNode = event.key === "ArrowDown" || event.key === "ArrowUp";
  const stops = [...event.currentTarget.querySelectorAll<HTMLElement>("button")];
  const at = stops.indexOf(document.activeElement as HTMLElement);
  const ahead = step > 0 ? stops.slice(at + 1) : stops.slice(0, Math.max(at, 0)).reverse();
  ahead.find((stop) => !byNode || stop.dataset["node"] !== undefined)?.focus();
}
