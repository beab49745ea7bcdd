/**
 * The Raft group's current and removed members, as the newest snapshot and the log say. The loop
 * asserts that raft-ts's configuration agrees.
 */

import type { ConfState } from "raft-ts";
import { migrateRemovedMember } from "../../shared/domain/migration/raft-files.ts";
import { jsonIn } from "../../shared/util/json.ts";

export interface MemberAddress {
  readonly raftId: number;
  readonly nodeId: string;
  /** host:port of the control port. */
  readonly addr: string;
  /** 0 until the member has told its port: this manager's own port is tried. */
  readonly raftPort: number;
}

export interface Member extends MemberAddress {
  readonly learner: boolean;
}

export type MemberChange =
  | { readonly kind: "add-learner" | "add-voter" | "update"; readonly member: MemberAddress }
  | { readonly kind: "remove"; readonly raftId: number };

export interface RemovedMember {
  readonly raftId: number;
  /** Empty if it is unknown. */
  readonly nodeId: string;
}

/** INVARIANT: sorted by raft id; a removed id never comes back. */
export interface MemberList {
  readonly members: readonly Member[];
  readonly removed: readonly RemovedMember[];
}

export const NO_MEMBERS: MemberList = { members: [], removed: [] };
/** Removed members learn of their removal when they come back. */
const REMEMBERED = 1000;
/** Swarm advises at most 7. */
const MAX_MEMBERS = 100;
const MAX_RAFT_ID = 2 ** 48;
const MAX_NODE_ID_LENGTH = 64;
const MAX_ADDR_LENGTH = 300;
const UNPRINTABLE = /[^\x21-\x7e]/;

export function findMember(membership: MemberList, raftId: number): Member | undefined {
  return membership.members.find((member) => member.raftId === raftId);
}

export function isRemoved({ removed }: MemberList, raftId: number): boolean {
  return removed.some((one) => one.raftId === raftId);
}

export function raftAddress(
  { addr, raftPort }: Pick<MemberAddress, "addr" | "raftPort">,
  ownPort: number,
): string {
  const colon = addr.lastIndexOf(":");
  return `${colon < 0 ? addr : addr.slice(0, colon)}:${raftPort || ownPort}`;
}

export function applyMemberChange(membership: MemberList, change: MemberChange): MemberList {
  const { members, removed } = membership;
  if (change.kind === "remove") {
    const { raftId } = change;
    const gone = findMember(membership, raftId);
    if (gone === undefined) return membership;
    return {
      members: members.filter((member) => member !== gone),
      removed: [...removed, { raftId, nodeId: gone.nodeId }].slice(-REMEMBERED),
    };
  }
  const { raftId, nodeId, addr, raftPort } = change.member;
  const before = findMember(membership, raftId);
  if (change.kind === "update" && before === undefined) return membership;
  const learner = change.kind === "add-learner" || (change.kind === "update" && before?.learner);
  const member: Member = { raftId, nodeId, addr, raftPort, learner: learner === true };
  const others = members.filter((other) => other.raftId !== raftId);
  return { members: [...others, member].sort((a, b) => a.raftId - b.raftId), removed };
}

export function refuseChange(membership: MemberList, change: MemberChange): string | undefined {
  if (change.kind !== "remove") {
    const { raftId, nodeId } = change.member;
    const owner = findMember(membership, raftId)?.nodeId;
    if (owner !== undefined && owner !== nodeId)
      return `raft id ${raftId} belongs to node ${owner}`;
    if (isRemoved(membership, raftId)) return `raft id ${raftId} was removed`;
  }
  const after = applyMemberChange(membership, change);
  if (after.members.some((member) => !member.learner)) return undefined;
  return "it would leave no voter";
}

/** Whether the other reachable voters are still a quorum, as Swarm requires. */
export function survivesRemoval(
  membership: MemberList,
  raftId: number,
  reachable: (raftId: number) => boolean,
): boolean {
  const member = findMember(membership, raftId);
  if (member === undefined || member.learner) return true;
  const rest = membership.members.filter((other) => !other.learner && other.raftId !== raftId);
  const alive = rest.filter((other) => reachable(other.raftId)).length;
  return rest.length > 0 && alive >= Math.floor(rest.length / 2) + 1;
}

export function agrees({ members }: MemberList, confState: ConfState): boolean {
  const idsOf = (learner: boolean): readonly number[] =>
    members.filter((one) => one.learner === learner).map((one) => one.raftId);
  const same = (a: readonly number[], b: readonly number[]): boolean =>
    a.length === b.length && a.every((id) => b.includes(id));
  return same(confState.voters, idsOf(false)) && same(confState.learners, idsOf(true));
}

export function encodeMembership(membership: MemberList): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(membership));
}

export function decodeMembership(bytes: Uint8Array): MemberList | undefined {
  if (bytes.length === 0) return NO_MEMBERS;
  const document = jsonIn(new TextDecoder().decode(bytes));
  return document === undefined ? undefined : parseMembership(document);
}

export function parseMembership(value: unknown): MemberList | undefined {
  const { members, removed } = (value ?? {}) as Partial<Record<keyof MemberList, unknown>>;
  if (!Array.isArray(members) || !Array.isArray(removed)) return undefined;
  if (members.length > MAX_MEMBERS || removed.length > REMEMBERED) return undefined;
  const parsed: Member[] = [];
  for (const item of members) {
    const member = parseMember(item);
    if (member === undefined || member.raftId <= (parsed.at(-1)?.raftId ?? 0)) return undefined;
    parsed.push({ ...member, learner: (item as Partial<Member>).learner === true });
  }
  const gone = removed.flatMap((stored) => parseRemoved(migrateRemovedMember(stored)) ?? []);
  return gone.length === removed.length ? { members: parsed, removed: gone } : undefined;
}

function parseRemoved(value: unknown): RemovedMember | undefined {
  const { raftId, nodeId } = (value ?? {}) as Partial<Record<keyof RemovedMember, unknown>>;
  const named = nodeId === "" || isName(nodeId, MAX_NODE_ID_LENGTH);
  return isRaftId(raftId) && named ? { raftId, nodeId: String(nodeId) } : undefined;
}

export function parseMember(value: unknown): MemberAddress | undefined {
  const fields = (value ?? {}) as Partial<Record<keyof MemberAddress, unknown>>;
  const { raftId, nodeId, addr } = fields;
  const raftPort = fields.raftPort ?? 0;
  if (!isRaftId(raftId) || !isName(nodeId, MAX_NODE_ID_LENGTH)) return undefined;
  if (!isName(addr, MAX_ADDR_LENGTH) || !isPort(raftPort)) return undefined;
  return { raftId, nodeId, addr, raftPort };
}

function isRaftId(value: unknown): value is number {
  return Number.isSafeInteger(value) && Number(value) > 0 && Number(value) <= MAX_RAFT_ID;
}

function isPort(value: unknown): value is number {
  return Number.isInteger(value) && Number(value) >= 0 && Number(value) < 65_536;
}

function isName(value: unknown, maxLength: number): value is string {
  if (typeof value !== "string" || value === "") return false;
  return value.length <= maxLength && !UNPRINTABLE.test(value);
}
