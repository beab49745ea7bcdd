/**
 * Assembles one manager: Raft drives the store, whose changes drive the leader's loops; agents,
 * peers and clients connect over gRPC and HTTP.
 */
import { rm } from "node:fs/promises";
import { createServer, type Server as HttpServer } from "node:http";
import type { Clock, Timer } from "../shared/clock.ts";
import { messageOf } from "../shared/errors.ts";
import { type ClusterId, type NetworkId, type NodeId, newId } from "../shared/ids.ts";
import { parseUnlockKey } from "../shared/join-token.ts";
import { liveSocketOf } from "../shared/live/live-socket.ts";
import type { Logger } from "../shared/logger.ts";
import type { FromManager, ManagerStart } from "../shared/manager-ipc.ts";
import { readCertificates } from "../shared/node/certificate-files.ts";
import { GrpcServer } from "../shared/node/grpc/server.ts";
import { hostNetworks } from "../shared/node/host-networks.ts";
import { serveContent } from "../shared/node/images/content-server.ts";
import { ContentStore, imagesIn } from "../shared/node/images/content-store.ts";
import { issuerFacts } from "../shared/node/pki.ts";
import { processMemory } from "../shared/node/process-memory.ts";
import { SerialQueue } from "../shared/node/slots.ts";
import { listenOnSocket } from "../shared/node/unix-socket.ts";
import type { Rng } from "../shared/rng.ts";
import { accessRules } from "./ca/authorization.ts";
import { newTokenSecret, newUnlockKey, writeFirstCluster } from "./ca/bootstrap.ts";
import { authorizationFacts, registerNodeCa } from "./ca/ca-server.ts";
import { theCluster } from "./ca/issuance.ts";
import { prepareRotation } from "./ca/next-root.ts";
import { startRoleLoop } from "./ca/role-loop.ts";
import { mustRenew } from "./ca/root-rotation.ts";
import { startRotationLoop } from "./ca/rotation-loop.ts";
import { Consistency } from "./consistency/consistency-loop.ts";
import { managersOverGrpc, serveConsistency } from "./consistency/consistency-server.ts";
import { serveAttachments } from "./control/adapters/attachment-server.ts";
import { createLeaderControl } from "./control/adapters/leader-control.ts";
import { serveControl } from "./control/adapters/remote-control-server.ts";
import { Control } from "./control/control-server.ts";
import { createNetwork, INGRESS_SPEC } from "./control/network-writes.ts";
import type { FreshSecrets } from "./control/swarm-writes.ts";
import { type ControlPort, openControlPort } from "./control-port-server.ts";
import { startDeciding } from "./deciding-duties.ts";
import { Dispatcher } from "./dispatcher/dispatcher-server.ts";
import { readOverGrpc } from "./dispatcher/log-broker/leader-logs-driver.ts";
import { LogBroker } from "./dispatcher/log-broker/log-broker-server.ts";
import { createGateway } from "./gateway/gateway-server.ts";
import type { GatewayPorts } from "./gateway/ports.ts";
import type { IssuerInfo } from "./gateway/render-swarm.ts";
import { establishIdentity, type ManagerIdentity } from "./identity-driver.ts";
import { followLeadership, type LeaderDuty } from "./leader-loop.ts";
import { LiveFeed } from "./live/live-feed-driver.ts";
import { followUnlockKey, sealingKeyOf } from "./lock-loop.ts";
import { followLogPolicy } from "./log-policy-loop.ts";
import { PlanThreads } from "./plan/plans-driver.ts";
import type {
  ConsensusOptions,
  KeyChange,
  RunningConsensus,
  StartMode,
  StopCause,
} from "./raft/options.ts";
import { serveJoin } from "./raft/peers/adapters/join-server.ts";
import { ReadApi } from "./read-api/read-api-server.ts";
import type { SchedulerLoop } from "./scheduler/scheduler-loop.ts";
import { checkMayManage } from "./store/managers-level.ts";
import { onChange } from "./store/on-change.ts";
import { RaftStore } from "./store/store.ts";
import { dropSurplusTasks } from "./task-limit/limit-loop.ts";
import { MemoryExchange } from "./task-limit/memory-driver.ts";
import { createStreamGateway } from "./task-streams/stream-gateway-server.ts";
import { TaskStreams } from "./task-streams/task-streams-server.ts";
import { ManagerMetrics, type ManagerMetricsOptions } from "./telemetry/metrics/metrics-loop.ts";
import { openTelemetry } from "./telemetry/telemetry-driver.ts";

export interface ManagerOptions {
  readonly start: ManagerStart;
  /** Empty without autolock. */
  readonly onUnlockKey: (key: Uint8Array) => void;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly startConsensus: (options: ConsensusOptions) => Promise<RunningConsensus>;
}

