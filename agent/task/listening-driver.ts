/**
 * Keeps a site's task STARTING until it accepts connections on the ports of its routes. Updates and
 * edges both wait for RUNNING, so neither gives up an old task for one that can't answer yet.
 */

import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { type ListeningReason, notListening } from "../../shared/domain/task-reasons/listening.ts";
import { type TaskError, taskError } from "../../shared/domain/task-reasons/words.ts";
import { taskPortsOf } from "../../shared/features/sites/labels.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock } from "../../shared/util/clock.ts";
import type { HostPort } from "../../shared/util/host-port.ts";
import type { ContainerNetworking, Observed } from "../runtime/runtime.ts";
import { type Dial, dialDirectly } from "../sockets/dial/dial-driver.ts";
import { tcpPortsOf } from "../sockets/listening-driver.ts";
import { elsewhereThan } from "../sockets/listening-ports.ts";

/** A task that takes longer is looked at less often, and says what it waits for. */
const QUICK_START_MS = 3_000;
const QUICK_PAUSE_MS = 25;
const SLOW_PAUSE_MS = 150;
const REASON_PAUSE_MS = 1_000;

interface Waiter {
  readonly clock: Clock;
  readonly dial?: Dial | undefined;
  /** Of the task's process, if it has a network namespace of its own. */
  readonly pid?: number | undefined;
}

/** Returns where the edges will connect. A node without networks has no such place. */
export function listenersOf(
  spec: ServiceSpec,
  { siteAddress: host, networks }: ContainerNetworking,
  { ports }: Pick<Observed, "ports">,
): readonly HostPort[] {
  if (host === undefined) return [];
  // A process has a port of its host for each port that the label names.
  const mapped = networks.length === 0 ? ports.filter(({ protocol }) => protocol === "tcp") : [];
  return taskPortsOf(spec).map((port) => ({
    host,
    port: mapped.find(({ targetPort }) => targetPort === port)?.publishedPort ?? port,
  }));
}

/** Has no bound, because the task may be healthy. `skep.update.timeout` ends such an update. */
export async function awaitListeners(
  { clock, dial = dialDirectly, pid }: Waiter,
  listeners: readonly HostPort[],
  onReason: (error: TaskError) => void,
  signal: AbortSignal,
): Promise<void> {
  const slowFrom = clock.now() + QUICK_START_MS;
  let reasonAt = slowFrom;
  for (const listener of listeners) {
    while (!(await accepts(dial, listener))) {
      signal.throwIfAborted();
      const isSlow = clock.now() >= slowFrom;
      if (clock.now() >= reasonAt) {
        reasonAt = clock.now() + REASON_PAUSE_MS;
        onReason(taskError(await reasonOf(listener, pid)));
      }
      await sleep(clock, isSlow ? SLOW_PAUSE_MS : QUICK_PAUSE_MS, signal);
    }
  }
}

async function reasonOf({ port }: HostPort, pid: number | undefined): Promise<ListeningReason> {
  if (!pid) return notListening(port);
  return notListening(port, elsewhereThan(await tcpPortsOf(pid), port));
}

async function accepts(dial: Dial, listener: HostPort): Promise<boolean> {
  const socket = await dial(listener);
  socket?.destroy();
  return socket !== undefined;
}
