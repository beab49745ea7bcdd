/** Executes the steps that node-plan.ts chooses for a node in a cluster. */
import type { Clock, Instant } from "../../shared/clock.ts";
import type { NodeRole } from "../../shared/domain/objects.ts";
import { ClusterError, messageOf } from "../../shared/errors.ts";
import type { ClusterId, NodeId } from "../../shared/ids.ts";
import { formatUnlockKey, parseUnlockKey } from "../../shared/join-token.ts";
import type { Logger } from "../../shared/logger.ts";
import type { ManagerStart } from "../../shared/manager-ipc.ts";
import { type NodeCertificates, writeCertificates } from "../../shared/node/certificate-files.ts";
import { BACKDATE_MS, isIssuedBy, readCertificate } from "../../shared/node/pki.ts";
import { Reconciler } from "../../shared/node/reconciler.ts";
import { sleep } from "../../shared/node/sleep.ts";
import { SerialQueue } from "../../shared/node/slots.ts";
import { splitPem } from "../../shared/node/split-pem.ts";
import { TlsIdentity } from "../../shared/node/tls.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import type { Rng } from "../../shared/rng.ts";
import type {
  ClusterUpdate,
  ManagerAddr,
  NodeInCluster,
  RunningAgent,
  StartAgent,
  StopReason,
} from "../membership/lifecycle.ts";
import { announceLeave, fetchUnlockKey, issueCertificate } from "./adapters/ca-client.ts";
import { hasRaftState, removeRaftState, writeState } from "./adapters/state-file.ts";
import { AddressWatch, type AddressWatchOptions } from "./address-loop.ts";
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
import { chooseRenewal, type NodeFacts, type NodeStep, planNode } from "./node-plan.ts";
import type { StoredAddresses, StoredNode } from "./phase.ts";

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

export type MemberEnd =
  | { readonly kind: "expired" }
  | { readonly kind: "refused"; readonly reason: string }
  | { readonly kind: "locked" };

