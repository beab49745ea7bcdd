/** Keeps the edges' orders, and plans only the services that a change concerns. */

import { isEdge } from "../../../shared/domain/nodes/edge-nodes.ts";
import { isUnreachable } from "../../../shared/domain/nodes/node-absence.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import { isHeld, servedSpec } from "../../../shared/domain/specs/served-spec.ts";
import type { Rows } from "../../../shared/domain/topic.ts";
import { placesOf } from "../../../shared/features/sites/labels.ts";
import { placeOf } from "../../../shared/features/sites/route-text.ts";
import {
  SETTINGS_KEY,
  type SiteOrder,
  type SitesOrder,
} from "../../../shared/features/sites/sites-topic.ts";
import { parseTrust } from "../../../shared/features/sites/trust.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId, ServiceId } from "../../../shared/util/ids.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { edgesIn, sitesIn } from "../../store/sites.ts";
import { theCluster } from "../../store/the-cluster.ts";
import type { Change, ReadTx } from "../../store/types.ts";
import { closedRows } from "./closed-places.ts";
import { planSite } from "./site-order.ts";

export interface SitesPlan {
  /** Undefined if no edge's orders have changed. */
  readonly orders: ReadonlyMap<NodeId, Rows<SitesOrder>> | undefined;
  readonly wakeAt: Instant | null;
}

const servedPlaces = (order: SiteOrder | undefined): readonly string[] =>
  order === undefined ? [] : order.routes.map(placeOf);

export class SiteTable {
  readonly #sites = new Map<ServiceId, SiteOrder>();
  readonly #dirty = new Set<ServiceId>();
  /** The owners of these places may have changed. */
  readonly #contested = new Set<string>();
  /** These nodes have gone down or come back. */
  readonly #fallen = new Set<NodeId>();
  readonly #wakes = new Map<ServiceId, Instant>();
  readonly #inherited = new Map<ServiceId, Instant>();
  /** The first orders are sent even if there are none, since the last leader may have left some. */
  #mustOrder = true;

  load(tx: ReadTx): void {
    for (const id of this.#sites.keys()) this.#dirty.add(id);
    for (const { id } of sitesIn(tx)) this.#dirty.add(id);
    this.#mustOrder = true;
  }

  /** Returns whether the change needs a plan. */
  apply(change: Change): boolean {
    switch (change.table) {
      case "service":
        return [change.before, change.after].map((one) => this.#noteService(one)).includes(true);
      case "task": {
        const { serviceId } = change.after ?? change.before;
        if (this.#sites.has(serviceId)) this.#dirty.add(serviceId);
        return this.#sites.has(serviceId);
      }
      case "node": {
        const [was, is] = [change.before, change.after].map(
          (node) => node !== undefined && isEdge(node),
        );
        const hasFallen = isUnreachable(change.before) !== isUnreachable(change.after);
        if (hasFallen) this.#fallen.add((change.after ?? change.before).id);
        return (was !== is && this.#noteAllEdges()) || hasFallen;
      }
      case "secret": {
        const users = [...this.#sites.values()].filter(({ rules }) => rules?.users !== undefined);
        for (const { id } of users) this.#dirty.add(id);
        return users.length > 0;
      }
      case "cluster":
        // The cookies' salt follows from the key of the root certificate.
        for (const { id, rules } of this.#sites.values()) if (rules?.cookies) this.#dirty.add(id);
        return this.#noteAllEdges();
      default:
        return false;
    }
  }

  #noteService(service: Service | undefined): boolean {
    if (service === undefined) return false;
    const places = [...placesOf(service.spec), ...placesOf(servedSpec(service))];
    for (const place of places) this.#contested.add(place);
    if (places.length > 0) this.#dirty.add(service.id);
    // The places that a held update waits for are closed.
    if (places.length > 0 && isHeld(service)) this.#mustOrder = true;
    return places.length > 0;
  }

  #noteAllEdges(): boolean {
    this.#mustOrder ||= this.#sites.size > 0;
    return this.#mustOrder;
  }

  plan(tx: ReadTx, now: Instant): SitesPlan {
    for (const place of this.#contested) {
      for (const { id } of tx.by("service", "httpPlace", place)) this.#dirty.add(id);
    }
    for (const id of this.#sites.size === 0 ? [] : this.#fallen) {
      for (const { serviceId } of tx.by("task", "node", id)) {
        if (this.#sites.has(serviceId)) this.#dirty.add(serviceId);
      }
    }
    for (const [id, at] of this.#wakes) if (at <= now) this.#dirty.add(id);
    const serving = new Set([...this.#dirty].flatMap((id) => servedPlaces(this.#sites.get(id))));
    for (const id of this.#dirty) this.#planSite(tx, id, now, serving);
    this.#dirty.clear();
    this.#contested.clear();
    this.#fallen.clear();
    const orders = this.#mustOrder ? this.#orders(tx) : undefined;
    this.#mustOrder = false;
    return { orders, wakeAt: this.#wakes.size === 0 ? null : Math.min(...this.#wakes.values()) };
  }

  /** @param serving the places that the changed services had before this plan */
  #planSite(tx: ReadTx, id: ServiceId, now: Instant, serving: ReadonlySet<string>): void {
    const [service, before] = [tx.get("service", id), this.#sites.get(id)];
    let plan = service && planSite(tx, service, now, this.#inherited.get(id));
    const had = new Set(servedPlaces(before));
    if (service && servedPlaces(plan?.order).some((at) => serving.has(at) && !had.has(at))) {
      this.#inherited.set(id, now);
      plan = planSite(tx, service, now, now);
    }
    const { order, wakeAt = null } = plan ?? {};
    if (wakeAt !== null) this.#wakes.set(id, wakeAt);
    else for (const times of [this.#wakes, this.#inherited]) times.delete(id);
    if (isSame(before, order)) return;
    if (order === undefined) this.#sites.delete(id);
    else this.#sites.set(id, order);
    this.#mustOrder = true;
  }

  #orders(tx: ReadTx): ReadonlyMap<NodeId, Rows<SitesOrder>> {
    if (this.#sites.size === 0) return new Map();
    const cluster = theCluster(tx);
    const settings: SitesOrder = {
      kind: "settings",
      accessLog: cluster?.httpAccessLog === true,
      autolock: cluster?.spec.EncryptionConfig?.AutoLockManagers === true,
      ...(cluster?.httpTrust && { trust: parseTrust(cluster.httpTrust) }),
    };
    const rows = new Map<string, SitesOrder>(this.#sites).set(SETTINGS_KEY, settings);
    for (const row of closedRows(tx, [...this.#sites.values()])) rows.set(row.id, row);
    return new Map(edgesIn(tx).map(({ id }) => [id, rows]));
  }
}
