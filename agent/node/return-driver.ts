/**
 * Takes a node back into its cluster with a join token: one whose certificate has expired, a
 * manager of a cluster that another has replaced, or a worker that finds no manager. It keeps its
 * id, and so its tasks and the homes of its volumes. A refusal changes nothing.
 */

import { unavailable } from "../../shared/domain/api/swarm-errors.ts";
import { parseJoinToken } from "../../shared/domain/nodes/join-token.ts";
import { writeCertificates } from "../../shared/node/certificate-files.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { KeyPair } from "../../shared/node/tls.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import { formatHostPort } from "../../shared/util/host-port.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { SwarmJoinRequest } from "../membership/lifecycle.ts";
import {
  fetchRoot,
  fetchUnlockKey,
  type IssuedCertificate,
  mayHelpElsewhere,
  readmitNode,
} from "./adapters/ca-client.ts";
import { setRaftStateAside, wayOutOf, writeState } from "./adapters/state-file.ts";
import { changeAddresses, parseRemote } from "./addresses.ts";
import { addressContext, type EntryOptions } from "./entry-driver.ts";
import type { Joined } from "./join-driver.ts";
import type { ClusterMember } from "./member-driver.ts";

export interface ReturnOptions extends EntryOptions {
  readonly stateDir: string;
  readonly clock: Clock;
}

/** The managers may have come back just now, and still elect a leader. */
const ATTEMPTS = 10;
const RETRY_MS = 1_000;

/** Stops `member`, but not its containers. The caller starts the next one. */
export async function returnToCluster(
  options: ReturnOptions,
  member: ClusterMember,
  request: SwarmJoinRequest,
  signal: AbortSignal,
): Promise<Joined> {
  const { stateDir } = options;
  const remotes = request.remoteAddrs.map((text) => formatHostPort(parseRemote(text)));
  // Clients always send an address to listen on, so that alone asks for no change.
  const isMoved = request.advertiseAddr !== "" || request.dataPathAddr !== "";
  const moved = isMoved ? changeAddresses(member.state, request, addressContext(options)) : {};
  const cause = member.returnCause;
  const { pair } = member.certificates;
  const issued = await ask(options, remotes, request.joinToken, pair, signal).catch(
    (error: unknown) => {
      if (cause !== "no-session") throw explain(error, stateDir);
      // Scripts match Docker's words, and the token may be another swarm's.
      const why = `It has no session, and could not return to its own: ${messageOf(error)}`;
      throw unavailable("alreadyInSwarm", why, error);
    },
  );
  const unlockKey =
    issued.role === "manager" ? await fetchUnlockKey(remotes, issued, signal) : new Uint8Array();
  await member.stop("fallen-out");
  const { supersededBy: _by, overruledMs: _ms, ...kept } = member.state;
  // First, because a node with a worker's certificate deletes Raft's state.
  if (cause === "second-cluster" || issued.role === "worker") await setRaftStateAside(stateDir);
  await writeCertificates(stateDir, issued, unlockKey);
  // The first session brings the ids.
  const managers = remotes.map((addr) => ({ nodeId: "" as NodeId, addr }));
  const state = { ...kept, ...moved, remotes: managers };
  await writeState(stateDir, state);
  return { state, certificates: issued, unlockKey };
}

async function ask(
  { clock }: ReturnOptions,
  remotes: readonly string[],
  token: string,
  old: KeyPair,
  signal: AbortSignal,
): Promise<IssuedCertificate> {
  const parsed = parseJoinToken(token);
  for (let attempt = 1; ; attempt++) {
    try {
      const rootPem = await fetchRoot(remotes, parsed, signal);
      return await readmitNode(remotes, rootPem, token.trim(), old, signal);
    } catch (error) {
      if (signal.aborted || !mayHelpElsewhere(error) || attempt === ATTEMPTS) throw error;
      await sleep(clock, RETRY_MS, signal);
    }
  }
}

function explain(error: unknown, stateDir: string): unknown {
  if (!(error instanceof ClusterError)) return error;
  const refusal = (why: string): ClusterError => {
    const message = `this node can't return as the same node: ${why}`;
    return new ClusterError("FAILED_PRECONDITION", message, { cause: error });
  };
  if (error.code !== "PERMISSION_DENIED") return error;
  return refusal(`${error.message}. Instead, ${wayOutOf(stateDir)}`);
}
