/** Sums up how much of an image has arrived, from the lines of the engine's answer. */
import type { EnginePullLine } from "../../engine/engine-types.ts";

interface Layer {
  readonly received: number;
  readonly size: number;
}

const MB = 1e6;

export class PullProgress {
  readonly #layers = new Map<string, Layer>();

  note({ id = "", status = "", progressDetail }: EnginePullLine): void {
    const { current = 0, total = 0 } = progressDetail ?? {};
    if (status === "Downloading" && total > 0) {
      this.#layers.set(id, { received: current, size: total });
    }
    const layer = this.#layers.get(id);
    if (layer !== undefined && /^(Download|Pull) complete$/.test(status)) {
      this.#layers.set(id, { received: layer.size, size: layer.size });
    }
  }

  /** `docker service ps` shows 30 characters. Undefined while no size is known. */
  get text(): string | undefined {
    const layers = [...this.#layers.values()];
    const sum = (of: keyof Layer): number => layers.reduce((bytes, layer) => bytes + layer[of], 0);
    if (layers.length === 0) return undefined;
    return `pulling image: ${Math.round(sum("received") / MB)} of ${Math.ceil(sum("size") / MB)} MB`;
  }
}
