/** A VolumeCluster with the real dispatcher, acting duties and API, whose nodes are Hosts. */

import { createHook } from "node:async_hooks";
import type { ManagerConnection } from "../../../../agent/session/manager-connection.ts";
import { type DutyPorts, startActing } from "../../../../manager/api/feature.ts";
import { PROBLEM_SOURCE } from "../../../../manager/api/problem-source.ts";
import { newNode } from "../../../../manager/ca/issuance.ts";
import { Control } from "../../../../manager/control/control-server.ts";
import { leaveNode } from "../../../../manager/control/node-writes.ts";
import { Dispatcher } from "../../../../manager/dispatcher/dispatcher-server.ts";
import { adoptState } from "../../../../manager/features/cluster-backups/restored-state.ts";
import { PlanThreads } from "../../../../manager/features/plan/plans-driver.ts";
import { ProblemsLoop } from "../../../../manager/features/problems/problems-loop.ts";
import { PROBLEMS_VIEW } from "../../../../manager/features/problems/source.ts";
import { createRouter } from "../../../../manager/gateway/router.ts";
import { asSkepByDefault } from "../../../../manager/gateway/testing/default-caller.ts";
import { CLUSTER_ID } from "../../../../manager/gateway/testing/gateway.ts";
import { CONTAINERS } from "../../../../manager/image-volumes/containers-driver.ts";
import { FEATURES } from "../../../../manager/process/features.ts";
import type { Consensus } from "../../../../manager/raft/consensus.ts";
import { imageChunks, readImage } from "../../../../manager/store/image.ts";
import { storeForTest } from "../../../../manager/store/testing.ts";
import { DutyViews } from "../../../../manager/topics/duty-views.ts";
import { skep } from "../../../../proto/messages.ts";
import type { Node } from "../../../../shared/domain/objects.ts";
import type { Probe } from "../../../../shared/features/restore-on-loss/probes-topic.ts";
import type { LogIndex, NodeId } from "../../../../shared/util/ids.ts";
import { seededRng } from "../../../../shared/util/rng.ts";
import { settle } from "../../../lib/hand-clock.ts";
import { streamPair } from "../../../lib/stream-pair.ts";
import { VolumeCluster } from "../../../lib/volume-cluster.ts";
import { Host, MANAGER_ADDR } from "./host.ts";
import { Ledger } from "./ledger.ts";
import { Programs } from "./programs.ts";
import { containersOf } from "./project/skepd.ts";

/** A message takes this long, so that each step of a move lasts a while. */
const LATENCY_MS = 100;
const INDEX_GAP = 1_000_000;
const MAX_COMMAND_SECONDS = 900;

/** The file requests that are under way. `process.getActiveResourcesInfo` leaves out `readFile`. */
const fileRequests = new Set<number>();
createHook({
  trackPromises: false,
  init: (id, type) => void (/^(FSREQ|FILEHANDLECLOSEREQ)/.test(type) && fileRequests.add(id)),
  after: (id) => void fileRequests.delete(id),
  destroy: (id) => void fileRequests.delete(id),
}).enable();

export interface ClusterBackup {
  readonly chunks: readonly Uint8Array[];
  readonly atMs: number;
  readonly nodeIds: readonly NodeId[];
}

export class DataCluster extends VolumeCluster {
  readonly ledger = new Ledger(this.clock);
  readonly programs = new Programs(this.ledger);
  /** The first one is the manager. */
  readonly hosts: readonly Host[];
  /** While this is false, running containers write nothing. */
  hasClients = true;
  /** While this is false, each host has a folder of its own at the repository's path. */
  sharesFolders = true;
  /** Runs before each step of the clock. */
  readonly watchers: (() => void)[] = [];
  route!: ReturnType<typeof createRouter>;
  /** Undefined until `judgeProblems`. */
  problems: ProblemsLoop | undefined;
  /** Lets each running container write once. */
  writeOnce = (): void => this.#writeVolumes();
  #judgesProblems = false;
  #holds = 0;
  #consensus!: Consensus;
  #dispatcher!: Dispatcher;

