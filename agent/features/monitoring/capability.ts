/** Serves the metrics on the node's cluster address too, while the setting `metrics-port` is on. */
import { DEFAULT_METRICS_ADDR, METRICS_PORT } from "../../../shared/domain/nodes/default-ports.ts";
import { METRICS_PORT_TOPIC } from "../../../shared/features/monitoring/port-topic.ts";
import { abortWith } from "../../../shared/node/abort-with.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { joinHostPort } from "../../../shared/util/host-port.ts";
import { isLoopback, parseIpAddress } from "../../../shared/util/ip.ts";
import { RepeatedWarning } from "../../../shared/util/repeated-warning.ts";
import type { Capability } from "../../capability/capability.ts";

/** Listens until the signal aborts, and answers only the clients whose address `admits` accepts. */
export type ServeMetrics = (
  listener: { readonly addr: string; readonly admits: (client: string) => boolean },
  signal: AbortSignal,
) => Promise<unknown>;

const RETRY_MS = 5_000;

export function metricsPort(serve: ServeMetrics): Capability {
  return {
    name: "metrics-port",
    start({ config, membership, session, clock, logger, signal }) {
      if (config.metricsAddr !== DEFAULT_METRICS_ADDR) return undefined;
      let nodes: ReadonlySet<string | undefined> = new Set();
      let wanted = DEFAULT_METRICS_ADDR;
      // The listener on the default address is skepd's own, and always open.
      let open = { addr: DEFAULT_METRICS_ADDR, end: new AbortController() };
      const now = (): number => clock.now();
      const refused = new RepeatedWarning(logger, now, "refused a client that is not a node");
      const failed = new RepeatedWarning(logger, now, "cannot open the port for metrics yet");

      const admits = (client: string): boolean => {
        const address = parseIpAddress(client);
        if (address !== undefined && (nodes.has(address) || isLoopback(address))) return true;
        refused.warn("", { client });
        return false;
      };
      const reconciler = new Reconciler({
        loop: { name: "opening the port for metrics to the other nodes" },
        clock,
        signal,
        retryMs: RETRY_MS,
        pass: async () => {
          const addr = wanted;
          if (addr === open.addr) return null;
          open.end.abort();
          const end = new AbortController();
          abortWith(end, [signal]);
          // If listening fails, the next pass finds that only the default address is open.
          open = { addr: DEFAULT_METRICS_ADDR, end };
          if (addr !== DEFAULT_METRICS_ADDR) await serve({ addr, admits }, end.signal);
          open = { addr, end };
          return null;
        },
        onFailure: (error) => failed.warn("", { error: messageOf(error) }),
      });
      session.topics.follow(METRICS_PORT_TOPIC, (orders) => {
        nodes = new Set(Array.from(orders.values(), ({ address }) => parseIpAddress(address)));
        const own = orders.get(membership.nodeId)?.address;
        wanted = own === undefined ? DEFAULT_METRICS_ADDR : joinHostPort(own, METRICS_PORT);
        reconciler.wake();
      });
      return {};
    },
  };
}
