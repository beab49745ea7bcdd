/** Attacks a real cluster with a stolen node certificate or none. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Identity } from "../../manager/raft/log/stored-state.ts";
import { dialPeer } from "../../manager/raft/peers/adapters/peer-dialer.ts";
import type { PeerStream } from "../../manager/raft/peers/adapters/peer-stream.ts";
import { SERVER_NAMES, type ServerName } from "../../shared/domain/api/caller.ts";
import { RAFT_PORT } from "../../shared/domain/nodes/default-ports.ts";
import { PROTOCOL_VERSION } from "../../shared/domain/version.ts";
import { readCertificates } from "../../shared/node/certificate-files.ts";
import { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import { anonymousCredentials, TlsIdentity } from "../../shared/node/tls.ts";
import type { TestNode } from "../lib/cluster.ts";

/** Root on the node can read them. */
export async function stolenIdentity(node: TestNode): Promise<TlsIdentity> {
  const stored = await readCertificates(join(node.plan.dataRoot, "swarm"), new Uint8Array());
  if (stored.kind !== "present") throw new Error(`${node.name}: certificate is ${stored.kind}`);
  return new TlsIdentity(stored.certificates.rootPem, stored.certificates.pair);
}

/** @param as the certificate to use */
export function dialAs(
  as: TlsIdentity,
  address: string,
  serverName: ServerName = SERVER_NAMES.manager,
): GrpcChannel {
  return new GrpcChannel({ address, credentials: as.channelCredentials(), serverName });
}

export function dialAsStranger(rootPem: string, address: string): GrpcChannel {
  const credentials = anonymousCredentials(rootPem);
  return new GrpcChannel({ address, credentials, serverName: SERVER_NAMES.manager });
}

/** Root on the node can read it. */
export function raftIdentity(node: TestNode): Identity {
  const file = join(node.plan.dataRoot, "swarm", "raft", "identity.json");
  const stored = JSON.parse(readFileSync(file, "utf8")) as Identity;
  // A note for older releases follows the cluster's id.
  return { ...stored, clusterId: stored.clusterId.replace(/ .*/, "") };
}

/** Poses as the member `raftId`. */
export function dialRaft(as: TlsIdentity, to: TestNode, raftId: number): PeerStream {
  const there = raftIdentity(to);
  const { self } = as;
  const nodeId = self.kind === "node" ? self.nodeId : "nobody";
  const from = { raftId, nodeId, addr: "127.0.0.1:1", raftPort: 1 };
  const protocolVersion = PROTOCOL_VERSION;
  const { clusterId, raftId: toRaftId } = there;
  return dialPeer({
    address: `${to.plan.address}:${RAFT_PORT}`,
    nodeId: there.nodeId,
    identity: as,
    hello: [{ hello: { protocolVersion, clusterId, from, toRaftId } }],
    keepaliveMs: 60_000,
  });
}
