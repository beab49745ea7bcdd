/** Asks a node's kernel for a sign of life, at one of its bridges' addresses (plan-lost.ts). */
import { connect } from "../../../../shared/node/owned/net.ts";
import { ANSWERING_PORT } from "./plan-lost.ts";

/** "unsent": this host has failed to send, as with a blackhole route or too many open files. */
type KnockAnswer = "answered" | "silent" | "unsent";

/** @param localAddress if this is empty, the kernel chooses */
export function knock(
  host: string,
  localAddress: string,
  timeoutMs: number,
  port: number = ANSWERING_PORT,
): Promise<KnockAnswer> {
  const socket = connect({ host, localAddress, port, timeout: timeoutMs });
  return new Promise<KnockAnswer>((resolve) => {
    socket.once("connect", () => resolve("answered"));
    // After a pause of this process, timers run before an answer that has long arrived.
    socket.once("timeout", () => setImmediate(resolve, "silent"));
    socket.once("error", ({ code }: NodeJS.ErrnoException) => {
      if (code === "ECONNREFUSED") resolve("answered");
      else resolve(code === "EHOSTUNREACH" || code === "ENETUNREACH" ? "silent" : "unsent");
    });
  }).finally(() => socket.destroy());
}
