/** Handles this machine's membership in a cluster, one request at a time. */
import { mkdir, rm } from "node:fs/promises";
import { unavailable } from "../../shared/domain/api/swarm-errors.ts";
import { parseUnlockKey } from "../../shared/domain/nodes/join-token.ts";
import type { ManagerStart } from "../../shared/domain/nodes/manager-ipc.ts";
import { readCertificates } from "../../shared/node/certificate-files.ts";
import { type Progress, patientClock } from "../../shared/node/patient-clock.ts";
import { sleep } from "../../shared/node/sleep.ts";
import { SerialQueue } from "../../shared/node/slots.ts";
import { requireSocketPath } from "../../shared/node/unix-socket.ts";
import { waitInBackground } from "../../shared/node/with-timeout.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type {
  AddressRequest,
  InitRequest,
  LocalNodeStatus,
  NodeLife,
  PresentAddresses,
  ReconnectRequest,
  RestoreRequest,
  StartAgent,
  SwarmJoinRequest,
} from "../membership/lifecycle.ts";
import { isManagerStarting } from "../membership/swarm-refusal.ts";
import { endOrphan } from "./adapters/orphan.ts";
import {
  backupIn,
  hasRaftState,
  readState,
  receiveBackup,
  removeRaftState,
  removeState,
  withWayOut,
  writeState,
} from "./adapters/state-file.ts";
import {
  type OwnAddresses,
  resolveAddresses,
  storedAddresses,
  withDataPathOf,
} from "./addresses.ts";
import {
  addressContext,
  besideSwarm,
  checkRestore,
  type EntryOptions,
  joinAddresses,
  reconnect,
  surveyMachine,
} from "./entry-driver.ts";
import { type AddressPools, fitToMachine, foundCluster, initOf } from "./found-driver.ts";
import { type Joined, JoinProgress, joinCluster, parseTokenIfAny } from "./join-driver.ts";
import { LocalManager } from "./local-manager-driver.ts";
import { ClusterMember, type ManagerAddresses, type MemberEnd } from "./member-driver.ts";
import {
  type Phase as AnyPhase,
  checkMayLeave,
  nothingToUnlock,
  type StoredNode,
  statusOf,
} from "./phase.ts";
import { joinTimeout, notResumed, notSuperseded, wrongUnlockKey } from "./refusals.ts";
import { checkResumption } from "./resume-driver.ts";
import { returnToCluster } from "./return-driver.ts";

export interface NodeLifecycleOptions extends EntryOptions {
  readonly stateDir: string;
  readonly apiSocket: string;
  /** A parameter, because agent/ never imports manager/. */
  readonly managerModule: string;
  readonly hostname: string;
  readonly managerSettings: Pick<
    ManagerStart,
    "raftPort" | "redis" | "historyBytes" | "localBackupMs" | "logLevel" | "logFormat"
  >;
  readonly startAgent: StartAgent;
  /** An init that names no pools gets these. */
  readonly defaultPools?: AddressPools;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly log: Logger;
  /** Timeout of init, join and unlock. */
  readonly requestTimeoutMs?: number;
}

type Phase = AnyPhase<ClusterMember>;
type How = ManagerStart["how"];
type Foundation = (signal: AbortSignal, addresses: OwnAddresses) => Promise<How>;

const REQUEST_TIMEOUT_MS = 20_000;
/** A restore reads a large state twice. */
const RESTORE_TIMEOUT_MS = 120_000;
/** Longer than a manager's own limit. */
const ORPHAN_GRACE_MS = 20_000;
/** The first session usually takes a second. */
const WELCOME_MS = 5_000;

export class NodeLifecycle implements NodeLife {
  readonly apiSocket: string;
  readonly handed: NodeLife["handed"];
  readonly #options: NodeLifecycleOptions;
  readonly #manager: LocalManager;
  readonly #listeners = new Set<(status: LocalNodeStatus) => void>();
  #phase: Phase = { kind: "inactive" };
  readonly #exclusive = new SerialQueue();
  #joining: Promise<void> = Promise.resolve();

