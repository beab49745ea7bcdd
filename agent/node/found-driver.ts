/** Makes this node the first manager of a cluster, for an init or a restore. */

import { parseUnlockKey } from "../../shared/domain/nodes/join-token.ts";
import type { ManagerStart } from "../../shared/domain/nodes/manager-ipc.ts";
import { readCertificates } from "../../shared/node/certificate-files.ts";
import { waitInBackground } from "../../shared/node/with-timeout.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { InitRequest } from "../membership/lifecycle.ts";
import { writeState } from "./adapters/state-file.ts";
import type { Joined } from "./join-driver.ts";
import type { LocalManager } from "./local-manager-driver.ts";
import type { StoredAddresses } from "./phase.ts";

export type AddressPools = Pick<InitRequest, "defaultAddrPool" | "subnetSize">;

export interface FoundOptions {
  readonly manager: LocalManager;
  readonly start: ManagerStart;
  readonly addresses: StoredAddresses;
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Returns what the manager needs for an init. `defaultPools` apply if the request names none. */
export function initOf(
  request: InitRequest,
  defaultPools: AddressPools | undefined,
): Extract<ManagerStart["how"], { kind: "init" }> {
  const { spec, availability, autoLockManagers: autoLock, dataPathPort } = request;
  const { Name: name = "" } = spec;
  if (name !== "" && name !== "default") {
    throw new ClusterError("INVALID_ARGUMENT", 'swarm spec must be named "default"');
  }
  const pools = request.defaultAddrPool.length > 0 ? request : defaultPools;
  const { defaultAddrPool = [], subnetSize = 0 } = pools ?? {};
  return { kind: "init", spec, availability, autoLock, defaultAddrPool, subnetSize, dataPathPort };
}

/**
 * Starts the manager, which writes the node's certificate, and then writes `state.json`. After a
 * failure, the caller must stop the manager and remove the files.
 */
export async function foundCluster(options: FoundOptions): Promise<Joined> {
  const { manager, start, addresses, timeoutMs, clock, log } = options;
  let unlockKey = new Uint8Array();
  manager.listen((event) => {
    if (event.kind === "unlock-key" && event.unlockKey !== "") {
      unlockKey = new Uint8Array(parseUnlockKey(event.unlockKey));
    }
  });
  const late = (): ClusterError =>
    new ClusterError("DEADLINE_EXCEEDED", "the manager was not ready in time");
  const ready = await waitInBackground(manager.start(start), { clock, log, ms: timeoutMs, late });
  const found = await readCertificates(start.stateDir, unlockKey);
  if (found.kind !== "present") {
    throw new ClusterError("INTERNAL", `the new node's certificate is ${found.kind}`);
  }
  const nodeId = ready.nodeId as NodeId;
  const remotes = [{ nodeId, addr: addresses.advertiseAddr }];
  const state = { nodeId, clusterId: ready.clusterId, ...addresses, remotes };
  await writeState(start.stateDir, state);
  return { state, certificates: found.certificates, unlockKey };
}
