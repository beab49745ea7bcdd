/** Tells the leader whether this node reaches a machine that is down, or sees a repository's folder. */

import { isWithin } from "../../../shared/domain/network/segments.ts";
import { MISSING } from "../../../shared/domain/volumes/volume-identity.ts";
import type { Probe } from "../../../shared/features/restore-on-loss/probes-topic.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { Capability } from "../../capability/capability.ts";
import { senderTo } from "../../network/doctor/sender.ts";
import { knock } from "../../network/kernel/lost/knock-driver.ts";
import type { NetworkModel } from "../../network/model.ts";
import { followProbes } from "./probes-loop.ts";

const KNOCK_MS = 1_000;
/** A machine's kernel answers there with a reset if nothing listens. */
const CONTROL_PORT = 2377;
const MAX_OVERLAYS = 3;

export const lossProbes: Capability = {
  name: "restore-on-loss",
  start({ session, runtime, model, clock, logger, signal }) {
    const look = async (probe: Probe, end: AbortSignal): Promise<boolean> => {
      if (probe.kind === "file")
        return (await runtime.folderIdentity?.(probe.path, end)) !== MISSING;
      const answers = await Promise.all([
        ...probe.addresses.map((host) => knock(host, "", KNOCK_MS, CONTROL_PORT)),
        ...bridgesOf(model, probe.nodeId).map(({ host, from }) => knock(host, from, KNOCK_MS)),
      ]);
      return answers.includes("answered");
    };
    const finds = (probe: Probe, end: AbortSignal): Promise<boolean> =>
      look(probe, end).catch((error: unknown) => {
        if (!end.aborted) logger.warn({ probe, err: messageOf(error) }, "a probe has failed");
        return false;
      });
    followProbes({ topics: session.topics, clock, finds }, signal);
    return {};
  },
};

/**
 * A node's bridges answer before its firewall. The probe is sent from this node's own bridge, so
 * that it can't reach a LAN with the addresses of a network that this host has left out.
 */
function bridgesOf(model: NetworkModel, nodeId: NodeId): readonly { host: string; from: string }[] {
  return (model.peer(nodeId)?.gateways ?? [])
    .flatMap(({ networkId, addresses: [host] }) => {
      const network = model.network(networkId);
      if (host === undefined || network === undefined) return [];
      const own = network.subnets.find(({ subnet }) => isWithin({ subnet }, host))?.gateway;
      const from = senderTo(network, host) || own;
      return from && from !== host ? { host, from } : [];
    })
    .slice(0, MAX_OVERLAYS);
}
