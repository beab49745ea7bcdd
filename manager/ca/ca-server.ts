/**
 * Serves the NodeCa calls. Only the leader signs, because a new node must be in the store before it
 * can use its certificate; other managers answer UNAVAILABLE with the leader's address.
 */

import { nodeCaService } from "../../proto/gen/services.ts";
import type { skep } from "../../proto/messages.ts";
import { noLeader } from "../../shared/domain/api/refusals.ts";
import { SWARM_TEXTS } from "../../shared/domain/api/swarm-errors.ts";
import { decodeNodeDescription } from "../../shared/domain/gen/objects.ts";
import { parseVersion } from "../../shared/domain/live-peers.ts";
import { dataPathIn } from "../../shared/domain/network/beside-swarm.ts";
import {
  mayJoinAnyWith,
  type OverlayAbility,
  whyJoinIsRefused,
} from "../../shared/domain/network/public-links.ts";
import { certifiedRole } from "../../shared/domain/nodes/certified-role.ts";
import { dataAddressOf } from "../../shared/domain/nodes/data-address.ts";
import type { Cluster, NodeDescription } from "../../shared/domain/objects.ts";
import type { CallContext, GrpcServer } from "../../shared/node/grpc/server.ts";
import {
  DEFAULT_CERT_LIFE_MS,
  type IssueRequest,
  issueCertificate,
} from "../../shared/node/pki.ts";
import { Allowances } from "../../shared/util/allowance.ts";
import { refuse } from "../../shared/util/document.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { newId } from "../../shared/util/ids.ts";
import { parseHostname, plainLine } from "../../shared/util/plain-text.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type { Consensus } from "../raft/consensus.ts";
import { checkNodeLevel } from "../store/cluster-level.ts";
import type { DutyOptions } from "../store/duty.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { ReadTx, Store, WriteTx } from "../store/types.ts";
import { settleAddresses } from "./address-claim.ts";
import type { AuthorizationFacts } from "./authorization.ts";
import { clusterLinksIn } from "./cluster-links.ts";
import {
  certificateLifeMs,
  decideIssuance,
  INVALID_TOKEN,
  type Issuance,
  isRemoved,
  roleOfToken,
} from "./issuance.ts";
import { type NodeAddresses, nodeAddresses } from "./node-address.ts";
import { issueTime, nodeToReadmit, refuseOwnManager } from "./readmission.ts";
import { signingRoot, trustedRoots } from "./root-rotation.ts";
import { forgetFormerManager } from "./succession.ts";
import { rotationBasis } from "./wanted-root.ts";

export interface NodeCaOptions extends DutyOptions {
  readonly consensus: Pick<Consensus, "status" | "leadership">;
  /** Must be unpredictable, since ids are drawn from it. */
  readonly rng: Rng;
}

interface Issuer extends NodeCaOptions {
  readonly renewals: Allowances<NodeId>;
}

/** The node's first session names its network host, and settles its address again. */
const JOINING = { node: undefined, networkHost: undefined };
const MAX_CSR_BYTES = 8_192;
const MAX_REASON_LENGTH = 200;
const RENEWALS_AT_ONCE = 20;
const RENEWALS_PER_SECOND = 0.1;

export function registerNodeCa(server: GrpcServer, options: NodeCaOptions): void {
  // The root whose digest is in the join tokens: the old one during a rotation. It also validates
  // the next root's certificates, which come with a chain.
  server.unary(nodeCaService.getRootCa, () => ({
    certPem: Buffer.from(knownCluster(options.store).rootCa.certPem),
  }));
  server.unary(nodeCaService.getUnlockKey, () => {
    const cluster = knownCluster(options.store);
    return { unlockKey: cluster.unlockKey, version: cluster.unlockKeyVersion };
  });
  server.unary(nodeCaService.getDataPath, ({ token }) => dataPathOf(options.store, token ?? ""));
  const renewals = new Allowances<NodeId>(RENEWALS_AT_ONCE, RENEWALS_PER_SECOND);
  server.unary(nodeCaService.issueNodeCertificate, (request, context) =>
    issue({ ...options, renewals }, request, context),
  );
  server.unary(nodeCaService.readmitNode, (request, context) =>
    readmit({ ...options, renewals }, request, context),
  );
}

