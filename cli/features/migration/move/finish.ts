/** Decides whether the engines may leave the Swarm, and in which order. */

import type { ApiTask, SwarmInfo } from "../../../../shared/domain/api/api-types.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { ConnectedNode } from "../nodes-driver.ts";
import { hostnameOf, isLive, type SwarmSnapshot } from "../swarm/snapshot.ts";
import { isSettled, type StatusRow } from "./status.ts";

/** Returns the id of the container that an attachment is for. */
export function attachedId({ Spec }: ApiTask): string {
  return Spec?.NetworkAttachmentSpec?.ContainerID ?? "";
}

export function whyNotFinish(
  swarm: SwarmSnapshot,
  rows: readonly StatusRow[],
  nodes: readonly Pick<ConnectedNode, "swarmId" | "hostname" | "trouble">[],
  containerNames: ReadonlyMap<string, string> = new Map(),
): readonly string[] {
  const troubled = nodes.filter(({ trouble }) => trouble !== undefined);
  const unjoined = swarm.nodes.filter(
    (node) =>
      node.Status.State !== "down" &&
      !nodes.some(({ swarmId }) => swarmId === node.ID) &&
      !troubled.some(({ hostname }) => hostname === hostnameOf(node)),
  );
  // An engine that has left is down too. One that is off would come back into an empty Swarm.
  const down = swarm.nodes.filter(({ Status }) => Status.State === "down");
  const attached = swarm.attachments.filter(isLive).map((task) => {
    const id = attachedId(task);
    const node = swarm.nodes.find(({ ID }) => ID === task.NodeID);
    return `${containerNames.get(id) ?? id.slice(0, 12)} on ${node ? hostnameOf(node) : task.NodeID}`;
  });
  return [
    ...rows.filter((row) => !isSettled(row)).map((row) => `${row.Service} is ${row.Description}`),
    ...troubled.map(({ hostname, trouble }) => `${hostname} ${trouble}`),
    ...unjoined.map((node) => `${hostnameOf(node)} has not joined Skep's cluster`),
    ...down.map((node) => `${hostnameOf(node)} is down in the Swarm: start it, or remove it there`),
    ...(attached.length > 0
      ? [
          `containers of \`docker run\` use the Swarm's networks: remove ${[...new Set(attached)].join(", ")}`,
        ]
      : []),
  ];
}

/**
 * Lists the engines of this machine's Swarm. Its own engine comes last, because a later run knows
 * the others only by that manager: without a quorum the Swarm lists no nodes.
 */
export function leavingOrder<
  One extends { readonly hostname: string; readonly state: Partial<SwarmInfo> },
>(engines: readonly One[], own: Partial<SwarmInfo>): readonly One[] {
  const inside = engines.filter(({ state }) => (state.LocalNodeState ?? "inactive") !== "inactive");
  const unknown = inside.find(({ state }) => !state.NodeID);
  if (unknown !== undefined) {
    const { hostname, state } = unknown;
    const message = `the Swarm of ${hostname} is ${state.LocalNodeState}: run \`docker swarm leave --force\` on its engine, and this command again`;
    throw new CliError(EXIT.failed, message);
  }
  const manager = inside.find(({ state }) => state.ControlAvailable);
  if (!own.NodeID && manager !== undefined) {
    const message = `this machine has left the Swarm. Run this command on ${manager.hostname}`;
    throw new CliError(EXIT.failed, message);
  }
  const rank = ({ state }: One): number =>
    state.NodeID === own.NodeID ? 2 : Number(state.ControlAvailable === true);
  const isOurs = ({ state }: One): boolean =>
    state.NodeID === own.NodeID || !!state.RemoteManagers?.some((one) => one.NodeID === own.NodeID);
  return inside.filter(isOurs).sort((a, b) => rank(a) - rank(b));
}
