/** Says how many of a site's requests fail and where, and finds errors that came with a deploy. */

import type { Service, Task } from "../../../../shared/domain/objects.ts";
import {
  type AnswerCounts,
  errorShareOf,
  errorShareText,
  sumOfCounts,
} from "../../../../shared/domain/specs/update-requests.ts";
import { slotName } from "../../../../shared/domain/tasks/task-name.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import {
  type Finding,
  newFinding,
  ownedBy,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import { namesOf } from "../../../checks/wording.ts";
import { ANSWER_BOOK } from "../../sites/trial/answer-book.ts";
import { historyOfStack } from "../../stacks/versions.ts";
import { deployBefore, withRollback } from "../services/updates.ts";

export interface SiteErrors {
  /** Like "about 50%". */
  readonly share: string;
  readonly tasks: readonly Task[];
  /** Like "shop_web.1 and shop_web.2". */
  readonly replicas: string;
  /** True if all can't be called well. */
  readonly areMany: boolean;
}

const MANY = { share: 0.1, errors: 5 };

/** Covers the last minute. Undefined if the edges have counted no error of a task. */
export function siteErrorsOf({ tx, views, now }: Scene, service: Service): SiteErrors | undefined {
  const byTask = [...(views.read(ANSWER_BOOK)?.tasksOf(service.id, now) ?? [])].flatMap(
    ([id, counts]) => {
      const task = tx.get("task", id);
      return task?.desiredState === "running" ? { task, counts } : [];
    },
  );
  const all = sumOfCounts(byTask.map(({ counts }) => counts));
  if (all.errors === 0) return undefined;
  // A replica with a stray error is not to blame for another's.
  const tasks = byTask
    .filter(({ counts }) => errorShareOf(counts) >= errorShareOf(all) / 2)
    .map(({ task }) => task);
  return {
    share: roughShareOf(all),
    tasks,
    replicas: namesOf(tasks.map(slotName).sort()),
    areMany: errorShareOf(all) > MANY.share && all.errors >= MANY.errors,
  };
}

/** True if all errors of the last minute are those of tasks that have been stopped since. */
export function haveErrorsLeft(scene: Scene, service: Service): boolean {
  const byTask = scene.views.read(ANSWER_BOOK)?.tasksOf(service.id, scene.now);
  const hadErrors = byTask?.values().some(({ errors }) => errors > 0) === true;
  return hadErrors && siteErrorsOf(scene, service) === undefined;
}

/** Managers copy and save each change of a text, so it must not follow each request. */
function roughShareOf(counts: AnswerCounts): string {
  const percent = 100 * errorShareOf(counts);
  if (percent < 1) return errorShareText(counts);
  const step = percent < 10 ? 1 : 5;
  return `about ${step * Math.round(percent / step)}%`;
}

/** Finds the sites whose update has completed, and has brought errors that still last. */
export function risenErrorFindings(scene: Scene): readonly Finding[] {
  const { tx, views, now } = scene;
  const stacks = { tx, historyOf: (stack: string) => historyOfStack(tx, stack) };
  return (views.read(ANSWER_BOOK)?.risenAt(now) ?? []).map(({ service, counts }) => {
    const subject = serviceSubject(service);
    const startedMs = service.updateStatus?.completedMs ?? now;
    const deploy = deployBefore(stacks, service, service.specVersion, startedMs);
    const logs = {
      text: `See in the log of ${subject.name} why it fails.`,
      command: sh`skep service logs --tail 100 ${subject.name}`,
    };
    return newFinding({
      key: `risen-errors ${service.id}`,
      kind: "failing-site",
      severity: "warning",
      title: `${subject.name} fails more requests since its update`,
      cause: `It answers ${roughShareOf(counts.new)} of its requests with a status of 500 or above. The version before failed ${roughShareOf(counts.old)}.`,
      startedMs,
      evidence: { ...(deploy && { deploy }) },
      next: withRollback(stacks, service, logs),
      services: [subject],
      ...ownedBy([service.owner]),
    });
  });
}
