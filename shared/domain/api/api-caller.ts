/**
 * Says who makes a request of the Docker API. skepd knows the client's connection, and tells its
 * manager in a header, which a follower passes on to the leader.
 *
 * INVARIANT: no request becomes an admin's by lacking the header or a field of it. skepd names a
 * caller in each request, `SKEPD` in its own, and the manager refuses a request that names none.
 */
import { choice, conform, list, object, refuse, string } from "../../util/document.ts";
import { CLIENT_HEADER } from "./docker-api.ts";

export const CALLER_HEADER = "skep-caller";

export type Identity =
  /** Skep's own work. It may do everything, and the audit leaves it out. */
  | { readonly kind: "skep" }
  /** A client of skepd's socket or of its own TLS port, or a token with the role `operator`. */
  | { readonly kind: "admin" }
  /** A token with the role `read-only`, which is `read` for all stacks. It has no `Access`. */
  | { readonly kind: "reader" }
  /** The `Access` with this id has its rights, which may be an admin's. */
  | { readonly kind: "login"; readonly accessId: string }
  /** It has proved nothing, like a CI job before its login, and reaches only `isPublic` routes. */
  | { readonly kind: "nobody" };

export type ApiCaller = Identity & {
  readonly name: string;
  /** The client's address, or the name of the node whose unix socket it uses. */
  readonly from: string;
  /**
   * The images of this request that skepd has found the caller may run. For an admin, they are the
   * uploads of teams that skepd has put in place of the request's names.
   */
  readonly images?: readonly string[];
};

export const SKEPD: ApiCaller = { kind: "skep", name: "skepd", from: "its own work" };
export const UNIX_SOCKET = "the unix socket";

/** A manager knows Skep's own writes by exactly this text. */
const SKEPD_TEXT = JSON.stringify({ name: SKEPD.name, from: SKEPD.from });
export const USER_NAME: RegExp = /^\w[\w.@-]{0,39}$/;
const KIND = choice("admin", "login", "nobody");
const CALLER = object({
  kind: KIND,
  role: choice("read"),
  name: string,
  from: string,
  accessId: string,
  images: list(string),
});

export function accessIdOf(caller: ApiCaller): string | undefined {
  return caller.kind === "login" ? caller.accessId : undefined;
}

/** Node refuses a header with other characters. */
function ascii(text: string): string {
  return text.replace(/[^ -~]/g, "?");
}

export function formatApiCaller(caller: ApiCaller): string {
  if (caller.kind === "skep") return SKEPD_TEXT;
  const sent = caller.kind === "reader" ? { ...caller, kind: "admin", role: "read" } : caller;
  return ascii(JSON.stringify(sent));
}

export function callerHeaders(caller: ApiCaller): Readonly<Record<string, string>> {
  const client = caller.name === UNIX_SOCKET ? caller.from : caller.name;
  return { [CLIENT_HEADER]: ascii(client), [CALLER_HEADER]: formatApiCaller(caller) };
}

/**
 * Returns the name that histories show. Over ssh, skepd knows only its own node, so the user whom
 * the client names is added. No right depends on that name.
 */
export function clientWithUser(client: string, caller: ApiCaller, user = ""): string {
  const isShown = caller.kind === "admin" && caller.name === UNIX_SOCKET && USER_NAME.test(user);
  return isShown ? `${user} (unverified) via ${client}` : client;
}

/** At the unix socket everybody is root, so only the result of `clientWithUser` names a person. */
export function namedAsClient(caller: ApiCaller, client = ""): ApiCaller {
  const namesPerson = caller.name === UNIX_SOCKET && client !== "" && client !== caller.from;
  return namesPerson ? { ...caller, name: client } : caller;
}

/** The headers of skepd's own requests. */
export const AS_SKEPD: Readonly<Record<string, string>> = callerHeaders(SKEPD);

export function parseApiCaller(text: string): ApiCaller {
  if (text === "")
    refuse(CALLER_HEADER, "missing: expected who makes this request", "UNAUTHENTICATED");
  if (text === SKEPD_TEXT) return SKEPD;
  const {
    name = "",
    from = "",
    accessId,
    images,
    kind,
    role,
  } = conform(documentOf(text), CALLER, CALLER_HEADER);
  const named = { name, from, ...(images && { images }) };
  if (kind === "login" && accessId !== undefined) return { kind, accessId, ...named };
  if (kind === "admin" && role === "read") return { kind: "reader", ...named };
  if ((kind === "admin" || kind === "nobody") && accessId === undefined) return { kind, ...named };
  const expected = "expected the kind admin or nobody, or login with an accessId";
  return refuse(CALLER_HEADER, expected, "UNAUTHENTICATED");
}

function documentOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return refuse(CALLER_HEADER, "expected JSON");
  }
}
