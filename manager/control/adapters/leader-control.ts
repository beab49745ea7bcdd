/** A follower's gRPC client for the leader's Control. */
import type { ChannelCredentials } from "@grpc/grpc-js";
import { SERVER_NAMES } from "../../../shared/domain/api/caller.ts";
import { GrpcChannel } from "../../../shared/node/grpc/channel.ts";
import { neverBegan } from "../../../shared/node/grpc/status.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { LeaderControl } from "../control-server.ts";

/**
 * Uses a connection for one term only. A manager that lost its power and leads again resets the
 * older connection, and the request on it could not be repeated safely.
 */
export function createLeaderControl(
  credentials: () => ChannelCredentials,
  term: () => number,
): LeaderControl & { close(): void } {
  let channel: GrpcChannel | undefined;
  let channelTerm = 0;
  return {
    async call(leader, method, request, signal) {
      if (channel?.address !== leader.addr || channelTerm !== term()) {
        channelTerm = term();
        channel?.close();
        channel = new GrpcChannel({
          address: leader.addr,
          credentials: credentials(),
          serverName: SERVER_NAMES.manager,
        });
      }
      try {
        return await channel.call(method, request, { signal });
      } catch (error) {
        if (!neverBegan(error)) throw error;
        // It never reached the leader, so the next one can take it.
        throw new ClusterError("ABORTED", messageOf(error), { cause: error });
      }
    },
    close() {
      channel?.close();
      channel = undefined;
    },
  };
}