export function authorizationFacts(
  store: Pick<Store, "view">,
  consensus: Pick<Consensus, "status" | "leadership">,
): AuthorizationFacts {
  return {
    clusterId: () => store.view(theCluster)?.id,
    isRemoved: (nodeId) => isRemoved(store.view(theCluster), nodeId),
    wantedRole: (nodeId) => store.view((tx) => tx.get("node", nodeId)?.spec.Role),
    leader: () =>
      consensus.leadership() === undefined ? { addr: consensus.status().leader?.addr } : "this",
  };
}

async function issue(
  options: Issuer,
  request: skep.v1.IssueNodeCertificateRequest.$Properties,
  context: CallContext,
): Promise<skep.v1.IssueNodeCertificateResponse.$Properties> {
  requireLead(options.consensus);
  const asked = {
    caller: context.caller,
    token: request.token ?? "",
    availability: request.availability ?? "",
    freshId: newId<NodeId>(options.rng),
    hasSteppedDown: context.certified.kind === "node" && context.certified.role === "worker",
  };
  const claim = nodeAddresses(request.addr ?? "", context.peer);
  const decide = (tx: ReadTx, addresses: NodeAddresses = claim): Issuance =>
    decideIssuance({ ...asked, addresses }, tx, DEFAULT_CERT_LIFE_MS);
  const decided = options.store.view((tx) => decide(tx));
  // Before any signing, so that callers without a token can't keep this manager busy.
  if (decided.kind === "refused") throw decided.error;
  if (decided.kind === "renewal") checkPace(options, decided.nodeId);
  const skepVersion = parseVersion(context.skepVersion);
  if (decided.kind === "new")
    options.store.view((tx) => checkNodeLevel(tx, "this node", skepVersion));
  const csrPem = parseCsr(request.csrPem);
  const hostname = parseHostname(request.hostname ?? "");
  const { kind, nodeId, role, clusterId, lifeMs } = decided;
  const { certPem, rootPem } = await signAndWrite(options, {
    ...{ csrPem, nodeId, role, clusterId, lifeMs },
    context,
    write: (tx, pem) => {
      const again = decide(tx, settleAddresses(tx, JOINING, claim, options.clock.now()).addresses);
      // The token was rotated, or the node removed, during the signing.
      if (again.kind === "refused") throw again.error;
      if (again.kind === "new") checkLinks(tx, request, claim);
      write(tx, again, pem, { hostname, skepVersion });
      if (asked.hasSteppedDown) forgetFormerManager(tx, nodeId);
    },
  });
  options.logger.info({ nodeId, role, kind, peer: context.peer }, "issued a certificate");
  return {
    nodeId,
    certPem: Buffer.from(certPem),
    rootCaPem: Buffer.from(rootPem),
    role,
    clusterId,
  };
}

/** Runs in the write that adds the node, so that it sees the nodes that join at the same time. */
function checkLinks(
  tx: ReadTx,
  request: skep.v1.IssueNodeCertificateRequest.$Properties,
  status: NodeAddresses,
): void {
  const why = plainLine(request.whyNoWireguard ?? "", MAX_REASON_LENGTH);
  const ability: OverlayAbility = why === "" ? { kind: "encrypted" } : { kind: "plain", why };
  const overlays: OverlayAbility = request.lacksOverlays ? { kind: "none" } : ability;
  const isBesideSwarm = request.isBesideSwarm === true;
  const newcomer = { address: dataAddressOf({ status }), overlays, isBesideSwarm };
  if (mayJoinAnyWith(newcomer, clusterLinksIn(tx, tx.by("node", "role", "manager")))) return;
  const refusal = whyJoinIsRefused(newcomer, clusterLinksIn(tx));
  if (refusal === undefined) return;
  throw new ClusterError("FAILED_PRECONDITION", `this node may not join: ${refusal}`);
}

async function readmit(
  options: Issuer,
  request: skep.v1.ReadmitNodeRequest.$Properties,
  context: CallContext,
): Promise<skep.v1.IssueNodeCertificateResponse.$Properties> {
  const { store, consensus, logger } = options;
  requireLead(consensus);
  const cluster = knownCluster(store);
  const csrPem = parseCsr(request.csrPem);
  const oldPem = Buffer.from(request.certPem ?? []).toString();
  const asked = { token: request.token ?? "", certPem: oldPem, csrPem };
  const node = store.view((tx) => nodeToReadmit(tx, asked));
  refuseOwnManager(consensus.status().members, node.id);
  checkPace(options, node.id);
  const who = { nodeId: node.id, role: certifiedRole(node), clusterId: cluster.id };
  const { certPem, rootPem } = await signAndWrite(options, {
    ...who,
    csrPem,
    lifeMs: certificateLifeMs(cluster, DEFAULT_CERT_LIFE_MS),
    context,
    write: (tx, certificatePem) => {
      // The token may have been rotated, or the node removed, during the signing.
      tx.update("node", { ...nodeToReadmit(tx, asked), certificatePem });
      forgetFormerManager(tx, node.id);
    },
  });
  logger.info({ ...who, peer: context.peer }, "a node has returned with a join token");
  return { ...who, certPem: Buffer.from(certPem), rootCaPem: Buffer.from(rootPem) };
}

