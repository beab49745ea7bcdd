/** Executes the steps that node-plan.ts chooses for a node in a cluster. */

import { formatUnlockKey } from "../../shared/domain/nodes/join-token.ts";
import type { ManagerStart, Successor } from "../../shared/domain/nodes/manager-ipc.ts";
import type { NodeRole } from "../../shared/domain/objects.ts";
import type { NodeCertificates } from "../../shared/node/certificate-files.ts";
import { Reconciler } from "../../shared/node/reconciler.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { TlsIdentity } from "../../shared/node/tls.ts";
import type { Clock, Instant } from "../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { ClusterId, NodeId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type {
  ClusterUpdate,
  ManagerAddr,
  NodeInCluster,
  RunningAgent,
  StartAgent,
  StopReason,
} from "../membership/lifecycle.ts";
import { announceLeave } from "./adapters/ca-client.ts";
import {
  hasLocalBackups,
  hasRaftState,
  removeRaftState,
  writeState,
} from "./adapters/state-file.ts";
import { StateWrites } from "./adapters/state-writes.ts";
import { AddressWatch, type AddressWatchOptions } from "./address-loop.ts";
import { MemberCertificate } from "./certificate-driver.ts";
import {
  addressProblem,
  dataName,
  type Followed,
  hasMoved,
  hostIn,
  managerAddresses,
} from "./follow-addresses.ts";
import type { Joined } from "./join-driver.ts";
import type { LocalManager, ManagerEvent } from "./local-manager-driver.ts";
import { isExpired, type NodeFacts, type NodeStep, planNode } from "./node-plan.ts";
import type { StoredAddresses, StoredNode } from "./phase.ts";
import { expiredText, supersededText } from "./refusals.ts";

export interface MemberOptions extends Joined, AddressWatchOptions {
  readonly stateDir: string;
  readonly forceNewCluster: boolean;
  readonly manager: LocalManager;
  readonly managerStart: (
    at: ManagerAddresses,
    how: ManagerStart["how"],
    unlockKey: string,
  ) => ManagerStart;
  readonly startAgent: StartAgent;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly log: Logger;
  readonly onChange: () => void;
  readonly onGone: (gone: MemberEnd) => void;
}

export type ManagerAddresses = Pick<ManagerStart, "listenAddr" | "advertiseAddr">;

type ReturnCause = "second-cluster" | "expired" | "no-session";

export type MemberEnd =
  { readonly kind: "refused"; readonly reason: string } | { readonly kind: "locked" };

const STEP_RETRY_MS = 1_000;
/** In this time a running manager has asked its peers whether they belong to a new cluster. */
const STEP_DOWN_MS = 8_000;
const ANNOUNCE_TIMEOUT_MS = 3_000;

export class ClusterMember {
  readonly #options: MemberOptions;
  readonly #over = new AbortController();
  readonly identity: TlsIdentity;
  #state: StoredNode;
  readonly #addresses: AddressWatch;
  /** What the manager process was last started with. */
  #managerAt: ManagerAddresses;
  #agent: RunningAgent | undefined;
  readonly #certificate: MemberCertificate;
  #forceNewCluster: boolean;
  #toldStandstill = "";
  /** When the managers first said that this manager is none, unless Raft said so. */
  #doubtedMs: Instant | undefined;
  readonly #steps: Reconciler;
  readonly #writes: StateWrites;

