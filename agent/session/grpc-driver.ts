/** Connects to managers over gRPC with this node's certificate. */
import { dispatcherService, logsService } from "../../proto/gen/services.ts";
import { SERVER_NAMES } from "../../shared/caller.ts";
import { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import type { TlsIdentity } from "../../shared/node/tls.ts";
import type { Connect } from "./session-loop.ts";

/** Heartbeats find a dead manager sooner, and pings cost a leader as much as they do. */
const KEEPALIVE_MS = 120_000;

export function connectOverGrpc(identity: TlsIdentity): Connect {
  return (address, signal) => {
    const channel = new GrpcChannel({
      address,
      // Read for each connection, since certificates are renewed.
      credentials: identity.channelCredentials(),
      serverName: SERVER_NAMES.manager,
      keepaliveMs: KEEPALIVE_MS,
    });
    return {
      session: channel.open(dispatcherService.session, { signal }),
      publishLogs: (publishing) => channel.open(logsService.publish, { signal: publishing }),
      close: () => channel.close(),
    };
  };
}
