/** Follows each engine's own events and the clients' output, without asking Skep. */
import { createInterface } from "node:readline";
import { ApiClient, type CallOptions, targetFrom } from "../../../../cli/connection/api-client.ts";
import type { Host } from "../../../lib/hosts.ts";
import { type Life, nameOf } from "./checks.ts";

interface EngineEvent {
  readonly Action: string;
  readonly Actor: { readonly ID: string; readonly Attributes: Readonly<Record<string, string>> };
  readonly timeNano: number;
}

export const STACK = "shop";
/** These services print what was acknowledged. `mapper` is of test/features/volume-moves. */
const WRITERS = ["client", "mapper"];
const EVENTS = JSON.stringify({ type: ["container"], event: ["start", "die"] });

export class Records {
  readonly lives: Life[] = [];
  /** Streams that broke while their host was on, so that records may be missing. */
  readonly broken: string[] = [];
  readonly #note: (what: string) => void;
  readonly #powered = new Map<Host, AbortController>();

  constructor(note: (what: string) => void) {
    this.#note = note;
  }

  running(service?: string): readonly Life[] {
    const running = this.lives.filter(({ endedMs }) => endedMs === undefined);
    return running.filter((life) => service === undefined || life.service === service);
  }

  /** Call after each boot. The engine first repeats the events since its start. */
  follow(host: Host): void {
    this.#powered.set(host, new AbortController());
    const query = { since: "1", filters: EVENTS };
    this.#read(host, "/events", query, (line) => this.#record(host, JSON.parse(line)));
  }

  /** Call before a power cut, which ends the host's containers without an event. */
  powerOff(host: Host): void {
    this.#powered.get(host)?.abort();
    for (const life of this.running()) if (life.host === host.name) life.endedMs = Date.now();
  }

  close(): void {
    for (const power of this.#powered.values()) power.abort();
  }

  #record(host: Host, { Action, Actor, timeNano }: EngineEvent): void {
    const service = Actor.Attributes["com.docker.swarm.service.name"]?.replace(`${STACK}_`, "");
    if (service === undefined) return;
    const atMs = timeNano / 1e6;
    if (Action === "die") {
      const life = this.running().find(({ id }) => id === Actor.ID);
      if (life === undefined) return;
      life.endedMs = atMs;
      this.#note(`  ${nameOf(life)} ends with ${Actor.Attributes["exitCode"]}`);
      return;
    }
    const life: Life = { id: Actor.ID, service, host: host.name, startedMs: atMs, rows: new Map() };
    this.lives.push(life);
    this.#note(`  ${nameOf(life)} starts`);
    if (!WRITERS.includes(service)) return;
    const query = { follow: true, stdout: true, timestamps: true };
    this.#read(host, `/containers/${life.id}/logs`, query, (line) => {
      // The engine's frame header precedes the time.
      const [, time = "", row] = /(\d{4}-\d\d-\d\dT\S+) acknowledged (\S+)$/.exec(line) ?? [];
      if (row !== undefined) life.rows.set(row, Date.parse(time));
    });
  }

  #read(
    host: Host,
    path: string,
    query: NonNullable<CallOptions["query"]>,
    onLine: (line: string) => void,
  ): void {
    const signal = this.#powered.get(host)?.signal ?? AbortSignal.abort();
    const read = async (): Promise<void> => {
      const engine = new ApiClient(targetFrom(host.engineAddress));
      const input = await engine.stream(path, { query, signal });
      for await (const line of createInterface({ input })) if (!signal.aborted) onLine(line);
    };
    read().catch((error: unknown) => {
      if (!signal.aborted) this.broken.push(`cannot read ${path} of ${host.name}: ${error}`);
    });
  }
}
