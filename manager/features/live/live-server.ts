/** Serves the live state over HTTP, in a thread of its own. */

import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { finished } from "node:stream/promises";
import { gzipSync } from "node:zlib";
import type { LiveRoutes } from "../../../shared/contract/live.ts";
import type { AnswerOf, ParameterOf } from "../../../shared/contract/lookup.ts";
import {
  type ApiCaller,
  CALLER_HEADER,
  parseApiCaller,
} from "../../../shared/domain/api/api-caller.ts";
import { splitTarget } from "../../../shared/domain/api/docker-api.ts";
import { noRoute } from "../../../shared/domain/api/refusals.ts";
import type { RouteFacts } from "../../../shared/domain/routes/route-facts.ts";
import type { ChartRange } from "../../../shared/features/live/usage-lines.ts";
import type { QueryReader } from "../../../shared/node/docker-query.ts";
import { createServer } from "../../../shared/node/owned/http.ts";
import type { PageFiles } from "../../../shared/node/page-server/page-files.ts";
import type { Slots } from "../../../shared/node/slots.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { refuse } from "../../../shared/util/document.ts";
import { ClusterError, refusalOf } from "../../../shared/util/errors.ts";
import { DAY_MS, HOUR_MS } from "../../../shared/util/time-units.ts";
import { OwnLines } from "../access/reads/own-lines.ts";
import type { LiveLoop } from "./live-loop.ts";
import type { ChartOf } from "./usage-loop.ts";

const PAGE = "/skep/v1/page/";

export interface LivePorts {
  /** For answers about the past. */
  readonly slots: Slots;
  readonly loop: LiveLoop;
  readonly pageFiles: PageFiles;
}

const MAX_BUCKETS = 2_000;
const MAX_POINTS = 500;
const MAX_WAIT_MS = 20_000;
const MAX_READ_MS = 60_000;
/** The state of a large cluster takes megabytes. */
const COMPRESSED_BYTES = 64 << 10;

interface Asked {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly caller: ApiCaller;
  readonly ports: LivePorts;
}

interface LiveRequest<Name extends keyof LiveRoutes> extends Asked {
  readonly query: QueryReader<ParameterOf<Name>>;
  /** Never set: it tells `sendJson` the type of the answer. */
  readonly takes?: (answer: AnswerOf<Name>) => void;
}

type LiveRoute<Name = keyof LiveRoutes> = Name extends `GET ${infer Path}`
  ? RouteFacts & {
      readonly method: "GET";
      readonly path: Path;
      readonly handler: (request: LiveRequest<Name & keyof LiveRoutes>) => void | Promise<void>;
    }
  : never;

const STATE_ROUTES: readonly LiveRoute[] = [
  {
    method: "GET",
    path: "/skep/v1/live",
    access: "read",
    handler: streamLive,
    page: true,
    about: "Streams the cluster's live state and its changes, one JSON object a line.",
  },
  {
    method: "GET",
    path: "/skep/v1/live/at",
    access: "read",
    handler: sendPast,
    page: true,
    about: "Returns the live state as it was at a past time.",
  },
  {
    method: "GET",
    path: "/skep/v1/live/timeline",
    access: "read",
    handler: sendTimeline,
    page: true,
    about: "Lists the deploys, failures and elections in a range of time.",
  },
  {
    method: "GET",
    path: "/skep/v1/live/usage",
    access: "read",
    handler: sendUsage,
    page: true,
    about: "Returns a chart of the usage of the cluster, of nodes, of services or of tasks.",
  },
  {
    method: "GET",
    path: "/skep/v1/live/activity",
    access: "read",
    handler: sendActivity,
    page: true,
    about:
      "Returns a chart of the requests, errors and replicas of the service with the id `service`.",
  },
];

export const LIVE_ROUTES: readonly RouteFacts[] = [
  ...STATE_ROUTES,
  {
    method: "GET",
    path: `${PAGE}:file`,
    access: "read",
    about: "Returns one of the web page's files.",
  },
];

