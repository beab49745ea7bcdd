/**
 * Chooses the next step that brings a node's certificate, manager process and Raft state in line
 * with its role. The first row that matches wins:
 *
 * | row | certified | manager process | Raft state | else                  | step                  |
 * |-----|-----------|-----------------|------------|-----------------------|-----------------------|
 * | A   |           | any             |            | superseded            | stop it, and no more  |
 * | B   |           | runs            |            | removed from Raft     | stop the manager      |
 * | C   |           | not             | present    | removed from Raft     | forget it, ask role   |
 * | D   | worker    | runs, or resting|            |                       | stop the manager      |
 * | E   | worker    | not             | present    |                       | forget it             |
 * | E   | worker    | not             |            | local backups         | forget them           |
 * | F   | manager   | runs            |            | its addresses are old | stop the manager      |
 * | G   | manager   | not             | present    | role is certain       | start: restart        |
 * | H   | manager   | not             | none       | role is certain       | start: join           |
 * | I   | manager   | resting, due    |            | role is certain       | start, as G and H     |
 * | J   |           |                 |            | a renewal is wanted   | renew                 |
 * | J   | manager   | up              |            | certificate expired   | renew, at the manager |
 * | K   |           |                 |            |                       | none                  |
 *
 * G to I come before J because, after an outage of the whole cluster, nodes can renew only once
 * managers run. With an expired certificate, H and other renewals wait for the operator, or for the
 * clock to be corrected; tasks go on. During a demotion the manager keeps running, and the node
 * renews until it gets a worker's certificate: the CA issues one after the leader has removed it
 * from Raft.
 */

import type { NodeRole } from "../../shared/domain/objects.ts";
import { backoffMs } from "../../shared/util/backoff.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type { ChildPhase } from "../supervisor/supervisor-loop.ts";

export interface CertificateFacts {
  /** The role that the certificate states. */
  readonly certified: NodeRole;
  /** The role that the managers last asked for. */
  readonly desired: NodeRole;
  /** True after a removal from Raft, until a renewal. */
  readonly roleInDoubt: boolean;
  readonly renewalAsked: boolean;
  readonly renewalRuns: boolean;
  readonly renewAt: Instant;
  /** No renewal begins before this time. */
  readonly renewNotBefore: Instant;
  readonly validFrom: Instant;
  readonly expiresAt: Instant;
}

export interface NodeFacts extends CertificateFacts {
  readonly manager: ChildPhase;
  /** When to restart a crashed manager. */
  readonly restartAt: Instant;
  /** The manager process was started with other addresses than the node has. */
  readonly managerMoved: boolean;
  readonly raftState: boolean;
  /** A failed restore leaves them behind, with all of the cluster's secrets. */
  readonly localBackups: boolean;
  /** The manager's Raft identity is invalid for good. */
  readonly removedFromRaft: boolean;
  /** The manager has stopped for a new cluster. Its state stays until the operator decides. */
  readonly superseded: boolean;
}

export type RenewalCause = "role" | "root" | "due" | "expired";

export type NodeStep =
  | { readonly kind: "stop-manager" }
  | { readonly kind: "forget-raft" }
  | { readonly kind: "start-manager"; readonly how: "join" | "restart" }
  | { readonly kind: "renew"; readonly why: RenewalCause };

export interface NodePlan {
  readonly step: NodeStep | undefined;
  readonly wakeAt: Instant | null;
}

export function planNode(facts: NodeFacts, now: Instant): NodePlan {
  const step = chooseStep(facts, now);
  return { step, wakeAt: step === undefined ? nextLook(facts, now) : null };
}

/** A certificate that is not valid yet is of no more use than an expired one. */
export function isExpired(
  facts: Pick<CertificateFacts, "validFrom" | "expiresAt">,
  now: Instant,
): boolean {
  return now < facts.validFrom || now >= facts.expiresAt;
}

function chooseStep(facts: NodeFacts, now: Instant): NodeStep | undefined {
  const { manager, raftState } = facts;
  const runs = manager === "up" || manager === "starting";
  if (facts.superseded) return runs || manager === "resting" ? { kind: "stop-manager" } : undefined;
  if (facts.removedFromRaft) {
    if (runs) return { kind: "stop-manager" };
    if (manager !== "stopping" && raftState) return { kind: "forget-raft" };
  } else if (facts.certified === "worker") {
    if (runs || manager === "resting") return { kind: "stop-manager" };
    if (manager === "absent" && (raftState || facts.localBackups)) return { kind: "forget-raft" };
  } else if (runs && facts.managerMoved) {
    return { kind: "stop-manager" };
  } else if (!facts.roleInDoubt && (raftState || !isExpired(facts, now))) {
    const due = manager === "absent" || (manager === "resting" && now >= facts.restartAt);
    if (due) return { kind: "start-manager", how: raftState ? "restart" : "join" };
  }
  const why = whyRenew(facts, now);
  if (why === undefined || facts.renewalRuns || now < facts.renewNotBefore) return undefined;
  return { kind: "renew", why };
}

function whyRenew(facts: NodeFacts, now: Instant): RenewalCause | undefined {
  if (isExpired(facts, now)) return facts.manager === "up" ? "expired" : undefined;
  if (facts.roleInDoubt || facts.desired !== facts.certified) return "role";
  if (facts.renewalAsked) return "root";
  return now >= facts.renewAt ? "due" : undefined;
}

function nextLook(facts: NodeFacts, now: Instant): Instant {
  const times = [facts.validFrom, facts.expiresAt];
  if (facts.manager === "resting") times.push(facts.restartAt);
  if (!facts.renewalRuns) {
    const wanted = whyRenew(facts, now) !== undefined;
    times.push(wanted ? facts.renewNotBefore : Math.max(facts.renewAt, facts.renewNotBefore));
  }
  return Math.min(...times.filter((at) => at > now));
}

/** A random time between 50 and 80 % of the certificate's life, as in Swarm. */
export function chooseRenewal(issuedAt: Instant, expiresAt: Instant, rng: Rng): Instant {
  return Math.round(issuedAt + (expiresAt - issuedAt) * (0.5 + 0.3 * rng.fraction()));
}

/** Doubles the pause after each crash. */
export function restartDelayMs(crashesInARow: number): number {
  return backoffMs({ firstMs: 100, mostMs: 10_000 }, crashesInARow);
}
