/** Keeps the newest orders, and the services whose servers a pass must look at. */
import type { SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { Orders } from "./orders.ts";
import { type Wanted, wantedOf } from "./wanted.ts";

export class NewestOrders {
  readonly changed: Set<ServiceId> = new Set();
  #orders: Orders = { sites: undefined, certificates: undefined };
  #derived: { readonly orders: Orders; readonly wanted: Wanted } | undefined;
  #mayStart = false;

  put(orders: Orders, mayStart: boolean): void {
    this.#orders = orders;
    this.#mayStart = mayStart;
  }

  /** False while HAProxy, unless it runs, must wait for the managers' keys. */
  get mayStart(): boolean {
    return this.#mayStart;
  }

  /** Follows the orders only when it is read, so a burst of orders costs one pass over the sites. */
  get wanted(): Wanted {
    if (this.#derived?.orders === this.#orders) return this.#derived.wanted;
    const before = this.#derived?.wanted.sites ?? new Map<ServiceId, SiteOrder>();
    const wanted = wantedOf(this.#orders);
    this.#derived = { orders: this.#orders, wanted };
    for (const [id, site] of wanted.sites) if (before.get(id) !== site) this.changed.add(id);
    for (const id of before.keys()) if (!wanted.sites.has(id)) this.changed.add(id);
    return wanted;
  }

  /** @param wanted is what the pass has read at its start */
  takeChanged(wanted: Wanted): ReadonlySet<ServiceId> {
    const changed = new Set(this.changed);
    // A change that belongs to newer orders must wait for the pass that has them.
    if (wanted === this.wanted) this.changed.clear();
    return changed;
  }
}
