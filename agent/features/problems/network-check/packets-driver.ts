/** Sends the doctor's datagrams to a peer's name server, and counts the answers. */
import { createSocket } from "../../../../shared/node/owned/dgram.ts";
import { DNS_PORT, statusMessage } from "../../../network/doctor/probe.ts";
import { isIpv6 } from "../../../network/kernel/topology.ts";
import type { Path } from "./plan-paths.ts";

export const ANSWER_MS = 1_500;
/** A longer burst could overflow the queue of a link that is only busy. */
export const BURST = 3;
const PAUSE_MS = 50;

/**
 * Returns the share of the datagrams that got no answer. Returns undefined if this host does not
 * let skepd send them, which says nothing of the tasks' packets.
 */
export function measureLoss(
  { address, from }: Pick<Path, "address" | "from">,
  bytes: number,
  count: number,
): Promise<number | undefined> {
  const socket = createSocket(isIpv6(address) ? "udp6" : "udp4");
  const message = statusMessage(bytes);
  let [sent, answered] = [0, 0];
  let timer: NodeJS.Timeout | undefined;
  return new Promise<number | undefined>((resolve) => {
    const finish = (): void => resolve(1 - answered / count);
    // Any other error, such as a missing route, counts as a lost packet.
    const onSent = (error: NodeJS.ErrnoException | null): void => {
      if (error?.code === "EPERM") resolve(undefined);
    };
    const sendBurst = (): void => {
      const end = Math.min(count, sent + BURST);
      for (; sent < end; sent++) socket.send(message, DNS_PORT, address, onSent);
      // After a pause of this process, timers run before answers that have long arrived.
      timer =
        sent < count
          ? setTimeout(sendBurst, PAUSE_MS)
          : setTimeout(() => setImmediate(finish), ANSWER_MS);
    };
    socket.on("error", () => resolve(undefined));
    socket.on("message", (_answer, sender) => {
      if (sender.address === address && ++answered === count) finish();
    });
    socket.bind(from === "" ? {} : { address: from }, sendBurst);
  }).finally(() => {
    clearTimeout(timer);
    socket.close();
  });
}
