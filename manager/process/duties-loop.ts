/** Runs all of the leader's duties whenever this manager leads. */

import { hostNetworks } from "../../shared/node/host-networks.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { type NetworkId, newId } from "../../shared/util/ids.ts";
import { FormerAddresses } from "../allocator/former-addresses.ts";
import { startActing } from "../api/feature.ts";
import { writeFirstCluster } from "../ca/bootstrap.ts";
import { startRoleLoop } from "../ca/role-loop.ts";
import { startRotationLoop } from "../ca/rotation-loop.ts";
import { isForceUnrecorded, recordForcedCluster } from "../ca/succession.ts";
import { createNetwork, INGRESS_SPEC } from "../control/network-writes.ts";
import { startDeciding } from "../duties/deciding-duties.ts";
import { STACK_SENT } from "../scheduler/sent-stacks.ts";
import { dropSurplusTasks } from "../task-limit/limit-loop.ts";
import { followLeadership } from "./leader-loop.ts";
import type { ManagerBase, ManagerServices } from "./services-driver.ts";

export function runDutiesWhileLeading(base: ManagerBase, services: ManagerServices): void {
  const { identity, store, consensus, clock, logger } = base;
  const { common, telemetry, dispatcher } = services;
  const { first } = identity;
  const ingressId = newId<NetworkId>(base.rng);
  const formerAddresses = new FormerAddresses();
  const removals = formerAddresses.follow(store);
  base.onStop(() => removals.close());
  const { close } = followLeadership({
    consensus,
    clock,
    logger,
    before: async (signal) => {
      if (store.view((tx) => isForceUnrecorded(tx, consensus.status().members))) {
        await store.update((tx) => recordForcedCluster(tx, identity.nodeId, clock.now()), signal);
      }
      await dropSurplusTasks({ store, clock, logger, memory: common.memory }, signal);
      if (first === undefined) return;
      await store.update((tx) => {
        if (tx.count("cluster") > 0) return;
        writeFirstCluster(tx, first);
        createNetwork(tx, ingressId, INGRESS_SPEC, hostNetworks());
      }, signal);
    },
    duties: [
      (signal) => startRoleLoop(common, signal),
      (signal) => startRotationLoop(common, signal),
      (signal) => {
        const options = { ...common, usage: telemetry.recent, formerAddresses };
        const scheduler = startDeciding(options, signal);
        services.scheduler = scheduler;
        common.views.publish(STACK_SENT, (stack) => scheduler.noteSent(stack), signal);
        signal.addEventListener("abort", () => {
          services.scheduler = undefined;
        });
      },
      (signal) =>
        startActing({ ...common, usage: telemetry.recent }, dispatcher.start(signal), signal),
    ],
  });
  base.onStop(close);
  base.onStop(() => handOverLead(base));
}

/** A manager that stops does this first, because the cluster takes no writes without a leader. */
async function handOverLead({ consensus, logger }: ManagerBase): Promise<void> {
  try {
    await consensus.transferLeadership();
  } catch (error) {
    logger.info({ err: messageOf(error) }, "could not transfer the leadership");
  }
}
