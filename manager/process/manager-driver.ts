/** Starts and stops one manager: Raft drives the store, and the services stand on the store. */

import { setMaxListeners } from "node:events";
import { setImmediate, setTimeout } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { parseUnlockKey } from "../../shared/domain/nodes/join-token.ts";
import { liveSocketOf } from "../../shared/domain/nodes/live-socket.ts";
import type {
  FromManager,
  ManagerStart,
  Successor,
} from "../../shared/domain/nodes/manager-ipc.ts";
import { failingLoops } from "../../shared/node/loop-health.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { ClusterId, NodeId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Rng } from "../../shared/util/rng.ts";
import { certifySelf } from "../ca/readmission.ts";
import { LocalBackups } from "../features/cluster-backups/local-backups-loop.ts";
import { LiveFeed } from "../features/live/live-feed-driver.ts";
import type { SuccessionLoop } from "../features/succession/succession-loop.ts";
import type {
  ConsensusOptions,
  KeyChange,
  RunningConsensus,
  StartMode,
  StopCause,
} from "../raft/options.ts";
import { sealingKeyOf } from "../raft/options.ts";
import { LAST_BACKUP } from "../store/level-loop.ts";
import { RaftStore } from "../store/store.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { ReadTx } from "../store/types.ts";
import type { HandOver } from "../task-streams/hand-over-driver.ts";
import type { ManagerMetrics } from "../telemetry/metrics/metrics-loop.ts";
import { serveApis } from "./api-server.ts";
import { CertificateReloads } from "./certificate-loop.ts";
import { type ControlPort, openControlPort } from "./control-port-server.ts";
import { runDutiesWhileLeading } from "./duties-loop.ts";
import { SERVICE_LABELS } from "./features.ts";
import { FirstStart } from "./first-start-loop.ts";
import { establishIdentity, type ManagerIdentity } from "./identity-driver.ts";
import { followUnlockKey } from "./lock-loop.ts";
import { followLogPolicy } from "./log-policy-loop.ts";
import { type ManagerBase, openServices } from "./services-driver.ts";

export interface ManagerOptions {
  readonly start: ManagerStart;
  /** The key is empty without autolock. */
  readonly onUnlockKey: (key: Uint8Array) => void;
  readonly handOver: HandOver;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly startConsensus: (options: ConsensusOptions) => Promise<RunningConsensus>;
}

export type ManagerEnd = StopCause | { readonly kind: "superseded"; readonly by: Successor };

const POLL_MS = 10;
/** With a full disk the store does not advance, and the manager must answer all the same. */
const SETTLE_MS = 15_000;

export type ManagerStatus = Omit<Extract<FromManager, { kind: "status" }>, "kind">;

export async function startManager(options: ManagerOptions): Promise<Manager> {
  const identity = await establishIdentity(options.start, options.clock, options.rng);
  // skepd gets the key first, because it needs the key to read the new certificate.
  const { kind } = options.start.how;
  if (kind === "init" || kind === "restore") options.onUnlockKey(identity.unlockKey);
  const manager = new Manager(options, identity);
  await manager.open();
  return manager;
}

export class Manager {
  readonly nodeId: NodeId;
  readonly clusterId: ClusterId;
  readonly #options: ManagerOptions;
  readonly #identity: ManagerIdentity;
  readonly #store: RaftStore;
  readonly #closers: (() => Promise<void> | void)[] = [];
  readonly #life = new AbortController();
  #consensus: RunningConsensus | undefined;
  #succession: SuccessionLoop | undefined;
  #commitAtStart = 0;
  /** Resolves if the manager must not begin, although it answers its own node already. */
  readonly #refused = Promise.withResolvers<ManagerEnd>();
  #live: LiveFeed | undefined;
  #backups: LocalBackups | undefined;
  #metrics: ManagerMetrics | undefined;
  #sealed: ((key: Uint8Array) => void) | undefined;
  #certificates: CertificateReloads | undefined;

