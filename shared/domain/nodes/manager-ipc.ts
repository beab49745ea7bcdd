/**
 * Messages between skepd and its child skep-manager over Node's IPC channel. skepd handles init,
 * join, leave and promotion; the manager owns the cluster's state.
 *
 * When the channel closes without a `stop`, skepd has died. The manager then transfers its
 * leadership and exits, because two managers of one node must never share a Raft state.
 */

import type { BesideSwarm } from "../network/beside-swarm.ts";
import type { SwarmSpec } from "../spec.ts";
import type { FailingLoop } from "./failing-loop.ts";

/** A cluster that `--force-new-cluster` or a restore has made in place of a manager's own. */
export interface Successor {
  /** host:port of one of its managers. */
  readonly addr: string;
  /** When it was made. */
  readonly atMs: number;
  readonly isRestore: boolean;
}

/** Continues "the cluster was". */
export function madeBy({ isRestore }: Pick<Successor, "isRestore">): string {
  return isRestore ? "restored from a backup" : "made with --force-new-cluster";
}

/** skepd's first message. */
export interface ManagerStart {
  readonly kind: "start";
  /** DATA_ROOT/swarm: certificates/, raft/, … */
  readonly stateDir: string;
  /** Serves the Docker API's swarm routes to skepd. */
  readonly apiSocket: string;
  /** host:port for control traffic. */
  readonly listenAddr: string;
  /** host:port for other nodes. */
  readonly advertiseAddr: string;
  readonly raftPort: number;
  readonly hostname: string;
  readonly how:
    | ({ readonly kind: "init" } & NewCluster)
    /** These managers should add the node to Raft. */
    | { readonly kind: "join"; readonly remoteAddrs: readonly string[] }
    | { readonly kind: "restart"; readonly forceNewCluster: boolean }
    /** Continue a backup's cluster, alone. `beside`: the engine is in a Docker Swarm. */
    | {
        readonly kind: "restore";
        /** See shared/node/sealed-file.ts. */
        readonly file: { readonly path: string; readonly key: string };
        readonly isRecovery?: boolean | undefined;
        readonly beside?: BesideSwarm | undefined;
      };
  /** For a locked state. */
  readonly unlockKey?: string;
  /** The operator wants this manager to go on in spite of successors up to this time. */
  readonly overruledMs?: number;
  readonly redis?: string;
  /** Disk space for the cluster's past week; none by default. */
  readonly historyBytes?: number;
  /** The time between two local backups; by default there are none. */
  readonly localBackupMs?: number;
  /** The heap limit that counts for the limit on tasks, if this process has a larger one. */
  readonly usualHeapBytes?: number;
  readonly logLevel: string;
  readonly logFormat: "json" | "pretty";
}

/** What skepd does with a node's connection. A key is that of the connection's TLS. */
export type StreamUse =
  /** skepd has asked for the stream. */
  | { readonly kind: "client"; readonly key: string }
  /** The node reads the images that this manager keeps. */
  | { readonly kind: "images"; readonly key: string; readonly nodeId: string }
  /** Two nodes talk to each other. The second connection names the first. */
  | { readonly kind: "relay"; readonly partnerId?: string };

/** Comes with the socket of a node's stream. */
export interface HandedStream {
  readonly kind: "stream";
  readonly id: string;
  readonly use: StreamUse;
}

/** A handed stream is over. Either process may notice that first. */
export interface StreamClosed {
  readonly kind: "stream-closed";
  readonly id: string;
}

export type ToManager =
  | ManagerStart
  | StreamClosed
  /** Reload stateDir/certificates. */
  | { readonly kind: "certificate-renewed" }
  /** The node's certificate has expired: sign another with the root key. */
  | { readonly kind: "certify"; readonly csrPem: string }
  /** Only this key now opens the certificate's key on disk. */
  | { readonly kind: "sealed"; readonly unlockKey: string }
  /** Transfer leadership, flush, exit 0. */
  | { readonly kind: "stop" };

export type FromManager =
  | HandedStream
  | StreamClosed
  /** The control port listens and the state is readable. */
  | { readonly kind: "ready"; readonly nodeId: string; readonly clusterId: string }
  /** The process exits next. `locked`: it needs the unlock key. */
  | {
      readonly kind: "failed";
      readonly code: string;
      readonly message: string;
      readonly locked: boolean;
    }
  | {
      readonly kind: "status";
      readonly leader: boolean;
      readonly hasLeader: boolean;
      /** Another cluster with the same id runs, and both go on. */
      readonly seesSecondCluster?: boolean;
      /** Why the last try to write a local backup failed. */
      readonly backupError?: string | undefined;
      readonly failingLoops?: readonly FailingLoop[];
      readonly managers: readonly {
        readonly nodeId: string;
        readonly addr: string;
        readonly reachable: boolean;
      }[];
    }
  /**
   * The new autolock key; empty when off. skepd encrypts the certificate's key with it, answers
   * `sealed`, and keeps it in memory, so that a crash of the manager alone locks nothing. Comes
   * before `ready` in a new cluster.
   */
  | { readonly kind: "unlock-key"; readonly unlockKey: string }
  /** Answers `certify` with a certificate, or with the reason why not. */
  | {
      readonly kind: "certified";
      readonly csrPem: string;
      readonly certPem?: string;
      readonly refusal?: string;
    }
  /** The process exits next. Its state must stay on the disk. */
  | { readonly kind: "superseded"; readonly by: Successor }
  /** The node left Raft, and the process exits next. */
  | { readonly kind: "removed" };

/** What `init` says of a new cluster. */
export interface NewCluster {
  readonly spec: SwarmSpec;
  readonly availability: string;
  readonly autoLock: boolean;
  readonly defaultAddrPool: readonly string[];
  readonly subnetSize: number;
  readonly dataPathPort: number;
}
