/** Tells a deploy or a rollback which services don't work with the spec that the stack gave them. */

import { allProblemsOf } from "../../../shared/domain/verdict/problem.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import { PROBLEM_SOURCE } from "../../api/problem-source.ts";
import { historyOf } from "../../orchestrator/history.ts";
import { hasRecovered } from "../../orchestrator/up-to-date.ts";
import type { StackWrite } from "./outcome.ts";
import { type IsFailing, runsAsIn } from "./versions.ts";

export function failingIn({ tx, views, now }: StackWrite): IsFailing {
  const problems = allProblemsOf(views.read(PROBLEM_SOURCE)?.list());
  const afterDeploy = problems.filter(({ evidence }) => evidence.deploy?.stackVersion);
  const named = new Set(afterDeploy.flatMap(({ services }) => services.map(({ id }) => id)));
  return (service, running) => {
    if (service.updateStatus?.state === "paused" && !hasRecovered(tx, service, now)) return true;
    const tasks = tx.by("task", "service", service.id);
    const states = tasks.flatMap(({ specVersion, status }) =>
      specVersion === service.specVersion ? status.state : [],
    );
    const runs = states.includes("running");
    // A problem lasts some seconds beyond the deploy that has fixed it.
    if (named.has(service.id))
      return states.includes("failed") || !(runs || states.includes("complete"));
    if (runs || service.updateStatus?.state !== "updating") return false;
    // A restart, or new data in a file from outside, says nothing against a version that has come up.
    const finished = historyOf(service).at(-1) ?? service.specVersion;
    const spec = tx.get("specRevision", specRevisionId(service.id, finished))?.spec;
    return spec === undefined || !runsAsIn(running, spec);
  };
}
