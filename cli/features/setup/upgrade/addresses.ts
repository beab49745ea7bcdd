/** Guesses how to log in to a node that the command line does not name. */

import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import { parseIpAddress } from "../../../../shared/util/ip.ts";

export interface Hints {
  /** By node id, from earlier commands. */
  readonly remembered: Readonly<Record<string, string>>;
  /** Where the CLI goes, like `ssh://admin@a:2222/run/skep/skep.sock`. */
  readonly endpoint: string;
  /** The id of the node at that endpoint. */
  readonly selfId: string | undefined;
  /** The addresses on the command line. */
  readonly given: readonly string[];
}

/** A guess proves nothing: the caller compares the machine's node id. */
export function guessAddress({ ID, Status }: ApiNode, hints: Hints): string | undefined {
  const { remembered, endpoint, selfId, given } = hints;
  if (Object.hasOwn(remembered, ID)) return remembered[ID];
  const login = /^ssh:\/\/([^/]+)/.exec(endpoint)?.[1];
  if (login !== undefined && ID === selfId) return login;
  const { Addr = "" } = Status;
  if (parseIpAddress(Addr) === undefined) return undefined;
  const model = given[0] ?? login ?? "root@";
  const user = model.slice(0, model.lastIndexOf("@") + 1);
  const port = /:\d+$/.exec(model)?.[0] ?? "";
  return `${user}${Addr.includes(":") ? `[${Addr}]` : Addr}${port}`;
}
