import type { Socket } from "node:net";

/**
 * Calls `onLate` if the socket is still connecting after `ms`. After a pause of this process, timers
 * run before the kernel's answers are read, so the verdict waits for one more turn.
 */
export function limitConnect(socket: Socket, ms: number, onLate: () => void): void {
  const timer = setTimeout(() => setImmediate(() => socket.connecting && onLate()), ms);
  const stop = (): void => clearTimeout(timer);
  socket.once("connect", stop).once("close", stop);
}
