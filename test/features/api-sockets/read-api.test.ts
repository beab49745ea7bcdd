/** A node's client and a manager's server of `skep.api=read`, over TLS. */
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ManagerReads } from "../../../agent/features/api-sockets/manager-reads-driver.ts";
import { accessRules } from "../../../manager/ca/authorization.ts";
import { ReadApi } from "../../../manager/features/api-sockets/read-api-server.ts";
import { CLUSTER_ID, gatewayForTest } from "../../../manager/gateway/testing/gateway.ts";
import type { NodeRole } from "../../../shared/domain/objects.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import { CALLER_LIMITS } from "../../../shared/node/grpc/caller-limits.ts";
import { GrpcServer } from "../../../shared/node/grpc/server.ts";
import { createRoot, createSigningRequest, issueCertificate } from "../../../shared/node/pki.ts";
import { TlsIdentity } from "../../../shared/node/tls.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { revision, service, task } from "../../lib/objects.ts";

const end = new AbortController();
let server: GrpcServer;
let readerOf: (nodeId: string) => Promise<ManagerReads>;

beforeAll(async () => {
  const root = await createRoot(Date.now());
  const identityOf = async (nodeId: string, role: NodeRole): Promise<TlsIdentity> => {
    const { csrPem, keyPem } = await createSigningRequest();
    const who = { nodeId: nodeId as NodeId, role, clusterId: CLUSTER_ID };
    const now = Date.now();
    const certPem = await issueCertificate({ root, csrPem, ...who, now, lifeMs: 3_600_000 });
    return new TlsIdentity(root.certPem, { certPem, keyPem });
  };
  const { store, ports } = await gatewayForTest();
  await store.update((tx) => {
    const proxy = service("proxy", { Labels: { "skep.api": "read" } });
    tx.create("service", proxy);
    tx.create("specRevision", revision(proxy));
    tx.create("task", task("reader", "proxy", { nodeId: "w1", state: "running" }));
  });
  server = new GrpcServer({
    identity: await identityOf("m1", "manager"),
    ...accessRules({
      clusterId: () => CLUSTER_ID,
      isRemoved: () => false,
      wantedRole: () => "worker",
      leader: () => "this",
    }),
    log: silentLogger,
  });
  new ReadApi(ports, systemClock).register(server);
  const address = `127.0.0.1:${await server.listen("127.0.0.1:0")}`;
  readerOf = async (nodeId) => {
    const identity = await identityOf(nodeId, "worker");
    return new ManagerReads(
      { identity, managers: () => [address], clock: systemClock },
      end.signal,
    );
  };
});
afterAll(() => {
  end.abort();
  return server.stop(100);
});

test("each call ends, so that a node can make more than it may have open", async () => {
  const reads = await readerOf("w1");
  for (let count = 0; count < CALLER_LIMITS.worker.streams + 50; count++) {
    const body = await reads.get("/services", end.signal);
    expect(JSON.parse(await text(body))).toMatchObject([{ ID: "proxy" }]);
  }
});

test("a manager's refusal reaches the node, also after many of them", async () => {
  const reads = await readerOf("w2");
  for (let count = 0; count < CALLER_LIMITS.worker.streams + 50; count++) {
    await expect(reads.get("/services", end.signal)).rejects.toThrow("node w2 has no task");
  }
});
