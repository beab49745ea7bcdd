/**
 * Decides how long an edge that must stop goes on serving. Its health path fails meanwhile, so that
 * a load balancer stops sending visitors first. An edge that nothing watches stops at once.
 */
import type { Instant } from "../../../shared/util/clock.ts";
import type { Orders } from "./orders.ts";

/** A former edge stays on the ingress network for twice as long. */
export const NOTICE_MS = 15_000;

export class Leaving {
  /** True if something has recently asked the health path. */
  isWatched = false;
  #newest: Orders = { sites: undefined, certificates: undefined };
  #inForce: Orders = this.#newest;
  #since: Instant | undefined;
  #isStopping = false;

  put(orders: Orders): void {
    this.#newest = orders;
  }

  /** The node is about to shut down or to leave its cluster. */
  stop(): void {
    this.#isStopping = true;
  }

  /** Returns the orders to serve by. The same object comes back while they stay the same. */
  ordersAt(now: Instant): Orders {
    const [newest, last] = [this.#newest, this.#inForce];
    const hasEnded = newest.sites?.size === 0;
    const isLeaving = hasEnded || this.#isStopping;
    this.#since = isLeaving ? (this.#since ?? now) : undefined;
    const keeps = this.isWatched && this.leftMs(now) > 0;
    const sites = keeps && hasEnded ? last.sites : newest.sites;
    // The keys have a topic of their own, which may end before that of the sites.
    const certificates =
      keeps && newest.certificates?.size === 0 ? last.certificates : newest.certificates;
    const isSame =
      sites === last.sites && certificates === last.certificates && isLeaving === last.isLeaving;
    if (!isSame) this.#inForce = { sites, certificates, isLeaving };
    return this.#inForce;
  }

  leftMs(now: Instant): number {
    return Math.max(0, NOTICE_MS - Math.abs(now - (this.#since ?? now)));
  }
}
