/** Control for other managers. Only the leader answers, so that no request is forwarded twice. */

import { controlService } from "../../../proto/gen/services.ts";
import type { Method } from "../../../proto/method.ts";
import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import type { CallContext, GrpcServer } from "../../../shared/node/grpc/server.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import {
  checkCreate,
  checkLiveUsage,
  checkRemove,
  checkUpdate,
  type DecodedRequest,
} from "../../api/requests.ts";
import { REQUEST_TIMEOUT_MS } from "../../api/timeout.ts";
import type { Consensus } from "../../raft/consensus.ts";
import type { Control } from "../control-server.ts";

export function serveControl(
  server: Pick<GrpcServer, "unary">,
  control: Control,
  consensus: Pick<Consensus, "leadership">,
): void {
  const serve = <Request extends object, Response extends object>(
    method: Method<Request, Response>,
    answer: (
      request: DecodedRequest<Request>,
      signal: AbortSignal,
      from: CallContext,
    ) => Promise<Response>,
  ): void =>
    server.unary(method, async (request, context) => {
      if (consensus.leadership() === undefined) {
        throw new ClusterError("ABORTED", "this manager does not lead the swarm: please try again");
      }
      const signal = withTimeout(context.signal, REQUEST_TIMEOUT_MS);
      // A field that has its default is only on the message's prototype, and a copy would lose it.
      const whole: DecodedRequest<Request> = { ...Object.getPrototypeOf(request), ...request };
      const { takesRefusal }: { readonly takesRefusal?: boolean } = request;
      try {
        return await answer({ ...whole, isOfPreviousRelease: !takesRefusal }, signal, context);
      } catch (error) {
        if (!(error instanceof ClusterError && error.reason?.findings)) throw error;
        const { code, message, reason } = error;
        // For 0.7.0: it reads no findings, and they would crowd its reason out of the trailers.
        if (!takesRefusal)
          throw new ClusterError(code, message, { reason: { ...reason, findings: [] } });
        return { refusalJson: jsonBytes({ code, message, reason }) } as Response;
      }
    });
  const { writes } = control;
  serve(controlService.create, (request, signal) => writes.create(checkCreate(request), signal));
  serve(controlService.update, (request, signal) => writes.update(checkUpdate(request), signal));
  serve(controlService.remove, (request, signal) => writes.remove(checkRemove(request), signal));
  serve(controlService.actOnService, (request, signal) => writes.actOnService(request, signal));
  serve(controlService.actOnCluster, (request, signal) => writes.actOnCluster(request, signal));
  serve(controlService.queryUsage, (request, signal) => control.usageHere(request, signal));
  serve(controlService.queryLiveUsage, (request, signal) =>
    control.liveUsageHere(checkLiveUsage(request), signal),
  );
  serve(controlService.reachTask, (request, _signal, from) =>
    control.reachTaskHere(request, nodeOf({}, from)),
  );
  serve(controlService.leave, (request, signal, from) =>
    writes.leave(nodeOf(request, from), signal),
  );
}

/** A worker speaks for itself; a manager may forward a worker's request. */
export function nodeOf(message: { nodeId?: string | null }, { caller }: CallContext): NodeId {
  if (caller.kind !== "node") {
    throw new ClusterError("PERMISSION_DENIED", "expected a node's certificate");
  }
  return caller.role === "manager" && message.nodeId ? (message.nodeId as NodeId) : caller.nodeId;
}
