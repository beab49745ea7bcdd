/** Asks this node's manager, and passes its refusals on with their status. */
import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { ClusterError, type ErrorCode } from "../../../shared/util/errors.ts";
import { messageIn } from "../../http/upstream-driver.ts";
import type { ProxyParts } from "./exchange.ts";

interface Question {
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Makes it a POST. */
  readonly document?: object;
  readonly signal: AbortSignal;
  readonly timeoutMs?: number;
}

const TIMEOUT_MS = 30_000;
const CODES: ReadonlyMap<number, ErrorCode> = new Map([
  [400, "INVALID_ARGUMENT"],
  [401, "UNAUTHENTICATED"],
  [403, "PERMISSION_DENIED"],
  [404, "NOT_FOUND"],
]);

export async function callManager<Answer>(
  { manager }: ProxyParts,
  { path, headers, document, signal, timeoutMs = TIMEOUT_MS }: Question,
): Promise<Answer> {
  const body = document && jsonBytes(document);
  const ofBody = body && { "content-type": "application/json", "content-length": body.length };
  const answer = await manager().json({
    method: body === undefined ? "GET" : "POST",
    target: path,
    headers: { ...headers, ...ofBody },
    ...(body && { body }),
    signal: withTimeout(signal, timeoutMs),
  });
  const { status, value } = answer;
  if (status >= 300) throw new ClusterError(CODES.get(status) ?? "UNAVAILABLE", messageIn(answer));
  return value as Answer;
}
