/** A manager's consensus and store in simulated threads, as in a real process. */

import type { KeptProblems, LedgerCopy } from "../../manager/features/problems/source.ts";
import type { CommittedEntry, StateMachine } from "../../manager/raft/consensus.ts";
import { HostConsensus } from "../../manager/raft/host/host-consensus.ts";
import type { FromLoop, ToLoop } from "../../manager/raft/loop-protocol.ts";
import type { RaftLoop } from "../../manager/raft/node/raft-loop.ts";
import { startLoop } from "../../manager/raft/node/start.ts";
import { DEFAULT_TIMING, type LogPolicy, type StartMode } from "../../manager/raft/options.ts";
import { RaftStore } from "../../manager/store/store.ts";
import type { ChangeBatch } from "../../manager/store/types.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { LABELS_WITH_NEWEST } from "../lib/newest-label.ts";
import type { Build } from "./builds.ts";
import type { RaftWitness } from "./checkers/raft.ts";
import { type Report, Violation } from "./checkers/violation.ts";
import type { Machine } from "./disk.ts";
import { Life } from "./life.ts";
import { type Duties, takeUpDuties } from "./manager-duties.ts";
import { type RaftPorts, RaftTransport } from "./raft-transport.ts";
import type { World } from "./world.ts";

const SEGMENT_BYTES = 16 << 10;
/** Between the two threads. */
const HOP_MS = 0.05;
const CALL_MS = 2;
/** States are compared at its multiples. */
const STATE_EVERY = 8;

export interface ManagerOptions {
  readonly world: World;
  readonly ports: RaftPorts;
  readonly witness: RaftWitness;
  readonly machine: Machine;
  readonly build: Build;
  readonly mode: StartMode;
  readonly policy: LogPolicy;
  readonly maxMessageBytes: number | undefined;
  /** Whether it orchestrates, schedules and dispatches. */
  readonly duties: boolean;
  /** What the machine's last process has left. */
  readonly keptProblems: KeptProblems | undefined;
  /** Returns that manager's process, if it runs and the links to it are open. */
  readonly reach: (name: string) => ManagerProcess | undefined;
  readonly report: Report;
  readonly onChanges: (process: ManagerProcess, batch: ChangeBatch) => void;
  /** Before it reacts to its election. */
  readonly onElected: () => void;
  /** As soon as it considers entries committed. */
  readonly onCommitted: () => void;
}

export class ManagerProcess {
  readonly name: string;
  readonly life: Life;
  readonly store: RaftStore;
  readonly consensus: HostConsensus;
  /** Agents' streams, to reset when it dies. */
  readonly connections: Set<{ readonly other: { reset(): void } | undefined }> = new Set();
  duties: Duties | undefined;
  readonly #options: ManagerOptions;
  #loop: RaftLoop | undefined;
  #early: ToLoop[] = [];
  /** The newest term and its first entry's index. */
  #newest = { term: 0, first: 0 };
  #electedIn = 0;

  constructor(options: ManagerOptions) {
    const { world, machine } = options;
    this.#options = options;
    this.name = machine.name;
    this.life = new Life(world, machine.name);
    this.store = new RaftStore({
      labels: LABELS_WITH_NEWEST,
      clock: this.life.wallClock(() => machine.clockOffsetMs),
      giveWay: () => new Promise((resolve) => this.life.after(0, resolve)),
    });
    this.consensus = new HostConsensus({
      machine: this.#watched(),
      post: (message) => void this.life.after(HOP_MS, () => this.#toLoop(message)),
      logger: silentLogger,
    });
    this.consensus.started.catch(() => {});
    this.store.attach(this.consensus);
    this.store.watch(
      () => undefined,
      (batch) => options.onChanges(this, batch),
    );
    if (options.duties) {
      const clock = this.life.wallClock(() => machine.clockOffsetMs);
      const { store, consensus } = this;
      this.duties = takeUpDuties({
        store,
        consensus,
        clock,
        rng: world.fork(),
        askLeader: (known, isCurrent, signal) => this.#askLeader(known, isCurrent, signal),
        onProblemsError: (fields) =>
          options.report(new Violation("no check of problems throws", JSON.stringify(fields))),
      });
      this.duties.problems.restore(options.keptProblems);
    }
  }

  get keptProblems(): KeptProblems | undefined {
    const { problems } = this.duties ?? {};
    const ledger = problems?.copy("").ledger;
    return problems && ledger && structuredClone({ list: problems.list(), ledger });
  }

  /** A cut or a pause delays the answer. No random number is drawn, so the question shifts no seed. */
  #askLeader(known: string, isCurrent: boolean, signal: AbortSignal): Promise<LedgerCopy> {
    const leader = this.#options.reach(this.consensus.status().leader?.nodeId ?? "");
    return new Promise((resolve, reject) => {
      signal.addEventListener("abort", () => reject(signal.reason));
      leader?.life.after(CALL_MS, () => {
        if (isCurrent) leader.duties?.problems.commits.confirm(this.name);
        const copy = structuredClone(leader.duties?.problems.copy(known));
        if (copy !== undefined) this.life.enter(() => resolve(copy));
      });
    });
  }

