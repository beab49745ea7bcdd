/**
 * The requests for lists of snapshots that nodes are working on. They live in the leader's memory,
 * and a client that asks again finds its request, or starts it anew at a new leader.
 */

import type {
  BackupReport,
  ListOrder,
} from "../../../shared/features/volume-backups/backups-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { refuse } from "../../../shared/util/document.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { DutyView } from "../../topics/duty-views.ts";

export interface Listing {
  readonly nodeId: NodeId;
  readonly order: ListOrder;
}

export interface BackupsView {
  reportOf(nodeId: NodeId, key: string): BackupReport | undefined;
  /** Returns the outcome once, and undefined until then. */
  list(id: string, listing: Listing): BackupReport | undefined;
}

export const BACKUPS_VIEW: DutyView<BackupsView> = { name: "volume-backups" };

/** The node loses the secrets of a client that has not asked for this long. */
const ABANDONED_MS = 10_000;
const MAX_LISTINGS = 100;

export class Listings {
  readonly #open = new Map<string, Listing & { readonly askedMs: Instant }>();

  /** Returns true for a new request. */
  keep(id: string, listing: Listing, now: Instant): boolean {
    const isNew = this.#open.get(id)?.nodeId !== listing.nodeId;
    if (isNew && this.#open.size >= MAX_LISTINGS) {
      refuse("", "too many lists of snapshots are being read. Try again", "RESOURCE_EXHAUSTED");
    }
    this.#open.set(id, { ...listing, askedMs: now });
    return isNew;
  }

  end(id: string): void {
    this.#open.delete(id);
  }

  /** Drops the abandoned requests, and says when to look for more. */
  present(now: Instant): { readonly open: ReadonlyMap<string, Listing>; readonly wakeAt: Instant } {
    for (const [id, { askedMs }] of this.#open) {
      if (Math.abs(now - askedMs) >= ABANDONED_MS) this.#open.delete(id);
    }
    return { open: this.#open, wakeAt: this.#open.size > 0 ? now + ABANDONED_MS : Infinity };
  }
}
