/** On the leader: gives the nodes their orders, asks outside servers, and keeps what is fresh. */

import { isEdge } from "../../../shared/domain/nodes/edge-nodes.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import {
  type Answer,
  questionKey,
  SIGNALS_TOPIC,
  type SignalOrder,
  type SignalReport,
  type TaskUsage,
  usageKey,
} from "../../../shared/features/autoscale/signals-topic.ts";
import type { LoadReport } from "../../../shared/features/sites/sites-topic.ts";
import {
  ANSWER_MS,
  type Asked,
  QuestionsLoop,
} from "../../../shared/node/signal-sources/questions-loop.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { type NodeId, newId, type ServiceId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import type { ReadTx } from "../../store/types.ts";
import type { LeaderTopic } from "../../topics/leader-topic.ts";
import { EDGE_REPORTS } from "../sites/edge-reports.ts";
import { policyOf, type Query } from "./policy.ts";
import { chooseReporter, type Reporter, runningTasks } from "./reporter.ts";
import type { Reports } from "./scaled-service.ts";

/** An older report says nothing of the present load. */
const FRESH_MS = { usage: 5_000, answer: ANSWER_MS + 3_000 };

interface Assignment {
  readonly id: string;
  readonly reporter: Reporter;
  /** Equal texts mean the same question to the same task. */
  readonly text: string;
}

export class LeaderSignals implements Reports {
  readonly #ports: ActingPorts;
  readonly #topic: LeaderTopic<SignalOrder, SignalReport>;
  readonly #outside: QuestionsLoop<Asked>;
  readonly #outsideAnswers = new Map<string, Answer>();
  readonly #seenAt = new WeakMap<SignalReport, Instant>();
  #assignments: ReadonlyMap<string, Assignment> = new Map();
  #askingNodes: ReadonlySet<NodeId> = new Set();
  /** Sums up the nodes' present orders. */
  #ordered: string | undefined;
  #edgeProblem: string | undefined;

  /** `onNews` is called for each report that could wake a service. */
  constructor(ports: ActingPorts, onNews: () => void, signal: AbortSignal) {
    this.#ports = ports;
    this.#topic = ports.topics.open(SIGNALS_TOPIC, (nodeId) => {
      if (this.#askingNodes.has(nodeId)) onNews();
    });
    this.#outside = new QuestionsLoop<Asked>(
      {
        clock: ports.clock,
        locate: ({ question: { url } }) => ({ host: url.host, port: url.port }),
        onAnswer: (key, _order, answer) => {
          if (answer === undefined) return void this.#outsideAnswers.delete(key);
          this.#outsideAnswers.set(key, answer);
          onNews();
        },
      },
      signal,
    );
    ports.views.read(EDGE_REPORTS)?.watch(onNews, signal);
  }

  /** Asks for the signals of these services, and for no others. */
  order(tx: ReadTx, services: readonly Service[]): void {
    const byNode = new Map<NodeId, Map<string, SignalOrder>>();
    const rowsOf = ({ nodeId }: Task) =>
      cached(byNode, nodeId, () => new Map<string, SignalOrder>());
    const outside = new Map<string, Asked>();
    const assignments = new Map<string, Assignment>();
    const askingNodes = new Set<NodeId>();
    for (const service of services) {
      const { usage = [], queries = [] } = policyOf(service.spec) ?? {};
      const running = runningTasks(tx, service);
      // Whatever the signal, the usage tells which task to remove.
      for (const task of usage.length > 0 || running.length > 1 ? running : []) {
        rowsOf(task).set(usageKey(service.id), { kind: "usage", serviceId: service.id });
      }
      for (const query of queries) {
        const key = questionKey(service.id, query.question.signal);
        const assignment = this.#assign(key, chooseReporter(tx, service, query));
        assignments.set(key, assignment);
        const { id, reporter } = assignment;
        if ("problem" in reporter) continue;
        const { question, task } = reporter;
        if (task === undefined) outside.set(key, { id, question });
        else {
          rowsOf(task).set(key, { kind: "question", id, question, taskId: task.id });
          askingNodes.add(task.nodeId);
        }
      }
    }
    this.#assignments = assignments;
    this.#askingNodes = askingNodes;
    this.#outside.ask(outside);
    const ordered = JSON.stringify([...byNode].map(([nodeId, rows]) => [nodeId, ...rows.values()]));
    if (ordered !== this.#ordered) this.#topic.order(byNode);
    this.#ordered = ordered;
    const hasRoutes = services.some(({ spec }) => policyOf(spec)?.requests !== undefined);
    this.#edgeProblem = hasRoutes ? this.#findSilentEdge(tx) : undefined;
  }

  #assign(key: string, reporter: Reporter): Assignment {
    const text = JSON.stringify("problem" in reporter || [reporter.question, reporter.task?.id]);
    const before = this.#assignments.get(key);
    return { id: before?.text === text ? before.id : newId(this.#ports.rng), reporter, text };
  }

  /** An edge that is down has no clients, and must not keep every service up until it is back. */
  #findSilentEdge(tx: ReadTx): string | undefined {
    const reports = this.#ports.views.read(EDGE_REPORTS);
    const edges = [...tx.all("node")].filter(
      (node) => isEdge(node) && node.status.state !== "down",
    );
    const silent = edges.find(({ id }) => reports?.stateOf(id) === undefined);
    if (silent) return `the edge ${silent.description?.hostname ?? silent.id} has not reported`;
    const runs = edges.some(({ id }) => reports?.stateOf(id)?.state === "running");
    return runs ? undefined : "no edge runs: see `skep http ls`";
  }

  edgeProblem(): string | undefined {
    return this.#edgeProblem;
  }

  requestsOf(id: ServiceId): ReadonlyMap<NodeId, LoadReport> {
    return this.#ports.views.read(EDGE_REPORTS)?.loadOf(id) ?? new Map();
  }

  usageOf({ id, nodeId, serviceId }: Task): TaskUsage | undefined {
    const report = this.#freshReport(nodeId, usageKey(serviceId as ServiceId));
    return report?.kind === "usage" ? report.tasks[id] : undefined;
  }

  answerTo({ id: serviceId }: Service, { question: { signal, url } }: Query): Answer {
    const key = questionKey(serviceId, signal);
    const assignment = this.#assignments.get(key);
    const waiting = { problem: `${url.host} has not answered yet` };
    if (assignment === undefined) return waiting;
    const { id, reporter } = assignment;
    if ("problem" in reporter) return reporter;
    if (reporter.task === undefined) return this.#outsideAnswers.get(key) ?? waiting;
    const report = this.#freshReport(reporter.task.nodeId, key);
    if (report?.kind === "answer" && report.id === id) return report.answer;
    return { problem: `the node that runs ${url.host} has sent no answer` };
  }

  /** A report is as old as the first look at it, because nodes' clocks prove nothing. */
  #freshReport(nodeId: NodeId, key: string): SignalReport | undefined {
    const report = this.#topic.reportsOf(nodeId)?.get(key);
    if (report === undefined) return undefined;
    const now = this.#ports.clock.now();
    const ageMs = Math.abs(now - cached(this.#seenAt, report, () => now));
    return ageMs <= FRESH_MS[report.kind] ? report : undefined;
  }
}