export function createLiveServer(ports: LivePorts): Server {
  return createServer((request, response) => {
    answer(request, response, ports).catch((error: unknown) => {
      if (response.headersSent) {
        response.destroy();
        return;
      }
      const { status, ...document } = refusalOf(error);
      const text = `${JSON.stringify(document)}\n`;
      response.writeHead(status, { "Content-Type": "application/json" }).end(text);
    });
  });
}

async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  ports: LivePorts,
): Promise<void> {
  const { path, query } = splitTarget(request.url ?? "/");
  if (path.startsWith(PAGE)) {
    request.resume();
    return ports.pageFiles.send(path.slice(PAGE.length), request, response);
  }
  const handler = STATE_ROUTES.find((route) => route.path === path)?.handler;
  const isRead = request.method === "GET" || request.method === "HEAD";
  if (handler === undefined || !isRead) throw noRoute();
  request.resume();
  const caller = parseApiCaller(String(request.headers[CALLER_HEADER] ?? ""));
  // Refuses an unknown login before it waits for a turn.
  ports.loop.limitsOf(caller);
  const asked = { request, response, query: new URLSearchParams(query), caller, ports };
  if (handler === streamLive) return handler(asked);
  await inTurn(ports.slots, response, () => handler(asked));
}

/** Answers about the past take much memory. */
async function inTurn(
  slots: Slots,
  response: ServerResponse,
  answerIt: () => void | Promise<void>,
): Promise<void> {
  const waiting = new AbortController();
  const message = "too many history queries: try again later";
  const giveUp = (): void => waiting.abort(new ClusterError("UNAVAILABLE", message));
  const timer = setTimeout(giveUp, MAX_WAIT_MS);
  response.once("close", giveUp);
  try {
    await slots.run(waiting.signal, async () => {
      clearTimeout(timer);
      await answerIt();
    });
    // Without a slot, so that slow readers delay no others. After MAX_READ_MS they are cut off.
    await finished(response, { signal: AbortSignal.timeout(MAX_READ_MS) });
  } finally {
    clearTimeout(timer);
  }
}

function streamLive({
  request,
  response,
  query,
  caller,
  ports: { loop },
}: LiveRequest<"GET /skep/v1/live">): void {
  const since = query.has("since") ? numberIn(query, "since") : undefined;
  const after = since !== undefined && loop.mayResume(caller, since) ? since : undefined;
  if (loop.stream.isFull) {
    throw new ClusterError("UNAVAILABLE", "too many readers of the live state: try again later");
  }
  response.writeHead(200, { "Content-Type": "application/x-ndjson", "Cache-Control": "no-store" });
  if (request.method === "HEAD") response.end();
  else loop.stream.add(response, after, () => loop.limitsOf(caller));
}

async function sendPast(asked: LiveRequest<"GET /skep/v1/live/at">): Promise<void> {
  const { query, ports } = asked;
  const { loop } = ports;
  const time = numberIn(query, "time");
  const line = await loop.at(time);
  if (line === undefined) {
    const { recordedFromMs } = loop.timeline(time, time + 1, 1);
    const begin = new Date(recordedFromMs).toISOString();
    const message = `time: ${time}: this manager has no record of that time. Its history begins at ${recordedFromMs} (${begin})`;
    throw new ClusterError("OUT_OF_RANGE", message);
  }
  const rights = loop.limitsOf(asked.caller);
  sendJson(asked, rights === undefined ? line : new OwnLines(rights).of(line));
}

function sendTimeline(asked: LiveRequest<"GET /skep/v1/live/timeline">): void {
  const { query, ports } = asked;
  const { from, to } = rangeIn(query, DAY_MS);
  const buckets = numberIn(query, "buckets", 100);
  if (buckets < 1 || buckets > MAX_BUCKETS) {
    refuse("buckets", `${buckets}: expected 1 to ${MAX_BUCKETS}`);
  }
  sendJson(asked, ports.loop.timeline(from, to, buckets, ports.loop.limitsOf(asked.caller)));
}

