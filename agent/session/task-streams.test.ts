import { expect, test } from "vitest";
import { taskStreamsService } from "../../proto/gen/services.ts";
import { systemClock } from "../../shared/node/clock.ts";
import { GrpcServer } from "../../shared/node/grpc/server.ts";
import { createRoot, createSigningRequest, issueCertificate } from "../../shared/node/pki.ts";
import { TlsIdentity } from "../../shared/node/tls.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { ClusterId, NodeId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { TaskStreamClient } from "./task-streams.ts";

test("close() breaks off the streams of tasks", async () => {
  const now = Date.now();
  const root = await createRoot(now);
  const { csrPem, keyPem } = await createSigningRequest();
  const who = { nodeId: "n1" as NodeId, role: "manager", clusterId: "c" as ClusterId } as const;
  const certPem = await issueCertificate({ root, csrPem, ...who, now, lifeMs: 3_600_000 });
  const identity = new TlsIdentity(root.certPem, { certPem, keyPem });
  const server = new GrpcServer({ identity, authorize: () => undefined, log: silentLogger });
  const streams = new TaskStreamClient({
    identity,
    clock: systemClock,
    logger: silentLogger,
    serve: () => {},
  });
  // The direct connection fails, so the stream goes over gRPC.
  server.serverStream(taskStreamsService.connect, (_request, call) =>
    call.fail(new ClusterError("DEADLINE_EXCEEDED", "the connection did not arrive")),
  );
  const ended = new Promise((resolve) => {
    server.stream(taskStreamsService.open, (stream) => {
      stream.onClose(resolve);
      stream.onMessage(() => streams.close());
    });
  });
  const addr = `127.0.0.1:${await server.listen("127.0.0.1:0")}`;
  streams.open({ streamId: "s", taskId: "t", manager: { nodeId: "n1", addr } });
  expect(await ended).toMatchObject({ code: "CANCELLED" });
  await server.stop(0);
});