  constructor(options: NodeLifecycleOptions) {
    requireSocketPath(options.apiSocket, "choose a shorter --exec-root");
    this.#options = options;
    this.apiSocket = options.apiSocket;
    const { managerModule: modulePath, clock, log } = options;
    this.#manager = new LocalManager({ modulePath, clock, log });
    this.handed = this.#manager.handed;
  }

  status(): LocalNodeStatus {
    return statusOf(this.#phase, this.#manager.state);
  }

  onChange(listener: (status: LocalNodeStatus) => void): { close(): void } {
    this.#listeners.add(listener);
    return { close: () => this.#listeners.delete(listener) };
  }

  watchManager(): Progress {
    return this.#manager.watch();
  }

  /** Answers before `start` too. */
  async wasInCluster(): Promise<boolean> {
    return (await readState(this.#options)).kind === "present";
  }

  start(): Promise<void> {
    return this.#exclusive.run(async () => {
      const { stateDir, log } = this.#options;
      await mkdir(stateDir, { recursive: true, mode: 0o700 });
      await endOrphan(stateDir, ORPHAN_GRACE_MS, log);
      const stored = await readState(this.#options);
      if (stored.kind === "none") {
        // Files of an interrupted init, join or restore.
        await removeState(stateDir, true);
      } else if (stored.kind === "broken") {
        this.#become({ kind: "error", reason: this.#withRemedy(stored.why) });
      } else {
        await this.#resume(stored.state, new Uint8Array());
      }
      const { state, nodeId: node, error } = this.status();
      if (state === "error")
        log.error({ error, node }, "this node can no longer take part in its swarm");
      else log.info({ state, node }, "node state");
    });
  }

  /**
   * Resolves when this node works again, so that the next one can restart. Also resolves outside a
   * cluster, and after a timeout.
   */
  async resumed(): Promise<void> {
    await this.#settled();
    const following = (): boolean =>
      !this.status().controlAvailable || this.#manager.state.status?.hasLeader === true;
    if (await this.#until(following, this.#options.clock, this.#timeoutMs)) return;
    this.#options.log.warn({}, "this manager has not found a leader: too few managers are up");
  }

  /** Keeps the containers. */
  async stop(why: "restart" | "shutdown" = "restart"): Promise<void> {
    this.#giveUpAttempt();
    await this.#exclusive.run(async () => {
      if (this.#phase.kind === "pending") await this.#joining;
      if (this.#phase.kind === "active") await this.#phase.member.stop(why);
      else await this.#manager.stop();
      this.#phase = { kind: "inactive" };
    });
  }

  init(request: InitRequest): Promise<NodeId> {
    return this.#exclusive.run(async () => {
      if (request.forceNewCluster && this.#phase.kind === "active") {
        return await this.#forceNewCluster(this.#phase.member, request);
      }
      this.#refuseInside();
      const how = initOf(request, this.#options.defaultPools);
      return await this.#found(request, this.#timeoutMs, (_signal, addresses) =>
        fitToMachine(how, this.#options, request, addresses),
      );
    });
  }

  restore(request: RestoreRequest, bytes: AsyncIterable<Uint8Array>): Promise<NodeId> {
    return this.#exclusive.run(async () => {
      this.#refuseInside();
      return await this.#found(request, RESTORE_TIMEOUT_MS, async (signal) => ({
        kind: "restore",
        isRecovery: request.isRecovery,
        file: await receiveBackup(this.#options.stateDir, bytes, signal),
        beside: await besideSwarm(this.#options, request),
      }));
    });
  }

