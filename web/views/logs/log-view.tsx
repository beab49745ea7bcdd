/** Shows the log of a service or task, with the controls that filter it. */

import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { address, link, moment, setParams } from "../../address-client.ts";
import { taskName, tasks } from "../../cluster.ts";
import { formatCount, formatMoment } from "../../format.ts";
import { Sentences } from "../../parts/command.tsx";
import { Empty } from "../../parts/empty.tsx";
import type { LogClient } from "./log-client.ts";
import { LogControls } from "./log-controls.tsx";
import { LogDetails } from "./log-details.tsx";
import { foundTaskName } from "./log-found.ts";
import { indexOfSame } from "./log-lines.ts";
import { LogList } from "./log-list.tsx";
import type { TaskLabel } from "./log-row.tsx";
import type { LogSource } from "./log-source.ts";
import type { ShownLine } from "./log-stream.ts";
import { type ReadLog, useLog } from "./readers-client.ts";

interface LogViewProps {
  readonly name: string;
  readonly source: LogSource;
}

const MOST_TASK_COLUMNS = 28;

export function LogView({ name, source }: LogViewProps): JSX.Element {
  const attempts = useSignal(0);
  const { params } = address.value;
  const follows = useSignal(true);
  const chosen = useSignal<ShownLine | undefined>(undefined);
  const { reader, lines, search, found, filter } = useLog(source, chosen, attempts.value);
  const labels = useMemo(() => new Map<string, TaskLabel>(), []);
  const longest = longestName(source, reader);
  const step = (by: number): void => {
    if (found === undefined) return;
    const at = indexOfSame(found, chosen.value);
    const next = at < 0 && by < 0 ? found.length - 1 : at + by;
    chosen.value = found[(next + found.length) % found.length];
  };
  const state = reader.state.value;
  if (source.paths.length === 0 && state.kind === "refused" && state.isUnknown) {
    return (
      <Empty icon="logs" title={`There is no service or task ${name}`}>
        <a href={link("/logs")}>Choose one</a>
      </Empty>
    );
  }
  return (
    <div class="logs">
      <LogControls
        {...{ name, reader, lines, follows, step, source }}
        found={search && (found?.length ?? null)}
      />
      <State
        reader={reader}
        lines={lines.length}
        isLive={reader.until === undefined && source.paths.length > 0}
        search={filter}
        tryAgain={() => {
          attempts.value++;
        }}
      />
      {Boolean(source.leftOut) && (
        <p class="note" data-tone="warning">
          This log does not follow the last {formatCount(source.leftOut ?? 0, "service")} of the
          stack.
        </p>
      )}
      <LogList
        lines={lines}
        search={search}
        wraps={params["wrap"] !== undefined}
        isUtc={params["utc"] !== undefined}
        chosen={chosen}
        follows={follows}
        reachedTop={() => void reader.readOlder()}
        labelOf={(task) => labelOf(task, source, reader, labels)}
        taskColumns={Math.min(MOST_TASK_COLUMNS, longest)}
        slotColumns={Math.min(MOST_TASK_COLUMNS, longest) - source.owner.length}
      />
      {chosen.value !== undefined && (
        <LogDetails
          line={chosen.value}
          found={reader.tasks.get(chosen.value.task)}
          close={() => {
            chosen.value = undefined;
          }}
        />
      )}
    </div>
  );
}

interface StateProps {
  readonly reader: LogClient;
  readonly lines: number;
  readonly isLive: boolean;
  readonly search: ReadLog["filter"];
  readonly tryAgain: () => void;
}

function State({ reader, lines, isLive, search, tryAgain }: StateProps): JSX.Element {
  const state = reader.state.value;
  const held = reader.lines.all.length;
  return (
    <div class="row log-state">
      {/* The line count is outside the status, or a screen reader would keep reading it. */}
      <span role="status">
        {state.kind === "loading" && "Loading…"}
        {state.kind === "lost" && <span class="problem">Connecting again: {state.reason}</span>}
        {state.kind === "refused" && (
          <span class="problem">
            <Sentences text={state.reason} />
          </span>
        )}
        {state.kind === "open" && search === "running" && "Searching…"}
        {state.kind === "open" && search === "done" && lines === 0 && (
          <span class="muted">No line matches.</span>
        )}
        {state.kind === "open" && search === "none" && held === 0 && (
          <span class="muted">
            {isLive ? "No output yet. Lines appear as tasks write them." : "No output until then."}
          </span>
        )}
      </span>
      {state.kind === "refused" && (
        <button type="button" onClick={tryAgain}>
          Try again
        </button>
      )}
      {held > 0 && (
        <span class="muted">
          {formatCount(lines, "line")}
          {reader.isComplete.value && ", from the beginning"}
        </span>
      )}
      {held > 0 && !reader.isComplete.value && (
        <button
          type="button"
          class="quiet"
          disabled={reader.isPaging.value}
          onClick={() => void reader.readOlder()}
        >
          {reader.isPaging.value ? "Loading older lines…" : "Load older lines"}
        </button>
      )}
      {state.kind === "open" && reader.until !== undefined && reader.until !== moment.value && (
        <>
          <span class="muted">The log ends at {formatMoment(reader.until)}.</span>
          <button
            type="button"
            class="quiet"
            onClick={() => setParams({ until: undefined, context: undefined })}
          >
            Show the newest lines
          </button>
        </>
      )}
      {reader.warnings.value.map((warning) => (
        <span key={warning} class="problem">
          <Sentences text={warning} />
        </span>
      ))}
      {reader.isComplete.value &&
        reader.dropped.value.map((text) => (
          <span key={text} class="muted">
            <Sentences text={text} />
          </span>
        ))}
    </div>
  );
}

function longestName({ tasks: own }: LogSource, reader: LogClient): number {
  const names = [...own.map(taskName), ...[...reader.tasks.values()].map(foundTaskName)];
  return names.reduce((longest, name) => Math.max(longest, name.length), 0);
}

const COLOURS = 8;

/** Returns a task's label and caches it, because the task may be removed while its lines stay. */
function labelOf(
  id: string,
  { kind, owner, paths }: LogSource,
  reader: LogClient,
  labels: Map<string, TaskLabel>,
): TaskLabel {
  const known = labels.get(id);
  if (known !== undefined) return known;
  const [task, found] = [tasks.peek(id), reader.tasks.get(id)];
  const name = task ? taskName(task) : found && foundTaskName(found);
  if (name === undefined) return { service: "", slot: id.slice(0, 12), colour: 0 };
  const sumOf = (text: string): number =>
    [...text].reduce((total, letter) => total + letter.charCodeAt(0), 0);
  const position = paths.indexOf(`/services/${task?.service ?? found?.serviceId}`);
  const ofService = position < 0 ? sumOf(found?.service ?? "") : position;
  // In a stack's log, the colour tells the services apart.
  const prefix = kind === "stack" ? `${owner}_` : owner;
  const service = name.startsWith(prefix) ? prefix : "";
  const colour = kind === "stack" ? ofService : (task ?? found)?.slot || sumOf(name);
  const label = {
    service,
    slot: name.slice(service.length),
    colour: colour % COLOURS,
  };
  labels.set(id, label);
  return label;
}
