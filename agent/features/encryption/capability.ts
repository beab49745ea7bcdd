/** Tries the tunnels to the other nodes when the leader asks, before a network is encrypted in place. */
import { TUNNEL_TRIALS } from "../../../shared/features/encryption/trial-topic.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Capability } from "../../capability/capability.ts";
import { carryOutOrders } from "../../session/orders-loop.ts";
import { runTrial } from "./trial-driver.ts";

export const tunnelTrials: Capability = {
  name: "tunnel-trials",
  start({ session, kernel, model, clock, signal }) {
    if (kernel === undefined) return undefined;
    carryOutOrders(
      session.topics,
      TUNNEL_TRIALS,
      (order, end) =>
        runTrial({ kernel, model, clock }, order, end).then(
          (lost) => ({ lost }),
          (error: unknown) => ({ lost: [], error: messageOf(error) }),
        ),
      signal,
    );
    return {};
  },
};