  constructor() {
    super();
    this.clock.freeze(Date.parse("2030-01-01T12:00:00Z") - this.clock.now());
    const { clock, ledger, programs } = this;
    const [connect, finds] = [this.#connect.bind(this), this.#finds.bind(this)];
    const ports = { clock, ledger, programs, rng: seededRng(5), connect, finds };
    this.hosts = ["a", "b", "c"].map((letter) => new Host(letter, ports));
    this.#newStore(this.manager.newNodeId(), 0);
  }

  /** From now on, each leader keeps the list of problems that `skep status` shows. */
  judgeProblems(): void {
    this.#judgesProblems = true;
    this.failOver();
  }

  /** True if `skep status` exits with 0. */
  get isGreen(): boolean {
    const list = this.problems?.list();
    return list?.problems.length === 0 && list.settling !== true;
  }

  get manager(): Host {
    return this.hosts[0] as Host;
  }

  /** @param name a host's name, or its letter */
  host(name: string): Host | undefined {
    return this.hosts.find((one) => one.name === name || one.letter === name);
  }

  nodes(): readonly Node[] {
    return this.store.view((tx) => [...tx.all("node")]);
  }

  #newStore(nodeId: NodeId, index: number): void {
    const consensus = { nodeId, index, addr: MANAGER_ADDR };
    const made = storeForTest({ clock: this.clock, keepEntries: false, consensus });
    this.store = made.store;
    this.#consensus = made.consensus;
  }

