/** On the leader: has nodes pull the images of running updates. No update waits for these pulls. */

import {
  IMAGE_PREFETCH,
  type PrefetchOrder,
} from "../../../shared/features/image-copies/topics.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { NodeId, ServiceId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import type { ReadTx } from "../../store/types.ts";
import { mayPrefetch, type Prefetch, planPrefetch } from "./prefetch.ts";

/** More would take the registry's or the managers' bandwidth from the tasks that wait for an image. */
const PULLS_AT_ONCE = 8;

export function startPrefetching(ports: ActingPorts, signal: AbortSignal): void {
  const updating = new Set<ServiceId>();
  /** By the order's key. A node leaves its list when it has reported, also a failure. */
  let prefetches = new Map<string, Prefetch>();
  let wake = (): void => {};
  const topic = ports.topics.open(IMAGE_PREFETCH, () => {
    if (prefetches.size > 0) wake();
  });

  function remaining(tx: ReadTx, id: ServiceId): readonly (readonly [string, Prefetch])[] {
    const service = tx.get("service", id);
    if (service === undefined || !mayPrefetch(service)) {
      updating.delete(id);
      return [];
    }
    const key = `${id}.${service.specVersion}`;
    const { order, nodes } = prefetches.get(key) ?? planPrefetch(tx, service);
    return [[key, { order, nodes: nodes.filter((node) => !topic.reportsOf(node)?.has(key)) }]];
  }

  function plan(tx: ReadTx): void {
    prefetches = new Map([...updating].flatMap((id) => remaining(tx, id)));
    const pulls = prefetches
      .entries()
      .flatMap(([key, { order, nodes }]) => nodes.map((node) => ({ key, order, node })))
      .filter(({ node }) => topic.reportsOf(node) !== undefined)
      .take(PULLS_AT_ONCE);
    const orders = new Map<NodeId, Map<string, PrefetchOrder>>();
    for (const { key, order, node } of pulls) cached(orders, node, () => new Map()).set(key, order);
    topic.order(orders);
  }

  wake = runDuty(ports, signal, {
    load: (tx) => {
      for (const service of tx.all("service")) if (mayPrefetch(service)) updating.add(service.id);
    },
    apply: ({ table, before, after }) => {
      if (table !== "service") return false;
      if (after !== undefined && mayPrefetch(after)) updating.add(after.id);
      return updating.has((after ?? before).id);
    },
    plan,
    execute: async () => null,
    failure: "cannot have nodes pull an update's image early",
  });
}
