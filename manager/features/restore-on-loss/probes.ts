/** Chooses what the leader asks the nodes, and remembers when they last reached a lost machine. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../../shared/domain/objects.ts";
import type { Rows } from "../../../shared/domain/topic.ts";
import {
  LOSS_PROBES,
  type Probe,
  type ProbeReport,
} from "../../../shared/features/restore-on-loss/probes-topic.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ReadTx } from "../../store/types.ts";
import type { LeaderTopic, LeaderTopics } from "../../topics/leader-topic.ts";
import { canAnswer } from "../../volumes/copies.ts";
import { isReachable } from "../../volumes/home.ts";
import type { Reach } from "./facts.ts";

/** A node needs about five seconds to be sure that a machine is silent. */
const ANSWER_MS = 10_000;
const MAX_WITNESSES = 20;

interface Watch {
  readonly askedMs: Instant;
  reachedMs?: Instant;
  isReached?: boolean;
}

/** Opens the topic for one duty, whose orders replace only its own earlier ones. */
export type ProbeTopic = (onChange: () => void) => LeaderTopic<Probe, ProbeReport>;

/** A topic opens only once in a term, but two duties probe. The same probe has the same key in both. */
export function sharedProbeTopic(topics: LeaderTopics): ProbeTopic {
  const ordersOf = new Map<() => void, ReadonlyMap<NodeId, Rows<Probe>>>();
  const topic = topics.open(LOSS_PROBES, () => {
    for (const onChange of ordersOf.keys()) onChange();
  });
  return (onChange) => ({
    reportsOf: (nodeId) => topic.reportsOf(nodeId),
    order(own) {
      ordersOf.set(onChange, own);
      const all = new Map<NodeId, Rows<Probe>>();
      for (const [nodeId, rows] of [...ordersOf.values()].flatMap((byNode) => [...byNode]))
        all.set(nodeId, new Map([...(all.get(nodeId) ?? []), ...rows]));
      topic.order(all);
    },
  });
}

export class Probes {
  readonly #topic: LeaderTopic<Probe, ProbeReport>;
  #orders = new Map<NodeId, Map<string, Probe>>();
  /** By the key of the probe, which names one loss of one node. */
  readonly #watches = new Map<string, Watch>();
  #asked = new Set<string>();
  #leadingSince: Instant;

  constructor(topic: ProbeTopic, onChange: () => void, now: Instant) {
    this.#topic = topic(onChange);
    this.#leadingSince = now;
  }

  /** Call it when the clock has jumped. */
  restart(now: Instant): void {
    this.#leadingSince = now;
    this.#watches.clear();
  }

  /** Sends the questions since the last call, and withdraws all others. */
  send(): void {
    this.#topic.order(this.#orders);
    for (const key of this.#watches.keys()) if (!this.#asked.has(key)) this.#watches.delete(key);
    this.#orders = new Map();
    this.#asked = new Set();
  }

  /** Returns undefined until the node has answered. */
  seesFile(node: Node, key: string, path: string): boolean | undefined {
    return canAnswer(node) ? this.#ask(node, key, { kind: "file", path }) : undefined;
  }

  reachOf(tx: ReadTx, lost: Node | undefined, now: Instant): Reach {
    const leadingSince = this.#leadingSince;
    if (lost?.status.state !== "down")
      return { leadingSince, reachedBy: [], reachedMs: undefined, answersDueMs: 0 };
    const others = [...tx.all("node")].filter(isReachable);
    // Behind NAT, or after a machine was replaced, another one answers at the address.
    const isOwn = (address: string): boolean =>
      address !== "" &&
      !others.some(({ status }) => status.addr === address || status.dataAddr === address);
    const addresses = [lost.status.addr, lost.status.dataAddr ?? ""].filter(isOwn);
    const key = [lost.id, lost.downSinceMs, ...addresses].join(" ");
    const probe = { kind: "machine", nodeId: lost.id, addresses } as const;
    // The managers hear nothing from the machine, so workers are the likelier witnesses.
    const answers = others
      .filter(canAnswer)
      .sort((a, b) => b.role.localeCompare(a.role) || (a.id < b.id ? -1 : 1))
      .slice(0, MAX_WITNESSES)
      .map((node) => ({ node, isFound: this.#ask(node, key, probe) }));
    const reachedBy = answers.flatMap(({ node, isFound }) => (isFound ? hostnameOf(node) : []));
    const loss = `${lost.id} ${lost.downSinceMs}`;
    const watch = cached(this.#watches, loss, (): Watch => ({ askedMs: now }));
    this.#asked.add(loss);
    if (watch.isReached || reachedBy.length > 0) watch.reachedMs = now;
    watch.isReached = reachedBy.length > 0;
    const isOpen = answers.some(({ isFound }) => isFound === undefined);
    // The only witness may be opening a new session.
    const answersDueMs = isOpen ? (watch.reachedMs ?? watch.askedMs) + ANSWER_MS : 0;
    return { leadingSince, reachedBy, reachedMs: watch.reachedMs, answersDueMs };
  }

  #ask({ id }: Node, key: string, probe: Probe): boolean | undefined {
    cached(this.#orders, id, () => new Map()).set(key, probe);
    return this.#topic.reportsOf(id)?.get(key)?.isFound;
  }
}
