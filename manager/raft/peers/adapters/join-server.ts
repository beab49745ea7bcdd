/**
 * Serves join requests on the control port, whose main thread can check the caller in the store.
 */

import { raftService } from "../../../../proto/gen/services.ts";
import { noLeader } from "../../../../shared/domain/api/refusals.ts";
import { checkProtocol } from "../../../../shared/domain/version.ts";
import type { GrpcServer } from "../../../../shared/node/grpc/server.ts";
import { ClusterError } from "../../../../shared/util/errors.ts";
import { parseIp } from "../../../../shared/util/ip.ts";
import type { RunningConsensus } from "../../options.ts";

/** @param checkVersion throws for a release that may not manage this cluster */
export function serveJoin(
  server: GrpcServer,
  consensus: Pick<RunningConsensus, "join" | "leadership" | "status">,
  checkVersion: (skepVersion: string) => void = () => {},
): void {
  server.unary(raftService.join, async (request, { caller, skepVersion }) => {
    checkProtocol(request.protocolVersion);
    if (caller.kind !== "node") {
      throw new ClusterError("PERMISSION_DENIED", "joining raft needs a manager's certificate");
    }
    const { nodeId } = caller;
    if (consensus.leadership() === undefined) {
      const leaderAddr = consensus.status().leader?.addr;
      throw noLeader("this manager does not lead", leaderAddr);
    }
    checkVersion(skepVersion);
    const addr = request.addr ?? "";
    const raftPort = request.raftPort ?? 0;
    const raftId = request.raftId ?? 0;
    checkAddress(addr, raftPort);
    const { members, ...joined } = await consensus.join({ nodeId, addr, raftPort, raftId });
    return { ...joined, members: [...members] };
  });
}

function checkAddress(addr: string, raftPort: number): void {
  const [, v6, v4, port] = /^(?:\[([^\]]+)\]|([^:]+)):(\d{1,5})$/.exec(addr) ?? [];
  if (parseIp(v6 ?? v4 ?? "") === undefined || !isPort(Number(port))) {
    const message = `addr is ${JSON.stringify(addr.slice(0, 100))}, expected IP:PORT`;
    throw new ClusterError("INVALID_ARGUMENT", message);
  }
  if (isPort(raftPort)) return;
  throw new ClusterError("INVALID_ARGUMENT", `raft_port is ${raftPort}, expected 1 to 65535`);
}

function isPort(port: number): boolean {
  return Number.isInteger(port) && port > 0 && port < 65_536;
}
