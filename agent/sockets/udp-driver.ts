/**
 * Forwards a UDP port. A client (address and port) stays with one backend while it keeps sending.
 */
import type { Socket } from "node:dgram";
import { createSocket } from "../../shared/node/owned/dgram.ts";
import type { Clock, Timer } from "../../shared/util/clock.ts";
import { type Listener, listenUdp, type OnDatagram, udpFamily } from "./bind-driver.ts";
import type { Backend } from "./forward.ts";
import type { Choose } from "./listener.ts";

interface Flow {
  readonly socket: Socket;
  readonly backend: Backend;
  timer: Timer;
}

const IDLE_MS = 60_000;
const MAX_FLOWS = 4_096;

export async function forwardUdp(
  host: string,
  port: number,
  choose: Choose,
  clock: Clock,
): Promise<Listener> {
  const flows = new Flows(choose, clock);
  const listener = await listenUdp(host, port, flows.forward);
  return {
    close: () => {
      flows.close();
      listener.close();
    },
  };
}

class Flows {
  readonly #choose: Choose;
  readonly #clock: Clock;
  readonly #flows = new Map<string, Flow>();

  constructor(choose: Choose, clock: Clock) {
    this.#choose = choose;
    this.#clock = clock;
  }

  readonly forward: OnDatagram = (data, from, reply) => {
    const key = `${from.address} ${from.port}`;
    const backends = this.#choose(from.address);
    const known = this.#flows.get(key);
    const stays =
      known !== undefined &&
      backends.some(({ host, port }) => host === known.backend.host && port === known.backend.port);
    if (known !== undefined && !stays) this.#end(key, known);
    const flow = stays ? known : this.#begin(key, backends[0], reply);
    if (flow === undefined) return;
    flow.timer.cancel();
    flow.timer = this.#clock.after(IDLE_MS, () => this.#end(key, flow));
    flow.socket.send(data, flow.backend.port, flow.backend.host, () => {});
  };

  #begin(
    key: string,
    backend: Backend | undefined,
    reply: (answer: Buffer) => void,
  ): Flow | undefined {
    if (backend === undefined) return undefined;
    const oldest = this.#flows.entries().next().value;
    if (this.#flows.size >= MAX_FLOWS && oldest !== undefined) this.#end(...oldest);
    const socket = createSocket(udpFamily(backend.host));
    socket.on("message", (answer, { port }) => {
      if (port === backend.port) reply(answer);
    });
    const flow: Flow = { socket, backend, timer: this.#clock.after(IDLE_MS, () => {}) };
    this.#flows.set(key, flow);
    return flow;
  }

  #end(key: string, flow: Flow): void {
    if (this.#flows.get(key) !== flow) return;
    this.#flows.delete(key);
    flow.timer.cancel();
    flow.socket.close();
  }

  close(): void {
    for (const [key, flow] of this.#flows) this.#end(key, flow);
  }
}
