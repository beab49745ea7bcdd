/** Shows the chosen log line in full, with its task, node and time. */
import type { JSX } from "preact";
import { type PlacedTask, SHORT_ID_LENGTH } from "../../../shared/features/logs/search.ts";
import { formatAddress } from "../../address.ts";
import { address, here, link } from "../../address-client.ts";
import { nodes, taskName, tasks } from "../../cluster.ts";
import { Icon } from "../../parts/icon.tsx";
import { indentJson } from "./indent-json.ts";
import { foundTaskName } from "./log-found.ts";
import type { ShownLine } from "./log-stream.ts";

interface LogDetailsProps {
  readonly line: ShownLine;
  /** What the search has told of the line's task, which the cluster may have removed. */
  readonly found: PlacedTask | undefined;
  readonly close: () => void;
}

export function LogDetails({ line, found, close }: LogDetailsProps): JSX.Element {
  const task = tasks.get(line.task);
  const name = task ? taskName(task) : found ? foundTaskName(found) : line.task;
  const host = nodes.get(task?.node ?? "")?.name ?? found?.host;
  const version = (task ?? found)?.version;
  const params = { at: String(Math.ceil(line.atMs)) };
  return (
    <aside class="panel log-details" aria-label="The chosen line">
      <div class="row">
        <strong>
          <a href={link(`/logs/${name}`, address.value.params)}>{name}</a>
        </strong>
        {host !== undefined && <span>on {host}</span>}
        {version !== undefined && (
          <span class="muted">
            v{version} {line.task.slice(0, SHORT_ID_LENGTH)}
          </span>
        )}
        <time class="muted">{new Date(line.atMs).toISOString()}</time>
        {line.isError && <span class="muted">stderr</span>}
        <span class="grow" />
        <a href={here({ until: String(Math.floor(line.atMs)), q: undefined, level: undefined })}>
          Lines before
        </a>
        <a href={formatAddress({ path: "/", params })}>The cluster at that time</a>
        <button
          type="button"
          onClick={() => void navigator.clipboard.writeText(line.whole ?? line.text)}
        >
          Copy
        </button>
        <button type="button" class="quiet" aria-label="Close" onClick={close}>
          <Icon name="close" />
        </button>
      </div>
      <pre>{line.whole ?? indentJson(line.text)}</pre>
    </aside>
  );
}
