/** Finds the moment at which packets reach a manager again, with fresh TCP handshakes. */
import type { Socket } from "node:net";
import { connect } from "../../shared/node/owned/net.ts";
import { parseAddr } from "../http/listen-driver.ts";

const EVERY_MS = 250;
/** Before the kernel repeats the first packet, which would hide that it was lost. */
const LIFE_MS = 900;

/**
 * Opens a connection every 250 ms until one is answered, and closes each at once. A refusal is an
 * answer too. A slow path answers the first one first, so it does not count as a lossy one.
 * @param onLoss called when a handshake stays without an answer
 * @returns whether an earlier handshake was lost; false after an abort
 */
export function probePath(
  address: string,
  onLoss: () => void,
  signal: AbortSignal,
): Promise<boolean> {
  const target = parseAddr(address);
  return new Promise((resolve) => {
    const open = new Set<Socket>();
    let sent = 0;
    const finish = (wasLost: boolean): void => {
      clearInterval(timer);
      signal.removeEventListener("abort", abort);
      for (const socket of open) socket.destroy();
      open.clear();
      resolve(wasLost);
    };
    const abort = (): void => finish(false);
    const send = (): void => {
      const isFirst = sent++ === 0;
      const socket = connect(target);
      const lose = (): void => {
        if (open.delete(socket)) onLoss();
        socket.destroy();
      };
      open.add(socket);
      socket.once("connect", () => finish(!isFirst));
      socket.on("error", ({ code }: NodeJS.ErrnoException) =>
        code === "ECONNREFUSED" ? finish(!isFirst) : lose(),
      );
      // After a pause of this process, the answer may still be unread when the timer fires.
      socket.setTimeout(LIFE_MS, () => setImmediate(lose));
    };
    const timer = setInterval(send, EVERY_MS);
    signal.addEventListener("abort", abort);
    if (signal.aborted) abort();
    else send();
  });
}
