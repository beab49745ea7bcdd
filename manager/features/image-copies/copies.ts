/** Chooses the nodes that get a second copy of an image, and lists the images that lack one. */

import { utf8Text } from "../../../shared/domain/api/json-bytes.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Node, Service } from "../../../shared/domain/objects.ts";
import { isOnNode, isWanted } from "../../../shared/domain/task-state.ts";
import {
  type CopyOrder,
  TRANSFER_TIMEOUT_MS,
} from "../../../shared/features/image-copies/topics.ts";
import type { SoleImage } from "../../../shared/features/plan/loss.ts";
import { type Backoff, backoffMs } from "../../../shared/util/backoff.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { isPerNode, modeOf } from "../../orchestrator/policy.ts";
import type { ReadTx } from "../../store/types.ts";
import { isReachable } from "../../volumes/home.ts";
import {
  couldRun,
  type Holder,
  type HoldersView,
  holdersOf,
  keyOfUser,
  vouchersOf,
} from "./holders.ts";

export interface Copy {
  readonly key: string;
  readonly service: Service;
  readonly order: CopyOrder;
  readonly deadline: Instant;
}

/** A service whose image needs another holder, and the present ones. */
type Lack = readonly [Service, readonly Holder[]];

interface Attempts {
  readonly count: number;
  readonly retryAt: Instant;
  readonly error: string;
}

export interface CopiesView extends HoldersView {
  readonly isConnected: (nodeId: NodeId) => boolean;
  readonly countOn: (nodeId: NodeId) => number;
  readonly newId: () => string;
}

const HOLDERS = 2;
/** A copy from a holder passes through the leader's machine. */
const COPIES_AT_ONCE = 4;
const RETRY: Backoff = { firstMs: 30_000, mostMs: 3_600_000 };

function areCopiesOff(tx: ReadTx): boolean {
  const [cluster] = tx.all("cluster");
  return cluster?.spec.ImageCopies?.Off === true;
}

/** A global service runs on each of its nodes already. */
function mayMove(tx: ReadTx, { id, spec, schedule }: Service): boolean {
  if (isPerNode(modeOf(spec))) return false;
  const tasks = tx.by("task", "service", id);
  return schedule !== undefined || tasks.some((task) => isWanted(task) && isOnNode(task));
}

/** True for a scheduled job whose login may expire before its first run. */
export function needsEarlyPull(service: Service): boolean {
  const { schedule, registryAuth } = service;
  return schedule !== undefined && registryAuth !== undefined && keyOfUser(service).includes("@");
}

/** Only managers get the login. Those that could run the job come first. */
function pullersAmong(nodes: readonly Node[], able: readonly Node[]): readonly Node[] {
  return [...able, ...nodes].filter(({ role }) => role === "manager");
}

/** True while tasks get the image. A copy would compete with them, and may turn out needless. */
function isPulling(tx: ReadTx, { id }: Service): boolean {
  const states = ["assigned", "accepted", "preparing"];
  return tx
    .by("task", "service", id)
    .some((task) => isWanted(task) && states.includes(task.status.state));
}

/** Thousands of services may share a few placements, so each placement is worked out once. */
function placementOf({ spec }: Service): string {
  return JSON.stringify(spec.TaskTemplate?.Placement ?? {});
}

function ableAmong(nodes: readonly Node[]): (service: Service) => readonly Node[] {
  const known = new Map<string, readonly Node[]>();
  return (service) =>
    cached(known, placementOf(service), () => nodes.filter((node) => couldRun(service, node)));
}

export class Copies {
  /** Each node makes one copy at a time. */
  readonly underway: Map<NodeId, Copy> = new Map();
  readonly #view: CopiesView;
  /** By the image's key. A success counts too, so that no image is copied in a tight loop. */
  readonly #attempts = new Map<string, Map<NodeId, Attempts>>();

  constructor(view: CopiesView) {
    this.#view = view;
  }

