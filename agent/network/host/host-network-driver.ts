/**
 * Publishes ports, without root, on machines whose tasks are processes on the host's network. One
 * agent of the machine, the owner, holds the ports.
 */
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeOwnFolder } from "../../../shared/node/own-folder.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { ContainerNetworking } from "../../runtime/runtime.ts";
import { Ownership } from "../kernel/host/owner-driver.ts";
import type { NetworkChange, NetworkModel } from "../model.ts";
import type { NetworkDescription, NetworkDiagnosis, NodeNetwork } from "../network.ts";
import { type NetworkHost, networkHostOf } from "../network-host-driver.ts";
import { Withdrawals } from "../withdrawals-loop.ts";
import { planForwards, unservedPorts } from "./plan-forwards.ts";
import { PublishedSockets } from "./published-sockets-driver.ts";

export interface HostNetworkOptions {
  readonly nodeAddr: string;
  readonly model: NetworkModel;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The runtime chooses ports when it starts a process. */
const NOTHING: ContainerNetworking = { networks: [], nameServers: [], env: [], hostPorts: [] };

export class HostNetwork implements NodeNetwork {
  readonly #options: HostNetworkOptions;
  readonly #logger: Logger;
  readonly #networkHost: NetworkHost;
  readonly #forwards: PublishedSockets;
  readonly #withdrawals: Withdrawals;
  /** Undefined: no lock is needed or available. */
  readonly #owner: Ownership | undefined;
  readonly #isLoopback: boolean;

  constructor(options: HostNetworkOptions) {
    const { nodeAddr, clock, logger } = options;
    this.#options = options;
    this.#logger = logger;
    this.#networkHost = networkHostOf("");
    // Nodes of a loopback cluster have different addresses.
    const isLoopback = nodeAddr.startsWith("127.") || nodeAddr === "::1";
    this.#isLoopback = isLoopback;
    const hosts = isLoopback ? [nodeAddr] : ["0.0.0.0", "::"];
    this.#forwards = new PublishedSockets({ hosts, clock, logger });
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
    return this.#forwards.set(planForwards(this.#options.model, this.#isLoopback));
  }

  async attach(): Promise<ContainerNetworking> {
    return { ...NOTHING, siteAddress: this.#options.nodeAddr };
  }

  async started(): Promise<void> {}

  withdraw(taskId: TaskId, signal: AbortSignal, isSite?: boolean): Promise<void> {
    return this.#withdrawals.wait(taskId, signal, isSite);
  }

  async release(taskId: TaskId): Promise<void> {
    this.#withdrawals.release(taskId);
  }

  async removeAll(): Promise<void> {
    this.#logger.debug({}, "published ports are closed");
    this.#forwards.close();
  }

  diagnose(): NetworkDiagnosis {
    return { closedPorts: [...this.#forwards.closedPorts, ...unservedPorts(this.#options.model)] };
  }

  async close(): Promise<void> {
    this.#owner?.close();
    this.#forwards.close();
  }
}
