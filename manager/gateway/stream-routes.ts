/** Streams logs and events. */
import { isBefore, ONLY_ID_DETAILS } from "../../shared/domain/api/docker-api.ts";
import { eventFormatOf } from "../../shared/domain/api/event-stream.ts";
import { encodeLine, encodeWarning, type LineFormat } from "../../shared/node/docker-frames.ts";
import {
  booleanOf,
  filtersOf,
  instantOf,
  type LogRequest,
  logRequestOf,
} from "../../shared/node/docker-query.ts";
import type { LogLine } from "../api/log-types.ts";
import { lookUp, lookUpTask } from "../api/lookup.ts";
import type { GatewayPorts, LogSelector } from "../api/ports.ts";
import {
  type ApiAnswer,
  type ApiRequest,
  type Handler,
  idOf,
  type Route,
  read,
} from "../api/route.ts";
import { encodeEvent, eventMatches } from "./event-filter.ts";
import { specOf } from "./render-task.ts";

function streamLogs(
  request: ApiRequest<string>,
  ports: GatewayPorts,
  source: { readonly selector: LogSelector; readonly tty: boolean },
  options: LogRequest,
): ApiAnswer {
  const format: LineFormat = {
    multiplexed: !source.tty,
    timestamps: booleanOf(request.query, "timestamps"),
  };
  const details = detailsFor(request);
  const told = format.multiplexed && !isBefore(request.version, "1.42");
  return {
    kind: "stream",
    contentType: `application/vnd.docker.${told ? "multiplexed" : "raw"}-stream`,
    chunks: logChunks(ports, source.selector, options, { ...format, details }, request.signal),
  };
}

async function* logChunks(
  ports: GatewayPorts,
  selector: LogSelector,
  options: LogRequest,
  format: LineFormat & { readonly details: (line: LogLine) => string },
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const warnings: string[] = [];
  for await (const batch of ports.logs.read(selector, options, signal)) {
    if (batch.lines.length > 0) {
      const encode = (line: LogLine): Uint8Array => encodeLine(line, format, format.details(line));
      yield Buffer.concat(batch.lines.map(encode));
    }
    if (batch.warning !== undefined && batch.warning !== "") warnings.push(batch.warning);
  }
  if (warnings.length > 0) yield encodeWarning(warnings.join("; "), format);
}

function detailsFor({ query }: ApiRequest<string>): (line: LogLine) => string {
  if (query.get("details") === ONLY_ID_DETAILS) return (line) => detailsOf(line, undefined);
  return booleanOf(query, "details") ? (line) => detailsOf(line, line.attributes) : () => "";
}

/** The CLI needs these for service logs. */
function detailsOf({ nodeId, serviceId, taskId }: LogLine, attributes: string | undefined): string {
  return [
    ...(attributes === undefined ? [] : [attributes]),
    `com.docker.swarm.node.id=${encodeURIComponent(nodeId)}`,
    `com.docker.swarm.service.id=${encodeURIComponent(serviceId)}`,
    `com.docker.swarm.task.id=${encodeURIComponent(taskId)}`,
  ].join(",");
}

const serviceLogs: Handler = async (request, ports) => {
  const options = logRequestOf(request.query);
  const source = await read(ports, request.signal, (tx) => {
    const service = lookUp(tx, "service", idOf(request));
    return {
      selector: { serviceIds: [service.id as string], taskIds: [] },
      tty: service.spec.TaskTemplate?.ContainerSpec?.TTY ?? false,
    };
  });
  return streamLogs(request, ports, source, options);
};

const taskLogs: Handler = async (request, ports) => {
  const options = logRequestOf(request.query);
  const source = await read(ports, request.signal, (tx) => {
    const task = lookUpTask(tx, idOf(request));
    return {
      selector: { serviceIds: [], taskIds: [task.id as string] },
      tty: specOf(tx, task).ContainerSpec?.TTY ?? false,
    };
  });
  return streamLogs(request, ports, source, options);
};

const events: Handler = async (request, ports) => {
  const filters = filtersOf(request.query, undefined);
  const range = {
    sinceMs: instantOf(request.query, "since"),
    untilMs: instantOf(request.query, "until"),
  };
  const found = ports.events.events(range, request.signal);
  const { contentType, prefix } = eventFormatOf(request.version, request.header("accept"));
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for await (const event of found) {
      if (eventMatches(filters, event)) yield encodeEvent(event, prefix);
    }
  }
  return { kind: "stream", contentType, chunks: chunks() };
};

export const STREAM_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/services/:id/logs",
    access: "read",
    handler: serviceLogs,
    page: true,
    plan: true,
  },
  {
    method: "GET",
    path: "/tasks/:id/logs",
    access: "read",
    handler: taskLogs,
    page: true,
    plan: true,
  },
  { method: "GET", path: "/events", access: "read", handler: events },
];
