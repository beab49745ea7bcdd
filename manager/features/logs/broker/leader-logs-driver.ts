/** Reads logs from the leader over gRPC. */
import { logsService } from "../../../../proto/gen/services.ts";
import { SERVER_NAMES } from "../../../../shared/domain/api/caller.ts";
import { GrpcChannel } from "../../../../shared/node/grpc/channel.ts";
import type { TlsIdentity } from "../../../../shared/node/tls.ts";
import type { LogBrokerOptions } from "./log-broker-server.ts";

/** Uses a connection per reader, so that a slow one does not block control traffic. */
export function readOverGrpc(identity: TlsIdentity): LogBrokerOptions["openRead"] {
  return (address, signal) => {
    const channel = new GrpcChannel({
      address,
      credentials: identity.channelCredentials(),
      serverName: SERVER_NAMES.manager,
    });
    const stream = channel.open(logsService.read, { signal });
    stream.onClose(() => channel.close());
    return stream;
  };
}
