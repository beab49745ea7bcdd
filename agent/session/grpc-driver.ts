/**
 * Connects to managers over gRPC with this node's certificate. Standby connections to the followers
 * spare a new leader the TLS handshakes of all agents at once.
 */
import { dispatcherService, logsService } from "../../proto/gen/services.ts";
import { SERVER_NAMES } from "../../shared/domain/api/caller.ts";
import { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import type { TlsIdentity } from "../../shared/node/tls.ts";
import type { Connect } from "./manager-connection.ts";
import { probePath } from "./path-probe-driver.ts";

/** Heartbeats find a dead manager sooner, and pings cost a leader as much as they do. */
const KEEPALIVE_MS = 120_000;
const STANDBY_TIMEOUT_MS = 10_000;

export class ManagerChannels {
  readonly #identity: TlsIdentity;
  readonly #standby = new Map<string, GrpcChannel>();
  readonly #timedOut = new WeakSet<GrpcChannel>();

  constructor(identity: TlsIdentity) {
    this.#identity = identity;
  }

  /**
   * Uses the standby connection to that manager, if it is open. It stands by again after an orderly
   * end: a manager that redirects an agent during an election may lead a moment later.
   *
   * It also survives one timeout. A new leader may be late because all agents greet it at once, and
   * their handshakes would make it later still.
   */
  readonly connect: Connect = (address, signal) => {
    const channel = this.#take(address);
    const session = channel.open(dispatcherService.session, { signal });
    let isReusable = false;
    session.onClose((error) => {
      const isLate = error?.code === "DEADLINE_EXCEEDED";
      isReusable =
        error === undefined || (isLate && channel.connected && !this.#timedOut.has(channel));
      if (isLate) this.#timedOut.add(channel);
    });
    return {
      session,
      publishLogs: (publishing) => channel.open(logsService.publish, { signal: publishing }),
      // A connection that has lost packets waits ever longer before it sends again.
      probe: (probing) => probePath(address, () => this.#timedOut.add(channel), probing),
      close: () => {
        if (isReusable && !this.#standby.has(address)) this.#standby.set(address, channel);
        else channel.close();
      },
    };
  };

  /** Opens the standby connections that are missing, and closes those to other addresses. */
  readonly standBy = (addresses: readonly string[]): void => {
    for (const address of this.#standby.keys()) {
      if (!addresses.includes(address)) this.#drop(address);
    }
    for (const address of addresses) {
      const channel = this.#take(address);
      this.#standby.set(address, channel);
      void channel.connect(STANDBY_TIMEOUT_MS).then((connected) => {
        // Channels that kept trying would all arrive together when the manager returns.
        if (!connected && this.#standby.get(address) === channel) this.#drop(address);
      });
    }
  };

  get openStandbys(): number {
    return [...this.#standby.values()].filter((channel) => channel.connected).length;
  }

  #take(address: string): GrpcChannel {
    const standby = this.#standby.get(address);
    this.#standby.delete(address);
    if (standby?.connected === true) return standby;
    standby?.close();
    return new GrpcChannel({
      address,
      // Read for each connection, since certificates are renewed.
      credentials: this.#identity.channelCredentials(),
      serverName: SERVER_NAMES.manager,
      keepaliveMs: KEEPALIVE_MS,
    });
  }

  #drop(address: string): void {
    this.#standby.get(address)?.close();
    this.#standby.delete(address);
  }
}
