/** Offers a manager's services: over gRPC to other nodes, and over HTTP to the skepd beside it. */

import { rm } from "node:fs/promises";
import type { Socket } from "node:net";
import { dispatcherService } from "../../proto/gen/services.ts";
import type { Caller } from "../../shared/domain/api/caller.ts";
import { isTooOld, parseVersion, tooOldText } from "../../shared/domain/live-peers.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import { GrpcServer } from "../../shared/node/grpc/server.ts";
import { createServer } from "../../shared/node/owned/http.ts";
import { createServer as createSocketServer } from "../../shared/node/owned/net.ts";
import { issuerFacts } from "../../shared/node/pki.ts";
import { listenOnSocket } from "../../shared/node/unix-socket.ts";
import { writeSocketOf } from "../../shared/node/write-channel.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { IssuerInfo, RouterPorts } from "../api/ports.ts";
import { accessRules } from "../ca/authorization.ts";
import { authorizationFacts, registerNodeCa } from "../ca/ca-server.ts";
import { serveConsistency } from "../consistency/consistency-server.ts";
import { serveAttachments } from "../control/adapters/attachment-server.ts";
import { serveControl } from "../control/adapters/remote-control-server.ts";
import { ReadApi } from "../features/api-sockets/read-api-server.ts";
import { createGateway } from "../gateway/gateway-server.ts";
import { createRouter, type Router } from "../gateway/router.ts";
import { serveWrites } from "../gateway/write-channel-server.ts";
import { serveJoin } from "../raft/peers/adapters/join-server.ts";
import { checkNodeLevel } from "../store/cluster-level.ts";
import { createStreamGateway } from "../task-streams/stream-gateway-server.ts";
import type { ControlPort } from "./control-port-server.ts";
import type { FirstStart } from "./first-start-loop.ts";
import type { ManagerBase, ManagerServices } from "./services-driver.ts";

export async function serveApis(
  base: ManagerBase,
  services: ManagerServices,
  port: ControlPort,
  firstStart: FirstStart,
): Promise<void> {
  const { common, control, plans, consistency, logs, telemetry, metrics } = services;
  const ports: RouterPorts = {
    ...common,
    control,
    plans,
    consistency,
    logs,
    reachNode: (nodeId, signal) => services.taskStreams.open({ nodeId }, signal),
    events: telemetry.store,
    metrics: () => metrics.text(),
    details: () => base.consensus.details(),
    image: () => base.store.image(),
    issuerOf,
    now: () => base.clock.now(),
  };
  port.serve(createGrpcServer(base, services, ports, firstStart));
  const router = createRouter(ports);
  await serveHttp(base, services, ports, router);
  await serveWriteChannel(base, ports, router);
}

function createGrpcServer(
  { identity, store, consensus, clock, logger, signal }: ManagerBase,
  services: ManagerServices,
  ports: RouterPorts,
  firstStart: FirstStart,
): GrpcServer {
  const { common, metrics, dispatcher } = services;
  const rules = accessRules(authorizationFacts(store, consensus));
  const admit = (path: string, caller: Caller, claimed: string): void => {
    // A removed node must learn that it was removed, whatever it runs.
    if (claimed === "" || rules.authorize(path, caller) !== undefined) return;
    const version = parseVersion(claimed);
    const node =
      caller.kind === "node" ? store.view((tx) => tx.get("node", caller.nodeId)) : undefined;
    const name = node === undefined ? "this node" : hostnameOf(node);
    if (node !== undefined) firstStart.hear(node.id, { name, version });
    if (isTooOld(version)) {
      if (node !== undefined) dispatcher.leading?.awaitUpgrade(node, version);
      // A follower sends the node on to the leader, which keeps its tasks only while it calls.
      const isSentOn = path === dispatcherService.session.path && dispatcher.leading === undefined;
      if (!isSentOn) throw new ClusterError("FAILED_PRECONDITION", tooOldText(name, version));
    }
    if (!firstStart.hasBegun)
      throw new ClusterError("UNAVAILABLE", "this manager is still starting");
  };
  const server = new GrpcServer({
    identity: identity.tls,
    ...rules,
    admit,
    log: logger,
    onCall: (path, status, elapsedMs) => metrics.onCall(path, status, elapsedMs),
  });
  registerNodeCa(server, common);
  services.dispatcher.register(server);
  services.logs.register(server);
  services.taskStreams.register(server);
  serveControl(server, services.control, consensus);
  serveAttachments(server, common);
  common.memory.start(server, signal);
  serveJoin(server, consensus, (version) =>
    store.view((tx) => checkNodeLevel(tx, "this node", version)),
  );
  services.succession.register(server);
  serveConsistency(server, services.consistency);
  new ReadApi(ports, clock).register(server);
  return server;
}

async function serveHttp(
  { start: { apiSocket }, onStop }: ManagerBase,
  { common, taskStreams }: ManagerServices,
  ports: RouterPorts,
  router: Router,
): Promise<void> {
  await rm(apiSocket, { force: true });
  // skepd reuses its connections, and can't repeat a write that meets a closing one.
  // The header that names a caller lists the images of a whole stack.
  const limits = { keepAliveTimeout: 0, maxHeaderSize: 1024 * 1024 };
  const server = createServer(limits, createGateway(ports, router));
  server.on("upgrade", createStreamGateway({ ...common, taskStreams }));
  await listenOnSocket(server, apiSocket);
  onStop(() => {
    server.closeAllConnections();
    server.close();
  });
}

async function serveWriteChannel(
  { start, onStop }: ManagerBase,
  ports: RouterPorts,
  router: Router,
): Promise<void> {
  const path = writeSocketOf(start.apiSocket);
  await rm(path, { force: true });
  const sockets = new Set<Socket>();
  const server = createSocketServer((socket) => {
    sockets.add(socket.once("close", () => sockets.delete(socket)));
    serveWrites(router, ports, socket);
  });
  await listenOnSocket(server, path);
  onStop(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
}

function issuerOf(rootCertPem: string): IssuerInfo {
  const { subject, publicKey } = issuerFacts(rootCertPem);
  return { certIssuerSubject: subject, certIssuerPublicKey: publicKey };
}
