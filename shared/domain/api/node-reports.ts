/** The answers of Skep's routes about the nodes: their usage, their images and their networks. */

/** A row of `GET /skep/v1/top`. */
export interface TopEntry {
  readonly Name: string;
  readonly Service?: string;
  readonly Node?: string;
  readonly Tasks: number;
  /** Cores in use. */
  readonly Cpu: number;
  /** Only of a node: its cores. Its CPU and memory are those of the whole machine. */
  readonly Cpus?: number;
  readonly MemoryBytes: number;
  readonly MemoryLimitBytes: number;
  readonly NetworkRxBytes: number;
  readonly NetworkTxBytes: number;
  readonly IoReadBytes: number;
  readonly IoWriteBytes: number;
  readonly Pids: number;
}

/** An image that the managers keep. */
export interface ListedImage {
  readonly Name: string;
  readonly Digest: string;
  readonly Size: number;
  readonly BuiltOn: string;
  readonly KeptAt: string;
  /** By a service, or by a version that it can go back to. */
  readonly InUse: boolean;
}

/** A line of the answer to a prune of images. */
export interface PrunedNode {
  readonly Node: string;
  readonly FreedBytes?: number;
  readonly Error?: string;
}

/** One result of `skep network doctor`. */
export interface Finding {
  readonly level: "ok" | "warning" | "problem";
  /** Such as "kernel" or "peer host-2". */
  readonly subject: string;
  readonly message: string;
}
