/** The routes of `skep recover` that skepd answers, also outside a cluster (`agent/features/cluster-backups`). */
import { RECOVERY_PATH } from "../../../shared/features/cluster-backups/recovery.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { readDocument, sendJson } from "../../http/messages-driver.ts";
import type { Exchange, NodeRoute, ProxyParts, RecoveryCalls } from "./exchange.ts";

/** `RecoveryCalls` ties the answers to the contract. */
function route(call: keyof RecoveryCalls, about: string): NodeRoute {
  return {
    method: "POST",
    path: `${RECOVERY_PATH}/${call}`,
    access: "admin",
    waitsForManager: true,
    about: `${about} (\`skep recover\`).`,
    async handler(
      { recovery }: ProxyParts,
      { incoming, response, signal }: Omit<Exchange, "query">,
    ) {
      if (recovery === undefined)
        throw new ClusterError("UNIMPLEMENTED", "this skepd recovers no cluster");
      const { document } = await readDocument(incoming);
      sendJson(response, await recovery[call](document ?? {}, signal));
    },
  };
}

export const RECOVERY_ROUTES: readonly NodeRoute[] = [
  route("survey", "Says which nodes, volumes and snapshots a recovery has to deal with"),
  route("state", "Starts a cluster from the state and the images in a repository"),
  route("folder", "Restores a lost node's folder on this machine"),
];
