/** Keeps the port for logins as this node's manager orders it, with a certificate that is valid. */

import { networkInterfaces } from "node:os";
import { AS_SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { PORT_PATH, type PortOrder } from "../../../shared/features/access/api.ts";
import type { PortReport } from "../../../shared/features/access/port-topic.ts";
import { TlsListener } from "../../../shared/node/listener/tls-listener.ts";
import { createSigningRequest } from "../../../shared/node/pki.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import { TlsKeys } from "../../../shared/node/tls-keys.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { bareHost } from "../../../shared/util/host-port.ts";
import type { CapabilityNode } from "../../capability/capability.ts";
import { callManager } from "../../engine-proxy/adapters/manager-call.ts";
import type { EngineProxy } from "../../engine-proxy/engine-proxy-server.ts";
import { LoginsServer } from "./logins-server.ts";
import { StrangersServer } from "./strangers-server.ts";

type PortNode = Pick<CapabilityNode, "hostname" | "clock" | "logger" | "signal">;

interface OpenPort {
  readonly host: string;
  readonly port: number;
  readonly listener: TlsListener;
  readonly logins: LoginsServer;
}

const RETRY_MS = 2_000;
/** A certificate lasts a month. Each new one has the machine's present addresses. */
const RENEW_MS = 3_600_000;

export class PortLoop {
  readonly #node: PortNode;
  readonly #proxy: EngineProxy;
  readonly #report: (report: PortReport | undefined) => void;
  readonly #keys = new TlsKeys();
  readonly #reconciler: Reconciler;
  #open: OpenPort | undefined;
  #lastError: string | undefined;

  constructor(node: PortNode, proxy: EngineProxy, report: (report?: PortReport) => void) {
    const { clock, signal, logger } = node;
    this.#node = node;
    this.#proxy = proxy;
    this.#report = report;
    this.#reconciler = new Reconciler({
      loop: { name: "asking for the port for logins" },
      clock,
      signal,
      retryMs: RETRY_MS,
      pass: () => this.#pass(),
      onFailure: (error) => logger.debug({ error: messageOf(error) }, "cannot ask for the port"),
    });
  }

  wake(): void {
    this.#reconciler.wake();
  }

  /** Ends all connections too. */
  async close(): Promise<void> {
    const open = this.#open;
    this.#open = undefined;
    open?.logins.close();
    await open?.listener.close();
  }

  async #pass(): Promise<Instant | null> {
    const { clock, signal } = this.#node;
    const { parts } = this.#proxy;
    const { isManager, controlAvailable } = parts.life.status();
    // While the manager restarts, the port stays open and says so.
    if (isManager && !controlAvailable) return null;
    const { csrPem: CSR = "", keyPem = "" } = isManager ? await createSigningRequest() : {};
    const question = { path: `${PORT_PATH}/certificate`, document: { CSR, Names: this.#names() } };
    const { Open, Confirmed }: PortOrder = isManager
      ? await callManager(parts, { ...question, headers: AS_SKEPD, signal })
      : { Confirmed: true };
    if (Open === undefined) {
      await this.close();
      this.#report(undefined);
      return Confirmed ? null : clock.now() + RETRY_MS;
    }
    this.#keys.setIdentity({ certPem: Open.Certificate, keyPem });
    this.#keys.setCa(Open.CA);
    const error = await this.#listen(Open.Port).then(() => undefined, messageOf);
    if (error !== undefined && error !== this.#lastError) {
      this.#node.logger.error({ error }, "cannot open the port for logins");
    }
    this.#lastError = error;
    this.#report({ version: Open.Version, names: Open.Names, ...(error && { error }) });
    return clock.now() + (Confirmed && error === undefined ? RENEW_MS : RETRY_MS);
  }

  #names(): readonly string[] {
    const { nodeAddr } = this.#proxy.parts.life.status();
    const addresses = Object.entries(networkInterfaces())
      // Strangers see the certificate, and have no business with the containers' networks.
      .filter(([device]) => !/^(?:docker|br-|veth|skb|podman)/.test(device))
      .flatMap(([, found = []]) => found.filter(({ scopeid }) => !scopeid));
    return [nodeAddr, this.#node.hostname, "localhost", ...addresses.map(({ address }) => address)];
  }

  /** Listens on the addresses of the cluster's own port. */
  async #listen(port: number): Promise<void> {
    const { clock, logger, signal } = this.#node;
    const { parts } = this.#proxy;
    const host = bareHost(parts.life.addresses()?.listenAddr ?? "") || "0.0.0.0";
    if (this.#open?.host === host && this.#open.port === port) return;
    await this.close();
    const logins = new LoginsServer(this.#proxy, clock);
    const strangers = new StrangersServer(parts, clock);
    try {
      const listener = await TlsListener.open({
        host,
        port,
        identity: this.#keys,
        // The docker CLI names no protocol.
        alpn: ["http/1.1", ""],
        // `docker exec -i` closes its side and continues to read.
        allowHalfOpen: true,
        admit: () => undefined,
        onConnection: (connection) => {
          const isKnown = connection.socket.authorized && connection.isOutOfDate !== true;
          (isKnown ? logins : strangers).serve(connection);
        },
        logger,
      });
      this.#open = { host, port, listener, logins };
    } catch (error) {
      logins.close();
      throw error;
    }
    if (signal.aborted) await this.close();
    else logger.info({ host, port }, "the port for logins listens");
  }
}
