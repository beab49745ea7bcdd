/**
 * Looks for foreign changes in the containers' namespaces. One monitor on the host hears of their
 * devices and routes. `nft monitor` hears of its own namespace alone, so their tables are polled:
 * with a datagram (probe-driver.ts), and with nft where that gets no answer.
 */

import { Reconciler } from "../../../../shared/node/reconciler.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import { type Instant, nextTick } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { LoopPorts } from "../../../../shared/util/loop-ports.ts";
import type { DeviceMonitor, JoinedNode } from "../../../membership/lifecycle.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import type { LinkView } from "../commands/links.ts";
import type { Hints } from "../hints.ts";
import { LOOK_EVERY_MS } from "../pass-driver.ts";
import type { ReconcileLoop } from "../reconcile-loop.ts";
import { isOfOwnNamespace, otherNamespaceOf } from "../watch/monitor-line.ts";
import type { ContainerPlane } from "./container-plane-driver.ts";
import { probeTable } from "./probe-driver.ts";

export interface ContainerChecksOptions extends LoopPorts {
  readonly containers: Pick<ContainerPlane, "verify" | "suspectAll" | "size">;
  /** These run in the engine's namespace. */
  readonly commands: Pick<NetCommands, "follow" | "list">;
  readonly passes: Pick<ReconcileLoop, "look">;
  /** True if the agent is in the engine's namespace, and so reaches the containers' addresses. */
  readonly isOwnNamespace: boolean;
  readonly node: Pick<JoinedNode, "monitorDevices">;
  readonly hints: Hints;
}

const PERIOD_MS = 5_000;
/** With many containers, the period is this time multiplied by their number. */
const PER_CONTAINER_MS = 1_000;
/** A probe shows that the table exists. At this period, nft looks at its rules too. */
const READ_EVERY_MS = 600_000;

/** Runs until the signal aborts. */
export function watchContainers(options: ContainerChecksOptions): void {
  const { containers, passes, isOwnNamespace, clock, logger, signal } = options;
  let readAt = clock.now();
  const changed = new Set<number>();
  const pass = async (): Promise<Instant> => {
    await suspectChanged(options, changed);
    const mustRead = !isOwnNamespace || Math.abs(clock.now() - readAt) >= READ_EVERY_MS;
    if (mustRead) readAt = clock.now();
    if (await containers.verify(mustRead ? undefined : probeTable, signal)) {
      logger.warn({}, "restoring a container's virtual addresses or routes");
      passes.look("other");
    }
    return nextTick(clock, Math.max(PERIOD_MS, containers.size * PER_CONTAINER_MS));
  };
  const onFailure = (error: unknown): void =>
    logger.debug({ err: messageOf(error) }, "could not check containers");
  const loop = { name: "checking the containers' networks" };
  new Reconciler({ loop, clock, signal, pass, onFailure, retryMs: PERIOD_MS }).wake();
  void followNamespaces(options, changed);
}

/** Empties `changed`, which has the ids of namespaces. The host's veths lead from those to containers. */
async function suspectChanged(
  { containers, commands, signal }: ContainerChecksOptions,
  changed: Set<number>,
): Promise<void> {
  if (changed.size === 0) return;
  const veths = await commands.list<LinkView>("ip", ["link", "show", "type", "veth"], signal);
  const quiet = veths.filter(({ link_netnsid: id }) => id !== undefined && !changed.has(id));
  changed.clear();
  containers.suspectAll(new Set(quiet.flatMap(({ ifindex }) => ifindex ?? [])));
}

/** The kernel tells the host of every namespace that has the other end of one of its veths. */
async function followNamespaces(
  options: ContainerChecksOptions,
  changed: Set<number>,
): Promise<void> {
  const { containers, commands, passes, isOwnNamespace, node, clock, signal } = options;
  let devices: DeviceMonitor | undefined;
  const onLine = (line: string): void => {
    options.hints.add("devices");
    const other = otherNamespaceOf(line);
    if (other !== undefined) changed.add(other);
    if (!isOfOwnNamespace(line)) return;
    // The host's own routes, addresses and MTU decide what the pass plans.
    passes.look("other", LOOK_EVERY_MS);
    devices?.changed();
  };
  while (!signal.aborted) {
    // No monitor has run for a while.
    containers.suspectAll();
    passes.look("other", LOOK_EVERY_MS);
    devices = isOwnNamespace ? node.monitorDevices?.() : undefined;
    await commands.follow(
      "ip",
      ["monitor", "link", "address", "route", "all-nsid"],
      onLine,
      signal,
    );
    devices?.close();
    await sleep(clock, PERIOD_MS, signal);
  }
}
