/** Finds protected sites that have a way around their rules, or that nobody can enter. */

import type { Service } from "../../../../shared/domain/objects.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import {
  type Finding,
  newFinding,
  ownedBy,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import { sentence } from "../../../checks/wording.ts";
import { sitesIn } from "../../../store/sites.ts";
import type { ReadTx } from "../../../store/types.ts";
import { openWays } from "./checks.ts";
import { isProtected } from "./in-force.ts";
import { usersProblem } from "./report.ts";

/** A way may close by itself, as when the last task on an older node ends. */
const RULES_MS = 10_000;

export function siteRuleFindings(scene: Scene): readonly Finding[] {
  return sitesIn(scene.tx).flatMap((site) => {
    const key = `rules ${site.id}`;
    const told = isProtected(scene.tx, site) ? tell(scene.tx, site) : undefined;
    if (told === undefined || !scene.hasLasted("edge", key, RULES_MS)) return [];
    return newFinding({
      ...told,
      key,
      aliases: [key],
      kind: "edge",
      severity: "critical",
      startedMs: scene.now - RULES_MS,
      next: { text: "Fix the cause. The rules then work.", command: sh`skep http ls` },
      services: [serviceSubject(site)],
      ...ownedBy([site.owner]),
    });
  });
}

function tell(tx: ReadTx, site: Service): Pick<Finding, "title" | "cause"> | undefined {
  const { name } = serviceSubject(site);
  const [way] = openWays(tx, site);
  if (way !== undefined) {
    return { title: `Visitors can get around the rules of ${name}`, cause: sentence(way) };
  }
  const problem = usersProblem(tx, site);
  if (problem === undefined) return undefined;
  return { title: `The site ${name} refuses every password`, cause: sentence(problem) };
}
