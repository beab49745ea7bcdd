/** Builds what agents know of the cluster. */
import { isDeepStrictEqual } from "node:util";
import type { skep } from "../../proto/messages.ts";
import { certifiedRole } from "../../shared/domain/nodes/certified-role.ts";
import type { Cluster, Node } from "../../shared/domain/objects.ts";
import { trustedRoots } from "../ca/root-rotation.ts";
import type { Consensus, RaftMember } from "../raft/consensus.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { Store } from "../store/types.ts";

type Peer = skep.v1.ManagerPeer.$Properties;

/** Without learners, which are still catching up. */
export function managerPeers(members: readonly RaftMember[]): Peer[] {
  return members
    .filter((member) => !member.learner)
    .map(({ nodeId, addr, leader }) => ({ nodeId, addr, leader }))
    .sort((a, b) => (a.nodeId < b.nodeId ? -1 : 1));
}

/** The part that all agents share. */
interface CommonView {
  readonly managers: Peer[];
  readonly rootCaPem: Uint8Array;
  readonly heartbeatPeriodMs: number;
  readonly clusterId: string;
  readonly logDriverJson: Uint8Array;
  readonly logLimitJson: Uint8Array;
  readonly discardsAnonymousVolumes: boolean;
}

export interface AgentView extends CommonView {
  readonly desiredRole: string;
  readonly nodeSpecJson: Uint8Array;
  readonly renewCertificate: boolean;
}

export interface ViewOptions {
  readonly store: Pick<Store, "view">;
  readonly consensus: Pick<Consensus, "status">;
  readonly renewCertificate?: (node: Node, cluster: Cluster) => boolean;
}

export class ClusterViews {
  readonly #options: ViewOptions;
  readonly #periodMs: () => number;
  #common: CommonView | undefined;

  constructor(options: ViewOptions, periodMs: () => number) {
    this.#options = options;
    this.#periodMs = periodMs;
  }

  /** @returns whether the dispatcher must send the view again */
  refresh(): boolean {
    const before = this.#common;
    const after = this.#read();
    if (isDeepStrictEqual(before, after)) return false;
    this.#common = after;
    return true;
  }

  of(node: Node): AgentView {
    const { store, renewCertificate } = this.#options;
    const cluster = renewCertificate && store.view(theCluster);
    this.#common ??= this.#read();
    return {
      ...this.#common,
      desiredRole: certifiedRole(node),
      nodeSpecJson: Buffer.from(JSON.stringify(node.spec)),
      renewCertificate: cluster !== undefined && renewCertificate?.(node, cluster) === true,
    };
  }

  #read(): CommonView {
    const { store, consensus } = this.#options;
    const cluster = store.view(theCluster);
    const { LogDriver: logDriver, LogLimit: logLimit } = cluster?.spec.TaskDefaults ?? {};
    return {
      managers: managerPeers(consensus.status().members),
      rootCaPem: Buffer.from(cluster === undefined ? "" : trustedRoots(cluster.rootCa)),
      heartbeatPeriodMs: this.#periodMs(),
      clusterId: cluster?.id ?? "",
      logDriverJson: Buffer.from(logDriver?.Name ? JSON.stringify(logDriver) : ""),
      logLimitJson: Buffer.from(logLimit ? JSON.stringify(logLimit) : ""),
      discardsAnonymousVolumes: cluster !== undefined && cluster.waitsForVolumes !== true,
    };
  }
}

/** Fast for unchanged objects, because thousands of sessions call it at once. */
export function sameView(a: AgentView, b: AgentView): boolean {
  return (
    // `refresh` keeps the common part until it changes.
    a.managers === b.managers &&
    a.desiredRole === b.desiredRole &&
    a.renewCertificate === b.renewCertificate &&
    Buffer.compare(a.nodeSpecJson, b.nodeSpecJson) === 0
  );
}

export function redirectTo(
  consensus: Pick<Consensus, "status">,
  reason: string,
): skep.v1.Redirect.$Properties {
  const managers = managerPeers(consensus.status().members);
  const leader = managers.find((peer) => peer.leader);
  return leader === undefined ? { managers, reason } : { leader, managers, reason };
}

/** The node that this manager runs on. */
export function ownNode({ store, consensus }: ViewOptions): Node | undefined {
  const { members, raftId } = consensus.status();
  const own = members.find((member) => member.raftId === raftId);
  return own && store.view((tx) => tx.get("node", own.nodeId));
}
