/**
 * While the setting `metrics-port` is on, serves the metrics on the node's cluster address too, and
 * keeps the node's containers from that port of the other nodes.
 */
import { DEFAULT_METRICS_ADDR, METRICS_PORT } from "../../../shared/domain/nodes/default-ports.ts";
import {
  METRICS_PORT_TOPIC,
  type NodeAddress,
} from "../../../shared/features/monitoring/port-topic.ts";
import { abortWith } from "../../../shared/node/abort-with.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { joinHostPort } from "../../../shared/util/host-port.ts";
import { isLoopback, parseIpAddress } from "../../../shared/util/ip.ts";
import { RepeatedWarning } from "../../../shared/util/repeated-warning.ts";
import type { Capability, CapabilityNode } from "../../capability/capability.ts";
import { keepGuard } from "./guard-loop.ts";
import { localAddressFor } from "./host-driver.ts";

/** Listens until the signal aborts, and answers only the clients whose address `admits` accepts. */
export type ServeMetrics = (
  listener: { readonly addr: string; readonly admits: (client: string) => boolean },
  signal: AbortSignal,
) => Promise<unknown>;

const RETRY_MS = 5_000;
/** The machine's addresses may change. */
const CHECK_MS = 30_000;

export function metricsPort(
  serve: ServeMetrics,
  localAddress: (address: string) => Promise<string> = localAddressFor,
): Capability {
  return {
    name: "metrics-port",
    start(node) {
      const port = keepPort(node, serve, localAddress);
      const guard = keepGuard(node);
      node.session.topics.follow(METRICS_PORT_TOPIC, (orders) => {
        const nodes = [...orders.values()];
        port(orders.get(node.membership.nodeId), nodes);
        guard?.order(nodes);
      });
      return guard ?? {};
    },
  };
}

/** Returns the function that takes the node's own row, and those of all nodes. */
function keepPort(
  { config, clock, logger, signal }: CapabilityNode,
  serve: ServeMetrics,
  localAddress: (address: string) => Promise<string>,
): (own: NodeAddress | undefined, all: readonly NodeAddress[]) => void {
  if (config.metricsAddr !== DEFAULT_METRICS_ADDR) return () => {};
  let nodes: ReadonlySet<string | undefined> = new Set();
  let wanted: string | undefined;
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
  const listenOn = async (addr: string): Promise<void> => {
    open.end.abort();
    const end = new AbortController();
    abortWith(end, [signal]);
    // If listening fails, the next pass finds that only the default address is open.
    open = { addr: DEFAULT_METRICS_ADDR, end };
    if (addr !== DEFAULT_METRICS_ADDR) await serve({ addr, admits }, end.signal);
    open = { addr, end };
  };
  const reconciler = new Reconciler({
    loop: { name: "opening the port for metrics to the other nodes" },
    clock,
    signal,
    retryMs: RETRY_MS,
    pass: async () => {
      const host = wanted && (await localAddress(wanted));
      const addr = host ? joinHostPort(host, METRICS_PORT) : DEFAULT_METRICS_ADDR;
      if (addr !== open.addr) await listenOn(addr);
      return host ? now() + CHECK_MS : null;
    },
    onFailure: (error) => failed.warn("", { error: messageOf(error) }),
  });
  return (own, all) => {
    nodes = new Set(all.map(({ address }) => parseIpAddress(address)));
    wanted = own?.address;
    reconciler.wake();
  };
}
