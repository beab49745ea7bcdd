/** Reads one HAProxy process's counters, and asks for little while no request arrives. */
import type { ServiceId } from "../../../shared/util/ids.ts";
import { type ProxyCounts, readCounts, readStickTable } from "./haproxy/answers.ts";
import type { Instance } from "./instance-driver.ts";
import { Meter, type ServiceTraffic, type Traffic } from "./traffic.ts";
import { poolOf } from "./wanted.ts";

/** Every fifth reading takes all backends, also those of an idle process, and the response times. */
const FULL_EVERY = 5;
/** Up to this number, one question for each backend in use is cheaper than one for all. */
const FEW_BACKENDS = 16;

export class InstanceMeter {
  /** True if the process has also counted for an earlier skepd. */
  isInherited = false;
  /** The backends' counts as a new list every five seconds. */
  backends: readonly ProxyCounts[] | undefined;
  readonly #instance: Instance;
  readonly #traffic: Traffic;
  readonly #meter = new Meter();
  #readings = 0;
  #started = 0;
  #wasOpen = false;
  #hasNewResponses = false;

  constructor(instance: Instance, traffic: Traffic) {
    this.#instance = instance;
    this.#traffic = traffic;
  }

  /** Leaves out what the process has counted for an earlier skepd. */
  async skipPast(): Promise<void> {
    this.isInherited = true;
    this.#meter.readCounts(await this.#counts("-1 2"), () => undefined);
    this.#meter.readResponses(await this.#responses(), () => undefined);
  }

  /** @param scaled are the sites whose counts the leader needs every second */
  async read(scaled: readonly ServiceId[]): Promise<void> {
    const isFull = this.#readings++ % FULL_EVERY === 0;
    await this.#read(isFull, scaled);
    if (isFull) this.backends = this.#meter.counts;
  }

  /** Call this before the process stops or ends, which loses its counters. */
  readLast(): Promise<void> {
    return this.#read(true, []);
  }

  async #read(isFull: boolean, scaled: readonly ServiceId[]): Promise<void> {
    const started = (await this.#counts("-1 1")).reduce((sum, row) => sum + row.started, 0);
    const isBusy = started !== this.#started || this.#wasOpen;
    this.#started = started;
    if (!isBusy && !isFull) return;
    const { owners } = this.#instance;
    const ownerOf = (backend: string): ServiceTraffic | undefined => {
      const key = owners.get(backend);
      return key && this.#traffic.of(poolOf(key).serviceId);
    };
    // Reading a thousand backends each second would take a tenth of a busy HAProxy's time.
    const isAll = isFull || owners.size <= FEW_BACKENDS;
    const backends = isAll
      ? [...owners.keys()]
      : scaled.flatMap((id) => this.#instance.backendsOf(id));
    const questions = backends.length > FEW_BACKENDS ? ["-1"] : backends;
    const rows = (await Promise.all(questions.map((one) => this.#counts(`${one} 2`)))).flat();
    this.#meter.readCounts(rows, ownerOf);
    this.#instance.noteCounts(rows);
    this.#wasOpen = rows.some(({ open }) => open > 0) || (this.#wasOpen && !isAll);
    this.#hasNewResponses ||= isBusy;
    if (!isFull || !this.#hasNewResponses) return;
    this.#meter.readResponses(await this.#responses(), ownerOf);
    this.#hasNewResponses = false;
  }

  openOf(id: ServiceId): number {
    return this.#instance.backendsOf(id).reduce((sum, one) => sum + this.#meter.openOf(one), 0);
  }

  /** @param which is a name or -1 for all, and then 1 for frontends or 2 for backends */
  async #counts(which: string): Promise<readonly ProxyCounts[]> {
    return readCounts(await this.#instance.socket.ask(`show stat ${which} -1`));
  }

  async #responses(): Promise<ReadonlyMap<number, number>> {
    return readStickTable(await this.#instance.socket.ask("show table responses"));
  }
}
