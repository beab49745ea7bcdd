/**
 * Simulates managers in one process on virtual time, with real loops, disks that crash, and a
 * network that loses messages.
 */
import type { Clock } from "../../../shared/util/clock.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { type Rng, seededRng } from "../../../shared/util/rng.ts";
import { HostConsensus } from "../host/host-consensus.ts";
import { ANY_FORMAT } from "../log/state-format.ts";
import type { FromLoop, ToLoop } from "../loop-protocol.ts";
import type { RaftLoop } from "../node/raft-loop.ts";
import { startLoop } from "../node/start.ts";
import { DEFAULT_TIMING, type LogPolicy, type StartMode } from "../options.ts";
import { MemoryDisk } from "./memory-disk.ts";
import { Recorder } from "./recorder.ts";
import { SimNetwork, SimTransport } from "./sim-transport.ts";
import { VirtualClock } from "./virtual-clock.ts";

export class SimManager {
  readonly nodeId: NodeId;
  readonly addr: string;
  readonly disk: MemoryDisk = new MemoryDisk();
  readonly #cluster: SimCluster;
  machine: Recorder = new Recorder();
  #consensus: HostConsensus | undefined;
  #alive: { up: boolean } = { up: false };
  /** What a blocked main thread has not read. */
  #unread: FromLoop[] | undefined;

  constructor(cluster: SimCluster, name: string) {
    this.#cluster = cluster;
    this.nodeId = name as NodeId;
    this.addr = `${name}:2377`;
  }

  get consensus(): HostConsensus {
    if (this.#consensus === undefined) throw new Error(`${this.nodeId} does not run`);
    return this.#consensus;
  }

  get up(): boolean {
    return this.#alive.up;
  }

  get leads(): boolean {
    return this.up && this.#unread === undefined && this.consensus.leadership() !== undefined;
  }

  async start(mode: StartMode): Promise<void> {
    const { clock: time, rng, network, policy } = this.#cluster;
    const alive = { up: true };
    const clock = mortal(time, alive);
    this.#alive = alive;
    this.machine = new Recorder();
    let loop: RaftLoop | undefined;
    const early: ToLoop[] = [];
    const consensus = new HostConsensus({
      machine: this.machine,
      post: (message) => {
        clock.after(0.05, () => {
          if (loop === undefined) early.push(message);
          else loop.handle(message);
        });
      },
      logger: silentLogger,
    });
    this.#consensus = consensus;
    network.controlPorts.set(this.addr, (request) => consensus.join(request));
    loop = await startLoop({
      disk: this.disk,
      clock,
      rng: seededRng(rng.next()),
      defer: (run) => void clock.after(0.01, run),
      transport: new SimTransport(network, this.addr, this.nodeId),
      emit: (message: FromLoop) => void clock.after(0.05, () => this.#receive(consensus, message)),
      logger: silentLogger,
      nodeId: this.nodeId,
      clusterId: "c1",
      advertiseAddr: this.addr,
      raftPort: 7946,
      format: ANY_FORMAT,
      mode,
      sealingKey: { kind: "local" },
      policy,
      timing: DEFAULT_TIMING,
      segmentBytes: 16 << 10,
    });
    for (const message of early) loop.handle(message);
  }

  #receive(consensus: HostConsensus, message: FromLoop): void {
    if (this.#unread === undefined) consensus.receive(message);
    else this.#unread.push(message);
  }

  /** The main thread reads no message until the result is called. */
  blockMainThread(): () => void {
    const unread: FromLoop[] = [];
    this.#unread = unread;
    return () => {
      this.#unread = undefined;
      for (const message of unread) this.consensus.receive(message);
    };
  }

  /** Unsynced writes may be lost. */
  crash(): void {
    this.#alive.up = false;
    this.#cluster.network.raftPorts.delete(this.addr);
    this.#cluster.network.controlPorts.delete(this.addr);
    this.disk.crash(this.#cluster.rng);
  }
}

export class SimCluster {
  readonly clock: VirtualClock = new VirtualClock();
  readonly rng: Rng;
  readonly network: SimNetwork;
  readonly managers: SimManager[] = [];
  #made = 0;
  policy: LogPolicy = {
    snapshotInterval: 10_000,
    keepOldSnapshots: 0,
    logEntriesForSlowFollowers: 500,
  };

  constructor(seed: number) {
    this.rng = seededRng(seed);
    this.network = new SimNetwork(this.clock, this.rng);
  }

  async grow(count: number): Promise<void> {
    for (let i = this.managers.length; i < count; i++) {
      const manager = new SimManager(this, `m${++this.#made}`);
      this.managers.push(manager);
      const remoteAddrs = this.managers.slice(0, i).map((one) => one.addr);
      const mode: StartMode = i === 0 ? { kind: "bootstrap" } : { kind: "join", remoteAddrs };
      await this.clock.settle(manager.start(mode), 20_000, `${manager.nodeId} starts`);
      const votes = (): boolean => {
        const { members, leader } = manager.consensus.status();
        return members.length === i + 1 && members.every((one) => !one.learner) && !!leader;
      };
      await this.clock.until(votes, 20_000, `${manager.nodeId} votes`);
    }
  }

  async leader(): Promise<SimManager> {
    const leading = (): SimManager | undefined => this.managers.find((one) => one.leads);
    await this.clock.until(() => leading() !== undefined, 20_000, "somebody leads");
    const leader = leading();
    if (leader === undefined) throw new Error("no manager leads");
    return leader;
  }

  async restart(manager: SimManager, forceNewCluster = false): Promise<void> {
    const started = manager.start({ kind: "restart", forceNewCluster });
    await this.clock.settle(started, 20_000, `${manager.nodeId} starts again`);
  }

  propose(manager: SimManager, text: string): Promise<number> {
    return manager.consensus.propose(new TextEncoder().encode(text));
  }

  async converged(): Promise<void> {
    const running = (): SimManager[] => this.managers.filter((one) => one.up);
    const same = (): boolean => new Set(running().map((one) => one.machine.index)).size === 1;
    await this.clock.until(same, 30_000, "all have applied the same");
  }
}

/** Its timers die with the machine. */
function mortal(clock: Clock, alive: { readonly up: boolean }): Clock {
  return {
    now: () => clock.now(),
    after: (delayMs, fire) =>
      clock.after(delayMs, () => {
        if (alive.up) fire();
      }),
  };
}
