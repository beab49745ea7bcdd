/** Tells which services depend on a node's networks, or on the path between two nodes. */

import { isEdge } from "../../../../shared/domain/nodes/edge-nodes.ts";
import type { Network, Node, Service, Task } from "../../../../shared/domain/objects.ts";
import { isWanted } from "../../../../shared/domain/task-state.ts";
import { holdsAddresses } from "../../../../shared/domain/tasks/task-networks.ts";
import type { Subject } from "../../../../shared/domain/verdict/problem.ts";
import { cached } from "../../../../shared/util/cached.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import type { NetworkId, NodeId } from "../../../../shared/util/ids.ts";
import { joinsIngress, publishesIngress } from "../../../allocator/needs.ts";
import { namesOf } from "../../../checks/wording.ts";
import type { ReadTx } from "../../../store/types.ts";

/** Lasts for one pass, and reads each node's tasks at most once. */
export class NetworkUse {
  readonly #tx: ReadTx;
  readonly #tasks = new Map<NodeId, readonly Task[]>();
  #onIngress: readonly Service[] | undefined;

  constructor(tx: ReadTx) {
    this.#tx = tx;
  }

  /** Skips the ids of anything else, and of networks that have been removed. */
  networksOf(ids: readonly string[]): readonly Network[] {
    return [...new Set(ids)].flatMap((id) => this.#tx.get("network", id as NetworkId) ?? []);
  }

  /** @param ids of networks, services and tasks that don't work on the node */
  onNode(node: Node, ids: readonly string[]): readonly Service[] {
    const tasks = this.#tasksOf(node).filter(({ id, serviceId, networks }) =>
      [id, serviceId, ...networks.map(({ networkId }) => networkId)].some((own) =>
        ids.includes(own),
      ),
    );
    const lacksIngress = this.networksOf(ids).some(({ spec }) => spec.Ingress === true);
    this.#onIngress ??= [...this.#tx.all("service")].filter(({ spec }) => joinsIngress(spec));
    const entering = this.#onIngress.filter(
      (service) => (lacksIngress || ids.includes(service.id)) && entersAt(service, node),
    );
    return [...this.#servicesOf(tasks), ...entering];
  }

  between(a: Node, b: Node, network: Network): readonly Service[] {
    const [onA, onB] = [this.#runningOn(a, network), this.#runningOn(b, network)];
    if (network.spec.Ingress !== true)
      return onA.length > 0 && onB.length > 0 ? [...onA, ...onB] : [];
    return [
      ...onA.filter((service) => entersAt(service, b)),
      ...onB.filter((service) => entersAt(service, a)),
    ];
  }

  #runningOn(node: Node, { id }: Network): readonly Service[] {
    return this.#servicesOf(
      this.#tasksOf(node).filter(
        ({ status, networks }) =>
          status.state === "running" && networks.some(({ networkId }) => networkId === id),
      ),
    );
  }

  #tasksOf({ id }: Node): readonly Task[] {
    return cached(this.#tasks, id, () =>
      this.#tx.by("task", "node", id).filter((task) => isWanted(task) && holdsAddresses(task)),
    );
  }

  #servicesOf(tasks: readonly Task[]): readonly Service[] {
    const ids = new Set(tasks.map(({ serviceId }) => serviceId));
    return [...ids].flatMap((id) => this.#tx.get("service", id) ?? []);
  }
}

/** Clients reach a published port at every node, and a site at the edges. */
function entersAt({ spec }: Service, node: Node): boolean {
  return publishesIngress(spec) || isEdge(node);
}

/** Lists each node or service once, by name. */
export function distinct(subjects: readonly Subject[]): readonly Subject[] {
  const byId = new Map(subjects.map((subject) => [subject.id, subject]));
  return [...byId.values()].sort((a, b) => compareNames(a.name, b.name));
}

export function listed(subjects: readonly Subject[]): string {
  return namesOf(subjects.map(({ name }) => name));
}
