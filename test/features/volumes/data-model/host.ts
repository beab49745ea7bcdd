/** A machine with the real agent: its session, its tasks and its volume side. */

import { setMaxListeners } from "node:events";
import { followProbes } from "../../../../agent/features/restore-on-loss/probes-loop.ts";
import { AnonymousWatch } from "../../../../agent/features/volumes/anonymous/watch-loop.ts";
import {
  startVolumeSide,
  type VolumeSide,
} from "../../../../agent/features/volumes/volume-side.ts";
import { AgentSession } from "../../../../agent/session/agent-session-loop.ts";
import type { ManagerConnection } from "../../../../agent/session/manager-connection.ts";
import { carryOutOrders } from "../../../../agent/session/orders-loop.ts";
import { replay, type StoredTask } from "../../../../agent/task/task-db.ts";
import { combineTaskHooks } from "../../../../agent/task/task-hooks.ts";
import { TaskWorker } from "../../../../agent/task/worker-loop.ts";
import { followNeeds } from "../../../../agent/task-needs/needs-loop.ts";
import { VolumeStore } from "../../../../agent/volumes/volume-store-driver.ts";
import type { Probe } from "../../../../shared/features/restore-on-loss/probes-topic.ts";
import { BACKUPS } from "../../../../shared/features/volume-backups/backups-topic.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { silentLogger } from "../../../../shared/util/logger.ts";
import type { Rng } from "../../../../shared/util/rng.ts";
import { node } from "../../../lib/objects.ts";
import { DiskMachine } from "./disk-machine.ts";
import type { Ledger } from "./ledger.ts";
import type { Programs } from "./programs.ts";

export const MANAGER_ADDR = "192.0.2.1:2377";
const DATA_ROOT = "/var/lib/skep";

export interface HostPorts {
  readonly clock: Clock;
  readonly rng: Rng;
  readonly ledger: Ledger;
  readonly programs: Programs;
  readonly connect: (nodeId: NodeId, life: AbortSignal) => ManagerConnection;
  /** Answers a node's probe of a machine or of a repository's folder. */
  readonly finds: (from: Host, probe: Probe) => boolean;
}

interface Skepd {
  readonly life: AbortController;
  readonly worker: TaskWorker;
  readonly side: VolumeSide;
}

export class Host {
  readonly letter: string;
  readonly name: string;
  machine: DiskMachine;
  nodeId = "" as NodeId;
  /** False after the loss of the disk, which had the node's certificate. */
  hasCertificate = true;
  /** True while no message passes between the host and the manager. Its containers run on. */
  isCutOff = false;
  /** True if the other hosts reach the machine although it is cut off, or its skepd is dead. */
  staysReachable = false;
  /** When the last such gap ended. The manager hears the host only at its next attempt. */
  reconnectedMs = Number.NEGATIVE_INFINITY;
  readonly #ports: HostPorts;
  #skepd: Skepd | undefined;
  #tasks: StoredTask[] = [];
  #joins = 0;
  #boots = 0;
  #disks = 0;

  constructor(letter: string, ports: HostPorts) {
    this.letter = letter;
    this.name = `host-${letter}`;
    this.#ports = ports;
    this.machine = new DiskMachine(this.name, ports.clock, ports.ledger);
  }

  get isOn(): boolean {
    return this.#skepd !== undefined;
  }

  /** Gives the machine the identity of a new node. */
  newNodeId(): NodeId {
    this.nodeId = `${this.letter}${++this.#joins}`.padEnd(25, "x") as NodeId;
    this.hasCertificate = true;
    this.#tasks = [];
    return this.nodeId;
  }

  async startSkepd(): Promise<void> {
    const { rng, programs, connect } = this.#ports;
    const { machine, nodeId } = this;
    const { runtime } = machine;
    const life = new AbortController();
    const { signal } = life;
    setMaxListeners(0, signal);
    const clock = mortal(this.#ports.clock, signal);
    const common = { clock, rng, logger: silentLogger };
    const db = {
      load: async () => replay(this.#tasks),
      save: (record: StoredTask) => void (signal.aborted || this.#tasks.push(record)),
      flush: async () => {},
    };
    const names = { hostname: this.name, os: "linux", architecture: "x86_64" };
    const hooks = combineTaskHooks(() => [side.tasks, anonymous.hooks]);
    const worker = new TaskWorker({ ...common, nodeId, node: names, runtime, db, hooks });
    const description = {
      ...node(this.letter, { runtime: "docker" }).description,
      engineId: `${this.letter}-${this.#disks}`,
      networkHostSecret: `${this.letter}-${this.#boots}/1`,
    };
    const session = new AgentSession({
      ...common,
      membership: {
        nodeAddr: "",
        managers: () => [{ nodeId, addr: MANAGER_ADDR }],
        learn: () => {},
        refused: () => {},
      },
      connect: () => connect(nodeId, signal),
      worker,
      describe: async () => description,
      metricsAddr: "",
    });
    const { topics } = session;
    const { engine: volumes, disk, folderIdentity } = machine;
    const { unknownTasks } = worker;
    const ports = { ...common, unknownTasks, topics, volumes, disk, dataRoot: DATA_ROOT };
    const side = startVolumeSide({
      ...ports,
      worker,
      folderIdentity,
      ...programs.portsOf(machine, clock),
    });
    const store = new VolumeStore(volumes, DATA_ROOT, disk);
    const { records } = store;
    const anonymous = new AnonymousWatch({ ...ports, worker, session, records, signal });
    carryOutOrders(topics, BACKUPS, programs.backups(machine, store, clock), signal);
    followProbes({ topics, clock, finds: async (probe) => this.#ports.finds(this, probe) }, signal);
    followNeeds({ topics, runtime, clock }, signal);
    this.#skepd = { life, worker, side };
    await anonymous.restore();
    await worker.start(signal);
    void session.run(signal);
    anonymous.start();
  }

  /** The containers run on. */
  async killSkepd(): Promise<void> {
    const skepd = this.#skepd;
    this.#skepd = undefined;
    skepd?.life.abort();
    await skepd?.side.stop();
  }

  /** As `skep leave`, which removes the tasks' containers. The caller must let time pass. */
  async leave(): Promise<void> {
    const { worker, life } = this.#skepd as Skepd;
    await worker.removeAll(life.signal);
    await this.killSkepd();
  }

  async powerOff(): Promise<void> {
    await this.killSkepd();
    this.machine.powerOff();
    this.isCutOff = false;
    this.staysReachable = false;
    this.#boots++;
  }

  /** The machine is off, and gets an empty disk. */
  async loseDisk(): Promise<void> {
    const { clock, ledger } = this.#ports;
    await this.powerOff();
    for (const copy of this.machine.copies) ledger.lose(copy);
    const { volumesOfImage } = this.machine;
    this.machine = Object.assign(new DiskMachine(this.name, clock, ledger), { volumesOfImage });
    this.hasCertificate = false;
    this.#disks++;
  }
}

/** The timers of a process that has ended never fire. */
function mortal(clock: Clock, life: AbortSignal): Clock {
  return {
    // A random pause ends between two milliseconds, which no real clock shows.
    now: () => Math.floor(clock.now()),
    after: (ms, fire) => clock.after(ms, () => life.aborted || fire()),
  };
}
