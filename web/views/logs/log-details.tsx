/** Shows the chosen log line in full, with its task, node and time. */
import type { JSX } from "preact";
import { formatAddress } from "../../address.ts";
import { link } from "../../address-client.ts";
import { nodes, taskName, tasks } from "../../cluster.ts";
import { Icon } from "../../parts/icon.tsx";
import type { ShownLine } from "./log-stream.ts";

interface LogDetailsProps {
  readonly line: ShownLine;
  readonly close: () => void;
}

export function LogDetails({ line, close }: LogDetailsProps): JSX.Element {
  const task = tasks.get(line.task);
  const name = task === undefined ? line.task : taskName(task);
  const node = nodes.get(task?.node ?? "");
  return (
    <aside class="panel log-details" aria-label="The chosen line">
      <div class="row">
        <strong>
          <a href={link(`/logs/${name}`)}>{name}</a>
        </strong>
        {node !== undefined && <span>on {node.name}</span>}
        <time class="muted">{new Date(line.atMs).toISOString()}</time>
        {line.isError && <span class="muted">stderr</span>}
        <span class="grow" />
        <a href={formatAddress({ path: "/", params: { at: String(Math.ceil(line.atMs)) } })}>
          The cluster at that time
        </a>
        <button type="button" onClick={() => void navigator.clipboard.writeText(line.text)}>
          Copy
        </button>
        <button type="button" class="quiet" aria-label="Close" onClick={close}>
          <Icon name="close" />
        </button>
      </div>
      <pre>{readable(line.text)}</pre>
    </aside>
  );
}

/** Indents the text if it is JSON, and otherwise returns it unchanged. */
function readable(text: string): string {
  if (!/^\s*[{[]/.test(text)) return text;
  try {
    return JSON.stringify(JSON.parse(text), undefined, 2);
  } catch {
    return text; // The text only looked like JSON.
  }
}
