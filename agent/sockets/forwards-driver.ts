/** Publishes ports as listening sockets that pass connections to a backend. */
import { isPublicAddress } from "../../shared/domain/network/public-address.ts";
import type { Clock } from "../../shared/util/clock.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Listener } from "./bind-driver.ts";
import { type Backend, type Forward, forwardKey } from "./forward.ts";
import { type Choose, listenOnEach } from "./listener.ts";
import { ListenerSet } from "./listener-set-driver.ts";
import { forwardTcp } from "./tcp-driver.ts";
import { forwardUdp } from "./udp-driver.ts";

export interface ForwardsOptions {
  /** A port without an address of its own listens at these. */
  readonly hosts: readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
}

const RETRY_MS = 1_000;

export class Forwards {
  readonly #options: ForwardsOptions;
  readonly #listeners: ListenerSet;
  #wanted: ReadonlyMap<string, Forward> = new Map();

  constructor(options: ForwardsOptions) {
    this.#options = options;
    this.#listeners = new ListenerSet({
      open: (key) => this.#listen(key),
      onChange: (port, reason) => {
        if (reason === "") return;
        options.logger.warn(
          { port, service: this.#wanted.get(port)?.service, reason },
          "a published port cannot be opened on this machine: something else may listen there",
        );
      },
      retryMs: RETRY_MS,
      clock: options.clock,
    });
  }

  /** Resolves when each port listens or has failed. */
  async set(forwards: readonly Forward[]): Promise<void> {
    this.#wanted = new Map(forwards.map((forward) => [forwardKey(forward), forward]));
    await this.#listeners.set(this.#wanted.keys());
  }

  problems(): readonly { readonly port: string; readonly reason: string }[] {
    return this.#listeners.problems().map(({ key, reason }) => ({ port: key, reason }));
  }

  close(): void {
    this.#listeners.close();
  }

  async #listen(key: string): Promise<Listener> {
    const forward = this.#wanted.get(key);
    if (forward === undefined) throw new Error(`port ${key} is no longer published`);
    // Nodes start with different backends, to spread first clients.
    let turn = process.pid;
    const choose: Choose = (client) => {
      const { backends = [], publicClients } = this.#wanted.get(key) ?? {};
      const isKeptOut = publicClients?.includes(client) === false && isPublicAddress(client);
      return isKeptOut ? [] : inTurn(backends, turn++);
    };
    const { clock } = this.#options;
    const { protocol, port, address } = forward;
    const hosts = address === undefined ? this.#options.hosts : [address];
    return await listenOnEach(hosts, (host) =>
      protocol === "tcp" ? forwardTcp(host, port, choose) : forwardUdp(host, port, choose, clock),
    );
  }
}

function inTurn(backends: readonly Backend[], turn: number): readonly Backend[] {
  const at = backends.length === 0 ? 0 : turn % backends.length;
  return [...backends.slice(at), ...backends.slice(0, at)];
}
