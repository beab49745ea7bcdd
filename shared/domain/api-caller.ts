/**
 * Says who makes a request of the Docker API. skepd knows the client's connection, and tells its
 * manager in a header, which a follower passes on to the leader.
 */
import { conform, list, object, refuse, string } from "../util/document.ts";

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

const CALLER = object({ name: string, from: string, accessId: string, images: list(string) });

/** The result is ASCII, since Node refuses a header with other characters. */
export function formatApiCaller(caller: ApiCaller): string {
  return JSON.stringify(caller).replace(/[^ -~]/g, "?");
}

/** Returns undefined for an empty text. */
export function parseApiCaller(text: string): ApiCaller | undefined {
  if (text === "") return undefined;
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
