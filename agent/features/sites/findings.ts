/** Builds the findings of `skep network doctor` about an edge. */

import type { Finding } from "../../../shared/domain/api/node-reports.ts";
import type { EdgeReport } from "../../../shared/features/sites/sites-topic.ts";
import { foundBy, ok, problem, warning } from "../../network/doctor/finding.ts";

export interface EdgeFacts {
  readonly report: EdgeReport;
  readonly sites: number;
  /** Why the routes and keys are not on disk; empty if they are. */
  readonly unsaved: string;
  /** The ports that the host's firewall seems to keep closed. */
  readonly closed: readonly number[];
}

const SUBJECT = "edge";

export function edgeFindings({ report, sites, unsaved, closed }: EdgeFacts): readonly Finding[] {
  const ports = closed.map((port) => `${port}/tcp`).join(" and ");
  return foundBy([
    stateFinding(report, sites),
    unsaved !== "" && warning(SUBJECT, `${unsaved}. After a reboot, this edge needs the managers`),
    closed.length > 0 &&
      warning(
        SUBJECT,
        `this host's firewall seems to block or redirect visitors: open ${ports} for the sites`,
      ),
  ]);
}

function stateFinding({ state, version, problem: why }: EdgeReport, sites: number): Finding {
  const serves = `HAProxy ${version} serves ${sites} ${sites === 1 ? "service" : "services"}`;
  switch (state) {
    case "running":
      return why === "" ? ok(SUBJECT, serves) : warning(SUBJECT, `${serves}, but ${why}`);
    case "starting":
      return warning(SUBJECT, why || "HAProxy is starting");
    case "port-taken":
      return problem(SUBJECT, `${why}. Free the port, or label this node skep.edge=off`);
    case "missing":
    case "failed":
      return problem(SUBJECT, why);
  }
}