  constructor(options: MemberOptions) {
    this.#options = options;
    this.#addresses = new AddressWatch(options, options.state);
    this.#state = { ...options.state, ...this.#addresses.current.addresses };
    this.#managerAt = options.state;
    this.#forceNewCluster = options.forceNewCluster;
    this.#writes = new StateWrites(options.log);
    this.#certificate = new MemberCertificate({
      ...options,
      writes: this.#writes,
      managers: () => this.managers().map(({ addr }) => addr),
      signal: this.#over.signal,
      mayStepDown: () => this.#mayStepDown(),
      onRefused: (reason) => this.#refused(reason),
    });
    this.identity = this.#certificate.identity;
    this.#steps = new Reconciler({
      loop: { name: "following the node's role and certificate" },
      clock: options.clock,
      signal: this.#over.signal,
      pass: (clockWentBack) => this.#step(clockWentBack),
      onFailure: (error) =>
        options.log.error({ error: messageOf(error) }, "the node's next step failed"),
      retryMs: STEP_RETRY_MS,
    });
  }

  get state(): StoredNode {
    return this.#state;
  }

  get certified(): NodeRole {
    return this.#certificate.certified;
  }

  get unlockKey(): Uint8Array {
    return this.#certificate.unlockKey;
  }

  get expiresAt(): Instant {
    return this.#certificate.expiresAt;
  }

  get addressProblem(): string {
    return addressProblem(this.#addresses.current, this.certified === "manager");
  }

  get certificates(): NodeCertificates {
    const { rootPem, pair } = this.identity;
    if (rootPem !== undefined && pair !== undefined) return { rootPem, pair };
    throw new ClusterError("INTERNAL", "this node has no certificate");
  }

  /** Why a join token would take this node back into its cluster. Undefined: it is part of that. */
  get returnCause(): ReturnCause | undefined {
    const { status } = this.#options.manager.state;
    if (this.#state.supersededBy !== undefined || status?.seesSecondCluster)
      return "second-cluster";
    if (this.#isExpired) return "expired";
    const isAdrift = this.certified === "worker" && this.#agent?.isConnected?.() === false;
    return isAdrift ? "no-session" : undefined;
  }

  get standstill(): string {
    const { supersededBy } = this.#state;
    if (supersededBy !== undefined) return supersededText(supersededBy);
    if (!this.#isExpired) return "";
    // A manager renews its certificate automatically.
    if (this.certified === "manager" && hasRaftState(this.#options.stateDir)) return "";
    return expiredText(this.#certificate.facts(), this.#options.clock.now());
  }

  get #isExpired(): boolean {
    return isExpired(this.#certificate.facts(), this.#options.clock.now());
  }

  async start(): Promise<void> {
    this.#onAddresses({ addresses: this.#options.state, gone: [] });
    this.#addresses.start((before) => this.#onAddresses(before));
    this.#options.manager.listen((event) => this.#onManager(event));
    this.#steps.wake();
    const { current } = this.#addresses;
    this.#agent = await this.#options.startAgent(this.#membership());
    if (current !== this.#addresses.current) this.#agent.readdress();
    // `stop()` came before the agent had started.
    if (this.#over.signal.aborted) await this.#agent.stop("fallen-out");
  }

  /** Also resolves when the node has left, or after `withinMs`. */
  async welcomed(withinMs: number): Promise<void> {
    const late = sleep(this.#options.clock, withinMs, this.#over.signal);
    await Promise.race([late, this.#agent?.welcomed ?? late]);
  }

  /** Stops the agent before the manager, because the agent still sends messages. */
  async stop(why: StopReason): Promise<void> {
    this.#over.abort();
    this.#addresses.stop();
    const agent = this.#agent;
    this.#agent = undefined;
    await agent?.stop(why);
    if (why === "leave") await this.#announceLeave();
    await this.#options.manager.stop();
    await this.#writes.flush();
  }

  /** Runs after the containers' removal, so that no task runs twice. */
  async #announceLeave(): Promise<void> {
    const addresses = this.managers().map(({ addr }) => addr);
    const signal = AbortSignal.timeout(ANNOUNCE_TIMEOUT_MS);
    try {
      await announceLeave(addresses, this.identity, this.#state.nodeId, signal);
    } catch (error) {
      this.#options.log.info(
        { error: messageOf(error) },
        "could not notify any manager that this node is leaving",
      );
    }
  }

  managers(): readonly ManagerAddr[] {
    const { nodeId, remotes } = this.#state;
    const others = remotes.filter((remote) => remote.nodeId !== nodeId);
    if (this.certified !== "manager") return others;
    const self: ManagerAddr = { nodeId: nodeId as NodeId, addr: this.#managerAddresses().ownAddr };
    return this.#options.manager.state.phase === "up" ? [self, ...others] : [...others, self];
  }

  /** @param remotes replace the managers that this node knows, unless there are none */
  async reconnect(addresses: StoredAddresses, remotes: readonly string[]): Promise<void> {
    // The next session brings the ids.
    if (remotes.length > 0)
      this.#learnManagers(remotes.map((addr) => ({ nodeId: "" as NodeId, addr })));
    this.#addresses.set(addresses);
    if (remotes.length > 0) this.#agent?.readdress();
    await this.#writes.run(() => writeState(this.#options.stateDir, this.#state));
  }

  #onAddresses(before: Followed): void {
    const { stateDir, log, onChange } = this.#options;
    const { addresses, gone } = this.#addresses.current;
    const { listenAddr, advertiseAddr, dataPathAddr } = addresses;
    const moved = hasMoved(before.addresses, addresses);
    const said = addressProblem(before, this.certified === "manager");
    if (moved) log.info({ listenAddr, advertiseAddr, dataPathAddr }, "this node's address changed");
    if (said !== this.addressProblem) {
      if (this.addressProblem !== "") log.warn({}, this.addressProblem);
      else if (!moved) log.info({}, "this node's address is back");
    }
    const next = { ...before.addresses, ...addresses };
    this.#state = { ...this.#state, ...addresses };
    if (JSON.stringify(next) !== JSON.stringify(before.addresses)) {
      this.#writes.inBackground("node's addresses", () => writeState(stateDir, this.#state));
    }
    if (moved || gone.join() !== before.gone.join()) this.#agent?.readdress();
    this.#steps.wake();
    onChange();
  }

  #managerAddresses(): ManagerAddresses & { readonly ownAddr: string } {
    const { nodeId, advertiseAddr, remotes } = this.#state;
    const isOnly = remotes.every((remote) => remote.nodeId === nodeId);
    return { advertiseAddr, ...managerAddresses(this.#addresses.current, isOnly) };
  }

  #membership(): NodeInCluster {
    const { nodeId, clusterId } = this.#state;
    const watch = this.#addresses;
    const problem = (): string => this.addressProblem;
    return {
      nodeId: nodeId as NodeId,
      clusterId: clusterId as ClusterId,
      identity: this.identity,
      get nodeAddr() {
        return hostIn(watch.current.addresses, dataName(watch.current.addresses));
      },
      get isAddressGone() {
        return watch.current.gone.includes(dataName(watch.current.addresses));
      },
      monitorDevices: () => watch.monitor(),
      get listenAddr() {
        return watch.current.addresses.listenAddr;
      },
      get addressProblem() {
        return problem();
      },
      managers: () => this.managers(),
      backupError: () => this.#options.manager.state.status?.backupError,
      failingManagerLoops: () => this.#options.manager.state.status?.failingLoops,
      learn: (update) => this.#learn(update),
      refused: (reason) => this.#refused(reason),
    };
  }

  #refused(reason: string): void {
    // A node with an expired certificate can return, so no refusal ends its membership.
    if (this.#over.signal.aborted || this.#isExpired || !this.#mayStepDown()) return;
    this.#options.onGone({ kind: "refused", reason });
  }

  /**
   * A restored cluster takes this manager for a worker or a stranger, if the backup is older than
   * its promotion. So its word counts only after this node's manager has looked for a second
   * cluster. The managers repeat it.
   */
  #mayStepDown(): boolean {
    const { manager, stateDir, clock } = this.#options;
    const { phase, status, removed } = manager.state;
    if (this.certified !== "manager" || removed || !hasRaftState(stateDir)) return true;
    if (this.#state.supersededBy !== undefined || status?.seesSecondCluster === true) {
      this.#doubtedMs = undefined;
      return false;
    }
    this.#doubtedMs ??= clock.now();
    return phase !== "starting" && Math.abs(clock.now() - this.#doubtedMs) >= STEP_DOWN_MS;
  }

  #learn(update: Partial<ClusterUpdate>): void {
    this.#certificate.learn(update);
    const { managers } = update;
    if (managers !== undefined && managers.length > 0) this.#learnManagers(managers);
    this.#steps.wake();
  }

  #learnManagers(managers: readonly ManagerAddr[]): void {
    const remotes = [...managers].sort((a, b) => (a.nodeId < b.nodeId ? -1 : 1));
    if (JSON.stringify(remotes) === JSON.stringify(this.#state.remotes)) return;
    this.#state = { ...this.#state, remotes };
    this.#writes.inBackground("list of managers", () =>
      writeState(this.#options.stateDir, this.#state),
    );
    this.#options.onChange();
  }

  #onManager(event: ManagerEvent): void {
    if (this.#over.signal.aborted) return;
    if (event.kind === "locked") {
      this.#options.onGone({ kind: "locked" });
      return;
    }
    if (event.kind === "unlock-key") this.#certificate.sealWith(event.unlockKey);
    if (event.kind === "superseded") this.#giveWay(event.by);
    const { status, phase } = this.#options.manager.state;
    // Only starts up to the first that succeeds may drop the other managers.
    if (phase === "up") this.#forceNewCluster = false;
    // A manager without a leader may know fewer managers.
    if (status?.hasLeader === true && status.managers.length > 0) {
      this.#learnManagers(
        status.managers.map(({ nodeId, addr }) => ({ nodeId: nodeId as NodeId, addr })),
      );
    }
    this.#options.onChange();
    this.#steps.wake();
  }

  #giveWay(supersededBy: Successor): void {
    this.#state = { ...this.#state, supersededBy };
    this.#writes.inBackground("manager's stop", () =>
      writeState(this.#options.stateDir, this.#state),
    );
  }

  /** A certificate expires without an event, and a corrected clock makes it valid again. */
  #tellStandstill(): void {
    const { standstill } = this;
    if (standstill === this.#toldStandstill) return;
    this.#toldStandstill = standstill;
    const { log, onChange } = this.#options;
    if (standstill === "") log.info({}, "this node's certificate is valid again");
    else log.error({ node: this.#state.nodeId }, standstill);
    onChange();
  }

  /** @returns when the next step is due */
  async #step(clockWentBack: boolean): Promise<Instant | null> {
    if (clockWentBack) this.#certificate.noteClockWentBack();
    this.#tellStandstill();
    const { step, wakeAt } = planNode(this.#facts(), this.#options.clock.now());
    if (step === undefined) return wakeAt;
    await this.#take(step);
    return this.#options.clock.now();
  }

  #facts(): NodeFacts {
    const { phase, restartAt, removed } = this.#options.manager.state;
    const { listenAddr, advertiseAddr } = this.#managerAddresses();
    const at = this.#managerAt;
    return {
      ...this.#certificate.facts(),
      manager: phase,
      restartAt,
      managerMoved: at.listenAddr !== listenAddr || at.advertiseAddr !== advertiseAddr,
      raftState: hasRaftState(this.#options.stateDir),
      localBackups: hasLocalBackups(this.#options.stateDir),
      removedFromRaft: removed,
      superseded: this.#state.supersededBy !== undefined,
    };
  }

  async #take(step: NodeStep): Promise<void> {
    const { manager, stateDir } = this.#options;
    switch (step.kind) {
      case "stop-manager":
        await manager.stop();
        return;
      case "forget-raft":
        await removeRaftState(stateDir);
        this.#doubtedMs = undefined;
        if (manager.state.removed) this.#certificate.doubtRole();
        manager.forgetRemoval();
        return;
      case "start-manager":
        this.#managerAt = this.#managerAddresses();
        void manager.start(this.#managerStart(step.how));
        return;
      case "renew":
        void this.#certificate.renew(step.why).then(() => this.#steps.wake());
        return;
    }
  }

  #managerStart(how: "join" | "restart"): ManagerStart {
    const { managerStart } = this.#options;
    const key = formatUnlockKey(this.unlockKey);
    if (how === "join") {
      const { nodeId, remotes } = this.#state;
      const remoteAddrs = remotes.filter((r) => r.nodeId !== nodeId).map(({ addr }) => addr);
      return managerStart(this.#managerAt, { kind: "join", remoteAddrs }, key);
    }
    const restart = { kind: "restart", forceNewCluster: this.#forceNewCluster } as const;
    const { overruledMs = 0 } = this.#state;
    return { ...managerStart(this.#managerAt, restart, key), overruledMs };
  }
}
