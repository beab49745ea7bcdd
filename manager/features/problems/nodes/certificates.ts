/** Finds certificates of sites, of nodes and of the cluster that are missing or about to expire. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../../../shared/domain/objects.ts";
import type { CertificateStatus } from "../../../../shared/features/sites/certificate-report.ts";
import { formatMinute, type Instant } from "../../../../shared/util/clock.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { groupBy } from "../../../../shared/util/group-by.ts";
import { DAY_MS } from "../../../../shared/util/time-units.ts";
import { type Finding, keyFor, nodeSubject, ownedBy, type Scene } from "../../../checks/finding.ts";
import { gistOf, hashOf, namesOf, sentence } from "../../../checks/wording.ts";
import { theCluster } from "../../../store/the-cluster.ts";
import { renewAdvice } from "../../sites/certificates/status.ts";

export interface Validity {
  readonly notBeforeMs: Instant;
  readonly notAfterMs: Instant;
}

/** Returns undefined for a certificate that is not read yet. */
export type ValidityOf = (certPem: string) => Validity | undefined;

/** Nobody renews a user's own certificate, or the cluster's root. */
const OWN_MS = 14 * DAY_MS;
const ROOT_MS = 30 * DAY_MS;
/** A node renews its certificate long before this share of its life is left. */
const LAST_SHARE = 0.1;
const SITE_MS = 15_000;

const NOTHING = { kind: "certificate", evidence: {}, consequences: [], services: [] } as const;

export function siteCertificateFindings(
  scene: Scene,
  statuses: ReadonlyMap<string, CertificateStatus>,
  ownerOf: (host: string) => string | undefined = () => undefined,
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
    return { host, status, reason: isJustOld ? ends : Problem, owner: ownerOf(host) };
  });
  const groups = groupBy(troubled, ({ host, status, reason, owner }) =>
    keyFor(owner, `${status.State} ${gistOf(reason.replaceAll(host, ""))}`),
  );
  return [...groups].flatMap(([gist, alike]) => {
    const [first] = alike;
    if (first === undefined) return [];
    const { State, Secret, Problem } = first.status;
    const names = namesOf(alike.map(({ host }) => host));
    const valid = Problem === undefined ? "expires soon" : "has a problem";
    const lacking = State === "expired" ? "has expired" : "is missing";
    return {
      ...NOTHING,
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
      nodes: [],
      ...ownedBy([first.owner]),
    };
  });
}

export function clusterCertificateFindings(
  scene: Scene,
  nodes: readonly Node[],
  validityOf: ValidityOf,
): readonly Finding[] {
  return [...rootFindings(scene, validityOf), ...nodeFindings(scene, nodes, validityOf)];
}

function rootFindings({ tx, now }: Scene, validityOf: ValidityOf): readonly Finding[] {
  const pem = theCluster(tx)?.rootCa.certPem;
  const endMs = (pem ? validityOf(pem) : undefined)?.notAfterMs;
  if (endMs === undefined || endMs - now > ROOT_MS) return [];
  const finding: Finding = {
    ...NOTHING,
    key: "certificate root",
    severity: endMs - now < DAY_MS ? "critical" : "warning",
    title: `The cluster's root certificate ${endMs > now ? "expires soon" : "has expired"}`,
    cause: `From ${formatMinute(endMs)} on, no node can connect to another.`,
    startedMs: now,
    next: { text: "Give the cluster a new root.", command: sh`docker swarm ca --rotate` },
    nodes: [],
  };
  return [finding];
}

function nodeFindings({ now }: Scene, nodes: readonly Node[], validityOf: ValidityOf): Finding[] {
  const late = nodes.flatMap((node) => {
    const pem = node.status.state === "down" ? undefined : node.certificatePem;
    const validity = pem ? validityOf(pem) : undefined;
    if (validity === undefined) return [];
    const { notBeforeMs, notAfterMs } = validity;
    const lateMs = notAfterMs - (notAfterMs - notBeforeMs) * LAST_SHARE;
    return now < lateMs ? [] : { node, lateMs, notAfterMs };
  });
  const [first] = late.sort((a, b) => a.notAfterMs - b.notAfterMs);
  if (first === undefined) return [];
  const names = namesOf(late.map(({ node }) => hostnameOf(node)));
  const finding: Finding = {
    ...NOTHING,
    key: "certificate nodes",
    severity: first.notAfterMs <= now ? "critical" : "warning",
    title: `The node certificate of ${names} is not renewed`,
    cause: `It is valid until ${formatMinute(first.notAfterMs)}. After that a worker needs a join token to return.`,
    startedMs: Math.round(first.lateMs),
    next: {
      text: `On ${names}, check the clock, and read why the renewal fails.`,
      ...onSystem(nodeSubject(first.node), sh`journalctl -u skepd`),
    },
    nodes: late.map(({ node }) => nodeSubject(node)),
  };
  return [finding];
}
