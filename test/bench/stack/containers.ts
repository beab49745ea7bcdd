/** Follows the containers of a stack through the engines' events, which costs no side anything. */
import { EventEmitter, once } from "node:events";
import { createInterface } from "node:readline";
import { ApiClient, targetFrom } from "../../../cli/connection/api-client.ts";
import type { Host } from "../../lib/hosts.ts";

export const SERVICE_LABEL = "com.docker.swarm.service.name";
const BOUND_MS = 900_000;

export interface Container {
  readonly id: string;
  readonly service: string;
  readonly engine: ApiClient;
  state: string;
}

export function engineOf(host: Host): ApiClient {
  return new ApiClient(targetFrom(host.engineAddress));
}

export class Containers {
  readonly #all = new Map<string, Container>();
  readonly #changes = new EventEmitter();

  /** The streams end with the hosts. */
  async follow(host: Host): Promise<void> {
    const engine = engineOf(host);
    const event = ["create", "start", "die", "destroy"];
    const filters = JSON.stringify({ type: ["container"], event, label: [SERVICE_LABEL] });
    const input = await engine.stream("/events", { query: { filters } });
    const lines = createInterface({ input });
    lines.on("error", () => lines.close());
    lines.on("line", (line) => {
      const { Action: state, Actor } = JSON.parse(line);
      const [id, service] = [Actor.ID, Actor.Attributes[SERVICE_LABEL]];
      if (state === "destroy") this.#all.delete(id);
      else this.#all.set(id, { id, service, engine, state });
      this.#changes.emit("change");
    });
  }

  get all(): readonly Container[] {
    return [...this.#all.values()];
  }

  get running(): readonly Container[] {
    return this.all.filter(({ state }) => state === "start");
  }

  async until(what: string, holds: () => boolean): Promise<void> {
    const signal = AbortSignal.timeout(BOUND_MS);
    while (!holds()) {
      await once(this.#changes, "change", { signal }).catch((cause: unknown) => {
        throw new Error(`not within ${BOUND_MS} ms: ${what}`, { cause });
      });
    }
  }
}
