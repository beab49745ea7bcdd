/** Finds sites' certificates that are missing or about to expire. */

import { isEdge } from "../../../../shared/domain/nodes/edge-nodes.ts";
import type { CertificateStatus } from "../../../../shared/features/sites/certificate-report.ts";
import { formatMinute } from "../../../../shared/util/clock.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { DAY_MS } from "../../../../shared/util/time-units.ts";
import { type Finding, keyFor, newFinding, ownedBy, type Scene } from "../../../checks/finding.ts";
import { gistOf, hashOf, namesOf, sentence } from "../../../checks/wording.ts";
import { ownerOfHost } from "../../../store/owners.ts";
import { EDGE_REPORTS } from "../edge-reports.ts";
import { statusOfEdge } from "../edges.ts";
import { certificatesOf, renewAdvice } from "./status.ts";

/** Nobody renews a user's own certificate. */
const OWN_MS = 14 * DAY_MS;
const SITE_MS = 15_000;

export function siteCertificateFindings(scene: Scene): readonly Finding[] {
  const { tx, now, views } = scene;
  // A broken edge serves no certificate, and is a problem of its own.
  const broken = [...tx.all("node")].filter(
    (node) => isEdge(node) && statusOfEdge(node, views.read(EDGE_REPORTS)).Problem !== "",
  );
  return findingsAmong(scene, certificatesOf(tx, now, views, new Set(broken.map(({ id }) => id))));
}

export function findingsAmong(
  scene: Scene,
  statuses: ReadonlyMap<string, CertificateStatus>,
): readonly Finding[] {
  const troubled = [...statuses].flatMap(([host, status]) => {
    const { State, Source, Secret = "", NotAfter, Problem } = status;
    const endMs = NotAfter === undefined ? undefined : Date.parse(NotAfter);
    const endsSoon = Source === "secret" && endMs !== undefined && endMs - scene.now < OWN_MS;
    const isBad = State === "waiting" ? false : State === "expired" || Problem !== undefined;
    if (!(isBad || endsSoon) || !scene.hasLasted("certificate", `site ${host}`, SITE_MS)) return [];
    const ends = `it ${State === "expired" ? "expired" : "expires"} at ${formatMinute(endMs ?? 0)}`;
    // The next step says how to renew it.
    const isJustOld = Problem === undefined || Problem === renewAdvice(Secret);
    return { host, status, reason: isJustOld ? ends : Problem, owner: ownerOfHost(scene.tx, host) };
  });
  const groups = Map.groupBy(troubled, ({ host, status, reason, owner }) =>
    keyFor(owner, `${status.State} ${gistOf(reason.replaceAll(host, ""))}`),
  );
  return [...groups].flatMap(([gist, alike]) => {
    const [first] = alike;
    if (first === undefined) return [];
    const { State, Secret, Problem } = first.status;
    const names = namesOf(alike.map(({ host }) => host));
    const valid = Problem === undefined ? "expires soon" : "has a problem";
    const lacking = State === "expired" ? "has expired" : "is missing";
    return newFinding({
      kind: "certificate",
      key: `certificate ${hashOf(gist)}`,
      aliases: alike.map(({ host }) => `site ${host}`),
      severity: State === "valid" ? "warning" : "critical",
      title: `The certificate of ${names} ${State === "valid" ? valid : lacking}`,
      cause: sentence(first.reason),
      startedMs: scene.now - SITE_MS,
      next:
        Secret === undefined
          ? {
              text: "Fix the cause. The leader tries again automatically.",
              command: sh`skep http ls`,
            }
          : {
              text: `Pass a file with a new certificate and its key to \`${sh`skep secret set ${Secret}`}\`.`,
              command: sh`skep http ls`,
            },
      ...ownedBy([first.owner]),
    });
  });
}
