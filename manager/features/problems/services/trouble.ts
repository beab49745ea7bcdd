/** What is wrong with one service, before services with one cause become one finding. */

import type { Service } from "../../../../shared/domain/objects.ts";
import type { Evidence, NextStep, ProblemKind } from "../../../../shared/domain/verdict/problem.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import type { NodeId, TaskId } from "../../../../shared/util/ids.ts";
import type { Scene } from "../../../checks/finding.ts";
import type { StackHistory } from "../../stacks/versions.ts";
import type { Standing, Verdicts } from "../verdicts/verdicts.ts";
import type { ServiceTasks, TaskTally } from "./service-tasks.ts";

export interface Trouble {
  readonly kind: ProblemKind;
  /** Services with the same key have one problem. Absent if no other service can share the cause. */
  readonly sharedKey?: string;
  /** Services share the cause only if their tasks have also printed the same. */
  readonly needsSameOutput?: boolean;
  /** These follow the name of one service, and the names of several. */
  readonly says: readonly [one: string, several?: string];
  readonly cause: string;
  readonly sinceMs: Instant;
  /** See `Problem`. */
  readonly needsAction?: true;
  /** It is a warning, also if no replica runs. */
  readonly isMild?: boolean;
  readonly next: NextStep;
  readonly evidence?: Evidence;
  /** The task whose log and health check are evidence. */
  readonly witness?: TaskId;
  /** The published port that another program has. */
  readonly port?: string;
  readonly nodeId?: NodeId;
  /** The version of the spec that has the trouble, if that is not the newest. */
  readonly specVersion?: number;
}

/** What a task has printed. */
export interface TaskOutput extends Pick<Evidence, "logLines" | "healthOutput"> {
  /** True if there is no output, and the task's log could not be read. */
  readonly isUnread?: boolean;
}

export interface EvidenceScene extends Scene {
  readonly outputs: ReadonlyMap<TaskId, TaskOutput>;
  /** Returns the key of the open problem of the service's own. */
  keyOf(serviceId: string): string | undefined;
  /** Reads the history once in a pass. */
  historyOf(stack: string): StackHistory;
}

export interface ServiceScene extends EvidenceScene, Standing {
  readonly service: Service;
  readonly name: string;
  readonly tasks: ServiceTasks;
  readonly tally: TaskTally;
  readonly verdicts: Verdicts;
}