  constructor(options: ManagerOptions, identity: ManagerIdentity) {
    // Every part of the manager listens, and Node.js would take more than ten for a leak.
    setMaxListeners(0, this.#life.signal);
    this.#options = options;
    this.#identity = identity;
    this.nodeId = identity.nodeId;
    this.clusterId = identity.clusterId;
    this.#store = new RaftStore({
      labels: SERVICE_LABELS,
      clock: options.clock,
      onUnreadable: ({ index, term }, error) => {
        const said = { index, term, error: messageOf(error) };
        options.logger.error(said, "an entry of the log can't be read: every manager skips it");
      },
      // The dispatcher sends in a timer, and the event loop serves its sockets after the timers.
      giveWay: () => setTimeout(0).then(() => setImmediate()),
      onCommit: (elapsedMs) => this.#metrics?.onCommit(elapsedMs),
    });
  }

  get consensus(): RunningConsensus {
    if (this.#consensus === undefined) throw new Error("the manager is not open");
    return this.#consensus;
  }

  get succession(): SuccessionLoop {
    if (this.#succession === undefined) throw new Error("the manager is not open");
    return this.#succession;
  }

  get stopped(): Promise<ManagerEnd> {
    const { consensus, succession } = this;
    return Promise.race([
      this.#refused.promise,
      succession.superseded.then((by): ManagerEnd => ({ kind: "superseded", by })),
      consensus.stopped.then(async (cause): Promise<ManagerEnd> => {
        if (cause.kind !== "removed") return cause;
        try {
          const by = await succession.explainRemoval();
          return by === undefined ? cause : { kind: "superseded", by };
        } catch (error) {
          if (!this.#life.signal.aborted) throw error;
          return { kind: "stopped" };
        }
      }),
    ]);
  }

  async open(): Promise<void> {
    const { start, clock, logger } = this.#options;
    const { tls: identity } = this.#identity;
    // The port opens before Raft starts, so that a taken port leaves no dead member in the group.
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
      store: this.#store,
      labels: SERVICE_LABELS,
      clock,
      logger,
      sealingKey,
      stateDir: start.stateDir,
      socket: liveSocketOf(start.apiSocket),
      historyBytes: start.historyBytes ?? 0,
    });
    this.#live = live;
    this.#closers.push(() => live.close());
    const backups = new LocalBackups({
      store: this.#store,
      stateDir: start.stateDir,
      nodeId: this.nodeId,
      clusterId: this.clusterId,
      unlockKey,
      intervalMs: start.localBackupMs ?? 0,
      clock,
      logger,
    });
    this.#backups = backups;
    this.#closers.push(() => backups.close());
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
    this.#commitAtStart = consensus.status().commit;
    this.#store.attach(consensus);
    this.#closers.push(() => consensus.stop());
    live.follow(consensus);
    backups.follow(consensus);
  }

  async #serve(port: ControlPort): Promise<void> {
    const { start, clock, rng, logger, onUnlockKey, handOver } = this.#options;
    const { consensus } = this;
    const store = this.#store;
    const { signal } = this.#life;
    const base: ManagerBase = {
      start,
      identity: this.#identity,
      store,
      consensus,
      handOver,
      clock,
      rng,
      logger,
      isLoaded: () => this.#isLoaded(),
      signal,
      onStop: (close) => void this.#closers.push(close),
    };
    base.onStop(() => this.#life.abort());
    this.#certificates = new CertificateReloads({ ...base, stateDir: start.stateDir });
    const services = await openServices(base);
    this.#metrics = services.metrics;
    this.#succession = services.succession;
    this.#live?.answerUsage((request) => services.control.liveUsage(request, signal));
    this.#live?.followProblems(services.problems);
    const firstStart = new FirstStart(base);
    await serveApis(base, services, port, firstStart);
    await this.#beginWhenAllowed(firstStart, () => runDutiesWhileLeading(base, services));
    const { common, ownControl: control, problems } = services;
    const standing = { ...common, control, problems, stateDir: start.stateDir };
    common.views.publish(LAST_BACKUP, async () => this.#backups?.keepLastOfLevel(), signal);
    for (const { standingDuty } of standing.features) standingDuty?.(standing, signal);
    const changeKeys = async (change: KeyChange): Promise<void> => {
      this.#live?.changeKeys(change);
      await this.#backups?.changeKeys(change);
      await consensus.changeKeys(change);
    };
    const { unlockKey } = this.#identity;
    const keys = { store, consensus: { changeKeys }, clock, logger, onUnlockKey, unlockKey };
    this.#sealed = followUnlockKey(keys, signal);
    followLogPolicy(store, consensus, signal);
    this.#live?.start();
  }

  /** Resolves before `begin` if the manager waits for its peers: it must answer without a quorum. */
  #beginWhenAllowed(firstStart: FirstStart, begin: () => void): Promise<void> {
    const { signal } = this.#life;
    return new Promise((resolve, reject) => {
      firstStart
        .run(resolve)
        .then((isUpgraded) => {
          if (isUpgraded) this.#backups?.keepTooOld();
          if (!signal.aborted) begin();
          resolve();
        })
        .catch((error: Error) => {
          reject(error);
          if (!signal.aborted) this.#refused.resolve({ kind: "failed", error });
        });
    });
  }

  /** Resolves when the API can answer, or with the new cluster for which it must not. */
  async whenReadable(signal: AbortSignal): Promise<Successor | undefined> {
    while (this.#store.view(theCluster) === undefined) await setTimeout(POLL_MS, 0, { signal });
    const isSettled = (): boolean =>
      this.#isLoaded() && this.#store.view((tx) => this.#hasFounded(tx));
    for (let waitedMs = 0; !isSettled() && waitedMs < SETTLE_MS; waitedMs += POLL_MS) {
      await setTimeout(POLL_MS, 0, { signal });
    }
    return await this.succession.begin();
  }

  #isLoaded(): boolean {
    return this.consensus.status().applied >= this.#commitAtStart;
  }

  /** After `--force-new-cluster`, clients read the address for the join command from the store. */
  #hasFounded(tx: ReadTx): boolean {
    const { how, advertiseAddr } = this.#options.start;
    if (how.kind !== "restart" || !how.forceNewCluster) return true;
    const managers = tx.by("node", "certifiedRole", "manager");
    return managers.every(
      ({ id, manager }) => manager?.addr === (id === this.nodeId ? advertiseAddr : undefined),
    );
  }

  /** Signs a certificate for this node, without a quorum. */
  async certify(csrPem: string): Promise<string> {
    const request = { nodeId: this.nodeId, csrPem, now: this.#options.clock.now() };
    return await this.#store.view((tx) => certifySelf(tx, request));
  }

  onStatus(listener: (status: ManagerStatus) => void): void {
    const seesSecondCluster = (): boolean =>
      this.succession.successor !== undefined || this.succession.stillManaging.size > 0;
    const polled = (): Pick<ManagerStatus, "seesSecondCluster" | "failingLoops"> => ({
      seesSecondCluster: seesSecondCluster(),
      failingLoops: failingLoops(),
    });
    let told = polled();
    const tell = (): void => {
      const { role, leader, members } = this.consensus.status();
      told = polled();
      listener({
        leader: role === "leader",
        hasLeader: leader !== undefined,
        ...told,
        backupError: this.#backups?.error,
        managers: members.map(({ nodeId, addr, reachable }) => ({ nodeId, addr, reachable })),
      });
    };
    tell();
    this.consensus.onStatus(tell);
    // A second cluster falls silent without an event, and a loop fails without one.
    this.consensus.onStatus(() => {
      if (!isDeepStrictEqual(told, polled())) tell();
    }, "each-report");
    this.#backups?.onError(tell);
  }

  /** The certificate on disk is encrypted with this key. An empty key means no encryption. */
  sealed(unlockKey: string): void {
    this.#sealed?.(unlockKey === "" ? new Uint8Array() : parseUnlockKey(unlockKey));
  }

  async reloadCertificate(): Promise<void> {
    await this.#certificates?.reload();
  }

  /** The parts stop in the reverse order of their start, so Raft runs until they have ended. */
  async stop(): Promise<void> {
    this.#certificates?.close();
    for (const close of this.#closers.splice(0).reverse()) await close();
  }
}

function modeOf(how: ManagerStart["how"]): StartMode {
  if (how.kind === "init") return { kind: "bootstrap" };
  // The restored state is already on disk.
  if (how.kind === "restore") return { kind: "restart", forceNewCluster: false };
  return how;
}