export interface RunningManager {
  readonly nodeId: NodeId;
  readonly clusterId: ClusterId;
  readonly stopped: Promise<StopCause>;
  /** Resolves when the API can answer. */
  whenReadable(signal: AbortSignal): Promise<void>;
  onStatus(listener: (status: ManagerStatus) => void): void;
  reloadCertificate(): Promise<void>;
  /** The certificate on disk is encrypted with this key; empty for none. */
  sealed(unlockKey: string): void;
  stop(): Promise<void>;
}

export type ManagerStatus = Omit<Extract<FromManager, { kind: "status" }>, "kind">;

const RELOAD_RETRY_MS = 1_000;

export async function startManager(options: ManagerOptions): Promise<RunningManager> {
  const identity = await establishIdentity(options.start, options.clock, options.rng);
  // First, because skepd needs the key for the new certificate.
  const { kind } = options.start.how;
  if (kind === "init" || kind === "restore") options.onUnlockKey(identity.unlockKey);
  const manager = new Manager(options, identity);
  await manager.open();
  return manager;
}

class Manager implements RunningManager {
  readonly nodeId: NodeId;
  readonly clusterId: ClusterId;
  readonly #options: ManagerOptions;
  readonly #identity: ManagerIdentity;
  readonly #store: RaftStore;
  readonly #closers: (() => Promise<void> | void)[] = [];
  readonly #life = new AbortController();
  #consensus: RunningConsensus | undefined;
  #live: LiveFeed | undefined;
  #metrics: ManagerMetrics | undefined;
  #scheduler: SchedulerLoop | undefined;
  #sealed: ((key: Uint8Array) => void) | undefined;
  readonly #reloads = new SerialQueue();
  #reload: Timer | undefined;

