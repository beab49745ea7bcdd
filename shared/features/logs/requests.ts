/**
 * The lines of the edges' access logs. A search reads them like the logs of tasks: each `LogTask`
 * then stands for one site's requests at one edge, during an hour at most.
 */
import { type RequestFilter, SHORT_ID_LENGTH } from "./search.ts";

/** A manager serves GET to clients. A node serves POST to managers. */
export const REQUEST_LOGS_PATH = "/skep/v1/http/logs";

/** Stands for the service of requests that no site's route matches. No service can have this name or id. */
export const NO_SITE = "_edge";

export interface LoggedRequest {
  /** -1 if the connection ended before an answer. */
  readonly status: number;
  readonly ms: number;
  readonly bytes: number;
  readonly client: string;
  /** Undefined if the edge has answered itself. */
  readonly task: string | undefined;
  readonly method: string;
  readonly host: string;
  readonly path: string;
}

export const STATUS: RegExp = /^[1-5](?:\d\d|\dx|xx)$/;
const LINE = /^(-?\d+) (-?\d+)ms (\d+)B (\S+) (\S+) (\S*) (\S*) (.*)$/;

/** The visitor's text comes last, so that it can't pose as another field. */
export function formatRequest(request: LoggedRequest): string {
  const { status, ms, bytes, client, method, host, path } = request;
  const task = request.task?.slice(0, SHORT_ID_LENGTH) ?? "-";
  const word = (text: string): string => text.replace(/\s/g, "_");
  return `${status} ${ms}ms ${bytes}B ${client} ${task} ${word(method)} ${word(host)} ${path}`;
}

export function parseRequest(text: string): LoggedRequest | undefined {
  const match = LINE.exec(text);
  if (match === null) return undefined;
  const [, status, ms, bytes, client = "", task, method = "", host = "", path = ""] = match;
  return {
    status: Number(status),
    ms: Number(ms),
    bytes: Number(bytes),
    client,
    task: task === "-" ? undefined : task,
    method,
    host,
    path,
  };
}

export function admitsRequest({ statuses, slowerMs }: RequestFilter, text: string): boolean {
  const ms = Number.parseInt(text.slice(text.indexOf(" ") + 1), 10);
  if (slowerMs > 0 && !(ms > slowerMs)) return false;
  return statuses.length === 0 || statuses.some((one) => text.startsWith(one.replaceAll("x", "")));
}
