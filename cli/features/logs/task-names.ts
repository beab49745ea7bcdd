/** Names the tasks in a log as `SERVICE.SLOT@HOST`, in a colour for each. */

import type { ApiService } from "../../../shared/domain/api/api-types.ts";
import { type Colour, paint } from "../../base/colour.ts";
import { type CliContext, filtersQuery, type Screen } from "../../context/context.ts";
import type { LogLine } from "./log-line.ts";

const COLOURS: readonly Colour[] = ["cyan", "yellow", "green", "magenta", "blue"];

/** Aligns and colours the names before the lines. */
export class Prefixes {
  readonly #screen: Screen;
  /** A slot keeps its colour when its task is replaced. */
  readonly #colours = new Map<string, Colour>();
  #width = 0;

  constructor(screen: Screen) {
    this.#screen = screen;
  }

  widenFor(name: string, details = ""): void {
    this.#width = Math.max(this.#width, name.length + details.length);
  }

  of(name: string, details = ""): string {
    const prefix = `${name.padEnd(this.#width - details.length)}${details} | `;
    if (this.#screen !== "colour") return prefix;
    const colour =
      this.#colours.get(name) ?? COLOURS[this.#colours.size % COLOURS.length] ?? "cyan";
    this.#colours.set(name, colour);
    return paint(colour, prefix);
  }
}

export class TaskNames {
  readonly #context: CliContext;
  readonly #services = new Map<string, string | undefined>();
  readonly #names = new Map<string, string>();
  readonly #prefixes: Prefixes;

  constructor(context: CliContext, services: readonly ApiService[]) {
    this.#context = context;
    this.#prefixes = new Prefixes(context.screen);
    for (const service of services) this.add(service);
  }

  add({ ID, Spec }: ApiService): void {
    this.#services.set(ID, Spec.Name);
  }

  /** Asks the cluster when a task is new. A task that is gone already keeps its id. */
  async prefixOf({ taskId }: LogLine): Promise<string> {
    if (taskId !== "" && !this.#names.has(taskId)) await this.learn();
    const name = this.#names.getOrInsertComputed(taskId, () => taskId.slice(0, 12));
    return this.#prefixes.of(name);
  }

  async learn(): Promise<void> {
    const api = this.#context.api();
    const services = this.#services;
    // The API refuses a filter for a service that has been removed meanwhile.
    const filters = filtersQuery([...services.keys()].map((id) => `service=${id}`));
    const query = new URLSearchParams({ filters: filters ?? "" });
    const [own, nodes] = await Promise.all([api.find(`/tasks?${query}`), api.call("/nodes")]);
    const tasks = own ?? (await api.call("/tasks"));
    const hosts = new Map(nodes.map(({ ID, Description }) => [ID, Description?.Hostname]));
    for (const { ID, ServiceID, Slot, NodeID } of tasks) {
      if (NodeID === undefined || !services.has(ServiceID)) continue;
      const host = hosts.get(NodeID) ?? NodeID.slice(0, 12);
      const name = `${services.get(ServiceID)}${Slot ? `.${Slot}` : ""}@${host}`;
      this.#names.set(ID, name);
      this.#prefixes.widenFor(name);
    }
  }
}
