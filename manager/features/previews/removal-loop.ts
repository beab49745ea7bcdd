/** On the leader: begins the removal of each preview that has expired, and carries out all removals. */
import type { Instant } from "../../../shared/util/clock.ts";
import { newId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import { isPreview, type PreviewStack, previewsIn } from "../../store/previews.ts";
import type { WriteTx } from "../../store/types.ts";
import { canAnswer } from "../../volumes/copies.ts";
import { COPIES_VIEW } from "../volume-copies/copies-loop.ts";
import { absentNodes } from "./belongings.ts";
import {
  copiesOn,
  doomCopy,
  forgetPreview,
  isAtRest,
  markRemoved,
  removeObjects,
  stopPreview,
} from "./removal.ts";

const MIN_PAUSE_MS = 250;
const MAX_PAUSE_MS = 30_000;

export function removePreviews(ports: ActingPorts, signal: AbortSignal): void {
  const { store, clock, views, rng } = ports;
  /** The owners of the previews for which all nodes were asked to list, since nothing can make a volume. */
  const asked = new Set<string>();

  function advance(tx: WriteTx, stack: PreviewStack, now: Instant): void {
    stopPreview(tx, stack, now);
    const copies = views.read(COPIES_VIEW);
    const present = tx.get("ownedStack", stack.id);
    if (copies === undefined || !isPreview(present) || !isAtRest(tx, present)) {
      asked.delete(stack.owner);
      return;
    }
    removeObjects(tx, stack);
    const nodes = [...tx.all("node")].filter(canAnswer);
    const held = nodes.flatMap((node) =>
      copiesOn(tx, stack, node, copies.holdings.get(node.id) ?? new Map()),
    );
    for (const copy of held) doomCopy(tx, copy, () => newId(rng));
    // No volume has this name, so every node lists its volumes, and none measures one.
    const nothing = `${stack.id}/`;
    const isUnheard = nodes.some(({ id }) => !copies.holdings.has(id));
    if (isUnheard || absentNodes(tx, stack).length > 0) asked.delete(stack.owner);
    else if (!asked.has(stack.owner)) {
      copies.refresh(tx, nothing);
      asked.add(stack.owner);
    } else if (held.length === 0 && !copies.isRefreshing(nothing)) {
      forgetPreview(tx, present);
      asked.delete(stack.owner);
    }
  }

  runDuty(ports, signal, {
    apply: ({ table }) => table === "ownedStack" || table === "node",
    plan: previewsIn,
    execute: async (previews) => {
      const now = clock.now();
      for (const { id } of previews.filter((one) => isDue(one, now))) {
        await store.update((tx) => {
          // A deploy may have renewed it since the plan.
          const stack = tx.get("ownedStack", id);
          if (!isPreview(stack) || !isDue(stack, now)) return;
          if (stack.preview.removedMs === undefined) markRemoved(tx, stack, now);
          else advance(tx, stack, now);
        }, signal);
      }
      return previews.length === 0 ? null : Math.min(...previews.map((one) => nextLook(one, now)));
    },
    failure: "cannot remove a preview yet",
  });
}

function isDue({ preview }: PreviewStack, now: Instant): boolean {
  return preview.removedMs !== undefined || preview.expiresMs <= now;
}

/** The nodes' lists are not in the store, so a removal polls them, and less often as it lasts. */
function nextLook({ preview: { expiresMs, removedMs } }: PreviewStack, now: Instant): Instant {
  if (removedMs === undefined) return expiresMs;
  return now + Math.min(Math.max((now - removedMs) / 20, MIN_PAUSE_MS), MAX_PAUSE_MS);
}
