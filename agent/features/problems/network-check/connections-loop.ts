/** Finds the services that don't answer the connections of this node's tasks. It sends nothing. */
import type { ProbeResult } from "../../../../shared/domain/verdict/probe-topic.ts";
import { UNANSWERED } from "../../../../shared/features/problems/network-causes.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import type { NetworkModel } from "../../../network/model.ts";
import { addressesOf } from "../../../sockets/listening-ports.ts";
import { nextStreak, type Streak, socketsByRemote } from "./attempts.ts";
import type { LocalTask } from "./local-tasks.ts";
import { inTurn } from "./turns.ts";

interface ConnectionsOptions {
  readonly clock: Pick<Clock, "now">;
  readonly model: NetworkModel;
  readonly retransmittedSegments: (pid: number) => number;
  readonly socketTables: (pid: number) => Promise<string>;
}

/** The service behind an address, with the ready tasks that the address leads to. */
interface Callee {
  readonly name: string;
  readonly taskIds: readonly TaskId[];
}

interface Call extends Callee {
  readonly caller: string;
  readonly port: number;
  readonly streak: Streak;
}

/** The host's rounds are quicker while another probe is in doubt, but a streak must take its time. */
const MIN_GAP_MS = 9_000;
const COUNTERS_PER_ROUND = 64;
/** For each table, the kernel walks through the sockets of the whole machine. */
const TABLES_PER_ROUND = 6;
const MAX_SUSPECTS = 4;
const MAX_RESULTS = 16;

export class Connections {
  readonly #options: ConnectionsOptions;
  /** The count of each process when its tables were last read. The longest unread comes first. */
  readonly #counters = new Map<number, number>();
  /** The unanswered calls, by process and destination. */
  #suspects = new Map<number, ReadonlyMap<string, Call>>();
  #round = 0;
  #sampledAt = Number.NEGATIVE_INFINITY;

  constructor(options: ConnectionsOptions) {
    this.#options = options;
  }

  async round(tasks: readonly LocalTask[]): Promise<ReadonlyMap<string, ProbeResult>> {
    const now = this.#options.clock.now();
    if (Math.abs(now - this.#sampledAt) >= MIN_GAP_MS) {
      this.#sampledAt = now;
      await this.#findSuspects(tasks);
    }
    const calls = [...this.#suspects.values()].flatMap((own) => [...own.values()]);
    const failing = calls.filter(({ streak }) => streak.isFailing);
    return new Map(failing.slice(0, MAX_RESULTS).map(resultOf));
  }

  async #findSuspects(tasks: readonly LocalTask[]): Promise<void> {
    // The ingress network keeps its tasks apart on purpose.
    const callers = Map.groupBy(
      tasks.filter(({ overlay }) => !overlay.ingress),
      ({ pid }) => pid,
    );
    const suspects = new Map<number, ReadonlyMap<string, Call>>();
    for (const pid of this.#choose(new Set(callers.keys()))) {
      const calls = await this.#sample(pid, callers.get(pid) ?? []);
      if (calls.size > 0 && suspects.size < MAX_SUSPECTS) suspects.set(pid, calls);
    }
    this.#suspects = suspects;
  }

  /** Returns the suspects, and then the processes that have retransmitted something. */
  #choose(pids: ReadonlySet<number>): readonly number[] {
    for (const pid of this.#counters.keys()) if (!pids.has(pid)) this.#counters.delete(pid);
    for (const pid of pids) if (!this.#counters.has(pid)) this.#counters.set(pid, 0);
    const due = new Set(inTurn([...pids], COUNTERS_PER_ROUND, ++this.#round));
    const grown = [...this.#counters]
      .filter(([pid, count]) => due.has(pid) && this.#options.retransmittedSegments(pid) !== count)
      .map(([pid]) => pid);
    const suspects = [...this.#suspects.keys()].filter((pid) => pids.has(pid));
    return [...new Set([...suspects, ...grown])].slice(0, TABLES_PER_ROUND);
  }

  async #sample(pid: number, places: readonly LocalTask[]): Promise<ReadonlyMap<string, Call>> {
    const { model, retransmittedSegments, socketTables } = this.#options;
    this.#counters.delete(pid);
    this.#counters.set(pid, retransmittedSegments(pid));
    const sockets = socketsByRemote(await socketTables(pid));
    const before = this.#suspects.get(pid) ?? new Map<string, Call>();
    const calls = new Map<string, Call>();
    let callees: ReadonlyMap<string, Callee> | undefined;
    for (const remote of new Set([...before.keys(), ...sockets.keys()])) {
      const last = before.get(remote);
      const streak = nextStreak(last?.streak, sockets.get(remote) ?? []);
      if (streak === undefined) continue;
      const [address = "", port = ""] = remote.split(":");
      callees ??= calleesOf(model, places);
      const callee = callees.get(addressesOf(address)[0] ?? "");
      // A task that has left may be the one that did not answer.
      if (!callee || last?.taskIds.some((id) => !callee.taskIds.includes(id))) continue;
      const caller = places[0]?.member.taskName ?? "";
      calls.set(remote, { ...callee, caller, port: Number.parseInt(port, 16), streak });
    }
    return calls;
  }
}

/** Returns the addresses that should answer on a task's networks. */
function calleesOf(model: NetworkModel, places: readonly LocalTask[]): ReadonlyMap<string, Callee> {
  const callees = new Map<string, Callee>();
  for (const { networkId } of places.map(({ member }) => member)) {
    for (const { id, name, virtualIps } of model.servicesOn(networkId)) {
      const backends = model.backends(id, networkId);
      if (backends.length === 0) continue;
      for (const { addr } of virtualIps.filter((one) => one.networkId === networkId))
        callees.set(addr, { name, taskIds: backends.map(({ taskId }) => taskId) });
      for (const { taskId, addresses } of backends)
        for (const address of addresses) callees.set(address, { name, taskIds: [taskId] });
    }
  }
  return callees;
}

function resultOf({ caller, name, port, taskIds }: Call): readonly [string, ProbeResult] {
  const detail = `task ${caller} gets no answer from port ${port} of ${name}`;
  return [`${name}:${port}`, { state: "failing", cause: UNANSWERED, detail, about: taskIds }];
}
