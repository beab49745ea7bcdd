/** Joins a cluster with a token. */

import { type BesideSwarm, checkBesideSwarm } from "../../shared/domain/network/beside-swarm.ts";
import type { OverlayAbility } from "../../shared/domain/network/public-links.ts";
import { type JoinToken, parseJoinToken } from "../../shared/domain/nodes/join-token.ts";
import { type NodeCertificates, writeCertificates } from "../../shared/node/certificate-files.ts";
import { busyMsOf, type Progress } from "../../shared/node/patient-clock.ts";
import { sleep } from "../../shared/node/sleep.ts";
import { anonymousCredentials } from "../../shared/node/tls.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { formatHostPort, portOf } from "../../shared/util/host-port.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { ManagerAddr, SwarmJoinRequest } from "../membership/lifecycle.ts";
import {
  fetchDataPath,
  fetchRoot,
  fetchUnlockKey,
  type IssuedCertificate,
  issueCertificate,
  mayHelpElsewhere,
} from "./adapters/ca-client.ts";
import { writeState } from "./adapters/state-file.ts";
import { type OwnAddresses, parseRemote, storedAddresses } from "./addresses.ts";
import type { StoredNode } from "./phase.ts";

export interface Joined {
  readonly state: StoredNode;
  readonly certificates: NodeCertificates;
  readonly unlockKey: Uint8Array;
}

export interface JoinOptions {
  readonly stateDir: string;
  readonly hostname: string;
  readonly request: SwarmJoinRequest;
  readonly addresses: OwnAddresses;
  /** Set if the engine is in a Docker Swarm. */
  readonly beside?: BesideSwarm | undefined;
  readonly overlays: OverlayAbility;
  readonly progress?: JoinProgress;
  readonly clock: Clock;
  readonly log: Logger;
}

/** As in Swarm. */
const ATTEMPTS_WITHOUT_ANSWER = 5;
const RETRY_MS = 1_000;
/** A join that needs more retries waits for the managers, not for a processor. */
const MAX_SLOW_RETRIES = 1;

/** A join advances while skepd or its new manager is busy, and neither repeats itself. */
export class JoinProgress implements Progress {
  readonly #manager: Required<Progress>;
  #retries = 0;

  constructor(manager: Required<Progress>) {
    this.#manager = manager;
  }

  noteRetry(): void {
    this.#retries++;
  }

  noteAdmission(): void {
    this.#retries = 0;
  }

  busyMs(): number {
    return busyMsOf(process.pid) + this.#manager.busyMs();
  }

  isFailing(): boolean {
    return this.#retries > MAX_SLOW_RETRIES || this.#manager.isFailing();
  }
}

/**
 * As in Swarm, a node without a token looks for a manager first: while none answers, it is pending
 * instead of refused.
 */
export function parseTokenIfAny(text: string): JoinToken | undefined {
  return text === "" ? undefined : parseJoinToken(text);
}

/** Retries until `signal` aborts or the error is permanent, such as a wrong token. */
export async function joinCluster(options: JoinOptions, signal: AbortSignal): Promise<Joined> {
  const { request, beside, overlays, log } = options;
  const token = parseTokenIfAny(request.joinToken);
  const remotes = request.remoteAddrs.map((text) => formatHostPort(parseRemote(text)));
  // After a first answer, only a refusal ends the attempt.
  let answered = false;
  for (let attempt = 1; ; attempt++) {
    try {
      const rootPem = await fetchRoot(remotes, token, signal);
      answered = true;
      const first = {
        token: request.joinToken.trim(),
        availability: request.availability,
        addr: (options.addresses.dataPath ?? options.addresses.advertise).host,
        hostname: options.hostname,
        isBesideSwarm: beside !== undefined,
        lacksOverlays: overlays.kind === "none",
        whyNoWireguard: overlays.kind === "plain" ? overlays.why : "",
      };
      const credentials = anonymousCredentials(rootPem);
      // Before the certificate, with which the managers would count this node.
      if (beside !== undefined) {
        const dataPath = await fetchDataPath(remotes, credentials, first.token, signal);
        checkBesideSwarm("join", { ...beside, managerPorts: remotes.map(portOf) }, dataPath);
      }
      const issued = await issueCertificate(remotes, credentials, rootPem, first, signal);
      const joined = await persist(options, issued, remotes, signal);
      options.progress?.noteAdmission();
      return joined;
    } catch (error) {
      const mayRetry = answered || attempt < ATTEMPTS_WITHOUT_ANSWER;
      if (signal.aborted || !mayHelpElsewhere(error) || !mayRetry) throw error;
      log.info({ attempt, error: messageOf(error) }, "could not join yet");
      options.progress?.noteRetry();
      await sleep(options.clock, RETRY_MS, signal);
      signal.throwIfAborted();
    }
  }
}

async function persist(
  options: JoinOptions,
  issued: IssuedCertificate,
  remotes: readonly string[],
  signal: AbortSignal,
): Promise<Joined> {
  const { stateDir, addresses } = options;
  const unlockKey =
    issued.role === "manager" ? await fetchUnlockKey(remotes, issued, signal) : new Uint8Array();
  await writeCertificates(stateDir, issued, unlockKey);
  const state: StoredNode = {
    nodeId: issued.nodeId,
    clusterId: issued.clusterId,
    ...storedAddresses(addresses),
    // The first session brings the ids.
    remotes: remotes.map((addr): ManagerAddr => ({ nodeId: "" as ManagerAddr["nodeId"], addr })),
  };
  await writeState(stateDir, state);
  return { state, certificates: issued, unlockKey };
}
