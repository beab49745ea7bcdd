/** What a manager knows of a second cluster with its cluster's id, for the list of problems. */
import type { Successor } from "../../../shared/domain/nodes/manager-ipc.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { DutyView } from "../../topics/duty-views.ts";

export interface SecondCluster {
  /** A newer cluster that runs, although this one goes on. */
  readonly successor: Successor | undefined;
  /** The former managers that have just answered as managers of the old cluster. */
  readonly stillManaging: ReadonlySet<NodeId>;
}

/** Unlike a duty's view, a follower has this one too. */
export const SECOND_CLUSTER: DutyView<SecondCluster> = { name: "second cluster" };
