/** Connects to a task from this process's network namespace. */
import type { Socket } from "node:net";
import { limitConnect } from "../../../shared/node/limit-connect.ts";
import { connect } from "../../../shared/node/owned/net.ts";
import type { HostPort } from "../../../shared/util/host-port.ts";

/**
 * Resolves with undefined unless the task accepts within a second. The socket has read nothing, and
 * the caller must listen for its errors.
 * @param mustTry rejects if this node could not ask the task
 */
export type Dial = (to: HostPort, mustTry?: boolean) => Promise<Socket | undefined>;

const CONNECT_TIMEOUT_MS = 1_000;

export const dialDirectly: Dial = ({ host, port }) =>
  new Promise((resolve) => {
    const socket = connect({ host, port, allowHalfOpen: true, noDelay: true }).pause();
    const giveUp = (): void => {
      socket.destroy();
      resolve(undefined);
    };
    limitConnect(socket, CONNECT_TIMEOUT_MS, giveUp);
    socket.once("error", giveUp);
    socket.once("connect", () => resolve(socket.off("error", giveUp)));
  });
