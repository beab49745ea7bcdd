/** Tells a deploy or a rollback which services don't work with the spec that the stack gave them. */

import type { Service } from "../../../shared/domain/objects.ts";
import { PROBLEM_SOURCE } from "../../api/problem-source.ts";
import { isOnlyRestarted } from "../../orchestrator/history.ts";
import type { StackWrite } from "./outcome.ts";

export function failingIn({ tx, views }: StackWrite): (service: Service) => boolean {
  const problems = views.read(PROBLEM_SOURCE)?.list().problems ?? [];
  const afterDeploy = problems.filter(({ evidence }) => evidence.deploy?.stackVersion);
  const named = new Set(afterDeploy.flatMap(({ services }) => services.map(({ id }) => id)));
  return (service) => {
    const tasks = tx.by("task", "service", service.id);
    const states = tasks.flatMap(({ specVersion, status }) =>
      specVersion === service.specVersion ? status.state : [],
    );
    const runs = states.includes("running");
    // A problem lasts some seconds beyond the deploy that has fixed it.
    if (named.has(service.id))
      return states.includes("failed") || !(runs || states.includes("complete"));
    return service.updateStatus?.state === "updating" && !runs && !isOnlyRestarted(tx, service);
  };
}
