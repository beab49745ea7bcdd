/** /_ping, /version, health and usage. */

import {
  formatApiVersion,
  MAX_API_VERSION,
  MIN_API_VERSION,
} from "../../shared/domain/api/docker-api.ts";
import type { UsageHistory } from "../../shared/domain/api/usage-report.ts";
import { instantOf } from "../../shared/node/docker-query.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import { HOUR_MS } from "../../shared/util/time-units.ts";
import { type Handler, type HandlerOf, json, type Route, read, write } from "../api/route.ts";
import { TOP_KINDS, topOf } from "../telemetry/top.ts";

const READY_WITHIN_MS = 2_000;

const ping: Handler = async () => ({ kind: "text", status: 200, text: "OK" });

const version: Handler = async () =>
  json({
    Platform: { Name: "Skep" },
    ApiVersion: formatApiVersion(MAX_API_VERSION),
    MinAPIVersion: formatApiVersion(MIN_API_VERSION),
    Os: "linux",
  });

const healthz: Handler = async () => ({ kind: "text", status: 200, text: "ok" });

/** There is a quorum, and all writes until now are applied here. */
const readyz: Handler = async (request, ports) => {
  const signal = withTimeout(request.signal, READY_WITHIN_MS);
  try {
    await ports.consensus.readBarrier(signal);
  } catch (error) {
    throw new ClusterError("UNAVAILABLE", `not ready: ${messageOf(error)}`, { cause: error });
  }
  return { kind: "text", status: 200, text: "ok" };
};

const usage: HandlerOf<"GET /skep/v1/usage"> = async (request, ports) => {
  const untilMs = instantOf(request.query, "until") ?? request.now;
  const sinceMs = instantOf(request.query, "since") ?? untilMs - HOUR_MS;
  const taskIds = request.query.getAll("task").slice(0, 10_000);
  const bytes = await write(ports.control.usage({ sinceMs, untilMs, taskIds }, request.signal));
  return json(JSON.parse(new TextDecoder().decode(bytes)));
};

/** Tasks report every ten seconds. */
const TOP_WINDOW_MS = 60_000;

const top: HandlerOf<"GET /skep/v1/top"> = async (request, ports) => {
  const wanted = request.query.get("by") ?? "service";
  const by = TOP_KINDS.find((kind) => kind === wanted);
  if (by === undefined) {
    const expected = TOP_KINDS.join(", ");
    throw new ClusterError("INVALID_ARGUMENT", `by: "${wanted}": expected one of ${expected}`);
  }
  const range = { sinceMs: request.now - TOP_WINDOW_MS, untilMs: request.now, taskIds: [] };
  const bytes = await write(ports.control.usage(range, request.signal));
  const history = JSON.parse(new TextDecoder().decode(bytes)) as UsageHistory;
  return read(ports, request.signal, (tx) => json(topOf(tx, history, by)));
};

const metrics: Handler = async (_request, ports) => {
  if (ports.metrics === undefined) throw new ClusterError("NOT_FOUND", "no metrics are kept");
  return { kind: "text", status: 200, text: await ports.metrics() };
};

export const SYSTEM_ROUTES: readonly Route[] = [
  { method: "GET", path: "/_ping", access: "read", handler: ping },
  { method: "GET", path: "/version", access: "read", handler: version },
  { method: "GET", path: "/healthz", access: "admin", handler: healthz },
  { method: "GET", path: "/readyz", access: "admin", handler: readyz },
  { method: "GET", path: "/metrics", access: "admin", handler: metrics },
  {
    method: "GET",
    path: "/skep/v1/usage",
    access: "read",
    handler: usage,
    page: true,
    about: "Returns samples of usage, by default those of the last hour.",
  },
  {
    method: "GET",
    path: "/skep/v1/top",
    access: "read",
    handler: top,
    page: true,
    about: "Shows the current usage by service, node or task (`skep top`).",
  },
];
