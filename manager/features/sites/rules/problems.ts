/** Finds protected sites that have a way around their rules, or that nobody can enter. */

import type { Service } from "../../../../shared/domain/objects.ts";
import { isStopped } from "../../../../shared/domain/specs/stopped.ts";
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

/** A way may close by itself when a task ends. */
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
      ...ownedBy([site.owner]),
    });
  });
}

type Told = Pick<Finding, "title" | "cause" | "services">;

function tell(tx: ReadTx, site: Service): Told | undefined {
  const subject = serviceSubject(site);
  const [way] = openWays(tx, site);
  if (way !== undefined) {
    const title = `Visitors can get around the rules of ${subject.name}`;
    return { title, cause: sentence(way), services: [subject] };
  }
  const problem = usersProblem(tx, site);
  if (problem === undefined) return undefined;
  const title = `The site ${subject.name} refuses every password`;
  return { title, cause: sentence(problem), services: [{ ...subject, isDown: !isStopped(site) }] };
}
