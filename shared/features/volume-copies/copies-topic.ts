/**
 * Nodes list the copies of volumes that they hold, and the leader has them measure, set aside or
 * delete one (manager/features/volume-copies).
 *
 * A node reports a row `has/VOLUME` for each of its local volumes without being asked. An order has
 * an id. The node carries it out once, and answers with that id under the order's key.
 */

import type { CopyRole, CopySize } from "../../domain/objects.ts";
import type { Topic } from "../../domain/topic.ts";
import { isVolumeName, parseCopyName } from "../../domain/volumes/copy-names.ts";
import {
  boolean,
  choice,
  conform,
  integer,
  list,
  object,
  refuse,
  string,
} from "../../util/document.ts";
import { plainLine } from "../../util/plain-text.ts";

/** Says which of a node's copies an order means. */
export interface CopyAddress {
  readonly volume: string;
  readonly name: string;
  /** See volume-identity.ts. Empty if any copy of that name will do. */
  readonly identity: string;
}

interface CopyOrders {
  /** The rows `has/…` are up to date when the answer arrives. */
  readonly list: object;
  /** Answers with the `identity` of what has the volume's name. */
  readonly identify: { readonly volume: string };
  /** Answers with `size`, `copiedMs` and `swarmService`. */
  readonly measure: CopyAddress;
  /** Like `measure`, but it stops at the first file. */
  readonly confirm: CopyAddress;
  /** It fails if a container mounts the copy, or if a file has changed after `unchangedSinceMs`. */
  readonly delete: CopyAddress & { readonly unchangedSinceMs?: number };
  readonly "set-aside": CopyAddress & { readonly transferId: string };
  /**
   * Ends the tasks that run with the volume, and that the managers don't know. Unless it is forced,
   * a task with several volumes ends when each of them has such an order.
   */
  readonly release: { readonly volume: string; readonly isForced: boolean };
}

export type CopyAction = keyof CopyOrders;
export type CopyRequest<Action extends CopyAction = CopyAction> = {
  [One in Action]: { readonly action: One } & CopyOrders[One];
}[Action];
export type CopyOrder = CopyRequest & { readonly id: string };

export interface FoundCopy {
  readonly name: string;
  /** `other` for the one that has the volume's name, because only the managers know the home. */
  readonly role: CopyRole;
  /** Empty unless the copy has the volume's name. */
  readonly identity: string;
  readonly isTorn: boolean;
  /** The stack whose task has made the volume, as its label says. */
  readonly stack?: string;
}

export interface Holding {
  readonly kind: "holding";
  readonly copies: readonly FoundCopy[];
  /** A task that the managers don't know runs with the volume. */
  readonly hasUnknownTask: boolean;
}

export interface CopyAnswer {
  readonly kind: "answer";
  readonly id: string;
  readonly error?: string;
  /** The order has failed because a container uses the copy. */
  readonly isInUse?: true;
  /** See volume-identity.ts. */
  readonly identity?: string;
  readonly size?: CopySize;
  /** When the copy was last equal to the one that it was sent to or came from. */
  readonly copiedMs?: number;
  /** The service of a Docker Swarm that runs with the copy, and may write it. */
  readonly swarmService?: string;
}

export type CopyReportRow = Holding | CopyAnswer;

export const HOLDING = "has/";
/** A node has a row with this key while its rows `has/…` name all of its volumes. */
export const WHOLE_LIST = "whole-list";
export const MAX_HOLDINGS = 2_000;
export const MAX_COPIES_PER_HOLDING = 50;
const MAX_TEXT_LENGTH = 600;
const MAX_IDENTITY_LENGTH = 100;
/** A container's label can say anything, and the name ends up in a command that people paste. */
const SERVICE_NAME = /^[a-zA-Z0-9][\w-]{0,62}$/;

const COUNT = integer(0, Number.MAX_SAFE_INTEGER);
/** A Date can show every time up to this one. */
const TIME = integer(0, 8.64e15);
const HELD = object({
  copies: list(
    object({
      name: string,
      role: choice("old", "incoming", "other"),
      identity: string,
      isTorn: boolean,
      stack: string,
    }),
  ),
  hasUnknownTask: boolean,
});
const ANSWER = object({
  id: string,
  error: string,
  isInUse: boolean,
  identity: string,
  size: object({ bytes: COUNT, files: COUNT, lastWriteMs: TIME }),
  copiedMs: TIME,
  swarmService: string,
});

/** The names end up in commands that people paste, so only a volume's name passes. */
function parseHolding(document: unknown, volume: string): Holding {
  const { copies = [], hasUnknownTask = false } = conform(document, HELD, "");
  if (!isVolumeName(volume)) refuse("key", "expected the name of a volume");
  if (copies.length > MAX_COPIES_PER_HOLDING)
    refuse("copies", `expected at most ${MAX_COPIES_PER_HOLDING}`);
  const parsed = copies.map((copy, at): FoundCopy => {
    const { name = "", role = "other", identity = "", isTorn = false, stack } = copy ?? {};
    const isNamed = role === "other" ? name === volume : parseCopyName(name)?.role === role;
    if (!isNamed || !isVolumeName(name) || copies.findIndex((one) => one?.name === name) < at)
      refuse(`copies[${at}].name`, "expected the name of such a copy, once");
    const own = role === "other" ? plainLine(identity, MAX_IDENTITY_LENGTH) : "";
    const maker = stack && { stack: plainLine(stack, MAX_IDENTITY_LENGTH) };
    return { name, role, identity: own, isTorn, ...maker };
  });
  return { kind: "holding", copies: parsed, hasUnknownTask };
}

function parseAnswer(document: unknown): CopyAnswer {
  const {
    id = "",
    error,
    isInUse,
    identity,
    size,
    copiedMs,
    swarmService = "",
  } = conform(document, ANSWER, "");
  const { bytes = 0, files = 0, lastWriteMs = 0 } = size ?? {};
  return {
    kind: "answer",
    id: plainLine(id, MAX_IDENTITY_LENGTH),
    ...(error !== undefined && { error: plainLine(error, MAX_TEXT_LENGTH) || "it failed" }),
    ...(isInUse && { isInUse }),
    ...(identity !== undefined && { identity: plainLine(identity, MAX_IDENTITY_LENGTH) }),
    ...(size !== undefined && { size: { bytes, files, lastWriteMs } }),
    ...(copiedMs !== undefined && copiedMs > 0 && { copiedMs }),
    ...(SERVICE_NAME.test(swarmService) && { swarmService }),
  };
}

export const COPIES: Topic<CopyOrder, CopyReportRow> = {
  name: "volume-copies",
  parseReport: (document, key) =>
    key.startsWith(HOLDING)
      ? parseHolding(document, key.slice(HOLDING.length))
      : parseAnswer(document),
  maxReports: 3 * MAX_HOLDINGS,
};
