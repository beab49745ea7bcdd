/** Gets certificates from the managers, the first one with a join token. */
import type { ChannelCredentials } from "@grpc/grpc-js";
import { controlService, nodeCaService } from "../../../proto/gen/services.ts";
import type { skep } from "../../../proto/messages.ts";
import { SERVER_NAMES } from "../../../shared/domain/api/caller.ts";
import type { DataPath } from "../../../shared/domain/network/beside-swarm.ts";
import type { JoinToken } from "../../../shared/domain/nodes/join-token.ts";
import type { NodeRole } from "../../../shared/domain/objects.ts";
import type { NodeCertificates } from "../../../shared/node/certificate-files.ts";
import { GrpcChannel } from "../../../shared/node/grpc/channel.ts";
import { checkKeyPair, createSigningRequest, rootDigest } from "../../../shared/node/pki.ts";
import {
  anonymousCredentials,
  type KeyPair,
  TlsIdentity,
  unverifiedCredentials,
} from "../../../shared/node/tls.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { ClusterId, NodeId } from "../../../shared/util/ids.ts";

export interface IssuedCertificate extends NodeCertificates {
  readonly nodeId: NodeId;
  readonly clusterId: ClusterId;
  readonly role: NodeRole;
}

const CALL_MS = 5_000;

/** Checks the root certificate by the digest in the join token. Without a token it refuses. */
export async function fetchRoot(
  addresses: readonly string[],
  token: JoinToken | undefined,
  signal: AbortSignal,
): Promise<string> {
  const answer = await atSomeManager(
    addresses,
    unverifiedCredentials(),
    (channel) => channel.call(nodeCaService.getRootCa, {}, { signal, timeoutMs: CALL_MS }),
    // An unverified manager must not redirect this node.
    false,
  );
  if (token === undefined) {
    const why = "A valid join token is necessary to join this cluster";
    throw new ClusterError("INVALID_ARGUMENT", why);
  }
  const rootPem = Buffer.from(answer.certPem ?? []).toString();
  if (Buffer.compare(rootDigest(rootPem), token.rootDigest) !== 0) {
    const expected = Buffer.from(token.rootDigest).toString("hex");
    throw new ClusterError(
      "INVALID_ARGUMENT",
      `remote CA does not match fingerprint. Expected: ${expected}`,
    );
  }
  return rootPem;
}

/** The port and the addresses that the cluster's networks use. */
export async function fetchDataPath(
  addresses: readonly string[],
  credentials: ChannelCredentials,
  token: string,
  signal: AbortSignal,
): Promise<DataPath> {
  const { port, addressPools, ingressSubnets } = await atSomeManager(
    addresses,
    credentials,
    (channel) => channel.call(nodeCaService.getDataPath, { token }, { signal, timeoutMs: CALL_MS }),
  );
  return { port: port ?? 0, pools: addressPools ?? [], ingress: ingressSubnets ?? [] };
}

/** Throws unless a manager of this node's cluster answers there. */
export async function checkManager(address: string, identity: TlsIdentity): Promise<void> {
  try {
    await atSomeManager([address], identity.channelCredentials(), (channel) =>
      channel.call(nodeCaService.getRootCa, {}, { timeoutMs: CALL_MS }),
    );
  } catch (error) {
    const message = `${address}: expected a manager of this node's swarm: ${messageOf(error)}`;
    throw new ClusterError("UNAVAILABLE", message, { cause: error });
  }
}

/** For a node without a certificate. */
export interface FirstRequest {
  readonly token: string;
  readonly availability: string;
  /** Without a port; empty: as the manager sees it. */
  readonly addr: string;
  readonly hostname: string;
  readonly isBesideSwarm: boolean;
  readonly lacksOverlays: boolean;
  readonly whyNoWireguard: string;
}

