/** Gathers the evidence that this node reaches the others, and that its own networks work. */
import type { NodeId } from "../../../../shared/util/ids.ts";
import type { Capability } from "../../../capability/capability.ts";
import { openProbe } from "../../../capability/probe.ts";
import { knock } from "../../../network/kernel/lost/knock-driver.ts";
import { resultsOf, setupFaults } from "./faults.ts";
import { HostProbe, OUTSIDE } from "./host-loop.ts";
import { measureLoss } from "./packets-driver.ts";
import { PathProbe } from "./paths-loop.ts";
import { type Rounds, runRounds } from "./rounds-loop.ts";

export const networkCheck: Capability = {
  name: "network-check",
  start(node) {
    const { clock, kernel, network, membership, model, signal } = node;
    const [pathEvidence, hostEvidence] = [openProbe(node, "path"), openProbe(node, "network")];
    if (kernel === undefined) {
      const { lacking } = network.diagnose?.() ?? {};
      const why = `the node has no overlay networks: ${lacking ?? "its tasks are processes"}`;
      pathEvidence.skip(why);
      hostEvidence.skip(why);
      if (lacking !== undefined) return undefined;
      // The agent itself listens on the published ports of processes, and may fail to.
      const ports: Rounds = {
        isUndecided: false,
        round: async () => resultsOf(setupFaults(network.diagnose?.() ?? {}), why),
      };
      return { run: () => runRounds(node, ports, hostEvidence) };
    }
    const paths = new PathProbe({
      nodeId: membership.nodeId,
      model,
      overlays: () => kernel.lastPass.inForce.overlays,
      measureLoss,
      knock,
    });
    const hasTrouble = (peer: NodeId): boolean => paths.hasTrouble(peer);
    const host = new HostProbe({ clock, kernel, network, model, hasTrouble, signal });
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
