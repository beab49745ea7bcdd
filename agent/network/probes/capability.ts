/** Gathers the evidence that this node reaches the others, and that its own networks work. */
import type { NodeId } from "../../../shared/util/ids.ts";
import type { Capability } from "../../capability/capability.ts";
import { openProbe } from "../../capability/probe.ts";
import { knock } from "../kernel/lost/knock-driver.ts";
import { HostProbe, OUTSIDE } from "./host-loop.ts";
import { measureLoss } from "./packets-driver.ts";
import { PathProbe } from "./paths-loop.ts";
import { runRounds } from "./rounds-loop.ts";

export const networkProbes: Capability = {
  name: "network-probes",
  start(node) {
    const { kernel, network, membership, model, signal } = node;
    const [pathEvidence, hostEvidence] = [openProbe(node, "path"), openProbe(node, "network")];
    if (kernel === undefined) {
      const why = network.diagnose?.().lacking ?? "its tasks are processes";
      for (const probe of [pathEvidence, hostEvidence])
        probe.skip(`the node has no overlay networks: ${why}`);
      return undefined;
    }
    const paths = new PathProbe({
      nodeId: membership.nodeId,
      model,
      overlays: () => kernel.lastPass.inForce.overlays,
      measureLoss,
      knock,
    });
    const hasTrouble = (peer: NodeId): boolean => paths.hasTrouble(peer);
    const host = new HostProbe({ kernel, network, model, hasTrouble, signal });
    const hasRoutes = kernel.namespace.pid === undefined;
    if (!hasRoutes) pathEvidence.skip(OUTSIDE);
    return {
      async run() {
        await Promise.all([
          runRounds(node, host, hostEvidence),
          hasRoutes && runRounds(node, paths, pathEvidence),
        ]);
      },
    };
  },
};
