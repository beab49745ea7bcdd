/**
 * Finds out whether a server's program runs, without sending it a byte. The kernel accepts a
 * connection for a frozen program too. But only the program closes it when the client has hung up.
 */
import { abortWith } from "../../../../shared/node/abort-with.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import type { HostPort } from "../../../../shared/util/host-port.ts";
import type { Dial } from "../../../sockets/dial/dial-driver.ts";

export interface KnockPorts {
  readonly dial: Dial;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

export type KnockOutcome = "reacted" | "silent" | "unconnected";

export async function knock(
  { dial, clock, signal }: KnockPorts,
  to: HostPort,
  waitMs: number,
): Promise<KnockOutcome> {
  const socket = await dial(to);
  if (socket === undefined) return "unconnected";
  const reaction = new AbortController();
  abortWith(reaction, [signal]);
  for (const event of ["data", "end", "error"]) socket.on(event, () => reaction.abort());
  socket.resume().end();
  await sleep(clock, waitMs, reaction.signal);
  const outcome = reaction.signal.aborted ? "reacted" : "silent";
  reaction.abort();
  socket.destroy();
  return outcome;
}