const RENEWAL_RETRY_MS = 2_000;
const RENEWAL_TIMEOUT_MS = 30_000;
const STEP_RETRY_MS = 1_000;
const AFTER_REMOVAL_MS = 500;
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
  #certified: NodeRole;
  #desired: NodeRole;
  #roleInDoubt = false;
  #renewalAsked = false;
  #renewalRuns = false;
  /** Counts root certificates from the managers. */
  #rootNews = 0;
  #renewNotBefore: Instant = 0;
  #renewAt: Instant = 0;
  #expiresAt: Instant = 0;
  #unlockKey: Uint8Array;
  #forceNewCluster: boolean;
  readonly #steps: Reconciler;
  readonly #writes = new SerialQueue();

  constructor(options: MemberOptions) {
    this.#options = options;
    this.#addresses = new AddressWatch(options, options.state);
    this.#state = { ...options.state, ...this.#addresses.current.addresses };
    this.#managerAt = options.state;
    this.#unlockKey = options.unlockKey;
    this.#forceNewCluster = options.forceNewCluster;
    this.identity = new TlsIdentity(options.certificates.rootPem, options.certificates.pair);
    this.#certified = this.#adopt(options.certificates);
    this.#desired = this.#certified;
    this.#steps = new Reconciler({
      clock: options.clock,
      signal: this.#over.signal,
      pass: () => this.#step(),
      onFailure: (error) =>
        options.log.error({ error: messageOf(error) }, "the node's next step failed"),
      retryMs: STEP_RETRY_MS,
    });
  }

  get state(): StoredNode {
    return this.#state;
  }

  get certified(): NodeRole {
    return this.#certified;
  }

  get unlockKey(): Uint8Array {
    return this.#unlockKey;
  }

  get expiresAt(): Instant {
    return this.#expiresAt;
  }

  get addressProblem(): string {
    return addressProblem(this.#addresses.current, this.#certified === "manager");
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
    await this.#writes.run(async () => {});
  }

  /** After the containers' removal, so that no task runs twice. */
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
    if (this.#certified !== "manager") return others;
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
    const said = addressProblem(before, this.#certified === "manager");
    if (moved) log.info({ listenAddr, advertiseAddr, dataPathAddr }, "this node's address changed");
    if (said !== this.addressProblem) {
      if (this.addressProblem !== "") log.warn({}, this.addressProblem);
      else if (!moved) log.info({}, "this node's address is back");
    }
    const next = { ...before.addresses, ...addresses };
    this.#state = { ...this.#state, ...addresses };
    if (JSON.stringify(next) !== JSON.stringify(before.addresses)) {
      this.#store("node's addresses", () => writeState(stateDir, this.#state));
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
      get listenAddr() {
        return watch.current.addresses.listenAddr;
      },
      get addressProblem() {
        return problem();
      },
      managers: () => this.managers(),
      learn: (update) => this.#learn(update),
      refused: (reason) => {
        if (!this.#over.signal.aborted) this.#options.onGone({ kind: "refused", reason });
      },
    };
  }

  #learn(update: Partial<ClusterUpdate>): void {
    if (update.desiredRole !== undefined && update.desiredRole !== this.#desired) {
      this.#options.log.info({ role: update.desiredRole }, "the cluster assigned this node a role");
      this.#desired = update.desiredRole;
      this.#renewNotBefore = 0;
    }
    if (update.renewCertificate !== undefined) this.#renewalAsked = update.renewCertificate;
    // Both roots, during a rotation.
    if (update.rootCaPem !== undefined && update.rootCaPem !== "")
      this.#learnRoot(update.rootCaPem);
    const { managers } = update;
    if (managers !== undefined && managers.length > 0) this.#learnManagers(managers);
    this.#steps.wake();
  }

  #learnRoot(rootPem: string): void {
    this.#rootNews++;
    if (rootPem === this.identity.rootPem || this.identity.pair === undefined) return;
    this.identity.setCa(rootPem);
    this.#storeCertificates("root certificate", () =>
      this.#options.manager.send({ kind: "certificate-renewed" }),
    );
  }

  /**
   * Whether the certificate lacks the newest root. The managers may repeat a request after the
   * renewal.
   */
  #mustRenew(): boolean {
    const { pair, rootPem = "" } = this.identity;
    const newest = splitPem(rootPem).at(-1);
    if (!this.#renewalAsked || pair === undefined || newest === undefined) return false;
    return !isIssuedBy(pair.certPem, newest);
  }

  #learnManagers(managers: readonly ManagerAddr[]): void {
    const remotes = [...managers].sort((a, b) => (a.nodeId < b.nodeId ? -1 : 1));
    if (JSON.stringify(remotes) === JSON.stringify(this.#state.remotes)) return;
    this.#state = { ...this.#state, remotes };
    this.#store("list of managers", () => writeState(this.#options.stateDir, this.#state));
    this.#options.onChange();
  }

  /** Reads the certificates only when it writes, since they may change first. */
  #storeCertificates(what: string, afterwards: () => void = () => {}): void {
    this.#store(what, async () => {
      const { rootPem, pair } = this.identity;
      if (rootPem === undefined || pair === undefined) return;
      await this.#writeCertificates({ rootPem, pair });
      afterwards();
    });
  }

  #store(what: string, write: () => Promise<void>): void {
    this.#writes.run(write).catch((error: unknown) => {
      this.#options.log.error({ error: messageOf(error) }, `could not store the ${what}`);
    });
  }

  #onManager(event: ManagerEvent): void {
    if (this.#over.signal.aborted) return;
    if (event.kind === "locked") {
      this.#options.onGone({ kind: "locked" });
      return;
    }
    if (event.kind === "unlock-key") {
      this.#unlockKey = event.unlockKey === "" ? new Uint8Array() : parseUnlockKey(event.unlockKey);
      this.#storeCertificates("certificate");
    }
    const { status } = this.#options.manager.state;
    // A manager without a leader may know fewer managers.
    if (status?.hasLeader === true && status.managers.length > 0) {
      this.#learnManagers(
        status.managers.map(({ nodeId, addr }) => ({ nodeId: nodeId as NodeId, addr })),
      );
    }
    this.#options.onChange();
    this.#steps.wake();
  }

  /** @returns when the next step is due */
  async #step(): Promise<Instant | null> {
    const { step, wakeAt } = planNode(this.#facts(), this.#options.clock.now());
    if (step === undefined) return wakeAt;
    if (step.kind === "give-up") {
      this.#options.onGone({ kind: "expired" });
      return null;
    }
    await this.#take(step);
    return this.#options.clock.now();
  }

  #facts(): NodeFacts {
    const { phase, restartAt, removed } = this.#options.manager.state;
    const { listenAddr, advertiseAddr } = this.#managerAddresses();
    const at = this.#managerAt;
    return {
      certified: this.#certified,
      desired: this.#desired,
      manager: phase,
      restartAt,
      managerMoved: at.listenAddr !== listenAddr || at.advertiseAddr !== advertiseAddr,
      raftState: hasRaftState(this.#options.stateDir),
      removedFromRaft: removed,
      roleInDoubt: this.#roleInDoubt,
      renewalAsked: this.#mustRenew(),
      renewalRuns: this.#renewalRuns,
      renewAt: this.#renewAt,
      renewNotBefore: this.#renewNotBefore,
      expiresAt: this.#expiresAt,
    };
  }

  async #take(step: Exclude<NodeStep, { kind: "give-up" }>): Promise<void> {
    const { manager, stateDir } = this.#options;
    switch (step.kind) {
      case "stop-manager":
        await manager.stop();
        return;
      case "forget-raft":
        await removeRaftState(stateDir);
        if (manager.state.removed) {
          this.#roleInDoubt = true;
          // The leader changes the role just after the removal; until then the CA returns the old
          // one.
          this.#renewNotBefore = this.#options.clock.now() + AFTER_REMOVAL_MS;
        }
        manager.forgetRemoval();
        return;
      case "start-manager":
        this.#managerAt = this.#managerAddresses();
        void manager.start(this.#managerStart(step.how));
        return;
      case "renew":
        this.#renewInBackground(step.why);
        return;
    }
  }

  #managerStart(how: "join" | "restart"): ManagerStart {
    const { managerStart } = this.#options;
    const key = formatUnlockKey(this.#unlockKey);
    if (how === "join") {
      const { nodeId, remotes } = this.#state;
      const remoteAddrs = remotes.filter((r) => r.nodeId !== nodeId).map(({ addr }) => addr);
      return managerStart(this.#managerAt, { kind: "join", remoteAddrs }, key);
    }
    // Only the first start may drop the other managers.
    const forceNewCluster = this.#forceNewCluster;
    this.#forceNewCluster = false;
    return managerStart(this.#managerAt, { kind: "restart", forceNewCluster }, key);
  }

  #renewInBackground(why: string): void {
    const { clock, log } = this.#options;
    this.#renewalRuns = true;
    this.#renew(why)
      .catch((error: unknown) => {
        if (this.#over.signal.aborted) return;
        if (error instanceof ClusterError && error.code === "PERMISSION_DENIED") {
          this.#options.onGone({ kind: "refused", reason: error.message });
        }
        log.warn({ why, error: messageOf(error) }, "the certificate could not be renewed yet");
      })
      .finally(() => {
        this.#renewalRuns = false;
        // Also after a success, which may return the old role.
        this.#renewNotBefore = clock.now() + RENEWAL_RETRY_MS;
        this.#steps.wake();
      });
  }

  async #renew(why: string): Promise<void> {
    const signal = withTimeout(this.#over.signal, RENEWAL_TIMEOUT_MS);
    const addresses = this.managers().map(({ addr }) => addr);
    const newsBefore = this.#rootNews;
    const credentials = this.identity.channelCredentials();
    const knownRoot = this.identity.rootPem ?? "";
    const issued = await issueCertificate(addresses, credentials, knownRoot, undefined, signal);
    if (issued.role === "manager") {
      // With autolock the key must never be on disk unsealed, so this comes first. A running
      // manager has already sent the newest key.
      if (this.#options.manager.state.phase !== "up") {
        this.#unlockKey = await fetchUnlockKey(addresses, issued, signal);
      }
    } else {
      this.#unlockKey = new Uint8Array();
    }
    const before = this.#certified;
    await this.#writes.run(async () => {
      // A root that arrived during the renewal is newer than the answer's.
      const newer = this.#rootNews === newsBefore ? undefined : this.identity.rootPem;
      const rootPem = newer ?? issued.rootPem;
      await this.#writeCertificates({ rootPem, pair: issued.pair });
      if (this.#rootNews === newsBefore) this.identity.setCa(rootPem);
      this.identity.setIdentity(issued.pair);
    });
    this.#certified = this.#adopt(issued);
    this.#roleInDoubt = false;
    this.#options.manager.send({ kind: "certificate-renewed" });
    const { log } = this.#options;
    log.info({ why, before, role: this.#certified, until: this.#expiresAt }, "certificate renewed");
    this.#options.onChange();
  }

  async #writeCertificates(certificates: NodeCertificates): Promise<void> {
    const { stateDir, manager } = this.#options;
    const key = this.#unlockKey;
    await writeCertificates(stateDir, certificates, key);
    manager.send({ kind: "sealed", unlockKey: formatUnlockKey(key) });
  }

  #adopt(certificates: NodeCertificates): NodeRole {
    const { notBeforeMs, notAfterMs, subject } = readCertificate(certificates.pair.certPem);
    const issuedAt = Math.min(notBeforeMs + BACKDATE_MS, notAfterMs);
    this.#renewAt = chooseRenewal(issuedAt, notAfterMs, this.#options.rng);
    this.#expiresAt = notAfterMs;
    return subject.kind === "node" ? subject.role : "worker";
  }
}
