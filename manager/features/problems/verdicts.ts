/** Gives the stored services their verdicts. A service's tasks are counted again only after a change. */

import type { Node, Service, Task } from "../../../shared/domain/objects.ts";
import { awaitedBy, type ServiceFacts } from "../../../shared/domain/verdict/facts.ts";
import type { Problem } from "../../../shared/domain/verdict/problem.ts";
import {
  countOwedNodes,
  type NodeOf,
  type Replicas,
  replicasOf,
} from "../../../shared/domain/verdict/replicas.ts";
import { type Verdict, verdictOf } from "../../../shared/domain/verdict/verdict.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { NodeId, ServiceId } from "../../../shared/util/ids.ts";
import { isPerNode } from "../../orchestrator/policy.ts";
import { nameKey } from "../../store/schema.ts";
import type { Change, ReadTx } from "../../store/types.ts";
import { nodeFacts, serviceFacts, taskFacts } from "./stored-facts.ts";

export interface Standing {
  readonly facts: ServiceFacts;
  readonly replicas: Replicas;
}

export class Verdicts {
  readonly #standings = new Map<ServiceId, Standing>();
  /** The names of the services whose completion another one waits for. */
  #awaited: ReadonlySet<string> | undefined;

  apply(change: Change): void {
    if (change.table === "task") this.#standings.delete((change.after ?? change.before).serviceId);
    else if (change.table === "service") {
      this.#standings.delete((change.after ?? change.before).id);
      const awaits = (one: Service | undefined): string => awaitedBy(one?.spec ?? {}).join();
      if (awaits(change.before) !== awaits(change.after)) this.reset();
    } else if (change.table === "node" && countsDifferently(change.before, change.after)) {
      this.#standings.clear();
    }
  }

  reset(): void {
    this.#standings.clear();
    this.#awaited = undefined;
  }

  isAwaited(tx: ReadTx, { spec }: Service): boolean {
    this.#awaited ??= new Set([...tx.all("service")].flatMap((one) => awaitedBy(one.spec)));
    return this.#awaited.has(nameKey(spec.Name ?? ""));
  }

  /** True if nothing has changed since the service's tasks were last counted. */
  isCounted(id: ServiceId): boolean {
    return this.#standings.has(id);
  }

  standingOf(tx: ReadTx, service: Service): Standing {
    return cached(this.#standings, service.id, () => {
      const own = serviceFacts(service, this.isAwaited(tx, service));
      const stored = tx.by("task", "service", service.id);
      const tasks = stored.filter((task) => counts(service, task)).map(taskFacts);
      const nodeOf = nodesIn(tx);
      const ids = (): string[] => Array.from(tx.all("node"), ({ id }) => id);
      const facts = isPerNode(own.mode)
        ? { ...own, replicas: countOwedNodes(own, tasks, ids(), nodeOf) }
        : own;
      return { facts, replicas: replicasOf(facts, tasks, nodeOf) };
    });
  }

  of(tx: ReadTx, service: Service, problems: readonly Problem[]): Verdict {
    const { facts, replicas } = this.standingOf(tx, service);
    return verdictOf(facts, replicas, nodesIn(tx), problems);
  }
}

export function nodesIn(tx: ReadTx): NodeOf {
  return (id) => {
    const node = tx.get("node", id as NodeId);
    return node && nodeFacts(node);
  };
}

/** The earlier run of a job says nothing of the present one. */
function counts({ jobIteration, schedule }: Service, task: Task): boolean {
  return task.jobIteration === jobIteration || schedule !== undefined;
}

/** After an election every node is written twice, and that changes no count. */
export function countsDifferently(before: Node | undefined, after: Node | undefined): boolean {
  if (before === undefined || after === undefined) return true;
  const isDown = ({ status }: Node): boolean => status.state === "down";
  return (
    isDown(before) !== isDown(after) ||
    before.spec !== after.spec ||
    before.description !== after.description ||
    before.role !== after.role
  );
}