interface Signing extends Omit<IssueRequest, "root" | "now"> {
  readonly context: Pick<CallContext, "signal">;
  readonly write: (tx: WriteTx, certPem: string) => void;
}

/**
 * Signs again if the root changed before the write. INVARIANT: a rotation knows every node that has
 * a certificate of the previous root.
 */
async function signAndWrite(
  { store, clock }: Issuer,
  { context: { signal }, write: writeIt, ...who }: Signing,
): Promise<{ readonly certPem: string; readonly rootPem: string }> {
  for (;;) {
    const ca = knownCluster(store).rootCa;
    const now = clock.now();
    const begins = store.view((tx) => issueTime(tx, who.nodeId, now));
    const lifeMs = who.lifeMs + begins - now;
    const certPem = await issueCertificate({
      ...who,
      root: signingRoot(ca),
      now,
      lifeMs,
      issuedMs: begins,
    });
    let current = false;
    await store.update((tx) => {
      const { rootCa } = theCluster(tx) ?? { rootCa: ca };
      current = rotationBasis(rootCa) === rotationBasis(ca);
      if (current) writeIt(tx, certPem);
    }, signal);
    if (current) return { certPem, rootPem: trustedRoots(ca) };
  }
}

function write(
  tx: WriteTx,
  issuance: Exclude<Issuance, { kind: "refused" }>,
  certificatePem: string,
  told: Pick<NodeDescription, "hostname" | "skepVersion">,
): void {
  if (issuance.kind === "new") {
    const node = { ...issuance.node, certificatePem, specSince: tx.index };
    // `docker node ls` shows the name, and the level counts, until the agent describes itself.
    const description = told.hostname === "" ? undefined : decodeNodeDescription(told);
    tx.create("node", description === undefined ? node : { ...node, description });
    return;
  }
  const node = tx.get("node", issuance.nodeId);
  if (node !== undefined) tx.update("node", { ...node, certificatePem });
}

function requireLead(consensus: Pick<Consensus, "status" | "leadership">): void {
  if (consensus.leadership() !== undefined) return;
  const { leader, raftId } = consensus.status();
  if (leader === undefined || leader.raftId === raftId) {
    throw noLeader(SWARM_TEXTS.noLeader);
  }
  throw noLeader(`this manager does not lead, ${leader.addr} does`, leader.addr);
}

function knownCluster(store: Store): Cluster {
  const cluster = store.view(theCluster);
  if (cluster !== undefined) return cluster;
  throw new ClusterError("UNAVAILABLE", "this manager does not know its cluster yet");
}

function dataPathOf(store: Store, token: string): skep.v1.GetDataPathResponse.$Properties {
  const cluster = knownCluster(store);
  if (roleOfToken(token, cluster) === undefined) {
    throw new ClusterError("INVALID_ARGUMENT", INVALID_TOKEN);
  }
  const { port, pools, ingress } = store.view((tx) => dataPathIn(cluster, tx.all("network")));
  return { port, addressPools: [...pools], ingressSubnets: [...ingress] };
}

/** Each renewal costs a signature and a log entry. */
function checkPace({ renewals, clock }: Issuer, nodeId: NodeId): void {
  if (renewals.spend(nodeId, 1, clock.now()) === 0) return;
  // A refusal is free. Otherwise a node whose clock was wrong would never pay off its attempts.
  renewals.spend(nodeId, -1, clock.now());
  throw new ClusterError("RESOURCE_EXHAUSTED", `node ${nodeId} renews its certificate too often`);
}

function parseCsr(pem: Uint8Array | null | undefined): string {
  const { length } = pem ?? [];
  if (length > MAX_CSR_BYTES)
    refuse("csr_pem", `${length} bytes: expected at most ${MAX_CSR_BYTES}`);
  return Buffer.from(pem ?? []).toString();
}
