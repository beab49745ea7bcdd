/** Forwards a TCP port's connections to backends. */
import type { Socket } from "node:net";
import { limitConnect } from "../../shared/node/limit-connect.ts";
import { connect, createServer } from "../../shared/node/owned/net.ts";
import { type Listener, listenTcp } from "./bind-driver.ts";
import type { Backend } from "./forward.ts";
import type { Choose } from "./listener.ts";

const CONNECT_BOUND_MS = 3_000;
const TRIES = 3;

export function forwardTcp(host: string, port: number, choose: Choose): Promise<Listener> {
  const options = { allowHalfOpen: true, pauseOnConnect: true, noDelay: true };
  const server = createServer(options, (client) =>
    pass(client, choose(client.remoteAddress ?? "").slice(0, TRIES)),
  );
  return listenTcp(host, port, server);
}

/** Tries the next backend if one has gone. */
function pass(client: Socket, backends: readonly Backend[]): void {
  const [backend, ...others] = backends;
  if (backend === undefined || client.destroyed) {
    client.resetAndDestroy();
    return;
  }
  const server = connect({ ...backend, allowHalfOpen: true, noDelay: true });
  limitConnect(server, CONNECT_BOUND_MS, () => server.destroy(new Error("no answer")));
  const next = (): void => {
    client.removeListener("close", giveUp);
    pass(client, others);
  };
  const giveUp = (): void => {
    server.destroy();
  };
  server.once("error", next);
  client.once("close", giveUp);
  server.once("connect", () => {
    server.off("error", next);
    join(client, server);
  });
}

function join(client: Socket, server: Socket): void {
  server.on("error", () => client.resetAndDestroy());
  // After an orderly end, what the client sent last may still wait to be written.
  client.on("close", (hadError) => (hadError ? server.resetAndDestroy() : server.destroySoon()));
  server.on("close", () => client.destroySoon());
  client.pipe(server);
  server.pipe(client);
}
