/**
 * Says who makes a request of the Docker API. skepd knows the client's connection, and tells its
 * manager in a header, which a follower passes on to the leader.
 *
 * INVARIANT: no request becomes an admin's by lacking the header. skepd names a caller in each
 * request, `SKEPD` in its own, and the manager refuses a request that names none.
 */
import { conform, list, object, refuse, string } from "../../util/document.ts";
import { CLIENT_HEADER } from "./docker-api.ts";

export const CALLER_HEADER = "skep-caller";

export interface ApiCaller {
  readonly name: string;
  /** The client's address, or the name of the node whose unix socket it uses. */
  readonly from: string;
  /** The `Access` that has the caller's rights. A caller without one is an admin. */
  readonly accessId?: string;
  /**
   * The images of this request that skepd has found the caller may run. For an admin, they are the
   * uploads of teams that skepd has put in place of the request's names.
   */
  readonly images?: readonly string[];
}

/** The caller of skepd's own requests. It has an admin's rights, and the audit leaves it out. */
export const SKEPD: ApiCaller = { name: "skepd", from: "its own work" };
export const UNIX_SOCKET = "the unix socket";

const CALLER = object({ name: string, from: string, accessId: string, images: list(string) });

/** Node refuses a header with other characters. */
function ascii(text: string): string {
  return text.replace(/[^ -~]/g, "?");
}

export function formatApiCaller(caller: ApiCaller): string {
  return ascii(JSON.stringify(caller));
}

export function callerHeaders(caller: ApiCaller): Readonly<Record<string, string>> {
  const client = caller.name === UNIX_SOCKET ? caller.from : caller.name;
  return { [CLIENT_HEADER]: ascii(client), [CALLER_HEADER]: formatApiCaller(caller) };
}

/** The headers of skepd's own requests. */
export const AS_SKEPD: Readonly<Record<string, string>> = callerHeaders(SKEPD);

/**
 * Returns undefined for skepd's own request.
 * @param isRequired if false, an empty text counts as skepd's own request
 */
export function parseApiCaller(text: string, isRequired = false): ApiCaller | undefined {
  if (text === "" && isRequired) {
    refuse(CALLER_HEADER, "missing: expected who makes this request", "UNAUTHENTICATED");
  }
  if (text === "" || text === AS_SKEPD[CALLER_HEADER]) return undefined;
  const { name = "", from = "", ...rest } = conform(documentOf(text), CALLER, CALLER_HEADER);
  return { name, from, ...rest };
}

function documentOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return refuse(CALLER_HEADER, "expected JSON");
  }
}
