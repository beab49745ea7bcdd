/** Docker API rules that skepd's proxy, the manager's gateway and the CLI share. */

import { parseReason } from "../../util/error-reason.ts";
import { ClusterError, type Refusal } from "../../util/errors.ts";
import { jsonIn } from "../../util/json.ts";
import { reasonInText } from "./docker-refusals.ts";
import { withoutRpcPrefix } from "./rpc-prefix.ts";

export interface ApiVersion {
  readonly major: number;
  readonly minor: number;
}

/** The newest version of the swarm routes. The proxy lowers it for an older engine. */
export const MAX_API_VERSION: ApiVersion = { major: 1, minor: 55 };
export const MIN_API_VERSION: ApiVersion = { major: 1, minor: 24 };

/** From skepd's proxy to the gateway: who asks. Replaces what the client sent. */
export const CLIENT_HEADER = "skep-client";
/** From a CLI over ssh: the name of its user on that computer. Nothing proves it. */
export const USER_HEADER = "skep-user";
/** Marks skepd's own calls to its manager below `/agent`, which the proxy passes on for nobody. */
export const AGENT_HEADER = "skep-agent";
/** With this header, `GET /distribution/NAME/json` packs and copies no image. */
export const ONLY_ASKS_HEADER = "skep-only-asks";
/** A parameter of a service's create and update: whether skepd pins the image, always or never. */
export const RESOLVE_IMAGE = "resolveImage";

/** What the body of an error says, also when a proxy wrote it that does not know the API. */
export function refusalIn(body: string, status: number): Refusal {
  const sent: { readonly message?: unknown; readonly reason?: unknown } = Object(jsonIn(body));
  const message = typeof sent.message === "string" ? sent.message : body.trim() || `HTTP ${status}`;
  const reason = parseReason(sent.reason) ?? reasonInText(withoutRpcPrefix(message).trimEnd());
  return { status, message, reason };
}

export function formatApiVersion(version: ApiVersion): string {
  return `${version.major}.${version.minor}`;
}

export function parseApiVersion(text: string): ApiVersion | undefined {
  const match = /^(\d{1,4})\.(\d{1,4})$/.exec(text);
  if (match === null) return undefined;
  return { major: Number(match[1]), minor: Number(match[2]) };
}

/** Negative when `a` is older. */
export function compareApiVersions(a: ApiVersion, b: ApiVersion): number {
  return a.major === b.major ? a.minor - b.minor : a.major - b.major;
}

export function isBefore(version: ApiVersion, text: string): boolean {
  const other = parseApiVersion(text);
  return other !== undefined && compareApiVersions(version, other) < 0;
}

export interface VersionedPath {
  /** Undefined means the newest. */
  readonly version: ApiVersion | undefined;
  /** Percent-encoded, without the query. */
  readonly path: string;
  /** Empty, or with its question mark. */
  readonly query: string;
}

/**
 * A first segment like `/v1…` must be a valid version; a typo would otherwise look like an unknown
 * page.
 */
export function splitTarget(target: string): VersionedPath {
  const mark = target.indexOf("?");
  const whole = mark < 0 ? target : target.slice(0, mark);
  const query = mark < 0 ? "" : target.slice(mark);
  if (!whole.startsWith("/")) {
    throw new ClusterError("INVALID_ARGUMENT", `path: ${whole}: expected a leading slash`);
  }
  const prefix = /^\/v([0-9][^/]*)(?=\/|$)/.exec(whole);
  if (prefix === null) return { version: undefined, path: whole, query };
  const version = parseApiVersion(prefix[1] ?? "");
  if (version === undefined) {
    throw new ClusterError(
      "INVALID_ARGUMENT",
      `API version: ${prefix[1]}: expected MAJOR.MINOR, such as ${formatApiVersion(MAX_API_VERSION)}`,
    );
  }
  const path = whole.slice(prefix[0].length);
  return { version, path: path === "" ? "/" : path, query };
}

/** Some clients look for Docker's "too new" to lower their version. */
export function requireSupported(version: ApiVersion): void {
  if (compareApiVersions(version, MIN_API_VERSION) < 0) {
    throw new ClusterError(
      "INVALID_ARGUMENT",
      `client version ${formatApiVersion(version)} is too old. Minimum supported API version is ` +
        `${formatApiVersion(MIN_API_VERSION)}, please upgrade your client to a newer version`,
    );
  }
  if (compareApiVersions(version, MAX_API_VERSION) > 0) {
    throw new ClusterError(
      "INVALID_ARGUMENT",
      `client version ${formatApiVersion(version)} is too new. Maximum supported API version is ` +
        formatApiVersion(MAX_API_VERSION),
    );
  }
}

export function requireJson(contentType: string | undefined): void {
  const given = (contentType ?? "").slice(0, 80);
  const type = given.split(";")[0]?.trim().toLowerCase() ?? "";
  if (type === "application/json") return;
  throw new ClusterError(
    "INVALID_ARGUMENT",
    type === ""
      ? `malformed Content-Type header (${given}): mime: no media type`
      : `unsupported Content-Type header (${given}): must be 'application/json'`,
  );
}

/** The manager's route that connects skepd to a task's node. */
export const TASK_STREAM_PATH = "/skep/v1/task-stream";
/** In the 101 of that route: the stream comes over the IPC channel, and not on this connection. */
export const HANDED_OVER_HEADER = "skep-handed-over";
/** In that 101: this connection carries the frames of a `DirectStream`, which tell an end from a cut. */
export const FRAMED_HEADER = "skep-framed";

/** Whether the swarm makes the network of this document, not an engine. */
export function isSwarmNetwork(document: unknown): boolean {
  if (typeof document !== "object" || document === null) return false;
  const { Driver: driver, Scope: scope, Ingress: ingress } = document as Record<string, unknown>;
  return driver === "overlay" || scope === "swarm" || scope === "global" || ingress === true;
}

/** With this value of `details`, a service's or a task's log has only the ids as its details. */
export const ONLY_ID_DETAILS = "ids";