  constructor(options: ManagerOptions, identity: ManagerIdentity) {
    this.#options = options;
    this.#identity = identity;
    this.nodeId = identity.nodeId;
    this.clusterId = identity.clusterId;
    this.#store = new RaftStore({
      clock: options.clock,
      onUnreadable: ({ index, term }, error) => {
        const said = { index, term, error: messageOf(error) };
        options.logger.error(said, "an entry of the log can't be read: every manager skips it");
      },
      onCommit: (elapsedMs) => this.#metrics?.onCommit(elapsedMs),
    });
  }

  get consensus(): RunningConsensus {
    if (this.#consensus === undefined) throw new Error("the manager is not open");
    return this.#consensus;
  }

  get stopped(): Promise<StopCause> {
    return this.consensus.stopped;
  }

  async open(): Promise<void> {
    const { start, clock, logger } = this.#options;
    const { tls: identity } = this.#identity;
    // Before joining Raft, so that a taken port costs no member.
    const address = start.listenAddr;
    const port = await openControlPort({ address, identity, store: this.#store, clock, logger });
    try {
      await this.#startConsensus();
      this.#closers.push(() => port.close());
      await this.#serve(port);
    } catch (error) {
      await port.close();
      await this.stop();
      throw error;
    }
  }

  async #startConsensus(): Promise<void> {
    const { start, clock, logger, startConsensus } = this.#options;
    const { pair, rootPem, unlockKey } = this.#identity;
    const sealingKey = sealingKeyOf(unlockKey);
    const live = new LiveFeed({
      ...{ store: this.#store, clock, logger, sealingKey, stateDir: start.stateDir },
      socket: liveSocketOf(start.apiSocket),
      historyBytes: start.historyBytes ?? 0,
    });
    this.#live = live;
    this.#closers.push(() => live.close());
    const consensus = await startConsensus({
      stateDir: start.stateDir,
      listenAddr: start.listenAddr,
      advertiseAddr: start.advertiseAddr,
      raftPort: start.raftPort,
      nodeId: this.nodeId,
      clusterId: this.clusterId,
      mode: modeOf(start.how),
      tls: { ...pair, caPem: rootPem },
      sealingKey,
      machine: this.#store,
      logger: logger.child({ part: "raft" }),
    });
    this.#consensus = consensus;
    this.#store.attach(consensus);
    this.#closers.push(() => consensus.stop());
    live.follow(consensus);
  }

  async #serve(port: ControlPort): Promise<void> {
    const { start, clock, rng, logger } = this.#options;
    const { consensus } = this;
    const { tls } = this.#identity;
    const now = (): number => clock.now();
    this.#closers.push(() => this.#life.abort());
    const telemetry = await openTelemetry({
      store: this.#store,
      consensus,
      clock,
      logger,
      clusterId: this.clusterId,
      redis: start.redis,
    });
    this.#closers.push(() => telemetry.close());
    const metrics = this.#openMetrics({
      telemetry: telemetry.store,
      sessions: () => dispatcher.leading?.sessionCount,
      openPlans: () => plans.count,
      comparison: () => consistency.last,
      taskStreams: () => taskStreams.counts,
    });
    const memory = new MemoryExchange({
      nodeId: this.nodeId,
      own: () => processMemory(start.usualHeapBytes),
      credentials: () => tls.channelCredentials(),
      consensus,
      clock,
      logger,
    });
    const common = { store: metrics.store, consensus, clock, rng, logger, memory };
    const leader = createLeaderControl(
      () => tls.channelCredentials(),
      () => consensus.status().term,
    );
    this.#closers.push(() => leader.close());
    const control = new Control({
      ...common,
      leader,
      freshSecrets,
      prepareRotation: (ca, wanted) => prepareRotation(ca, wanted, clock.now()),
      hostNetworks,
      usage: (request, signal) => telemetry.usage(request, signal),
      liveUsage: (request, signal) => telemetry.liveUsage(request, signal),
      sendTaskStream: (to, request) => dispatcher.leading?.sendTaskStream(to, request) ?? false,
      now,
    });
    this.#live?.answerUsage((request) => control.liveUsage(request, this.#life.signal));
    const taskStreams = new TaskStreams({
      control,
      rng,
      serveImages: serveContent(new ContentStore(imagesIn(start.stateDir))),
    });
    const dispatcher = new Dispatcher({
      ...common,
      telemetry: telemetry.recorder,
      advertiseAddr: start.advertiseAddr,
      renewCertificate: (node, { rootCa }) => mustRenew(node, rootCa),
    });
    const logs = new LogBroker({
      ...common,
      agents: () => dispatcher.leading,
      openRead: readOverGrpc(tls),
    });
    const consistency = new Consistency(
      { ...common, image: () => this.#store.image(), managers: managersOverGrpc(tls) },
      this.#life.signal,
    );
    const server = new GrpcServer({
      identity: tls,
      ...accessRules(authorizationFacts(this.#store, consensus)),
      log: logger,
      onCall: (path, status, elapsedMs) => metrics.onCall(path, status, elapsedMs),
    });
    registerNodeCa(server, common);
    dispatcher.register(server);
    logs.register(server);
    taskStreams.register(server);
    serveControl(server, control, consensus);
    serveAttachments(server, common);
    memory.start(server, this.#life.signal);
    serveJoin(server, consensus, (version) =>
      this.#store.view((tx) => checkMayManage(tx, "this node", version)),
    );
    serveConsistency(server, consistency);
    const plans = new PlanThreads({
      ...common,
      nodeId: this.nodeId,
      image: () => this.#store.image(),
    });
    this.#closers.push(() => plans.closeAll());
    const ports: GatewayPorts = {
      ...common,
      control,
      plans,
      consistency,
      logs,
      events: telemetry.store,
      metrics: () => metrics.text(),
      details: () => consensus.details(),
      image: () => this.#store.image(),
      issuerOf,
      now,
    };
    new ReadApi(ports, clock).register(server);
    port.serve(server);
    const upgrade = createStreamGateway({ ...common, taskStreams });
    await this.#openGateway(createGateway(ports), upgrade);
    const { onUnlockKey } = this.#options;
    const { unlockKey } = this.#identity;
    const { signal: life } = this.#life;
    const changeKeys = async (change: KeyChange): Promise<void> => {
      this.#live?.changeKeys(change);
      await consensus.changeKeys(change);
    };
    const keys = { store: this.#store, consensus: { changeKeys }, clock, logger };
    this.#sealed = followUnlockKey({ ...keys, onUnlockKey, unlockKey }, life);
    followLogPolicy(this.#store, consensus, life);
    this.#lead(memory, [
      (signal) => startRoleLoop(common, signal),
      (signal) => startRotationLoop(common, signal),
      (signal) => {
        this.#scheduler = startDeciding(common, signal);
        signal.addEventListener("abort", () => {
          this.#scheduler = undefined;
        });
      },
      (signal) => dispatcher.start(signal),
    ]);
    this.#closers.push(() => this.#handOverLead());
    this.#live?.start();
  }

  /** First, because the cluster takes no writes without a leader. */
  async #handOverLead(): Promise<void> {
    try {
      await this.consensus.transferLeadership();
    } catch (error) {
      this.#options.logger.info({ err: messageOf(error) }, "could not transfer the leadership");
    }
  }

  #openMetrics(
    parts: Omit<ManagerMetricsOptions, "store" | "consensus" | "now" | "scheduler">,
  ): ManagerMetrics {
    const metrics = new ManagerMetrics({
      store: this.#store,
      consensus: this.consensus,
      ...parts,
      now: () => this.#options.clock.now(),
      scheduler: () => this.#scheduler?.counters(),
    });
    metrics.start(this.#life.signal);
    this.#metrics = metrics;
    return metrics;
  }

  async #openGateway(
    listener: ReturnType<typeof createGateway>,
    upgrade: ReturnType<typeof createStreamGateway>,
  ): Promise<void> {
    const { apiSocket } = this.#options.start;
    await rm(apiSocket, { force: true });
    const server: HttpServer = createServer(listener);
    server.on("upgrade", upgrade);
    await listenOnSocket(server, apiSocket);
    this.#closers.push(() => {
      server.closeAllConnections();
      server.close();
    });
  }

  #lead(memory: MemoryExchange, duties: readonly LeaderDuty[]): void {
    const { clock, logger } = this.#options;
    const { first } = this.#identity;
    const ingressId = newId<NetworkId>(this.#options.rng);
    const { close } = followLeadership({
      consensus: this.consensus,
      clock,
      logger,
      before: async (signal) => {
        await dropSurplusTasks({ store: this.#store, clock, logger, memory }, signal);
        if (first === undefined) return;
        await this.#store.update((tx) => {
          if (tx.count("cluster") > 0) return;
          writeFirstCluster(tx, first);
          createNetwork(tx, ingressId, INGRESS_SPEC, hostNetworks());
        }, signal);
      },
      duties,
    });
    this.#closers.push(close);
  }

  async whenReadable(signal: AbortSignal): Promise<void> {
    const isKnown = (): boolean => this.#store.view(theCluster) !== undefined;
    if (isKnown()) return;
    const over = new AbortController();
    await new Promise<void>((resolve, reject) => {
      const look = (): void => (isKnown() ? resolve() : undefined);
      onChange(this.#store, ({ table }) => table === "cluster", look, over.signal);
      signal.addEventListener("abort", () => reject(signal.reason), { once: true });
    }).finally(() => over.abort());
  }

  onStatus(listener: (status: ManagerStatus) => void): void {
    const tell = (): void => {
      const { role, leader, members } = this.consensus.status();
      listener({
        leader: role === "leader",
        hasLeader: leader !== undefined,
        managers: members.map(({ nodeId, addr, reachable }) => ({ nodeId, addr, reachable })),
      });
    };
    tell();
    this.consensus.onStatus(tell);
  }

  sealed(unlockKey: string): void {
    this.#sealed?.(unlockKey === "" ? new Uint8Array() : parseUnlockKey(unlockKey));
  }

  /** One at a time, so that the newest is in use. */
  reloadCertificate(): Promise<void> {
    this.#reload?.cancel();
    return this.#reloads.run(() => this.#reloadNow());
  }

  async #reloadNow(): Promise<void> {
    const { start, logger, clock } = this.#options;
    const { tls } = this.#identity;
    try {
      const { unlockKey } = this.#store.view(theCluster) ?? this.#identity;
      const stored = await readCertificates(start.stateDir, unlockKey);
      if (stored.kind !== "present") throw new Error(`the certificate on disk is ${stored.kind}`);
      const { pair, rootPem } = stored.certificates;
      tls.setCa(rootPem);
      tls.setIdentity(pair);
      await this.consensus.updateTls({ ...pair, caPem: rootPem });
      logger.info({}, "loaded the certificate and the trusted roots from disk");
    } catch (error) {
      // Peers may soon refuse the current certificate.
      logger.error(
        { err: messageOf(error) },
        "could not load the renewed certificate, trying again",
      );
      this.#reload = clock.after(RELOAD_RETRY_MS, () => void this.reloadCertificate());
    }
  }

  /** In reverse order of the start, Raft last. */
  async stop(): Promise<void> {
    this.#reload?.cancel();
    for (const close of this.#closers.splice(0).reverse()) await close();
  }
}

function modeOf(how: ManagerStart["how"]): StartMode {
  if (how.kind === "init") return { kind: "bootstrap" };
  // The restored state is already on disk.
  if (how.kind === "restore") return { kind: "restart", forceNewCluster: false };
  return how;
}

function freshSecrets(): FreshSecrets {
  return {
    workerSecret: newTokenSecret(),
    managerSecret: newTokenSecret(),
    unlockKey: newUnlockKey(),
  };
}

function issuerOf(rootCertPem: string): IssuerInfo {
  const { subject, publicKey } = issuerFacts(rootCertPem);
  return { certIssuerSubject: subject, certIssuerPublicKey: publicKey };
}
