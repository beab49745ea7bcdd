/**
 * The orders that bring a volume to another node, and the nodes' reports on them. A *transfer* is
 * one volume's part in a move (manager/features/volume-moves).
 *
 * | step of the move | old home (`source`) | new home (`target`) |
 * |------------------|---------------------|---------------------|
 * | probing          | `measure`           | `probe`             |
 * | copying          | `send`              | `fill`              |
 * | finishing        | `send`, last pass   | `fill`, last pass   |
 * | adopting         |                     | `adopt`             |
 * | starting         | `set-aside`         |                     |
 * | undoing          |                     | `abandon`           |
 *
 * Every order is idempotent, because a node may get it again after its own restart or an election.
 * A node ends its work on an order that is changed or withdrawn, and drops a withdrawn order's
 * report. A node deletes nothing without an order.
 */

import type { ChosenCopy } from "../../domain/objects.ts";
import type { Topic } from "../../domain/topic.ts";
import type { VolumeOwner } from "../../domain/volumes/volume-identity.ts";
import { boolean, choice, conform, integer, object, refuse, string } from "../../util/document.ts";
import { plainLine } from "../../util/plain-text.ts";
import type { RepositoryAccess } from "../volume-backups/repository.ts";

export interface Transfer {
  /** Consists of lower-case letters, digits and a dash, so that it can be part of a name. */
  readonly transferId: string;
  readonly volume: string;
  /** Set for a team's volume. No order reads or renames another one of its name. */
  readonly team?: VolumeOwner;
}

/** What restic needs to read a snapshot. */
export interface SnapshotAccess {
  readonly id: string;
  /** The size of its files. */
  readonly bytes: number;
  /** From `accessOf` in manager/volumes. It holds secrets, so no log may show the order. */
  readonly access: RepositoryAccess;
}

export type FillSource =
  | { readonly kind: "node" }
  /** The target has the data already, so no filler runs. */
  | ({ readonly kind: "copy" } & ChosenCopy)
  | { readonly kind: "snapshot"; readonly snapshot: SnapshotAccess };

interface Pass {
  /** Counts from 1. The two nodes of a transfer must work on the same pass. */
  readonly pass: number;
  /** The tasks have ended. The pass must miss no write, and ends with a flush at the target. */
  readonly isLast: boolean;
}

/** `identity` is that of volume-identity.ts, and empty if any volume of the name will do. */
interface SourceOrders {
  /** Reports `bytes` and `files`. It fails without rsync, or if the volume is not that one. */
  readonly measure: { readonly identity: string };
  /**
   * Serves the pass as often as the target asks, because only the target's report ends a pass. The
   * last pass fails if a container that may write the volume still runs.
   */
  readonly send: { readonly identity: string } & Pass;
  /**
   * Gives the volume a name that no task uses, once no container runs with it, and reports that
   * name as `oldCopy`. It is done without `oldCopy` if the node has neither the volume nor its copy.
   */
  readonly "set-aside": { readonly identity: string };
}

interface TargetOrders {
  /**
   * Reports `freeBytes`, and for a snapshot its `bytes`. It fails without the source's tool, and if
   * the node has a volume of the name, unless `replaces` is true. It fails too if a container that
   * is no task runs with a volume that `adopt` would rename. It writes nothing.
   */
  readonly probe: { readonly from: FillSource; readonly replaces: boolean };
  /**
   * Makes the staging area equal to the source. A broken stream is tried again. A snapshot has one
   * pass, which is the last. The order stands while the tasks stop. With `replaces`, each pass ends
   * with the checks of `probe` on the volume's name.
   */
  readonly fill: { readonly from: FillSource; readonly replaces?: boolean } & Pass;
  /**
   * Makes the staging area the volume, durably, and reports its `identity`. It fails if the staging
   * area has had no last pass. If `replaces` is true, the node first sets its volume of the name
   * aside and reports `oldCopy`; otherwise such a volume makes the order fail.
   */
  readonly adopt: {
    readonly replaces: boolean;
    /** The labels that the services' mounts give a new volume. */
    readonly labels: Readonly<Record<string, string>>;
    /** Takes the place of the staging area. */
    readonly copy?: ChosenCopy;
  };
  /**
   * Undoes `adopt`. It reports the `identity` of a replaced volume that has its name again. Then it
   * deletes the staging area, unless `keeps` is true.
   */
  readonly abandon: { readonly keeps?: boolean };
}

/** Maps each action to its arguments. */
export interface TransferOrders extends SourceOrders, TargetOrders {}
export type TransferAction = keyof TransferOrders;
export type TransferOrder<Action extends TransferAction = TransferAction> = {
  [One in Action]: Transfer & { readonly action: One } & TransferOrders[One];
}[Action];

export type TransferRole = "source" | "target";

/** The key of an order and of its report. */
export function transferKey(transferId: string, role: TransferRole): string {
  return `${transferId}/${role}`;
}

export interface TransferReport {
  /** The order that this report answers. The leader ignores a report on an earlier order. */
  readonly action: TransferAction;
  readonly pass?: number;
  /**
   * `failed` ends a move whose home has not changed. A node tries `set-aside`, `abandon`
   * and an `adopt` that replaces again by itself, because the leader can only wait for those.
   */
  readonly state: "working" | "done" | "failed";
  /** Why the order failed, or what it waits for. The leader adds the node's name. */
  readonly message?: string;
  /** The order has failed because a container uses the volume. */
  readonly isInUse?: true;
  /** The size of the data on disk; in `fill` and `send`, how much of it is up to date. */
  readonly bytes?: number;
  readonly files?: number;
  readonly freeBytes?: number;
  readonly identity?: string;
  readonly oldCopy?: string;
}

const COUNT = integer(0, Number.MAX_SAFE_INTEGER);
const REPORT = object({
  action: choice("measure", "send", "set-aside", "probe", "fill", "adopt", "abandon"),
  pass: COUNT,
  state: choice("working", "done", "failed"),
  message: string,
  isInUse: boolean,
  bytes: COUNT,
  files: COUNT,
  freeBytes: COUNT,
  identity: string,
  oldCopy: string,
});
const MAX_TEXT_LENGTH = 600;

function parseReport(document: unknown): TransferReport {
  const report = conform(document, REPORT, "");
  const { action, state } = report;
  if (action === undefined) refuse("action", "expected the action of an order");
  if (state === undefined) refuse("state", "expected working, done or failed");
  const numbers = (["pass", "bytes", "files", "freeBytes"] as const).flatMap((name) =>
    report[name] === undefined ? [] : [[name, report[name]]],
  );
  const texts = (["message", "identity", "oldCopy"] as const).flatMap((name) =>
    report[name] === undefined ? [] : [[name, plainLine(report[name], MAX_TEXT_LENGTH)]],
  );
  const use = report.isInUse && { isInUse: true };
  return { ...Object.fromEntries([...numbers, ...texts]), ...use, action, state };
}

export const TRANSFERS: Topic<TransferOrder, TransferReport> = {
  name: "volume-transfers",
  parseReport,
  maxReports: 2_000,
};
