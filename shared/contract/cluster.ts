/** The routes of the cluster as a whole. */
import type { SwarmSpec } from "../domain/spec.ts";
import type { EvidenceList } from "../domain/verdict/evidence.ts";
import type { ProblemList } from "../domain/verdict/problem.ts";
import type { DiskList } from "../features/problems/disks-topic.ts";

export interface TaskLimitReport {
  /** Null if no limit is set and no manager's memory is known. */
  readonly MaxTasks: number | null;
  /** Whether an operator has set the limit, or it follows from the managers' memory. */
  readonly Source: "set" | "memory";
  /** How many tasks the services ask for. */
  readonly Tasks: number;
  /** What the smallest manager can hold. Absent if no manager's memory is known. */
  readonly Capacity?: {
    readonly Tasks: number;
    /** The manager's hostname. */
    readonly Manager: string;
    /** Which of the manager's limits allows fewer tasks. */
    readonly Bound: "heap" | "memory";
    /** The size of that limit. */
    readonly Bytes: number;
  };
  readonly Warnings: readonly string[];
}

/** Docker's `ClusterInfo`. */
export interface ClusterInfo {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly CreatedAt: string;
  readonly UpdatedAt: string;
  readonly Spec: SwarmSpec;
  readonly TLSInfo: {
    readonly TrustRoot: string;
    readonly CertIssuerSubject: string;
    readonly CertIssuerPublicKey: string;
  };
  readonly RootRotationInProgress: boolean;
  readonly DefaultAddrPool: readonly string[];
  readonly SubnetSize: number;
  readonly DataPathPort: number;
}

/** What a manager adds to `Swarm` in the answer of `GET /info`. */
export interface SwarmSummary {
  readonly Nodes: number;
  readonly Managers: number;
  readonly Cluster: ClusterInfo;
  /** The level of features that the cluster may use. */
  readonly FeatureLevel: number;
  /** Says when the level rises, or what holds it. Absent if this manager knows no higher level. */
  readonly FeatureLevelRise?: string;
  readonly Warnings: readonly string[] | null;
}

/** An entry of Prometheus' HTTP discovery. */
export interface TargetGroup {
  /** Each is a host and a port. */
  readonly targets: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

export interface EncryptedNetworks {
  /** The names of the networks that were not encrypted before the request. */
  readonly Networks: readonly string[];
}

export interface ClusterRoutes {
  "POST /skep/v1/network/encrypt": { answer: EncryptedNetworks };
  "GET /skep/v1/task-limit": { answer: TaskLimitReport };
  "POST /skep/v1/task-limit": {
    body: {
      /** 0 means `auto`. */
      MaxTasks: number;
    };
    answer: TaskLimitReport;
  };
  "GET /skep/v1/problems": {
    query: {
      /** With 1, the answer also lists the nodes that the cluster can't lose. */
      indispensable?: "1";
    };
    answer: ProblemList;
  };
  "GET /skep/v1/evidence": { answer: EvidenceList };
  "GET /skep/v1/nodes/:id/evidence": { answer: EvidenceList };
  "GET /skep/v1/disks": { answer: DiskList };
  "GET /skep/v1/swarm-info": { answer: SwarmSummary };
  "GET /skep/v1/prometheus/targets": { answer: readonly TargetGroup[] };
}
