/** Sums up how much of an image has been transferred, from the lines of the engine's answer. */

import type { PullReason } from "../../../shared/domain/task-reasons/container.ts";
import type { EnginePullLine } from "../../engine/engine-types.ts";

export interface Amount {
  readonly bytes: number;
  readonly size: number;
}

/** One step of a pull or a push. The engine tells a layer's size when that layer begins the step. */
export class LayerProgress {
  readonly #layers = new Map<string, Amount>();
  readonly #during: string;
  readonly #after: readonly string[];

  /** The arguments are the statuses that a layer has during the step, and after it. */
  constructor(during: string, after: readonly string[]) {
    this.#during = during;
    this.#after = after;
  }

  note({ id = "", status = "", progressDetail }: EnginePullLine): void {
    const { current = 0, total = 0 } = progressDetail ?? {};
    if (status === this.#during && total > 0) {
      // A push counts the headers of the archive, which its total leaves out.
      this.#layers.set(id, { bytes: Math.min(current, total), size: total });
    }
    const layer = this.#layers.get(id);
    if (layer !== undefined && this.#after.includes(status)) {
      this.#layers.set(id, { bytes: layer.size, size: layer.size });
    }
  }

  get amount(): Amount {
    const layers = [...this.#layers.values()];
    const sum = (of: keyof Amount): number => layers.reduce((all, layer) => all + layer[of], 0);
    return { bytes: sum("bytes"), size: sum("size") };
  }
}

export class PullProgress {
  readonly #download = new LayerProgress("Downloading", ["Download complete", "Pull complete"]);
  readonly #statuses = new Set<string | undefined>();

  note(line: EnginePullLine): void {
    this.#download.note(line);
    this.#statuses.add(line.status);
  }

  get hasBegun(): boolean {
    return this.#statuses.size > 0;
  }

  get hasFetchedLayer(): boolean {
    return ["Downloading", "Extracting", "Pull complete"].some((one) => this.#statuses.has(one));
  }

  /** Undefined while no size is known. */
  get reason(): PullReason | undefined {
    const { amount } = this.#download;
    if (amount.size === 0) return undefined;
    return amount.bytes < amount.size ? { kind: "pulling", ...amount } : { kind: "unpacking" };
  }
}
