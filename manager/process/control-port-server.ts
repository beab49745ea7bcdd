/** Serves port 2377 for agents, joining machines and other managers. */

import { type GrpcServer, openGrpcPort } from "../../shared/node/grpc/server.ts";
import type { TlsIdentity } from "../../shared/node/tls.ts";
import type { Clock, Instant } from "../../shared/util/clock.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { concernsRoles } from "../ca/role-loop.ts";
import { onChange } from "../store/on-change.ts";
import type { Store } from "../store/types.ts";

export interface ControlPortOptions {
  readonly address: string;
  readonly identity: TlsIdentity;
  readonly store: Store;
  readonly clock: Clock;
  readonly logger: Logger;
}

const GRACE_MS = 500;
const ADDRESSES_MS = 10_000;

export interface ControlPort {
  /** Connections are closed until this is called. */
  serve(server: GrpcServer): void;
  close(): Promise<void>;
}

export async function openControlPort(options: ControlPortOptions): Promise<ControlPort> {
  const { address, identity, store, clock, logger } = options;
  let server: GrpcServer | undefined;
  const listener = await openGrpcPort(address, {
    identity,
    logger,
    expects: nodeAddresses(store, clock),
    onConnection: (connection) => {
      if (server === undefined) connection.socket.destroy();
      else server.serve(connection);
    },
    onTicket: (ticket, socket) => {
      if (server === undefined) socket.destroy();
      else server.tickets.redeem(ticket, socket);
    },
  });
  // Demoted and removed nodes lose their rights on open connections too.
  const roles = onChange(store, concernsRoles, () => server?.recheck());
  return {
    serve: (given) => {
      server = given;
    },
    close: async () => {
      roles.close();
      // Otherwise the agents that leave would come back for handshakes, which delay the end.
      listener.stopAccepting();
      await server?.stop(GRACE_MS);
      await listener.close();
    },
  };
}

/** Cached for some seconds, because every connection asks. */
function nodeAddresses(store: Store, clock: Clock): (host: string) => boolean {
  let known: ReadonlySet<string> = new Set();
  let asOf: Instant = Number.NEGATIVE_INFINITY;
  return (host) => {
    if (clock.now() - asOf > ADDRESSES_MS) {
      known = new Set(store.view((tx) => [...tx.all("node")].map(({ status }) => status.addr)));
      asOf = clock.now();
    }
    return known.has(host);
  };
}
