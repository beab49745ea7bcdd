/**
 * Publishes ports, without root, on machines whose tasks are processes on the host's network. One
 * agent of the machine, the owner, holds the ports.
 */
import { readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Clock } from "../../../shared/clock.ts";
import { messageOf } from "../../../shared/errors.ts";
import type { TaskId } from "../../../shared/ids.ts";
import type { Logger } from "../../../shared/logger.ts";
import { makeOwnFolder } from "../../../shared/node/own-folder.ts";
import type { ContainerNetworking } from "../../runtime/runtime.ts";
import { Forwards } from "../../sockets/forwards-driver.ts";
import { Ownership } from "../kernel/host/owner-driver.ts";
import type { NetworkChange, NetworkModel } from "../model.ts";
import type { NetworkDescription, NetworkDiagnosis, NodeNetwork } from "../network.ts";
import { type NetworkHost, networkHostOf } from "../network-host-driver.ts";
import { Withdrawals } from "../withdrawals-loop.ts";
import { type Budgeted, planForwards, withinOpenFiles } from "./plan-forwards.ts";

export interface HostNetworkOptions {
  readonly nodeAddr: string;
  readonly model: NetworkModel;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The runtime chooses ports when it starts a process. */
const NOTHING: ContainerNetworking = { networks: [], nameServers: [], env: [], hostPorts: [] };

/** Infinite where the system does not tell. */
function openFilesLimit(): number {
  const limits = process.platform === "linux" ? readFileSync("/proc/self/limits", "utf8") : "";
  return Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Number.POSITIVE_INFINITY);
}

export class HostNetwork implements NodeNetwork {
  readonly #model: NetworkModel;
  readonly #logger: Logger;
  readonly #networkHost: NetworkHost;
  readonly #forwards: Forwards;
  readonly #withdrawals: Withdrawals;
  /** Undefined: no lock is needed or available. */
  readonly #owner: Ownership | undefined;
  readonly #openFiles = openFilesLimit();
  #closed: Budgeted["closed"] = [];

  constructor({ nodeAddr, model, clock, logger }: HostNetworkOptions) {
    this.#model = model;
    this.#logger = logger;
    this.#networkHost = networkHostOf("");
    // Nodes of a loopback cluster have different addresses.
    const isLoopback = nodeAddr.startsWith("127.") || nodeAddr === "::1";
    const hosts = isLoopback ? [nodeAddr] : ["0.0.0.0", "::"];
    this.#forwards = new Forwards({ hosts, clock, logger });
    this.#withdrawals = new Withdrawals(clock);
    this.#owner = isLoopback ? undefined : this.#ownership(clock);
  }

  #ownership(clock: Clock): Ownership | undefined {
    const uid = process.getuid?.() ?? 0;
    let folder: string | undefined;
    try {
      if (uid !== 0) folder = makeOwnFolder(join(tmpdir(), `skep-${uid}`), 0o700);
    } catch (error) {
      // A second agent will find the ports taken.
      this.#logger.warn({ err: messageOf(error) }, "cannot take the lock for published ports");
      return undefined;
    }
    return new Ownership({
      networkHost: this.#networkHost.id,
      name: "host",
      ...(folder !== undefined && { folder }),
      clock,
      logger: this.#logger,
      onOwned: () => {
        this.#update().catch((error: unknown) => {
          this.#logger.warn({ err: messageOf(error) }, "cannot update published ports");
        });
      },
      onLost: () => this.#forwards.close(),
    });
  }

  describe(): NetworkDescription {
    const { id, secret } = this.#networkHost;
    return { networkHost: id, networkHostSecret: secret };
  }

  /** A port that is taken is reported, and doesn't delay the others. */
  async apply(change: NetworkChange): Promise<void> {
    this.#withdrawals.drained(change.drained);
    if (this.#owner?.owned !== false) await this.#update();
  }

  #update(): Promise<void> {
    const { forwards, closed } = withinOpenFiles(planForwards(this.#model), this.#openFiles);
    for (const one of closed) {
      const isKnown = this.#closed.some(({ port }) => port === one.port);
      if (!isKnown) this.#logger.warn(one, "published ports stay closed on this machine");
    }
    this.#closed = closed;
    return this.#forwards.set(forwards);
  }

  async attach(): Promise<ContainerNetworking> {
    return NOTHING;
  }

  async started(): Promise<void> {}

  withdraw(taskId: TaskId, signal: AbortSignal): Promise<void> {
    return this.#withdrawals.wait(taskId, signal);
  }

  async release(taskId: TaskId): Promise<void> {
    this.#withdrawals.release(taskId);
  }

  async removeAll(): Promise<void> {
    this.#logger.debug({}, "published ports are closed");
    this.#forwards.close();
  }

  diagnose(): NetworkDiagnosis {
    return { closedPorts: [...this.#closed, ...this.#forwards.problems()] };
  }

  async close(): Promise<void> {
    this.#owner?.close();
    this.#forwards.close();
  }
}