  end(nodeId: NodeId, { order }: Copy, error: string, now: Instant): void {
    this.underway.delete(nodeId);
    const attempts = cached(this.#attempts, order.image, () => new Map<NodeId, Attempts>());
    const count = (attempts.get(nodeId)?.count ?? 0) + 1;
    attempts.set(nodeId, { count, retryAt: now + backoffMs(RETRY, count), error });
  }

  /** Updates `underway`, and returns when to plan again if nothing changes. */
  plan(tx: ReadTx, now: Instant): Instant {
    const lacking = areCopiesOff(tx) ? [] : [...this.#unpulled(tx), ...this.#lacking(tx)];
    const images = new Set(lacking.map(([service]) => keyOfUser(service)));
    for (const image of this.#attempts.keys()) if (!images.has(image)) this.#attempts.delete(image);
    for (const [nodeId, copy] of this.underway) {
      if (!images.has(copy.order.image)) this.underway.delete(nodeId);
      else if (now >= copy.deadline || !this.#view.isConnected(nodeId))
        this.end(nodeId, copy, "the node did not finish it", now);
    }
    const { isConnected, countOn } = this.#view;
    const nodes = [...tx.all("node")]
      .filter(({ id }) => isConnected(id))
      .sort((a, b) => countOn(a.id) - countOn(b.id) || a.id.localeCompare(b.id));
    const ableFor = ableAmong(nodes);
    for (const [service, holders] of lacking) {
      if (this.underway.size === COPIES_AT_ONCE) break;
      if (isPulling(tx, service)) continue;
      const able = ableFor(service);
      const targets = holders.length > 0 ? able : pullersAmong(nodes, able);
      this.#maybeBegin(service, holders, targets, now);
    }
    const isWaiting = this.underway.size > 0 || this.#attempts.size > 0;
    return isWaiting ? now + RETRY.firstMs : Number.POSITIVE_INFINITY;
  }

  #unpulled(tx: ReadTx): readonly Lack[] {
    return [...tx.all("service")]
      .filter((one) => needsEarlyPull(one) && holdersOf(tx, this.#view, one).length === 0)
      .map((service) => [service, []]);
  }

  #lacking(tx: ReadTx): readonly Lack[] {
    if (tx.count("node") < HOLDERS || this.#view.holdings.size === 0) return [];
    const settled = new Set<string>();
    return [...tx.all("service")].flatMap((service) => {
      const group = keyOfUser(service) + placementOf(service);
      if (settled.has(group)) return [];
      const holders = holdersOf(tx, this.#view, service);
      // Unlike a fetched image, a pulled one counts whatever the service's privileges are.
      const pulled = holders.filter(({ held }) => held.via.length === 0);
      if (this.#hasEnough(tx, service, pulled)) settled.add(group);
      const lacks =
        holders.length > 0 && !this.#hasEnough(tx, service, holders) && mayMove(tx, service);
      return lacks ? [[service, holders] as const] : [];
    });
  }

  #canSupply(tx: ReadTx, user: Service, holder: Holder, target: Node): boolean {
    return vouchersOf(tx, this.#view, { user, holder, target, isLastResort: true }) !== undefined;
  }

  #hasEnough(tx: ReadTx, service: Service, holders: readonly Holder[]): boolean {
    let count = 0;
    for (const holder of holders) {
      const { node } = holder;
      if (couldRun(service, node) && this.#canSupply(tx, service, holder, node)) count++;
      if (count === HOLDERS) return true;
    }
    return false;
  }

  #maybeBegin(
    service: Service,
    holders: readonly Holder[],
    nodes: readonly Node[],
    now: Instant,
  ): void {
    const image = keyOfUser(service);
    if ([...this.underway.values()].some(({ order }) => order.image === image)) return;
    const target = nodes.find(
      (node) =>
        !this.underway.has(node.id) &&
        !holders.some((holder) => holder.node.id === node.id) &&
        (this.#attempts.get(image)?.get(node.id)?.retryAt ?? now) <= now,
    );
    if (target === undefined) return;
    this.#view.witnesses.noteCopy(target.id, image);
    const login = target.role === "manager" ? service.registryAuth : undefined;
    const bytes = holders[0]?.held.bytes ?? 0;
    this.underway.set(target.id, {
      key: this.#view.newId(),
      service,
      order: { kind: "copy", image, bytes, ...(login && { registryAuth: utf8Text(login) }) },
      deadline: now + TRANSFER_TIMEOUT_MS,
    });
  }

  /** Lists the services that, without one node, could start elsewhere only with their registry. */
  soleImages(tx: ReadTx): readonly SoleImage[] {
    const ableFor = ableAmong([...tx.all("node")]);
    return this.#lacking(tx).flatMap(([service, holders]) => {
      const able = ableFor(service);
      const sole = holders.filter((lost) => {
        const targets = able.filter(({ id }) => id !== lost.node.id);
        const helps = (other: Holder): boolean =>
          other !== lost && targets.some((target) => this.#canSupply(tx, service, other, target));
        return isReachable(lost.node) && targets.length > 0 && !holders.some(helps);
      });
      const name = service.spec.Name ?? service.id;
      return sole.map(({ node }) => ({ nodeId: node.id, name, why: this.#whySole(tx, service) }));
    });
  }

  #whySole(tx: ReadTx, service: Service): string {
    if (areCopiesOff(tx)) return "the setting image-copies is off";
    for (const [nodeId, { error }] of this.#attempts.get(keyOfUser(service)) ?? []) {
      const node = tx.get("node", nodeId);
      if (node && error !== "") return `the copy to ${hostnameOf(node)} has failed: ${error}`;
    }
    return "no other node has a copy yet";
  }
}
