/** Carries questions and repairs between managers over gRPC. */
import { consistencyService } from "../../proto/gen/services.ts";
import { SERVER_NAMES } from "../../shared/domain/api/caller.ts";
import { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import type { GrpcServer } from "../../shared/node/grpc/server.ts";
import type { TlsIdentity } from "../../shared/node/tls.ts";
import { untilAborted } from "../../shared/node/until-aborted.ts";
import { asClusterError, ClusterError } from "../../shared/util/errors.ts";
import type { RaftMember } from "../raft/consensus.ts";
import type { Consistency } from "./consistency-loop.ts";
import type { Answer, RepairRequest, RepairResult } from "./messages.ts";
import { ANSWER_MS, type Managers } from "./peer-driver.ts";

/** The asking manager may wait this long for the slowest other one. */
const IDLE_MS = 2 * ANSWER_MS;
const REPAIR_MS = 30 * 60_000;
const WINDOW_BYTES = 4 << 20;

export function serveConsistency(
  server: Pick<GrpcServer, "unary" | "stream">,
  consistency: Consistency,
): void {
  server.unary(consistencyService.repair, (request, { signal }) =>
    consistency.repairHere(request as RepairRequest, signal),
  );
  server.stream(consistencyService.examine, (stream) => {
    const ask = consistency.examineHere(stream.signal);
    const silent = new ClusterError("DEADLINE_EXCEEDED", "no further question came");
    const idle = setTimeout(() => stream.fail(silent), IDLE_MS);
    stream.onClose(() => clearTimeout(idle));
    stream.onEnd(() => stream.end());
    stream.onMessage((question) => {
      idle.refresh();
      ask(question).then(
        (answer) => stream.send(answer),
        (error: unknown) => stream.fail(asClusterError(error)),
      );
    });
  });
}

/** Opens a connection for each use: comparisons are rare, and a backup must delay nothing else. */
export function managersOverGrpc(identity: TlsIdentity): Managers {
  const connect = ({ addr }: RaftMember): GrpcChannel =>
    new GrpcChannel({
      address: addr,
      credentials: identity.channelCredentials(),
      serverName: SERVER_NAMES.manager,
      windowBytes: WINDOW_BYTES,
    });
  return {
    examine(member, signal) {
      const channel = connect(member);
      const stream = channel.open(consistencyService.examine, { signal });
      let onAnswer: (answer: Answer) => void = () => {};
      stream.onMessage((answer) => onAnswer(answer as Answer));
      stream.onClose(() => channel.close());
      return (question) => {
        const answer = new Promise<Answer>((resolve) => {
          onAnswer = resolve;
        });
        stream.send(question);
        return untilAborted(answer, stream.signal);
      };
    },
    async repair(member, request, signal) {
      const channel = connect(member);
      try {
        const options = { signal, timeoutMs: REPAIR_MS };
        return (await channel.call(consistencyService.repair, request, options)) as RepairResult;
      } finally {
        channel.close();
      }
    },
  };
}