  join(request: SwarmJoinRequest): Promise<void> {
    return this.#exclusive.run(async () => {
      if (this.#phase.kind === "active" && this.#phase.member.returnCause !== undefined) {
        return await this.#return(this.#phase.member, request);
      }
      this.#refuseInside();
      parseTokenIfAny(request.joinToken);
      const [remote] = request.remoteAddrs;
      if (remote === undefined) {
        throw new ClusterError("INVALID_ARGUMENT", "at least one RemoteAddr is required to join");
      }
      const addresses = await joinAddresses(this.#options, request, remote);
      const progress = new JoinProgress(this.#manager.watch());
      const joining = this.#join(request, addresses, progress);
      this.#joining = joining.catch(() => undefined);
      const clock = patientClock(this.#options.clock, progress);
      const late = (): ClusterError => joinTimeout(this.status().error);
      await waitInBackground(joining, { clock, log: this.#options.log, ms: this.#timeoutMs, late });
      if (isManagerStarting(this.status())) throw late();
    });
  }

  reconnect(request: ReconnectRequest): Promise<void> {
    return this.#exclusive.run(async () => {
      if (this.#phase.kind === "locked") throw unavailable("locked");
      if (this.#phase.kind !== "active") throw unavailable("notInSwarm");
      await reconnect(this.#options, this.#phase.member, request);
      await this.#settled();
    });
  }

  resumeManager(): Promise<void> {
    return this.#exclusive.run(async () => {
      if (this.#phase.kind === "locked") throw unavailable("locked");
      const member = this.#phase.kind === "active" ? this.#phase.member : undefined;
      const overruledMs = member?.state.supersededBy?.atMs;
      if (member === undefined || overruledMs === undefined) throw notSuperseded();
      await this.#restartManager(member, { overruledMs }, false);
      const { state, error } = this.status();
      if (state === "error") throw notResumed(error);
    });
  }

  addresses(): PresentAddresses | undefined {
    const phase = this.#phase;
    const state = phase.kind === "active" ? phase.member.state : "state" in phase && phase.state;
    if (!state) return undefined;
    return { listenAddr: state.listenAddr, advertiseAddr: state.advertiseAddr };
  }

  checkRestore(request: AddressRequest): Promise<void> {
    return checkRestore(this.#options, request, this.addresses());
  }

  async leave(force: boolean, keepsBackups = false): Promise<void> {
    this.#giveUpAttempt();
    await this.#exclusive.run(async () => {
      if (this.#phase.kind === "pending") await this.#joining;
      const phase = this.#phase;
      if (phase.kind === "inactive") throw unavailable("notInSwarm");
      const { managers = [] } = this.#manager.state.status ?? {};
      if (!force) checkMayLeave(phase, hasRaftState(this.#options.stateDir), managers);
      if (phase.kind === "active") await phase.member.stop("leave");
      await this.#manager.stop();
      this.#manager.forgetRemoval();
      await removeState(this.#options.stateDir, keepsBackups);
      this.#become({ kind: "inactive" });
      this.#options.log.info({}, "this node has left its swarm");
    });
  }

  unlock(key: string): Promise<void> {
    return this.#exclusive.run(async () => {
      if (this.#phase.kind !== "locked") throw nothingToUnlock(this.status());
      const unlockKey = parseUnlockKey(key);
      const { state } = this.#phase;
      const stored = await readCertificates(this.#options.stateDir, unlockKey);
      if (stored.kind === "wrong-key") throw wrongUnlockKey();
      await this.#resume(state, unlockKey);
      // If the key opens the certificate but not Raft's state, the manager exits.
      await this.#settled();
      if (this.status().state === "locked") throw wrongUnlockKey();
    });
  }

  #withRemedy(damage: string): string {
    return withWayOut(`${damage}; repair it, or`, this.#options.stateDir);
  }

  /** An attempt may hang, so it must not delay a stop. */
  #giveUpAttempt(): void {
    if (this.#phase.kind !== "pending") return;
    this.#phase.attempt.abort(new ClusterError("CANCELLED", "the attempt to join was cancelled"));
  }

  #refuseInside(): void {
    if (this.#phase.kind === "locked") throw unavailable("locked");
    if (this.#phase.kind !== "inactive") throw unavailable("alreadyInSwarm");
  }

  /** Starts a cluster's first manager. After a failure the node is inactive again. */
  async #found(request: AddressRequest, timeoutMs: number, how: Foundation): Promise<NodeId> {
    const { stateDir } = this.#options;
    const addresses = resolveAddresses(request, addressContext(this.#options));
    const signal = this.#beginAttempt(addresses);
    try {
      await removeState(stateDir, true);
      return await this.#begin(addresses, await how(signal, addresses), timeoutMs);
    } catch (error) {
      await this.#manager.stop();
      await removeState(stateDir, true);
      this.#become({ kind: "inactive" });
      throw error;
    } finally {
      await rm(backupIn(stateDir), { force: true });
    }
  }

  #beginAttempt({ advertise }: OwnAddresses): AbortSignal {
    const attempt = new AbortController();
    this.#become({ kind: "pending", attempt, advertiseHost: advertise.host });
    return attempt.signal;
  }

  async #begin(own: OwnAddresses, how: How, timeoutMs: number): Promise<NodeId> {
    const { clock, log } = this.#options;
    const addresses = storedAddresses(own);
    const start = this.#managerStart(addresses, how);
    const manager = this.#manager;
    const joined = await foundCluster({ manager, start, addresses, timeoutMs, clock, log });
    await this.#enter(joined);
    await this.#settled();
    const nodeId = joined.state.nodeId as NodeId;
    log.info({ node: nodeId, how: how.kind }, "created a swarm");
    return nodeId;
  }

  async #join(request: SwarmJoinRequest, own: OwnAddresses, progress: JoinProgress): Promise<void> {
    const { stateDir, hostname, clock, log } = this.#options;
    const signal = this.#beginAttempt(own);
    try {
      // After a restore that failed, the local backups may be all that is left of a cluster.
      await removeState(stateDir, true);
      const machine = await surveyMachine(this.#options, request);
      const options = { stateDir, hostname, request, addresses: own, ...machine, clock, log };
      const joined = await joinCluster({ ...options, progress }, signal);
      signal.throwIfAborted();
      await removeRaftState(stateDir);
      await this.#enter(joined);
    } catch (error) {
      if (!signal.aborted) {
        log.error({ error: messageOf(error) }, "could not join the swarm");
        await removeState(stateDir, true);
        this.#become({ kind: "inactive" });
      }
      throw error;
    }
    await this.#settled();
  }

  async #forceNewCluster(member: ClusterMember, request: InitRequest): Promise<NodeId> {
    if (member.certified !== "manager") throw unavailable("notManager");
    const given = request.listenAddr !== "" || request.advertiseAddr !== "";
    const chosen =
      given && storedAddresses(resolveAddresses(request, addressContext(this.#options)));
    const addresses = chosen ? withDataPathOf(member.state, chosen) : member.state;
    await this.#restartManager(member, addresses, true);
    return member.state.nodeId as NodeId;
  }

  /** Also ends a stop for a new cluster, and forgets that cluster's managers. */
  async #restartManager(
    member: ClusterMember,
    change: Partial<StoredNode>,
    isForced: boolean,
  ): Promise<void> {
    const { stateDir } = this.#options;
    if (member.certified !== "manager" || !hasRaftState(stateDir)) throw unavailable("notManager");
    await member.stop("fallen-out");
    const { supersededBy: _, ...kept } = { ...member.state, ...change };
    const remotes = [{ nodeId: kept.nodeId as NodeId, addr: kept.advertiseAddr }];
    const state = { ...kept, remotes };
    await writeState(stateDir, state);
    const { certificates, unlockKey } = member;
    await this.#enter({ state, certificates, unlockKey }, isForced);
    await this.#settled();
  }

  async #return(member: ClusterMember, request: SwarmJoinRequest): Promise<void> {
    const signal = AbortSignal.timeout(this.#timeoutMs);
    await this.#enter(await returnToCluster(this.#options, member, request, signal));
    await this.#settled();
  }

  async #resume(state: StoredNode, unlockKey: Uint8Array): Promise<void> {
    const found = await checkResumption(this.#options.stateDir, unlockKey);
    if (found.kind === "locked") return this.#become({ kind: "locked", state });
    if (found.kind === "error") {
      return this.#become({ kind: "error", reason: this.#withRemedy(found.reason), state });
    }
    await this.#enter({ state, certificates: found.certificates, unlockKey });
  }

  async #enter(joined: Joined, forceNewCluster = false): Promise<void> {
    const { stateDir, startAgent, interfaces, clock, rng, log } = this.#options;
    const member = new ClusterMember({
      ...joined,
      stateDir,
      forceNewCluster,
      manager: this.#manager,
      managerStart: (at, how, key) => this.#managerStart(at, how, key),
      interfaces,
      startAgent,
      clock,
      rng,
      log,
      onChange: () => this.#changed(),
      onGone: (gone) => this.#memberGone(member, gone),
    });
    this.#become({ kind: "active", member });
    await member.start();
  }

  #memberGone(member: ClusterMember, gone: MemberEnd): void {
    const isIt = (): boolean => this.#phase.kind === "active" && this.#phase.member === member;
    if (!isIt()) return;
    const { state } = member;
    const { log, stateDir } = this.#options;
    log.error({ ...gone, node: state.nodeId }, "this node can no longer take part in its swarm");
    if (gone.kind === "locked") this.#become({ kind: "locked", state });
    else {
      const reason = withWayOut(`${gone.reason}; to use this machine again,`, stateDir);
      this.#become({ kind: "error", reason, state });
    }
    // The managers have already replaced a removed node's tasks.
    const why = gone.kind === "refused" ? "leave" : "fallen-out";
    const stopped = member.stop(why).catch((error: unknown) => {
      log.error({ error: messageOf(error) }, "the node did not shut down cleanly");
    });
    // A leave or a join must not meet its last writes, or its removal of containers.
    void this.#exclusive.run(() => stopped);
  }

  #managerStart(
    { listenAddr, advertiseAddr }: ManagerAddresses,
    how: How,
    unlockKey = "",
  ): ManagerStart {
    const { stateDir, apiSocket, hostname, managerSettings } = this.#options;
    const start = { kind: "start", stateDir, apiSocket, listenAddr, advertiseAddr } as const;
    const key = unlockKey === "" ? {} : { unlockKey };
    return { ...start, hostname, how, ...key, ...managerSettings };
  }

  get #timeoutMs(): number {
    return this.#options.requestTimeoutMs ?? REQUEST_TIMEOUT_MS;
  }

  /**
   * Resolves when this node has reached its role and is ready, when it has left, or after a
   * timeout.
   */
  async #settled(): Promise<void> {
    const clock = patientClock(this.#options.clock, this.#manager.watch());
    await this.#until(() => !isManagerStarting(this.status()), clock, 3 * this.#timeoutMs);
    if (this.#phase.kind === "active") await this.#phase.member.welcomed(WELCOME_MS);
  }

  /** @returns whether it became true in time */
  async #until(condition: () => boolean, clock: Clock, ms: number): Promise<boolean> {
    const met = new AbortController();
    const check = (): void => {
      if (condition()) met.abort();
    };
    const listening = this.onChange(check);
    check();
    await sleep(clock, ms, met.signal);
    listening.close();
    return met.signal.aborted;
  }

  #become(phase: Phase): void {
    this.#phase = phase;
    this.#changed();
  }

  #changed(): void {
    const status = this.status();
    for (const listener of this.#listeners) listener(status);
  }
}
