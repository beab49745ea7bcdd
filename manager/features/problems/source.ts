/** What a manager keeps of the problems, and how it gets them from the leader. */

import type { ProblemList } from "../../../shared/domain/verdict/problem.ts";
import type { NodeDisk } from "../../../shared/features/problems/disks-topic.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ProblemSource } from "../../api/problem-source.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import type { CommitWatch } from "./evidence/commit-watch.ts";
import type { Ledger } from "./ledger.ts";

/** The leader's answer to a follower. */
export interface LedgerCopy {
  readonly version: string;
  readonly isSettled: boolean;
  /** Absent if the follower has this version. */
  readonly ledger?: Ledger;
}

/** The list as this manager shows it, and the leader's ledger behind it. */
export interface KeptProblems {
  readonly list: ProblemList;
  readonly ledger: Ledger;
}

/** The rest of the loop, for this folder's feature. */
export interface ProblemKeeper extends ProblemSource {
  /** The nodes' last reports to this manager as a leader. */
  readonly disks: Map<NodeId, readonly NodeDisk[]>;
  readonly commits: CommitWatch;
  noteDisks(nodeId: NodeId, disks: readonly NodeDisk[]): void;
  copy(known: string): LedgerCopy;
}

/** Unlike a duty's view, a follower has this one too. */
export const PROBLEMS_VIEW: DutyView<ProblemKeeper> = { name: "problems" };
