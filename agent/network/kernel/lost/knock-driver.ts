/** Asks a node's kernel for a sign of life, at one of its bridges' addresses (plan-lost.ts). */
import { connect } from "node:net";
import { ANSWERING_PORT } from "./plan-lost.ts";

/**
 * Returns false if the node is silent. A refusal or a local fault is no silence.
 * @param localAddress if this is empty, the kernel chooses
 */
export function knock(host: string, localAddress: string, timeoutMs: number): Promise<boolean> {
  const socket = connect({ host, localAddress, port: ANSWERING_PORT, timeout: timeoutMs });
  return new Promise<boolean>((resolve) => {
    socket.once("connect", () => resolve(true));
    // After a pause of this process, timers run before an answer that has long arrived.
    socket.once("timeout", () => setImmediate(resolve, false));
    socket.once("error", ({ code }: NodeJS.ErrnoException) => {
      resolve(code !== "EHOSTUNREACH" && code !== "ENETUNREACH");
    });
  }).finally(() => socket.destroy());
}
