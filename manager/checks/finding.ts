/** What a check looks at, and what it finds. README.md shows how to add one. */

import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type { Node, Service } from "../../shared/domain/objects.ts";
import type { Notice, Problem, ProblemKind, Subject } from "../../shared/domain/verdict/problem.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { commonOwner } from "../store/owners.ts";
import type { ReadTx } from "../store/types.ts";
import type { ViewReader } from "../topics/duty-views.ts";
import type { VolumeRecords } from "../volumes/records.ts";

/** Runs each second on the leader, so it must do little while nothing is wrong. */
export type Check = (scene: Scene) => readonly (Finding | Notice)[];

/** For a check that reads a whole table. It runs every 5 s, and its last result stands meanwhile. */
export function seldom(check: Check): Check {
  return (scene) => scene.survey(check);
}

/** Something that is wrong now. The ledger gives it an id, or finds the problem that it continues. */
export interface Finding extends Omit<Problem, "id" | "endedMs"> {
  /** Equal causes have equal keys. */
  readonly key: string;
  /**
   * Names what the finding is about, if that is not its services. A finding with a new key
   * continues the problem that had one of these.
   */
  readonly aliases?: readonly string[];
  /**
   * The kinds that may cause this finding, likeliest first. It becomes a consequence of such a
   * finding that shares a service with it, or a node if that finding harms the whole node.
   */
  readonly explainedBy?: readonly ProblemKind[];
  /** The folder or the mount point whose disk is full. */
  readonly path?: string;
  /** The keys of the findings that this one explains. It continues a problem that had such a key. */
  readonly joinedKeys?: readonly string[];
  /** The failed task's output is on its way. Until then an earlier task's output stays. */
  readonly awaitsEvidence?: boolean;
  /** The output could not be read. That of an earlier task stays if its `failure` was the same. */
  readonly isUnread?: boolean;
  /** Is equal for the tasks of one service and version that end alike. */
  readonly failure?: string;
  /** Replaces the outlook that findings of this kind have in their impact. */
  readonly outlook?: string;
}

type Optional = "evidence" | "consequences" | "services" | "nodes";

/** A finding without services is its own subject for `hasLasted`, under its key. */
export function newFinding(fields: Omit<Finding, Optional> & Partial<Finding>): Finding {
  const own = fields.services === undefined && { aliases: [fields.key] };
  return { evidence: {}, consequences: [], services: [], nodes: [], ...own, ...fields };
}

export interface Scene {
  readonly tx: ReadTx;
  /** One for the pass, because it may have to index all services. */
  readonly volumes: VolumeRecords;
  readonly views: ViewReader;
  readonly now: Instant;
  /**
   * True once a check has asked in every pass for `graceMs`, and at once while a problem of this
   * kind is open about the subject. So a new leader does not end what the last one found.
   */
  hasLasted(kind: ProblemKind, subject: string, graceMs: number, detail?: string): boolean;
  /**
   * True once a check has asked with one mark in every pass for `limitMs`. A new leader goes on with
   * a service's open problem of missing replicas only until the mark changes.
   */
  hasStalled(serviceId: string, limitMs: number, mark: string): boolean;
  /** True if a problem says that the node is down. */
  isLost(nodeId: string): boolean;
  /** See `seldom`. */
  survey(check: Check): ReturnType<Check>;
}

export function nodeSubject(node: Node): Subject {
  return { id: node.id, name: hostnameOf(node) };
}

export function subjectOfNode(tx: ReadTx, id: NodeId): Subject | undefined {
  const node = tx.get("node", id);
  return node && nodeSubject(node);
}

export function serviceSubject({ id, spec, owner }: Service): Subject {
  return { id, name: spec.Name ?? id, ...ownedBy([owner]) };
}

/** Gives a finding to a team if all that it is about are that team's. */
export function ownedBy(owners: readonly (string | undefined)[]): Pick<Finding, "owner"> {
  const owner = commonOwner(owners);
  return owner === undefined ? {} : { owner };
}

/** Keeps the findings of teams apart, so that each team may read the whole of its own. */
export function keyFor(owner: string | undefined, key: string): string {
  return owner === undefined ? key : `${key} ${owner}`;
}
