/** What POST /skep/v1/stacks/NAME/volumes takes and answers, for `skep down`. */
import type { GitRepository } from "./stack.ts";

export interface StackVolumesRequest {
  /** True in the first request, which has the nodes list their volumes again. */
  readonly Refresh?: boolean;
  /** The full names of a Compose file's own volumes, and of its external ones. */
  readonly Declared?: readonly string[];
  readonly External?: readonly string[];
}

/** A volume or a folder on one node. */
export interface StackVolume {
  readonly Name: string;
  /** Both are empty for a volume whose data are stored on no node. */
  readonly NodeID: string;
  readonly Node: string;
  /** Why `skep down --volumes` does not delete it. */
  readonly Kept?: string;
  /** The other stacks' services that `Kept` names. Empty for a caller who does not see them. */
  readonly MountedBy?: readonly string[];
  /** It would be deleted if its node could be asked. */
  readonly IsOutOfReach?: boolean;
  /** The git repository that has deployed it first. Absent for a volume that is kept anyway. */
  readonly Repository?: GitRepository;
}

export interface StackVolumes {
  /** False while some node still lists its volumes. */
  readonly IsDone: boolean;
  readonly Volumes: readonly StackVolume[];
  /** The nodes that can't be asked, and that may have more of the stack's volumes. */
  readonly Unlisted: readonly string[];
  /** As in `StackResult`. */
  readonly Repository?: GitRepository;
}
