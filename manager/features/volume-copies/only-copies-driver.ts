/** Refuses to delete data that exist nowhere else, unless the request has a yes. */

import { doubtFor, passGuard } from "../../../shared/domain/api/guard.ts";
import type { VolumeCopy } from "../../../shared/domain/objects.ts";
import { type ActionContext, AskFirst } from "../../api/action.ts";
import { STORAGE_LOOKS } from "../../volumes/mounts/looks.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import { COPIES_VIEW } from "./copies-loop.ts";
import { describeCopies } from "./report.ts";

const AHEAD = {
  skep: "To delete it, add --yes",
  docker: "To delete it, add guard=accept to the query",
};

type Context = Pick<ActionContext, "views" | "guard">;

/** Serves one request, whose action runs again once the nodes have looked into the volumes. */
export class OnlyCopies {
  /** By node, for the copies that have the volume's name. */
  readonly #isEmpty = new Map<string, boolean>();

  guard(view: VolumeView, copies: readonly VolumeCopy[], context: Context): void {
    if (context.guard === "accept") return;
    this.#look(copies, context);
    const doubts = copies
      .filter((copy) => this.#isOnlyCopy(view, copy, context))
      .map(({ id, volume, role, hostname }) => {
        const which = role === "other" ? `volume ${volume}` : `the ${role} copy ${id} of ${volume}`;
        const harm = `${which} on ${hostname} would be deleted, and no other copy has all of its writes`;
        return doubtFor(context.guard, harm, AHEAD);
      });
    passGuard(doubts, context.guard);
  }

  /** A task may have written such a copy since it was measured. */
  #look(copies: readonly VolumeCopy[], { views }: Context): void {
    const looks = views.read(STORAGE_LOOKS);
    const open = copies.filter(
      ({ role, nodeId }) => role === "other" && !this.#isEmpty.has(nodeId),
    );
    if (looks === undefined || open.length === 0) return;
    const ask = async ({ nodeId, name }: VolumeCopy): Promise<void> => {
      const { kind } = await looks.ask({ nodeId, order: { storage: name, subpath: "" } });
      this.#isEmpty.set(nodeId, kind === "none");
    };
    throw new AskFirst(() => Promise.all(open.map(ask)));
  }

  #isOnlyCopy(view: VolumeView, copy: VolumeCopy, { views }: Context): boolean {
    const isEmpty = copy.role === "other" ? this.#isEmpty.get(copy.nodeId) : copy.size?.files === 0;
    if (isEmpty) return false;
    const known = views.read(COPIES_VIEW);
    const reports = known === undefined ? [] : describeCopies(view, known, copy.volume, false);
    return reports.find(({ ID }) => ID === copy.id)?.IsUnique ?? true;
  }
}
