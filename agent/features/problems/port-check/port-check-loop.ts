/** Reads the sockets of the running tasks that publish TCP ports, now and then. */
import { engineOptionsOf } from "../../../../shared/domain/devices/engine-options.ts";
import { type BindAddress, isWildcard } from "../../../../shared/domain/network/bind-address.ts";
import { portKey } from "../../../../shared/domain/specs/published-ports.ts";
import {
  type ClosedPorts,
  type Ipv4Only,
  MAX_ADDRESSES,
  MAX_PORTS,
  tcpPortsIn,
} from "../../../../shared/features/problems/ports-topic.ts";
import { sleepUntilTick } from "../../../../shared/node/sleep.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import { isSame } from "../../../../shared/util/is-same.ts";
import type { CapabilityNode } from "../../../capability/capability.ts";
import type { ListeningPorts } from "../../../sockets/listening-ports.ts";

interface CheckPorts extends Pick<CapabilityNode, "worker" | "clock" | "signal"> {
  seesProcess(pid: number, containerId: string): Promise<boolean>;
  tcpSocketCountsOf(pid: number): Promise<string>;
  tcpPortsOf(pid: number): Promise<ListeningPorts>;
  report(task: TaskId, closed: ClosedPorts | undefined): void;
  reportIpv4Only(task: TaskId, ports: Ipv4Only | undefined): void;
  hostAddresses(): readonly string[];
}

interface TaskPorts {
  readonly closed?: ClosedPorts;
  readonly ipv4Only?: Ipv4Only;
  /** The counts of sockets with which the task was last seen to listen. */
  readonly counts?: string;
}

const PERIOD_MS = 5_000;
/** A task that listens is looked at seldom, because a busy server's table of sockets is long. */
const PASSES_PER_RECHECK = 12;
/**
 * Even a short table costs the kernel milliseconds. So for this long, a task counts as listening
 * while the number of its sockets stays the same.
 */
const PASSES_PER_READ = 120;

/** Matches a global or a unique local IPv6 address, at which other machines reach a node. */
const REACHABLE_IPV6 = /^(?:[23].|f[cd])..:/;

export async function checkPorts(ports: CheckPorts): Promise<void> {
  const { worker, clock, signal, report, reportIpv4Only } = ports;
  let before = new Map<TaskId, TaskPorts>();
  for (let pass = 0; !signal.aborted; pass++) {
    const found: typeof before = new Map();
    for (const [id, { state }] of [...worker.statuses()]) {
      if (state !== "running") continue;
      const last = pass % PASSES_PER_READ === 0 ? undefined : before.get(id);
      const isOpen = last !== undefined && last.closed === undefined;
      found.set(id, isOpen && pass % PASSES_PER_RECHECK !== 0 ? last : await look(ports, id, last));
    }
    for (const id of new Set([...before.keys(), ...found.keys()])) {
      const [old, now] = [before.get(id), found.get(id)];
      if (!isSame(old?.closed, now?.closed)) report(id, now?.closed);
      if (!isSame(old?.ipv4Only, now?.ipv4Only)) reportIpv4Only(id, now?.ipv4Only);
    }
    before = found;
    await sleepUntilTick(clock, PERIOD_MS, signal);
  }
}

async function look(
  ports: CheckPorts,
  id: TaskId,
  last: TaskPorts | undefined,
): Promise<TaskPorts> {
  const { worker } = ports;
  const spec = worker.withSpec(id)?.spec ?? {};
  const published = tcpPortsIn(spec);
  const { Runtime } = engineOptionsOf(spec.TaskTemplate?.ContainerSpec?.FromLabels?.EngineOptions);
  // A runtime like gVisor or Kata keeps the sockets in a kernel of its own.
  if (published.length === 0 || Runtime) return {};
  const [pid, containerId] = [worker.pidOf(id), worker.described(id)?.containerId];
  // A skepd that has just started learns its tasks' processes in a moment.
  if (!pid || !containerId) return { closed: {} };
  if (!(await ports.seesProcess(pid, containerId))) return {};
  const counts = await ports.tcpSocketCountsOf(pid);
  if (last?.counts === counts) return last;
  const listening = await ports.tcpPortsOf(pid);
  const addressesAt = (port: number): readonly BindAddress[] =>
    listening.get(portKey(port, "tcp")) ?? [];
  const targets = [...new Set(published.map(({ targetPort }) => targetPort))];
  const all = targets.flatMap(addressesAt);
  if (!all.some(isWildcard))
    return { closed: { addresses: [...new Set(all)].slice(0, MAX_ADDRESSES) } };
  const ipv4Only = targets.filter(
    (port) => addressesAt(port).includes("0.0.0.0") && !addressesAt(port).includes("::"),
  );
  const refusesClients =
    ipv4Only.length > 0 && ports.hostAddresses().some((address) => REACHABLE_IPV6.test(address));
  return refusesClients
    ? { counts, ipv4Only: { ports: ipv4Only.slice(0, MAX_PORTS) } }
    : { counts };
}
