/** Sends a search to all nodes, and merges their answers by time. Any manager does this. */
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import { mergeLogs } from "../../../shared/features/logs/merge.ts";
import {
  encodeEntries,
  type FoundLine,
  type LogEntry,
  type LogRemark,
} from "../../../shared/features/logs/search.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { refuse } from "../../../shared/util/document.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import type { GatewayPorts } from "../../api/ports.ts";
import { type HandlerOf, read } from "../../api/route.ts";
import { theCluster } from "../../store/the-cluster.ts";
import type { Store } from "../../store/types.ts";
import { NodeSearch } from "./node-search-driver.ts";
import { type ClusterSearch, planRequestSearch, planSearch } from "./plan-search.ts";

const LOG_IS_OFF =
  "the edges log no requests. An admin turns that on with `skep settings set http-access-log on`";
const OFF_REMARK: LogRemark = { kind: "dropped", text: LOG_IS_OFF };

export const searchLogs: HandlerOf<"GET /skep/v1/logs"> = async ({ query, signal, now }, ports) => {
  const plan = await read(ports, signal, (tx) =>
    planSearch(tx, query, now, ports.searchedServices?.()),
  );
  return search(ports, plan, now, signal);
};

export const searchRequests: HandlerOf<"GET /skep/v1/http/logs"> = async (request, ports) => {
  const { query, signal, now } = request;
  const plan = await read(ports, signal, (tx) => ({
    ...planRequestSearch(tx, query, now, ports.searchedServices?.()),
    isOff: theCluster(tx)?.httpAccessLog !== true,
  }));
  return search(ports, plan, now, signal);
};

/** The request's signal ends the search on all nodes, also after a refusal. */
async function search(
  { reachNode, store }: GatewayPorts,
  plan: ClusterSearch & { readonly isOff?: boolean },
  now: Instant,
  signal: AbortSignal,
): Promise<{
  kind: "stream";
  contentType: "application/x-ndjson";
  chunks: AsyncIterable<Uint8Array>;
}> {
  if (reachNode === undefined) refuse("", "a plan has no logs to search");
  const nodes = plan.targets.map(
    (node) => new NodeSearch({ reachNode, store }, plan.search, node, signal),
  );
  const started = await Promise.all(nodes.map((node) => node.start()));
  const refusing = nodes.filter(({ answer }) => answer.refusal !== undefined);
  const isSearching = nodes.some(
    ({ answer }) => (answer.names?.length ?? 0) > 0 && answer.tasks.size > 0,
  );
  for (const { answer } of refusing) {
    // One lying node must not end the search of the others.
    if (!isSearching) refuse("", answer.refusal ?? "");
    answer.remark("missing", `it refuses the search: ${answer.refusal}`);
  }
  // What was logged before the setting went off can still be read.
  if (plan.isOff && nodes.every(({ answer }) => answer.tasks.size === 0))
    refuse("", LOG_IS_OFF, "FAILED_PRECONDITION");
  const unknown = plan.goneNames.find((name) =>
    nodes.every(({ answer }) => answer.names?.includes(name) !== true),
  );
  if (unknown !== undefined) {
    const gaps = nodes.flatMap(remarksOf).filter(({ kind }) => kind === "missing");
    const but = gaps.slice(0, 3).map(({ text }) => `; ${text}`);
    const text = `there is no service or stack ${plainLine(unknown, 100)}, and no log of one was found`;
    refuse("", text + but.join(""), gaps.length > 0 ? "UNAVAILABLE" : "NOT_FOUND");
  }
  const entries = entriesOf(store, nodes, started, now, plan.isOff ? [OFF_REMARK] : []);
  return { kind: "stream", contentType: "application/x-ndjson", chunks: encoded(entries) };
}

async function* entriesOf(
  store: Store,
  nodes: readonly NodeSearch[],
  started: readonly (AsyncIterable<readonly FoundLine[]> | undefined)[],
  nowMs: Instant,
  remarks: readonly LogRemark[],
): AsyncGenerator<readonly LogEntry[]> {
  const told = new Set<string>();
  const fresh: LogEntry[] = [];
  /** Describes each task before its first line. */
  async function* introduced(
    { node, answer }: NodeSearch,
    batches: AsyncIterable<readonly FoundLine[]>,
  ): AsyncGenerator<readonly FoundLine[]> {
    for await (const lines of batches) {
      for (const { task: id } of lines) {
        const task = told.has(id) ? undefined : answer.tasks.get(id);
        if (task === undefined) continue;
        told.add(id);
        const isRemoved = store.view((tx) => tx.get("task", id as TaskId)) === undefined;
        fresh.push({ kind: "task", ...task, node: node.id, host: hostnameOf(node), isRemoved });
      }
      yield lines;
    }
  }
  yield [{ kind: "start", nowMs }];
  const logs = nodes.flatMap((node, at) =>
    started[at] ? { from: "", batches: introduced(node, started[at]) } : [],
  );
  for await (const lines of mergeLogs(logs)) yield [...fresh.splice(0), ...lines];
  yield [...nodes.flatMap(remarksOf), ...remarks, { kind: "end" }];
}

async function* encoded(batches: AsyncIterable<readonly LogEntry[]>): AsyncGenerator<Uint8Array> {
  for await (const entries of batches) yield Buffer.from(encodeEntries(entries));
}

function remarksOf({ node, answer }: NodeSearch): readonly LogRemark[] {
  const host = hostnameOf(node);
  return answer.remarks.map(({ kind, text }) => ({ kind, text: `node ${host}: ${text}` }));
}
