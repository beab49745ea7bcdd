/** Keeps a view of the volumes only while a duty has work, so that other clusters pay nothing. */
import type { Change, ReadTx } from "../../store/types.ts";
import { VolumeView } from "../../volumes/volume-view.ts";

export class LazyView {
  #view: VolumeView | undefined;

  /** @param tx the store's present state, not that of an open write */
  get(tx: ReadTx): VolumeView {
    this.#view ??= VolumeView.of(tx);
    return this.#view;
  }

  drop(): void {
    this.#view = undefined;
  }

  /** Returns true if there is a view, and the change concerns a node, a volume or one of its users. */
  apply(change: Change): boolean {
    const view = this.#view;
    if (view === undefined) return false;
    const { revision } = view;
    view.apply(change);
    const isTouched = view.touched.size > 0 || view.revision !== revision;
    view.touched.clear();
    return isTouched || change.table === "node";
  }
}
