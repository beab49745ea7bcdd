/** Carries out the autoscaler's orders. Without orders it has no timer and no connection. */

import { isHostImage } from "../../../shared/domain/images/host-image.ts";
import type { Rows } from "../../../shared/domain/topic.ts";
import {
  MAX_MEASURED_TASKS,
  type QuestionOrder,
  type SignalOrder,
  type SignalReport,
  type TaskUsage,
  usageKey,
} from "../../../shared/features/autoscale/signals-topic.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import { QuestionsLoop } from "../../../shared/node/signal-sources/questions-loop.ts";
import { bounded } from "../../../shared/node/with-timeout.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { HostPort } from "../../../shared/util/host-port.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import type { CapabilityNode } from "../../capability/capability.ts";
import type { UsageSample } from "../../runtime/runtime.ts";

type SignalsNode = Pick<
  CapabilityNode,
  "runtime" | "worker" | "model" | "clock" | "logger" | "signal"
>;
type Report = (key: string, report: SignalReport | undefined) => void;

const SAMPLE_MS = 1_000;
const SAMPLE_TIMEOUT_MS = 5_000;

export class SignalsLoop {
  readonly #node: SignalsNode;
  readonly #report: Report;
  readonly #questions: QuestionsLoop<QuestionOrder>;
  readonly #sampler: Reconciler;
  #measured: ReadonlySet<ServiceId> = new Set();
  #previous: { readonly atMs: Instant; readonly samples: Map<TaskId, UsageSample> } | undefined;
  #round = 0;

  constructor(node: SignalsNode, report: Report) {
    const { clock, logger, signal } = node;
    this.#node = node;
    this.#report = report;
    this.#questions = new QuestionsLoop<QuestionOrder>(
      {
        clock,
        locate: (order, inTime) => this.#locate(order, inTime),
        onAnswer: (key, { id }, answer) =>
          report(key, answer && { kind: "answer", round: ++this.#round, id, answer }),
      },
      signal,
    );
    this.#sampler = new Reconciler({
      loop: { name: "measuring the load for autoscaling" },
      clock,
      signal,
      retryMs: SAMPLE_MS,
      pass: () => this.#sample(),
      // The capability `stats` warns of a runtime that gives no samples, and `skep why` says it.
      onFailure: (error) => logger.debug({ error: messageOf(error) }, "usage cannot be sampled"),
    });
  }

  follow(orders: Rows<SignalOrder>): void {
    const questions = new Map<string, QuestionOrder>();
    const measured = new Set<ServiceId>();
    for (const [key, order] of orders) {
      if (order.kind === "question") questions.set(key, order);
      else if (order.kind === "usage") measured.add(order.serviceId);
    }
    this.#questions.ask(questions);
    for (const id of this.#measured) if (!measured.has(id)) this.#report(usageKey(id), undefined);
    if (measured.size === 0) this.#previous = undefined;
    // A pass between two regular ones would compute a rate from too short a time.
    else if (this.#measured.size === 0) this.#sampler.wake();
    this.#measured = measured;
  }

  async #sample(): Promise<Instant | null> {
    const { runtime, worker, clock, signal } = this.#node;
    if (this.#measured.size === 0) return null;
    const serviceOf = (id: TaskId) => worker.described(id)?.task.serviceId as ServiceId;
    const ids = worker.running().filter((id) => this.#measured.has(serviceOf(id)));
    const samples = await bounded(clock, SAMPLE_TIMEOUT_MS, signal, (inTime) =>
      runtime.usage(ids, inTime),
    );
    const [atMs, previous] = [clock.now(), this.#previous];
    const seconds = (atMs - (previous?.atMs ?? atMs)) / 1_000;
    const rows = new Map([...this.#measured].map((id) => [id, [] as [TaskId, TaskUsage][]]));
    for (const { taskId, cpuSeconds, memoryBytes, ownMemoryBytes, networkRxBytes } of samples) {
      const before = previous?.samples.get(taskId);
      // A task's first sample gives no rate, and must not pass for an idle task.
      if (before === undefined || cpuSeconds < before.cpuSeconds || seconds <= 0) continue;
      const cores = Math.round(((cpuSeconds - before.cpuSeconds) / seconds) * 1_000) / 1_000;
      const received = Math.max(0, networkRxBytes - before.networkRxBytes);
      rows.get(serviceOf(taskId))?.push([taskId, [cores, ownMemoryBytes ?? memoryBytes, received]]);
    }
    this.#previous = { atMs, samples: new Map(samples.map((one) => [one.taskId, one])) };
    for (const [id, row] of rows) {
      const tasks = Object.fromEntries(row.slice(0, MAX_MEASURED_TASKS));
      this.#report(usageKey(id), { kind: "usage", round: ++this.#round, tasks });
    }
    return atMs + SAMPLE_MS;
  }

  /** The node reaches a container of its own through the bridge of any of its overlays. */
  async #locate({ taskId, question }: QuestionOrder, signal: AbortSignal): Promise<HostPort> {
    const { model, worker, runtime } = this.#node;
    const { host: name, port } = question.url;
    const [address] = [...model.membersOf(taskId)].flatMap(({ addresses }) => addresses);
    if (address !== undefined) return { host: address, port };
    const observed = await runtime.inspect(taskId, signal);
    const bound = observed?.ports.find((one) => one.targetPort === port && one.protocol === "tcp");
    const isProcess = isHostImage(
      worker.described(taskId)?.spec.TaskTemplate?.ContainerSpec?.Image,
    );
    if (bound || isProcess) return { host: "127.0.0.1", port: bound?.publishedPort ?? port };
    throw new Error(`${name} has no address: attach it to an overlay network`);
  }
}