  override async addNode(letter: string): Promise<void> {
    const host = this.host(letter) as Host;
    if (host !== this.manager) host.newNodeId();
    await this.store.update((tx) => tx.create("node", this.#recordOf(host)));
    await host.startSkepd();
  }

  #recordOf(host: Host): Node {
    const addr = `192.0.2.${this.hosts.indexOf(host) + 1}`;
    if (host !== this.manager) return newNode(host.nodeId, "worker", "active", { addr });
    const record = newNode(host.nodeId, "manager", "active", { addr });
    return { ...record, manager: { raftId: 1, addr: MANAGER_ADDR } };
  }

  protected override startMore(ports: DutyPorts, signal: AbortSignal): void {
    const now = (): number => this.clock.now();
    const more = { consensus: this.#consensus, features: FEATURES, views: new DutyViews(), now };
    const common = { ...ports, ...more };
    more.views.publish(CONTAINERS, containersOf(this), signal);
    if (this.#judgesProblems) this.#startProblems(common, signal);
    const telemetry = { recordUsage: () => {}, recordHealth: () => {} };
    this.#dispatcher = new Dispatcher({ ...common, telemetry });
    startActing(common, this.#dispatcher.start(signal), signal);
    const control = asSkepByDefault(new Control({ ...common, hostNetworks: () => [] }));
    const image = () => this.store.image();
    // A plan holds the clock, but the leader needs time to ask the nodes for it.
    const actOnCluster = (...request): Promise<unknown> => {
      this.#holds--;
      return control.actOnCluster(...request).finally(() => this.#holds++);
    };
    const { nodeId } = this.manager;
    const plans = new PlanThreads({ ...common, image, nodeId, control: { actOnCluster } });
    this.route = createRouter({ ...common, control, plans });
  }

  /** A new leader has its predecessor's ledger, as a follower does. */
  #startProblems(ports: DutyPorts & { readonly views: DutyViews }, signal: AbortSignal): void {
    const kept = this.problems && { list: this.problems.list(), ...this.problems.copy("") };
    const outputs = { logs: { async *read() {} }, telemetry: { health: async () => [] } };
    // The loop survives an error, and the status would then never be green.
    const error = (fields: object): void =>
      this.ledger.violate("status", "the problems cannot be listed", JSON.stringify(fields));
    const logger = { ...ports.logger, error };
    this.problems = new ProblemsLoop({ ...ports, ...outputs, logger, features: FEATURES }, signal);
    this.problems.restore(kept);
    ports.views.publish(PROBLEMS_VIEW, this.problems, signal);
    ports.views.publish(PROBLEM_SOURCE, this.problems, signal);
  }

  #connect(nodeId: NodeId, life: AbortSignal): ManagerConnection {
    const { client, server, cut, reset } = streamPair();
    const { AgentMessage, ManagerMessage } = skep.v1;
    const host = this.hosts.find((one) => one.nodeId === nodeId) as Host;
    // A connection that has lost a message carries no later one.
    let isBroken = false;
    for (const [end, codec] of [
      [client, AgentMessage],
      [server, ManagerMessage],
    ]) {
      const send = end.send.bind(end);
      end.send = (message: object): boolean => {
        if (life.aborted) return false;
        isBroken ||= host.isCutOff;
        if (isBroken) return true;
        const bytes = codec.encode(message).finish();
        this.clock.after(LATENCY_MS, () => send(codec.decode(bytes)));
        return true;
      };
    }
    // What a machine has sent arrives, and then the manager hears nothing more.
    life.addEventListener("abort", () => this.clock.after(LATENCY_MS, cut), { once: true });
    const peer = `192.0.2.${this.hosts.indexOf(host) + 1}:1`;
    const caller = { kind: "node", nodeId, role: "worker", clusterId: CLUSTER_ID } as const;
    // The agents start a moment before the first leader.
    this.clock.after(0, () => this.#dispatcher.session(server, { caller, peer }));
    return {
      session: client,
      publishLogs: () => {
        throw new Error("nobody reads logs here");
      },
      close: () => life.aborted || (isBroken ? cut() : reset()),
    };
  }

  #finds(from: Host, probe: Probe): boolean {
    if (probe.kind === "file") return this.sharesFolders;
    const host = this.hosts.find(({ nodeId }) => nodeId === probe.nodeId);
    if (host === undefined || from.isCutOff) return false;
    return host.staysReachable || (host.isOn && !host.isCutOff);
  }

  /** Tells the ledger which copies the manager hears of, and so must not give up. */
  #noteHeard(): void {
    for (const { nodeId, machine, isOn, isCutOff } of this.hosts) {
      const state = this.store.view((tx) => tx.get("node", nodeId)?.status.state);
      if (!isOn || isCutOff || state !== "ready") continue;
      for (const copy of machine.copies) this.ledger.noteHeard(copy);
    }
  }

  protected override onStep(): void {
    if (this.ledger.restoreOnLoss !== undefined) this.#noteHeard();
    for (const watch of this.watchers) watch();
    this.writeOnce();
  }

  /** `forget` gives up a task that is stopping, along with its last writes to the forgotten copy. */
  #isForgottenWhileStopping(nodeId: NodeId, volume: string): boolean {
    const tasks = this.store.view((tx) => tx.by("task", "node", nodeId));
    const message = `the home of volume ${volume} was forgotten`;
    const last = tasks.toSorted((a, b) => a.meta.createdMs - b.meta.createdMs).at(-1);
    return last?.status.message === message && this.clock.now() < last.status.timestampMs + 2_000;
  }

  #writeVolumes(): void {
    const writers = new Map<string, string>();
    for (const { machine, name, nodeId } of this.hosts) {
      for (const volume of machine.written) {
        if (this.#isForgottenWhileStopping(nodeId, volume)) continue;
        const folder = machine.folderOf(volume);
        if (folder === undefined) throw new Error(`${volume} is gone from under its container`);
        // There is no fencing, so the task on a host that was given up writes on until it is told.
        if (this.ledger.mayWriteUnfenced(folder)) {
          if (this.hasClients) this.ledger.write(volume, folder);
          continue;
        }
        const other = writers.get(volume);
        const detail = `${volume} is written on ${other} and on ${name}`;
        const isAllowed = this.ledger.allowsWriters && other === name;
        if (other && !isAllowed) this.ledger.violate("starts", "a volume has two writers", detail);
        writers.set(volume, name);
        if (this.hasClients || folder.writes.size === 0) this.ledger.write(volume, folder);
      }
    }
  }

  /** Lets time pass until the work has ended. */
  async during<Result>(work: Promise<Result>): Promise<Result> {
    let isOver = false;
    const end = (): void => {
      isOver = true;
    };
    work.then(end, end);
    await settle();
    await this.#awaitRealWork();
    for (let seconds = 0; !isOver; seconds += 0.5) {
      if (seconds > MAX_COMMAND_SECONDS) throw new Error("a command does not end");
      await this.run(0.5);
      await this.#awaitRealWork();
    }
    return work;
  }

  /** For work that takes real time, and none of the cluster's. */
  holdClock<Result>(work: Promise<Result>): Promise<Result> {
    this.#holds++;
    return work.finally(() => this.#holds--);
  }

  /** The clock also stands while a command reads real files, so that a seed always plays the same. */
  async #awaitRealWork(): Promise<void> {
    while (this.#holds > 0 || fileRequests.size > 0) await settle();
  }

  async leave(host: Host): Promise<void> {
    await this.during(host.leave());
    await this.store.update((tx) => leaveNode(tx, host.nodeId, this.clock.now()));
  }

  backUp(): ClusterBackup {
    return {
      chunks: [...this.store.image().chunks()],
      atMs: this.clock.now(),
      nodeIds: this.nodes().map(({ id }) => id),
    };
  }

  /** The manager leaves its cluster, and restores the backup as a new node. */
  async restore({ chunks, atMs }: ClusterBackup): Promise<void> {
    const { manager } = this;
    await this.during(manager.leave());
    const state = await readImage(each(chunks));
    const index = this.store.image().index + INDEX_GAP;
    const now = this.clock.now();
    this.#newStore(manager.newNodeId(), index);
    const meta = { versionIndex: index, createdMs: now, updatedMs: now };
    adoptState(state, { ...this.#recordOf(manager), meta }, now, atMs);
    await this.store.restore(index as LogIndex, each(imageChunks(state.freeze())));
    this.failOver();
    await manager.startSkepd();
  }
}

async function* each<One>(all: Iterable<One>): AsyncIterable<One> {
  yield* all;
}
