/** Says what a request has asked for, in the words that its write would have been recorded in. */
import { splitTarget } from "../../../shared/domain/api/docker-api.ts";
import type { RouteFacts } from "../../../shared/domain/routes/route-facts.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { AuditNote } from "../../api/ports.ts";
import type { ApiRequest } from "../../api/route.ts";
import type { ReadTx } from "../../store/types.ts";

const KINDS = ["service", "secret", "config", "network", "node", "stack"] as const;
const ON_OBJECT = /^(?:\/skep\/v1)?\/(\w+)s\/:id(?:\/([^/]+))?$/;

/** @param owners those whose teams may read the record, with "" if only admins may */
export function nameRequest(
  tx: ReadTx,
  { method, path }: Pick<RouteFacts, "method" | "path">,
  { url, params }: Pick<ApiRequest, "url" | "params">,
  owners: readonly string[],
): Pick<AuditNote, "action" | "subject"> {
  const [, noun, step = "remove"] = ON_OBJECT.exec(path) ?? [];
  const kind = KINDS.find((one) => one === noun);
  const { id = "", action = step } = params;
  if (kind === undefined) return { action: method, subject: splitTarget(url).path };
  const subject = nameOf(tx, kind, id, owners) ?? id;
  return { action: `${method === "GET" ? "read" : action} ${kind}`, subject };
}

function nameOf(
  tx: ReadTx,
  kind: (typeof KINDS)[number],
  id: string,
  owners: readonly string[],
): string | undefined {
  if (kind === "stack") return id;
  if (kind === "node") return tx.get("node", id as NodeId)?.description?.hostname;
  const found = tx.get(kind, id as never);
  // A team must not learn the name behind another stack's id.
  return owners.includes("") || owners.includes(found?.owner ?? "") ? found?.spec.Name : undefined;
}
