/** Answers `skep network doctor` with the findings of the networks and of all capabilities. */

import type { Finding } from "../../shared/domain/api/node-reports.ts";
import { engineOptions } from "../beside-swarm/docker-swarm-driver.ts";
import type { CapabilityRunner } from "../capability/runner.ts";
import type { SkepdConfig } from "../config/config-schema.ts";
import type { NodeInCluster } from "../membership/lifecycle.ts";
import { doctorFacts } from "../network/doctor/facts-driver.ts";
import { findingsOf } from "../network/doctor/findings.ts";
import type { NetworkModel } from "../network/model.ts";
import type { NodeNetwork } from "../network/network.ts";
import type { NetworkLoop } from "../network/network-loop.ts";
import type { NetworkSupport } from "../network/support/support-driver.ts";
import { besideSwarm } from "../node/entry-driver.ts";
import type { Runtime } from "../runtime/runtime.ts";

export interface ExaminedNode {
  readonly config: SkepdConfig;
  readonly runtime: Runtime;
  readonly membership: NodeInCluster;
  readonly model: NetworkModel;
  readonly network: NodeNetwork;
  readonly networkLoop: NetworkLoop;
  readonly networkSupport: NetworkSupport;
  readonly runner: CapabilityRunner;
}

export async function runDoctor(node: ExaminedNode): Promise<readonly Finding[]> {
  const { config, runtime, membership, model, network, networkLoop, networkSupport } = node;
  const facts = await doctorFacts({
    runtime: runtime.name,
    engine: config.engine,
    nodeId: membership.nodeId,
    nodeAddr: membership.nodeAddr,
    addressProblem: membership.addressProblem,
    besideSwarm: () =>
      besideSwarm(engineOptions(config, runtime), {
        listenAddr: membership.listenAddr,
        advertiseAddr: "",
      }),
    model,
    managers: () => membership.managers(),
    diagnose: () => {
      const found = network.diagnose?.() ?? {};
      const leftOut = [...networkLoop.leftOut, ...(found.leftOut ?? []), ...networkSupport.leftOut];
      return { ...found, leftOut };
    },
  });
  return findingsOf(facts, await node.runner.diagnose(facts));
}
