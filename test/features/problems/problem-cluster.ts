/** A VolumeCluster with three managers' lists of problems. The managers share its store. */

import { onTestFinished } from "vitest";
import { ProblemsLoop } from "../../../manager/features/problems/problems-loop.ts";
import type { KeptProblems } from "../../../manager/features/problems/source.ts";
import { admit } from "../../../manager/features/start-order/writes.ts";
import { newService } from "../../../manager/orchestrator/next-spec.ts";
import { FEATURES } from "../../../manager/process/features.ts";
import type { RaftStatus } from "../../../manager/raft/consensus.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { Problem } from "../../../shared/domain/verdict/problem.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { MoveCluster } from "../../lib/move-cluster.ts";

const MANAGERS = ["a", "b", "c"];

/** One replica on the node. */
export function on(nodeId: string, spec: ServiceSpec = {}, Image = "app"): ServiceSpec {
  const Placement = { Constraints: [`node.id==${nodeId}`] };
  const TaskTemplate = { ContainerSpec: { Image }, Placement, ...spec.TaskTemplate };
  return { Mode: { Replicated: { Replicas: 1 } }, ...spec, TaskTemplate };
}

const copyOf = <T>(value: T): T => JSON.parse(JSON.stringify(value));

export class ProblemCluster extends MoveCluster {
  /** Undefined: the managers have no leader. */
  leader: string | undefined = "a";
  /** False: the followers don't reach the leader's control port. */
  leaderAnswers = true;
  term = 7;
  /** The log's last index. Each manager has stored and applied it, unless these maps say less. */
  appended = 1;
  readonly stored = new Map<string, number>();
  readonly applied = new Map<string, number>();
  isActing = true;
  readonly unreachable = new Set<string>();
  /** What every task has printed. */
  logOf: (service: string) => readonly string[] = (service) => [`${service} says no`];
  logReadMs = 0;
  /** Each start and end that the manager c has shown, like "+ web keeps crashing". */
  readonly news: string[] = [];
  readonly #loops = new Map<string, { loop: ProblemsLoop; life: AbortController }>();
  readonly #titles = new Map<string, string>();
  readonly #crashers = new Map<string, { upMs: number; exitCode: number; sinceMs?: number }>();
  readonly #errors: unknown[] = [];

  static async withManagers(): Promise<ProblemCluster> {
    const cluster = await ProblemCluster.start();
    await cluster.addNode("d");
    for (const id of MANAGERS) cluster.restartManager(id);
    onTestFinished(() => {
      for (const { life } of cluster.#loops.values()) life.abort();
      if (cluster.#errors.length > 0) throw new Error(JSON.stringify(cluster.#errors));
    });
    return cluster;
  }

  /** Creates a service whose first start waits for the other one. */
  async createAfter(name: string, other: string, condition = "healthy", more = {}): Promise<void> {
    const now = this.clock.now();
    const Labels = { "skep.after": `${other}:${condition}`, ...more };
    const spec = { ...on("a", { Labels }), Name: name };
    const { service, revision } = newService(name, spec, undefined, now);
    await this.store.update((tx) => {
      tx.create("service", admit(tx, { service, stored: undefined, isRollback: false, now }));
      tx.create("specRevision", revision);
    });
  }

  manager(id = "c"): ProblemsLoop {
    return this.#loops.get(id)?.loop as ProblemsLoop;
  }

  problems(id = "c"): readonly Problem[] {
    return this.manager(id).list().problems;
  }

  /** The node's containers exit whenever they have run that long. Undefined ends that. */
  crashEvery(nodeId: string, upMs: number | undefined, exitCode = 3): void {
    if (upMs === undefined) this.#crashers.delete(nodeId);
    else this.#crashers.set(nodeId, { upMs, exitCode });
  }

  async keepHistory(TaskHistoryRetentionLimit: number): Promise<void> {
    await this.store.update((tx) => {
      const [stored] = tx.all("cluster");
      const Orchestration = { TaskHistoryRetentionLimit };
      tx.update("cluster", { ...stored, spec: { ...stored.spec, Orchestration } });
    });
  }

  protected override onStep(): void {
    super.onStep();
    for (const [nodeId, crasher] of this.#crashers) {
      const machine = this.machine(nodeId);
      crasher.sinceMs = machine.running.length > 0 ? (crasher.sinceMs ?? 0) + 500 : undefined;
      if ((crasher.sinceMs ?? 0) >= crasher.upMs) machine.endAll(crasher.exitCode);
    }
  }

  /** The new process has what the live thread has kept of the old one. */
  restartManager(id: string): void {
    const old = this.#loops.get(id);
    const kept = old && { list: old.loop.list(), ledger: old.loop.copy("").ledger };
    old?.life.abort();
    const life = new AbortController();
    const loop = new ProblemsLoop(
      {
        store: this.store,
        clock: this.clock,
        features: FEATURES,
        views: { read: (key) => this.views.read(key) ?? this.leaderViews.read(key) },
        logger: { ...silentLogger, error: (fields) => this.#errors.push(fields) },
        consensus: {
          status: () => this.#statusOf(id),
          leadership: () => (this.leader === id ? { term: 1, signal: life.signal } : undefined),
        },
        progress: () => ({
          appendedIndex: this.appended,
          matches: MANAGERS.map((nodeId, raftId) => ({
            raftId,
            match: this.stored.get(nodeId) ?? this.appended,
          })),
          isActing: this.isActing,
        }),
        askLeader: async (known, isCurrent) => {
          if (!this.leaderAnswers) throw new Error("no answer");
          if (isCurrent) this.manager(this.leader).commits.confirm(id);
          return copyOf(this.manager(this.leader).copy(known));
        },
        logs: { read: ({ taskIds }, _options, signal) => this.#logOf(taskIds[0], signal) },
        telemetry: { health: async () => [] },
      },
      life.signal,
    );
    this.#loops.set(id, { loop, life });
    loop.restore(kept && (copyOf(kept) as KeptProblems));
    if (id === "c") loop.onChange(() => this.#note(loop.list().problems));
  }

  #statusOf(id: string): RaftStatus {
    const members = MANAGERS.map((nodeId, raftId) => {
      const reachable = !this.unreachable.has(nodeId);
      return { nodeId, raftId, reachable, learner: false, leader: nodeId === this.leader };
    });
    const leader = members.find((member) => member.leader);
    const applied = this.applied.get(id) ?? this.appended;
    return {
      raftId: MANAGERS.indexOf(id),
      term: this.term,
      applied,
      members,
      leader,
    } as RaftStatus;
  }

  async *#logOf(taskId: string, signal: AbortSignal) {
    const task = this.store.view((tx) => tx.get("task", taskId));
    if (task === undefined) return;
    if (this.logReadMs > 0) await sleep(this.clock, this.logReadMs, signal);
    if (signal.aborted) return;
    const node = this.store.view((tx) => tx.get("node", task.nodeId));
    const lines = this.logOf(task.serviceName).map((line) => ({ data: Buffer.from(line) }));
    yield node?.status.state === "ready" ? { lines } : { lines: [], warning: "the node is lost" };
  }

  #note(problems: readonly Problem[]): void {
    for (const [id, title] of this.#titles) {
      if (problems.some((problem) => problem.id === id)) continue;
      this.#titles.delete(id);
      this.news.push(`- ${title}`);
    }
    for (const { id, title } of problems.filter(({ id }) => !this.#titles.has(id))) {
      this.#titles.set(id, title);
      this.news.push(`+ ${title}`);
    }
  }
}
