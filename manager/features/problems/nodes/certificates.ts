/** Finds certificates of nodes and of the cluster that are about to expire. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import { formatMinute, type Instant } from "../../../../shared/util/clock.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { DAY_MS } from "../../../../shared/util/time-units.ts";
import { type Finding, newFinding, nodeSubject, type Scene } from "../../../checks/finding.ts";
import { namesOf } from "../../../checks/wording.ts";
import { theCluster } from "../../../store/the-cluster.ts";

export interface Validity {
  readonly notBeforeMs: Instant;
  readonly notAfterMs: Instant;
}

/** Returns undefined for a certificate that is not read yet. */
export type ValidityOf = (certPem: string) => Validity | undefined;

/** Nobody renews the cluster's root. */
const ROOT_MS = 30 * DAY_MS;
/** A node renews its certificate long before this share of its life is left. */
const LAST_SHARE = 0.1;

export function clusterCertificateFindings(
  scene: Scene,
  validityOf: ValidityOf,
): readonly Finding[] {
  return [...rootFindings(scene, validityOf), ...nodeFindings(scene, validityOf)];
}

function rootFindings({ tx, now }: Scene, validityOf: ValidityOf): readonly Finding[] {
  const pem = theCluster(tx)?.rootCa.certPem;
  const endMs = (pem ? validityOf(pem) : undefined)?.notAfterMs;
  if (endMs === undefined || endMs - now > ROOT_MS) return [];
  const finding = newFinding({
    kind: "certificate",
    key: "certificate root",
    severity: endMs - now < DAY_MS ? "critical" : "warning",
    title: `The cluster's root certificate ${endMs > now ? "expires soon" : "has expired"}`,
    cause: `From ${formatMinute(endMs)} on, no node can connect to another.`,
    startedMs: now,
    next: { text: "Give the cluster a new root.", command: sh`docker swarm ca --rotate` },
  });
  return [finding];
}

function nodeFindings({ tx, now }: Scene, validityOf: ValidityOf): Finding[] {
  const late = [...tx.all("node")].flatMap((node) => {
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
  const finding = newFinding({
    kind: "certificate",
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
  });
  return [finding];
}
