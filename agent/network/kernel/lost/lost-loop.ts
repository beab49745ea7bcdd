/** Probes the nodes that are down, and ends the connections to and from lost tasks (lost-tasks.ts). */

import { Reconciler } from "../../../../shared/node/reconciler.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { NetworkMember } from "../../model.ts";
import { enterProcess, NetCommands } from "../commands/commands-driver.ts";
import type { ContainerPlane } from "../container/container-plane-driver.ts";
import type { TakenPortsOptions } from "../mesh/taken-ports-loop.ts";
import type { DataPlanePass } from "../pass-driver.ts";
import { knock } from "./knock-driver.ts";
import type { NodeProbe } from "./lost-tasks.ts";
import { socketsTo, socketsWith, stillRefused } from "./plan-aborts.ts";

export interface LostLoopOptions extends Omit<TakenPortsOptions, "host"> {
  readonly commands: NetCommands;
  readonly containers: Pick<ContainerPlane, "programmed">;
  readonly pass: Pick<DataPlanePass, "inForce" | "lostTasks">;
}

const ROUND_MS = 1_000;
/** Ubuntu's kernel lacks the file. The program prints the same lines. */
const LIST_ENTRIES = "cat /proc/net/nf_conntrack 2>/dev/null || conntrack -L -p tcp";
/** A socket that has received its FIN waits for nothing, and may hold data. */
const ABORT = ["-K", "-Htn", "state", "connected", "exclude", "close-wait"];
/** The kernel takes a filter of 64 KiB at most. */
const SOCKETS_PER_FILTER = 200;

/** Returns the loop, which the caller must wake when there is a first suspect. */
export function watchLostTasks(options: LostLoopOptions): Pick<Reconciler, "wake"> {
  const { commands, containers, passes, clock, logger, signal } = options;
  const tasks = options.pass.lostTasks;
  const onFailure = (error: unknown): void =>
    logger.warn({ err: messageOf(error) }, "connections to lost tasks end at their next packet");
  const refused = (lost: NetworkMember[]): ReadonlySet<string> =>
    stillRefused(lost, options.pass.inForce.topology);
  const abort = async (place: NetCommands, sockets: readonly string[]): Promise<void> => {
    for (let at = 0; at < sockets.length; at += SOCKETS_PER_FILTER) {
      const filter = sockets.slice(at, at + SOCKETS_PER_FILTER).join(" or ");
      await place.must("ss", [...ABORT, filter], signal);
    }
  };
  const abortIn = async (place: NetCommands, lost: NetworkMember[], onHost = new Set<string>()) => {
    const entries = await place.must("sh", ["-c", LIST_ENTRIES], signal);
    const sockets = socketsTo(refused(lost), entries, onHost);
    await abort(place, sockets);
    return new Set(sockets);
  };
  const inContainers = (): readonly NetCommands[] =>
    [...new Set(containers.programmed.map(({ pid }) => pid))].map(
      (pid) => new NetCommands(enterProcess(pid)),
    );
  const abortClients = async (lost: NetworkMember[]): Promise<void> => {
    // Every connection of a container to another node also passes the host.
    const onHost = await abortIn(commands, lost);
    for (const place of onHost.size === 0 ? [] : inContainers())
      await abortIn(place, lost, onHost).catch(onFailure);
  };
  const abortServers = async (lost: NetworkMember[]): Promise<void> => {
    for (const place of inContainers())
      await abort(place, socketsWith(refused(lost))).catch(onFailure);
  };
  const pass = async (): Promise<Instant | null> => {
    const nextAt = clock.now() + ROUND_MS;
    // An agent outside the engine's namespace has no route to the overlays.
    const probes = tasks.planProbes(commands.enter.length > 0 ? [] : options.pass.inForce.overlays);
    const reached = new Set(await Promise.all(probes.map(reach)));
    const before = tasks.lost;
    const silent = probes.map(({ nodeId }) => nodeId).filter((id) => !reached.has(id));
    tasks.endRound(silent, options.pass.inForce.overlays, clock.now());
    const added = [...tasks.lost.values()].filter(({ id }) => !before.has(id));
    // The rules come first, so that a client's next attempt does not hang.
    if (added.length > 0 || tasks.lost.size !== before.size) await passes.next(signal);
    if (added.length > 0) {
      logger.info({ tasks: added.map(({ id }) => id) }, "ending the connections to lost tasks");
      await Promise.all([abortClients(added), abortServers(added)]);
    }
    return tasks.suspects.size > 0 ? nextAt : null;
  };
  const loop = { name: "ending connections to lost tasks" };
  return new Reconciler({ loop, clock, signal, pass, onFailure, retryMs: ROUND_MS });
}

/** Returns the node's id unless it is silent. A local fault is no silence. */
async function reach({ nodeId, host, localAddress }: NodeProbe): Promise<string | undefined> {
  return (await knock(host, localAddress, ROUND_MS)) === "silent" ? undefined : nodeId;
}
