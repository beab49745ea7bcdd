/** Gives the stored services their verdicts. A task's change has only its slot counted again. */

import type { Node, Service } from "../../../../shared/domain/objects.ts";
import { awaitedBy, type ServiceFacts } from "../../../../shared/domain/verdict/facts.ts";
import type { Problem } from "../../../../shared/domain/verdict/problem.ts";
import {
  countOwedNodes,
  type NodeOf,
  type Replicas,
  replicasOf,
} from "../../../../shared/domain/verdict/replicas.ts";
import { type Verdict, verdictOf } from "../../../../shared/domain/verdict/verdict.ts";
import { cached } from "../../../../shared/util/cached.ts";
import type { NodeId, ServiceId } from "../../../../shared/util/ids.ts";
import { isPerNode } from "../../../orchestrator/policy.ts";
import { nameKey } from "../../../store/schema.ts";
import type { Change, ReadTx } from "../../../store/types.ts";
import { counts, SlotCounts } from "./slot-counts.ts";
import { nodeFacts, serviceFacts, taskFacts } from "./stored-facts.ts";

export interface Standing {
  readonly facts: ServiceFacts;
  readonly replicas: Replicas;
}

export class Verdicts {
  readonly #standings = new Map<ServiceId, Standing>();
  /** Of the services whose slots don't depend on each other. */
  readonly #slots = new Map<ServiceId, SlotCounts>();
  /** The names of the services whose completion another one waits for. */
  #awaited: ReadonlySet<string> | undefined;

  apply(change: Change): void {
    if (change.table === "task") {
      const task = change.after ?? change.before;
      this.#standings.delete(task.serviceId);
      this.#slots.get(task.serviceId)?.put(task, change.kind === "remove");
    } else if (change.table === "service") {
      this.#standings.delete((change.after ?? change.before).id);
      this.#slots.delete((change.after ?? change.before).id);
      const awaits = (one: Service | undefined): string => awaitedBy(one?.spec ?? {}).join();
      if (awaits(change.before) !== awaits(change.after)) this.reset();
    } else if (change.table === "node" && countsDifferently(change.before, change.after)) {
      this.reset();
    }
  }

  reset(): void {
    this.#standings.clear();
    this.#slots.clear();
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
      const nodeOf = nodesIn(tx);
      if (!isPerNode(own.mode) && own.serve !== "one") {
        const slots = cached(this.#slots, service.id, () => new SlotCounts(tx, service));
        return { facts: own, replicas: slots.replicas(own, nodeOf) };
      }
      const stored = tx.by("task", "service", service.id);
      const tasks = stored.filter((task) => counts(service, task)).map(taskFacts);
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

/** After an election every node is written twice, and that changes no count. */
export function countsDifferently(before: Node | undefined, after: Node | undefined): boolean {
  if (before === undefined || after === undefined) return true;
  const isDown = ({ status }: Node): boolean => status.state === "down";
  return (
    isDown(before) !== isDown(after) ||
    before.spec !== after.spec ||
    before.description !== after.description ||
    before.role !== after.role ||
    before.status.addr !== after.status.addr
  );
}