  /** Rejects as startLoop does. */
  async start(): Promise<void> {
    const { world, ports, machine, mode, policy, maxMessageBytes } = this.#options;
    this.#loop = await startLoop({
      disk: machine.mount(this.life),
      clock: this.life.steadyClock(),
      rng: world.fork(),
      defer: (run) => void this.life.after(0.01, run),
      transport: new RaftTransport(ports, this.life, this.name, (request) =>
        this.consensus.join(request),
      ),
      format: this.#options.build.format,
      emit: (message) => this.#fromLoop(message),
      logger: silentLogger,
      nodeId: this.name,
      clusterId: "sim",
      advertiseAddr: this.name,
      raftPort: 1,
      mode,
      sealingKey: { kind: "local" },
      policy,
      timing: DEFAULT_TIMING,
      segmentBytes: SEGMENT_BYTES,
      ...(maxMessageBytes === undefined ? {} : { maxMessageBytes }),
    });
    for (const message of this.#early.splice(0)) this.#loop.handle(message);
  }

  resetConnections(): void {
    for (const { other } of this.connections) this.#options.world.after(1, () => other?.reset());
  }

  #toLoop(message: ToLoop): void {
    if (this.#loop === undefined) this.#early.push(message);
    else this.#loop.handle(message);
  }

  #fromLoop(message: FromLoop): void {
    const { world, witness } = this.#options;
    switch (message.kind) {
      case "lead": {
        const { term, first } = this.#newest;
        world.note(`${this.name} leads term ${message.term}`);
        witness.leads(this.name, this.consensus.raftId, message.term);
        if (term === message.term) witness.takesLead(this.name, term, first);
        break;
      }
      case "status": {
        const { role, term } = message.status;
        if (role === "leader" && term > this.#electedIn) {
          this.#electedIn = term;
          this.#options.onElected();
        }
        break;
      }
      case "lead-lost":
        world.note(`${this.name} leads no more`);
        break;
      case "stopped":
        world.note(`${this.name} stops: ${message.cause} ${message.error?.message ?? ""}`);
        break;
      case "restore":
        world.note(`${this.name} restores a snapshot at ${message.index}`);
        break;
      case "committed":
        this.#options.onCommitted();
        for (const [i, term] of message.terms.entries()) {
          if (term > this.#newest.term) this.#newest = { term, first: message.firstIndex + i };
        }
        break;
      default:
    }
    this.life.after(HOP_MS, () => this.consensus.receive(message));
  }

  /** The witness sees every entry that the store applies. */
  #watched(): StateMachine {
    const { witness, build } = this.#options;
    const apply = (entry: CommittedEntry): void => {
      witness.follows(
        this.name,
        this.store.view((tx) => tx.index),
        entry.index,
      );
      witness.applied(this.name, entry);
      this.store.apply([{ ...entry, data: build.readEntry(entry.data) }]);
      if (entry.index % STATE_EVERY === 0) this.#compare(entry.index);
    };
    return {
      apply: (entries) => {
        for (const entry of entries) apply(entry);
      },
      image: () => this.store.image(),
      restore: async (index, chunks) => {
        await this.store.restore(index, build.readSnapshot(chunks));
        this.#compare(index);
      },
    };
  }

  #compare(index: number): void {
    this.#options.witness.state(this.name, index, this.store.image().chunks());
  }
}
