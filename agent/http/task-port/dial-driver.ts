/** Connects to a port of the network namespace that this process is in. */
import { once } from "node:events";
import type { Socket } from "node:net";
import { networkInterfaces } from "node:os";
import { connect } from "../../../shared/node/owned/net.ts";

const CONNECT_TIMEOUT_MS = 3_000;

/** Tries loopback first, then each other address. Returns undefined if nothing listens. */
export async function dialHere(port: number): Promise<Socket | undefined> {
  const others = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ scopeid }) => !scopeid);
  for (const host of new Set(["127.0.0.1", "::1", ...others.map(({ address }) => address)])) {
    // The socket must not read yet, because another process may take it over.
    const socket = connect({ host, port, allowHalfOpen: true }).pause();
    const signal = AbortSignal.timeout(CONNECT_TIMEOUT_MS);
    const isConnected = await once(socket, "connect", { signal }).then(
      () => true,
      () => false,
    );
    if (isConnected) return socket;
    socket.destroy();
  }
  return undefined;
}
