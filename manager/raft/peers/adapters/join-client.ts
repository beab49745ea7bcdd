/** Asks another manager to admit this one, or to note its new address. */
import { raftService } from "../../../../proto/gen/services.ts";
import { SERVER_NAMES } from "../../../../shared/domain/api/caller.ts";
import { PROTOCOL_VERSION } from "../../../../shared/domain/version.ts";
import { GrpcChannel } from "../../../../shared/node/grpc/channel.ts";
import { TlsIdentity } from "../../../../shared/node/tls.ts";
import { parseMember } from "../../membership.ts";
import type { TlsMaterial } from "../../options.ts";
import type { JoinRequest, JoinResponse } from "../transport.ts";

const JOIN_TIMEOUT_MS = 20_000;

export interface JoinCall {
  readonly address: string;
  readonly request: JoinRequest;
  readonly tls: TlsMaterial;
}

export type CallJoin = (call: JoinCall) => Promise<JoinResponse>;

export async function callJoin({ address, request, tls }: JoinCall): Promise<JoinResponse> {
  const credentials = new TlsIdentity(tls.caPem, tls).channelCredentials();
  const channel = new GrpcChannel({ address, credentials, serverName: SERVER_NAMES.manager });
  try {
    const { addr, raftPort, raftId } = request;
    const response = await channel.call(
      raftService.join,
      { addr, raftPort, raftId, protocolVersion: PROTOCOL_VERSION },
      { timeoutMs: JOIN_TIMEOUT_MS },
    );
    const members = (response.members ?? []).map(parseMember);
    return {
      raftId: response.raftId ?? 0,
      clusterId: response.clusterId ?? "",
      members: members.filter((member) => member !== undefined),
    };
  } finally {
    channel.close();
  }
}
