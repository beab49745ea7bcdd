/** Finds a service whose tasks run, but pass their traffic check otherwise than it asks. */

import { passesCheck } from "../../../../shared/domain/labels/check-labels.ts";
import { isWanted } from "../../../../shared/domain/task-state.ts";
import { describeGap, isHeldByCheck } from "../../../../shared/domain/verdict/replicas.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import { sentence } from "../../../checks/wording.ts";
import { nodesIn } from "../verdicts/verdicts.ts";
import { readLogs } from "./failure-cause.ts";
import type { ServiceScene, Trouble } from "./trouble.ts";

/** Enough for an election after the loss of a machine. */
const GRACE_MS = 30_000;
const KIND = "failing-check";

export function checkTrouble(scene: ServiceScene): Trouble | undefined {
  const { tx, now, service, facts, replicas } = scene;
  if (facts.serve === undefined) return undefined;
  const failing = [...replicas.gaps, ...replicas.incoming].filter(isHeldByCheck);
  // Each slot has its own time, so that the steps of an update don't add up.
  const [gap] = failing.filter(({ slot }) => scene.hasLasted(KIND, service.id, GRACE_MS, slot));
  if (gap === undefined) return facts.serve === "one" ? severalTrouble(scene) : undefined;
  const id = gap.task.id as TaskId;
  return {
    kind: KIND,
    says: [replicas.ready === 0 ? "has no task that passes its check" : "fails its check"],
    cause: sentence(describeGap(gap, nodesIn(tx))),
    sinceMs: now - GRACE_MS,
    next: readLogs(scene, "Read its log."),
    evidence: { task: id },
    witness: id,
    specVersion: gap.task.version,
  };
}

function severalTrouble(scene: ServiceScene): Trouble | undefined {
  const { tx, now, service, name, tally } = scene;
  const { length } = tx
    .by("task", "service", service.id)
    .filter((task) => isWanted(task) && passesCheck(task) && tally.runs(task));
  if (length < 2 || !scene.hasLasted(KIND, service.id, GRACE_MS, "several")) return undefined;
  return {
    kind: KIND,
    says: ["has several tasks that serve"],
    cause: `${length} tasks pass its check and get connections, but only one should.`,
    sinceMs: now - GRACE_MS,
    next: { text: "See which tasks serve.", command: sh`skep service ps ${name}` },
  };
}
