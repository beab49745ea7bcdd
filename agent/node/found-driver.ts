/** Makes this node the first manager of a cluster, for an init or a restore. */

import { checkBesideSwarm, dataPathOf } from "../../shared/domain/network/beside-swarm.ts";
import { withEncryptionFor } from "../../shared/domain/network/public-links.ts";
import { checkTrustedLinks } from "../../shared/domain/network/trusted-links.ts";
import { parseUnlockKey } from "../../shared/domain/nodes/join-token.ts";
import type { ManagerStart } from "../../shared/domain/nodes/manager-ipc.ts";
import { readCertificates } from "../../shared/node/certificate-files.ts";
import { patientClock } from "../../shared/node/patient-clock.ts";
import { waitInBackground } from "../../shared/node/with-timeout.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { InitRequest } from "../membership/lifecycle.ts";
import { writeState } from "./adapters/state-file.ts";
import type { OwnAddresses } from "./addresses.ts";
import { type EntryOptions, surveyMachine } from "./entry-driver.ts";
import type { Joined } from "./join-driver.ts";
import type { LocalManager } from "./local-manager-driver.ts";
import type { StoredAddresses } from "./phase.ts";

export type AddressPools = Pick<InitRequest, "defaultAddrPool" | "subnetSize">;

type Init = Extract<ManagerStart["how"], { kind: "init" }>;

export interface FoundOptions {
  readonly manager: LocalManager;
  readonly start: ManagerStart;
  readonly addresses: StoredAddresses;
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Returns what the manager needs for an init. `defaultPools` apply if the request names none. */
export function initOf(request: InitRequest, defaultPools: AddressPools | undefined): Init {
  const { spec, availability, autoLockManagers: autoLock, dataPathPort } = request;
  const { Name: name = "" } = spec;
  if (name !== "" && name !== "default") {
    throw new ClusterError("INVALID_ARGUMENT", 'swarm spec must be named "default"');
  }
  checkTrustedLinks(spec);
  const pools = request.defaultAddrPool.length > 0 ? request : defaultPools;
  const { defaultAddrPool = [], subnetSize = 0 } = pools ?? {};
  return { kind: "init", spec, availability, autoLock, defaultAddrPool, subnetSize, dataPathPort };
}

/** Refuses a conflict with a Docker Swarm, and encrypts a cluster that begins on a public address. */
export async function fitToMachine(
  init: Init,
  options: EntryOptions,
  request: InitRequest,
  { dataPath, advertise }: OwnAddresses,
): Promise<Init> {
  const { beside, overlays } = await surveyMachine(options, request);
  if (beside !== undefined) checkBesideSwarm("init", beside, dataPathOf(init));
  const address = (dataPath ?? advertise).host;
  const founder = { address, overlays, isBesideSwarm: beside !== undefined };
  return { ...init, spec: withEncryptionFor(founder, init.spec) };
}

/**
 * Starts the manager, which writes the node's certificate, and then writes `state.json`. After a
 * failure, the caller must stop the manager and remove the files.
 */
export async function foundCluster(options: FoundOptions): Promise<Joined> {
  const { manager, start, addresses, timeoutMs, log } = options;
  let unlockKey = new Uint8Array();
  manager.listen((event) => {
    if (event.kind === "unlock-key" && event.unlockKey !== "") {
      unlockKey = new Uint8Array(parseUnlockKey(event.unlockKey));
    }
  });
  const late = (): ClusterError =>
    new ClusterError("DEADLINE_EXCEEDED", "the manager's start makes no progress: see skepd's log");
  const clock = patientClock(options.clock, manager.watch());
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