export async function issueCertificate(
  addresses: readonly string[],
  credentials: ChannelCredentials,
  rootPem: string,
  first: FirstRequest | undefined,
  signal: AbortSignal,
): Promise<IssuedCertificate> {
  const { csrPem, keyPem } = await createSigningRequest();
  const request = { csrPem: Buffer.from(csrPem), ...first };
  const answer = await atSomeManager(addresses, credentials, (channel) =>
    channel.call(nodeCaService.issueNodeCertificate, request, { signal, timeoutMs: CALL_MS }),
  );
  return readIssued(answer, rootPem, keyPem);
}

/** Gets a new certificate for the key of `old`, which proves that this is the same node. */
export async function readmitNode(
  addresses: readonly string[],
  rootPem: string,
  token: string,
  old: KeyPair,
  signal: AbortSignal,
): Promise<IssuedCertificate> {
  const { csrPem } = await createSigningRequest(old.keyPem);
  const request = { token, csrPem: Buffer.from(csrPem), certPem: Buffer.from(old.certPem) };
  const answer = await atSomeManager(addresses, anonymousCredentials(rootPem), (channel) =>
    channel.call(nodeCaService.readmitNode, request, { signal, timeoutMs: CALL_MS }),
  );
  return readIssued(answer, rootPem, old.keyPem);
}

function readIssued(
  answer: skep.v1.IssueNodeCertificateResponse.$Properties,
  rootPem: string,
  keyPem: string,
): IssuedCertificate {
  const issued: IssuedCertificate = {
    nodeId: (answer.nodeId ?? "") as NodeId,
    clusterId: (answer.clusterId ?? "") as ClusterId,
    role: answer.role === "manager" ? "manager" : "worker",
    rootPem: Buffer.from(answer.rootCaPem ?? []).toString() || rootPem,
    pair: { certPem: Buffer.from(answer.certPem ?? []).toString(), keyPem },
  };
  const why = checkKeyPair(issued.pair, issued.rootPem);
  if (why !== undefined) throw new ClusterError("INTERNAL", `the issued certificate is ${why}`);
  return issued;
}

/** Empty while autolock is off. */
export async function fetchUnlockKey(
  addresses: readonly string[],
  certificates: NodeCertificates,
  signal: AbortSignal,
): Promise<Uint8Array> {
  const identity = new TlsIdentity(certificates.rootPem, certificates.pair);
  const answer = await atSomeManager(addresses, identity.channelCredentials(), (channel) =>
    channel.call(nodeCaService.getUnlockKey, {}, { signal, timeoutMs: CALL_MS }),
  );
  return new Uint8Array(answer.unlockKey ?? []);
}

/** Lets the managers replace this node's tasks at once. */
export async function announceLeave(
  addresses: readonly string[],
  identity: TlsIdentity,
  nodeId: string,
  signal: AbortSignal,
): Promise<void> {
  await atSomeManager(addresses, identity.channelCredentials(), (channel) =>
    channel.call(controlService.leave, { nodeId }, { signal, timeoutMs: CALL_MS }),
  );
}

/** Tries managers in turn, next the leader if one names it. */
export async function atSomeManager<Response>(
  addresses: readonly string[],
  credentials: ChannelCredentials,
  call: (channel: GrpcChannel) => Promise<Response>,
  followsRedirects = true,
): Promise<Response> {
  const queue = [...addresses];
  const tried = new Set<string>();
  let last = new ClusterError("UNAVAILABLE", "no manager is known");
  for (let address = queue.shift(); address !== undefined; address = queue.shift()) {
    if (tried.has(address)) continue;
    tried.add(address);
    const channel = new GrpcChannel({ address, credentials, serverName: SERVER_NAMES.manager });
    try {
      return await call(channel);
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      last = error;
      if (!mayHelpElsewhere(error)) throw error;
      if (followsRedirects && error.leaderAddr !== undefined) queue.unshift(error.leaderAddr);
    } finally {
      channel.close();
    }
  }
  throw last;
}

/** ABORTED: the manager does not lead, and did nothing. */
const PASSING: ReadonlySet<string> = new Set(["UNAVAILABLE", "DEADLINE_EXCEEDED", "ABORTED"]);

export function mayHelpElsewhere(error: unknown): boolean {
  return error instanceof ClusterError && PASSING.has(error.code);
}
