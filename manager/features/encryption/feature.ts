/** Turns the encryption of networks on, also for those that exist. */

import type { EncryptedNetworks } from "../../../shared/contract/cluster.ts";
import type { AnsweringAction } from "../../api/action.ts";
import { asking } from "../../api/ask-leader.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { onlyCluster } from "../../store/the-cluster.ts";
import { plainNetworkNotices } from "./plain-networks.ts";
import { encryptAll } from "./switch-driver.ts";
import { offerTrials } from "./trials-driver.ts";

const encryptNetworks: AnsweringAction<EncryptedNetworks> =
  () =>
  (tx, _now, { views }) => {
    const Networks = encryptAll(tx, views);
    const cluster = onlyCluster(tx);
    if (cluster.spec.NetworkDefaults?.Encrypted !== true) {
      const spec = { ...cluster.spec, NetworkDefaults: { Encrypted: true } };
      tx.update("cluster", { ...cluster, spec });
    }
    return { answer: { Networks } };
  };

export const ENCRYPTION: ManagerFeature = {
  problemChecks: [plainNetworkNotices],
  // Docker's clients send the whole spec back, so only a change from off to on asks for the switch.
  followCluster(tx, spec, stored, views) {
    if (spec.NetworkDefaults?.Encrypted && !stored.NetworkDefaults?.Encrypted)
      encryptAll(tx, views);
  },
  actingDuty: offerTrials,
  clusterActions: { "encrypt-networks": encryptNetworks },
  routes: [
    {
      method: "POST",
      path: "/skep/v1/network/encrypt",
      access: "admin",
      handler: asking<EncryptedNetworks>("encrypt-networks"),
      about:
        "Encrypts all overlay networks without `encrypted=false`, and later ones (`skep settings set network-encryption on`).",
    },
  ],
};