async function sendUsage(asked: LiveRequest<"GET /skep/v1/live/usage">): Promise<void> {
  const { query, ports } = asked;
  sendJson(
    asked,
    await ports.loop.usage.chart(chartOf(query, servicesFor(asked)), chartRangeIn(query)),
  );
}

async function sendActivity(asked: LiveRequest<"GET /skep/v1/live/activity">): Promise<void> {
  const { query, ports } = asked;
  const id = query.get("service") ?? refuse("service", "missing: expected the id of a service");
  const own = ownId(id, servicesFor(asked));
  sendJson(asked, await ports.loop.usage.activity(own, chartRangeIn(query)));
}

/** Undefined for a reader that sees everything. */
function servicesFor({ caller, ports: { loop } }: Asked): ReadonlySet<string> | undefined {
  const rights = loop.limitsOf(caller);
  return rights === undefined || rights.seesAll ? undefined : loop.servicesOf(rights);
}

/** Another stack's service gets the answer of one that never was. An empty id would mean all. */
function ownId(id: string, only: ReadonlySet<string> | undefined): string {
  return id !== "" && (only === undefined || only.has(id)) ? id : "-";
}

function chartRangeIn(query: QueryReader<"from" | "to" | "points">): ChartRange {
  const { from: fromMs, to: toMs } = rangeIn(query, HOUR_MS);
  const points = numberIn(query, "points", 100);
  if (points < 1 || points > MAX_POINTS) refuse("points", `${points}: expected 1 to ${MAX_POINTS}`);
  return { fromMs, toMs, points };
}

function chartOf(
  query: QueryReader<"by" | "node" | "service" | "tasks">,
  only: ReadonlySet<string> | undefined,
): ChartOf {
  const by = query.get("by");
  if (by === "node") return { kind: "nodes" };
  if (by === "service") return { kind: "services", only };
  if (by !== null) refuse("by", `${by}: expected node or service`);
  for (const kind of ["node", "service", "tasks"] as const) {
    const id = query.get(kind);
    if (id !== null) return { kind, id: kind === "node" ? id : ownId(id, only) };
  }
  return { kind: "cluster" };
}

function rangeIn(
  query: QueryReader<"from" | "to">,
  usualMs: number,
): { readonly from: Instant; readonly to: Instant } {
  const to = numberIn(query, "to", Date.now());
  const from = numberIn(query, "from", Math.max(0, to - usualMs));
  if (from >= to) refuse("from", `${from}: expected a time before ${to}`);
  return { from, to };
}

function sendJson<Answer>(
  { request, response }: Asked & { readonly takes?: (answer: Answer) => void },
  value: NoInfer<Answer>,
): void {
  const plain = Buffer.from(`${JSON.stringify(value)}\n`);
  const accepted = String(request.headers["accept-encoding"] ?? "");
  const isCompressed = plain.length > COMPRESSED_BYTES && /\bgzip\b(?!;q=0)/.test(accepted);
  // In this thread, because Raft may need libuv's for its disk.
  const bytes = isCompressed ? gzipSync(plain, { level: 1 }) : plain;
  response.writeHead(200, {
    "Content-Type": "application/json",
    "Content-Length": bytes.length,
    "Cache-Control": "no-store",
    ...(isCompressed && { "Content-Encoding": "gzip" }),
  });
  response.end(request.method === "HEAD" ? undefined : bytes);
}

/** Required without `usual`. */
function numberIn<Name extends string>(
  query: QueryReader<NoInfer<Name>>,
  name: Name,
  usual?: number,
): number {
  const text = query.get(name);
  if (text === null && usual !== undefined) return usual;
  const value = Number(text);
  if (text !== null && /^\d+$/.test(text) && Number.isSafeInteger(value)) return value;
  return refuse(name, `${text ?? "missing"}: expected a whole number`);
}
