/** What the managers say of a node's loss before it happens. These are notices, and no problems. */

export const INDISPENSABLE_PATH = "/skep/v1/indispensable-nodes";

/** The hostnames of the nodes that the cluster can't lose, and a line that says why. */
export interface Indispensable {
  readonly nodes: readonly string[];
  readonly text: string;
  /** Absent if there are none. */
  readonly soleImages?: readonly SoleImage[];
  /** The nodes whose tasks would not all fit into the others' memory. Absent if there are none. */
  readonly shortages?: readonly { readonly nodeId: string; readonly missingBytes: number }[];
}

/** Without the node, the service of this name could start only while its registry answers. */
export interface SoleImage {
  readonly nodeId: string;
  readonly name: string;
  /** Why there is no second copy. */
  readonly why: string;
}

/** `GET /skep/v1/nodes/NODE/loss`. A limited login gets the costs to its own stacks. */
export interface LossReport {
  readonly nodeId: string;
  readonly headline: string;
  readonly isIndispensable: boolean;
  /** The memory of the node's tasks that would not fit on the others. Absent if all would. */
  readonly missingBytes?: number;
  readonly costs: readonly Cost[];
}

export const COST_KINDS = [
  "managers",
  "sites",
  "down",
  "degraded",
  "memory",
  "replaced",
  "images",
  "jobs",
  "volumes",
] as const;

export interface Cost {
  readonly kind: (typeof COST_KINDS)[number];
  readonly text: string;
  /** The service, the volume or the address. */
  readonly name?: string;
  /** How many managers, edges or replicas would be left. */
  readonly left?: number;
  /** When the volume's last good backup was taken. */
  readonly backupMs?: number;
}
