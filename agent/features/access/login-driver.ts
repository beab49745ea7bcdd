/** Looks a login up in this node's manager, for each request, and gives it the API of its role. */
import {
  type ApiCaller,
  AS_SKEPD,
  CALLER_HEADER,
  parseApiCaller,
} from "../../../shared/domain/api/api-caller.ts";
import { type CheckedLogin, LOGINS_PATH, waitsText } from "../../../shared/features/access/api.ts";
import { TOKEN_RIGHTS } from "../../../shared/features/access/ui-tokens.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { Api, ChooseApi, ProxyParts } from "../../engine-proxy/adapters/exchange.ts";
import { callManager } from "../../engine-proxy/adapters/manager-call.ts";
import { limitedApi } from "./limited-api-server.ts";

/** The manager answers within a second, also without a quorum. */
const LOOKUP_TIMEOUT_MS = 5_000;

/** Resolves with undefined if the login was removed. */
export async function lookUpLogin(
  parts: ProxyParts,
  accessId: string,
): Promise<CheckedLogin | undefined> {
  try {
    const login = await callManager<CheckedLogin>(parts, {
      path: `${LOGINS_PATH}/${encodeURIComponent(accessId)}`,
      headers: AS_SKEPD,
      signal: parts.closed,
      timeoutMs: LOOKUP_TIMEOUT_MS,
    });
    // The route also takes names.
    return login.ID === accessId ? login : undefined;
  } catch (error) {
    if (error instanceof ClusterError && error.code === "NOT_FOUND") return undefined;
    throw error;
  }
}

/** Every request to the manager then names the login, whatever headers the client has sent. */
export function apiOf(whole: Api, login: CheckedLogin, from: string): Api {
  const caller: ApiCaller = { kind: "login", name: login.Name, from, accessId: login.ID };
  const parts = { ...whole.parts, caller, isAdmin: login.Role === "admin" };
  return parts.isAdmin ? { ...whole, parts } : limitedApi(parts, login);
}

/** For the socket of this node's web page, whose thread must say who uses it. */
export const choosePageApi: ChooseApi = async ({ headers }, whole) => {
  const caller = parseApiCaller([headers[CALLER_HEADER]].flat()[0] ?? "");
  if (caller.kind === "nobody") throw new ClusterError("UNAUTHENTICATED", "this needs a login");
  const parts = { ...whole.parts, caller };
  if (caller.kind === "reader") {
    const self = { Name: caller.name, ...TOKEN_RIGHTS["read-only"] };
    return limitedApi({ ...parts, isAdmin: false }, self);
  }
  if (caller.kind !== "login") return { ...whole, parts };
  const login = await lookUpLogin(whole.parts, caller.accessId);
  if (login === undefined || Date.parse(login.ExpiresAt) <= whole.parts.now()) {
    throw new ClusterError("UNAUTHENTICATED", "this login has expired or was removed");
  }
  if (login.Waits) throw new ClusterError("UNAUTHENTICATED", waitsText(login.Name));
  return apiOf(whole, login, caller.from);
};
