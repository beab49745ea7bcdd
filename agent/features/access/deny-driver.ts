/** Refuses a request that never reaches the manager, and has the audit record that. */
import { refuse } from "../../../shared/util/document.ts";
import type { ErrorCode } from "../../../shared/util/errors.ts";
import { auditNote } from "../../engine-proxy/adapters/audit-notes.ts";
import type { ProxyParts } from "../../engine-proxy/adapters/exchange.ts";

export function deny(
  parts: ProxyParts,
  action: string,
  refusal: string,
  code: ErrorCode = "PERMISSION_DENIED",
): never {
  auditNote(parts, { Action: action, Refusal: refusal });
  return refuse(action, refusal, code);
}
