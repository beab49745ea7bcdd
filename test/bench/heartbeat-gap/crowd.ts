/** Loads a leader with hostile clients and many agents. */

import { request } from "node:http";
import { AS_SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { captureHello, Siege, says, saysNothing, saysTooMuch } from "../../lib/siege.ts";
import { Fleet } from "../cluster/fleet-process.ts";
import { type BenchManager, joinTokens } from "../cluster/managers.ts";
import { quantile } from "../raft/quantile.ts";

const ATTACKER = "127.66.0.1";
const TALKERS = 20;
/** Each logs at most 10 MB/s. */
const TALKING_AGENTS = 2;
const READERS = 10;

/** Resolves with each write's duration. */
async function timeWrites(leader: BenchManager, over: () => boolean): Promise<readonly number[]> {
  const times: number[] = [];
  while (!over()) {
    const since = performance.now();
    const body = { Name: `timed-${times.length}-${Math.floor(since)}`, Data: "eA==", Labels: {} };
    const { ID } = await leader.api.call<{ ID: string }>("/configs/create", {
      method: "POST",
      body,
    });
    times.push(performance.now() - since);
    await leader.api.call(`/configs/${ID}`, { method: "DELETE" });
  }
  return times.sort((a, b) => a - b);
}

/** 1,000 connections that send nothing, half a message, or too much. */
export async function besiege(leader: BenchManager, forMs: number): Promise<string> {
  const siege = new Siege(leader.addr, ATTACKER);
  const hello = await captureHello();
  siege.hold(400, saysNothing);
  siege.hold(300, says(hello.subarray(0, 200)));
  siege.hold(200, says(hello));
  siege.hold(100, saysTooMuch);
  const until = performance.now() + forMs;
  const times = await timeWrites(leader, () => performance.now() > until);
  siege.end();
  const ms = (share: number): string => quantile(times, share).toFixed(0);
  return (
    `${siege.made} connections were made; ${times.length} writes in that time: ` +
    `p50 ${ms(0.5)} ms, p99 ${ms(0.99)} ms`
  );
}

/** Many agents, a few of them with verbose logs that are always read. */
export class Crowd {
  readonly #leader: BenchManager;
  readonly #fleet = new Fleet();
  #talking: Fleet | undefined;
  #readers: { destroy(): void }[] = [];
  /** Log bytes that all readers received. */
  readBytes = 0;

  constructor(leader: BenchManager) {
    this.#leader = leader;
  }

  async connect(agents: number): Promise<void> {
    await this.#connect(this.#fleet, agents, TALKING_AGENTS);
  }

  async #connect(fleet: Fleet, agents: number, firstNumber: number): Promise<void> {
    const { Worker: token } = await joinTokens(this.#leader);
    await fleet.join(agents, firstNumber, [this.#leader.addr], token);
    await fleet.connect();
  }

  /** Call before `connect`: `reconnect` must not break these agents' connections. */
  async readLogs(): Promise<void> {
    const talking = new Fleet();
    this.#talking = talking;
    await this.#connect(talking, TALKING_AGENTS, 0);
    const { ID } = await this.#leader.api.call<{ ID: string }>("/services/create", {
      method: "POST",
      body: {
        Name: "talkers",
        TaskTemplate: { ContainerSpec: { Image: "fake/fast:1" } },
        Mode: { Replicated: { Replicas: TALKERS } },
      },
    });
    while (talking.running < TALKERS) await new Promise((resolve) => setTimeout(resolve, 50));
    const path = `/services/${ID}/logs?stdout=1&follow=1`;
    this.#readers = Array.from({ length: READERS }, () => {
      const reading = request(
        { socketPath: this.#leader.apiSocket, path, headers: AS_SKEPD },
        (response) => {
          response.on("data", (bytes: Buffer) => {
            this.readBytes += bytes.length;
          });
          response.on("error", () => {}); // it was ended
        },
      );
      reading.on("error", () => {});
      reading.end();
      return reading;
    });
  }

  /** Resolves with the time until all agents were back. */
  async reconnect(): Promise<number> {
    const since = performance.now();
    await this.#fleet.reconnect();
    return performance.now() - since;
  }

  stop(): void {
    for (const reader of this.#readers) reader.destroy();
    this.#fleet.stop();
    this.#talking?.stop();
  }
}
