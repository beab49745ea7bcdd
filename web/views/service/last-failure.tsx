/** Shows how a service's task failed last, with the end of that task's log. */

import type { JSX } from "preact";
import { useEffect, useMemo } from "preact/hooks";
import type { LiveTask } from "../../../shared/features/live/protocol.ts";
import { link } from "../../address-client.ts";
import { nodes, now, shownAt, taskName } from "../../cluster.ts";
import { Card } from "../../parts/card.tsx";
import { Sentences } from "../../parts/command.tsx";
import { Ago, NodeLink } from "../lists.tsx";
import { LogClient } from "../logs/log-client.ts";
import { failureText } from "./task-words.ts";

const LINES = 10;
/** The clock of the task's node may be ahead of the managers'. */
const AHEAD_MS = 3_600_000;

export function LastFailure({ task }: { readonly task: LiveTask }): JSX.Element {
  const node = nodes.get(task.node)?.name;
  const hasRun = task.state === "failed";
  return (
    <Card
      title="Last failure"
      aside={hasRun && <a href={link(`/logs/${task.id}`)}>Its whole log</a>}
    >
      <p class="text">
        <strong>{taskName(task)}</strong> {hasRun ? "failed" : "was rejected"}{" "}
        <Ago at={task.sinceMs} from={shownAt.value} />
        {node !== undefined && (
          <>
            {" "}
            on <NodeLink name={node} />
          </>
        )}
        :{" "}
        <span class="problem">
          <Sentences text={failureText(task) || "the node gave no reason"} />
        </span>
      </p>
      {hasRun && <LastLines task={task.id} />}
    </Card>
  );
}

function LastLines({ task }: { readonly task: string }): JSX.Element {
  const reader = useMemo(() => new LogClient(LINES, now.peek() + AHEAD_MS), []);
  useEffect(() => {
    void reader.read([`/tasks/${task}`]);
    return () => reader.close();
  }, []);
  const state = reader.state.value;
  const lines = reader.lines.all.slice(-LINES);
  if (lines.length > 0) return <pre class="output">{lines.map(({ text }) => text).join("\n")}</pre>;
  const reason = "reason" in state ? state.reason : reader.warnings.value[0];
  if (reason !== undefined) return <p class="muted">Its log could not be read: {reason}</p>;
  return <p class="muted">{state.kind === "open" ? "It printed nothing." : "Reading its log…"}</p>;
}
