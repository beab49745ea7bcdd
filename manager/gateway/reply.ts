/** What the gateway's two servers do alike with a request and its answer. */

import { createHash } from "node:crypto";
import {
  formatApiVersion,
  MAX_API_VERSION,
  requireJson,
} from "../../shared/domain/api/docker-api.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { MANAGERS_HEADER } from "../../shared/features/access/api.ts";
import { ClusterError, refusalOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { RouterPorts } from "../api/ports.ts";
import { isFault } from "../api/refusal.ts";
import type { ApiAnswer, ApiRequest } from "../api/route.ts";
import { theCluster } from "../store/the-cluster.ts";

/** One error ends all requests, because a stack trace for each costs more than its routing. */
export const DISCONNECTED: ClusterError = new ClusterError("CANCELLED", "the client disconnected");

const API_VERSION = formatApiVersion(MAX_API_VERSION);

type WholeAnswer = Exclude<ApiAnswer, { readonly kind: "list" | "stream" }>;
type ReplyHeaders = Record<string, string | number>;

export interface Reply {
  readonly status: number;
  readonly headers: ReplyHeaders;
  readonly text: string;
}

export function headerIn(
  headers: Readonly<Record<string, string | number | readonly string[] | undefined>>,
): ApiRequest["header"] {
  return (name) => {
    const value = headers[name];
    return typeof value === "object" ? value[0] : value?.toString();
  };
}

export function requireJsonIn(body: Uint8Array, header: ApiRequest["header"]): void {
  if (body.length > 0) requireJson(header("content-type"));
}

/** Logs an error that is the manager's fault. */
export function refusalFor(error: unknown, url: string, logger: Logger): WholeAnswer {
  const refusal = refusalOf(error);
  const { status, ...value } = refusal;
  if (isFault(refusal)) logger.error({ error: value.message, url }, "a request failed");
  return { kind: "json", status, value };
}

export function replyHeaders(contentType?: string): ReplyHeaders {
  const headers: ReplyHeaders = {
    "Api-Version": API_VERSION,
    Server: `Skep/${SKEP_VERSION} (linux)`,
    Ostype: "linux",
    "Docker-Experimental": "false",
  };
  if (contentType !== undefined) headers["Content-Type"] = contentType;
  return headers;
}

export function replyOf(answer: WholeAnswer): Reply {
  const { kind, status } = answer;
  if (kind === "empty") return { status, headers: replyHeaders(), text: "" };
  const text = kind === "text" ? answer.text : `${JSON.stringify(answer.value)}\n`;
  const headers = replyHeaders(kind === "text" ? "text/plain; charset=utf-8" : "application/json");
  headers["Content-Length"] = Buffer.byteLength(text);
  return { status, headers, text };
}

/** Returns `MANAGERS_HEADER` if the request has that header. */
export function managersHeader(asked: object, { store }: RouterPorts): Record<string, string> {
  if (!(MANAGERS_HEADER in asked)) return {};
  const managers = store.view((tx) => tx.by("node", "role", "manager"));
  const port = JSON.stringify(store.view(theCluster)?.accessPort);
  // A manager that comes back, or is upgraded, reports its addresses again.
  const facts = managers.map(({ id, status, description }) =>
    [id, status.state, status.addr, description?.skepVersion].join(),
  );
  const hash = createHash("sha256").update([port, ...facts.sort()].join());
  return { [MANAGERS_HEADER]: hash.digest("hex") };
}
