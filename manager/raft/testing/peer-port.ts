/** Test certificates, and a Raft port that accepts all of them. */
import type { NodeRole } from "../../../shared/domain/objects.ts";
import { TlsListener } from "../../../shared/node/listener/tls-listener.ts";
import { createRoot, createSigningRequest, issueCertificate } from "../../../shared/node/pki.ts";
import { type KeyPair, TlsIdentity } from "../../../shared/node/tls.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { ClusterId, NodeId } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { RAFT_ALPN } from "../peers/adapters/peer-dialer.ts";
import { PeerStream } from "../peers/adapters/peer-stream.ts";

const HOUR_MS = 3_600_000;
const MAX_FRAME_BYTES = 16 << 20;

export class TestAuthority {
  readonly #root: KeyPair;

  private constructor(root: KeyPair) {
    this.#root = root;
  }

  static async create(): Promise<TestAuthority> {
    return new TestAuthority(await createRoot(Date.now()));
  }

  async certify(nodeId: string, role: NodeRole = "manager", cluster = "c"): Promise<KeyPair> {
    const { csrPem, keyPem } = await createSigningRequest();
    const who = { nodeId: nodeId as NodeId, role, clusterId: cluster as ClusterId };
    const life = { now: Date.now(), lifeMs: HOUR_MS };
    const certPem = await issueCertificate({ root: this.#root, csrPem, ...who, ...life });
    return { certPem, keyPem };
  }

  async identify(nodeId: string, role?: NodeRole, cluster?: string): Promise<TlsIdentity> {
    return new TlsIdentity(this.#root.certPem, await this.certify(nodeId, role, cluster));
  }
}

export interface PeerPortOptions {
  readonly identity: TlsIdentity;
  readonly onStream: (stream: PeerStream) => void;
  readonly onRefused?: () => void;
  readonly port?: number;
}

export function openPeerPort({
  identity,
  onStream,
  onRefused = () => {},
  port = 0,
}: PeerPortOptions): Promise<TlsListener> {
  return TlsListener.open({
    ...{ host: "127.0.0.1", port, identity, alpn: [RAFT_ALPN], allowHalfOpen: true },
    admit: ({ kind }) =>
      kind === "node" ? undefined : new ClusterError("PERMISSION_DENIED", "no certificate"),
    onRefused: ({ socket }) => {
      socket.destroy();
      onRefused();
    },
    onConnection: ({ socket }) => onStream(new PeerStream(socket, "peer", MAX_FRAME_BYTES)),
    logger: silentLogger,
  });
}
