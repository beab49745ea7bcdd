/** Puts a client's change of services through the check of mounts (../volumes/mounts). */

import { type Guard, guardRefusal } from "../../shared/domain/api/guard.ts";
import type { Service } from "../../shared/domain/objects.ts";
import { refuse } from "../../shared/util/document.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { NO_VIEWS, type ViewReader } from "../topics/duty-views.ts";
import { writeHome } from "../volumes/home.ts";
import {
  checkMounts,
  type MountCheck,
  type MountRequest,
  type MountVerdict,
} from "../volumes/mounts/check.ts";
import { NO_LISTS, VOLUME_LISTS, type VolumeLists } from "../volumes/mounts/lists.ts";
import { writeRecords } from "../volumes/mounts/records.ts";
import { acceptCommand } from "../volumes/mounts/words.ts";

export interface Guarding {
  readonly views: ViewReader;
  readonly guard?: Guard | undefined;
}

export interface MountRemark {
  readonly service: string;
  readonly text: string;
  /** `doubt` is a refusal that the client can overrule. */
  readonly kind: "warning" | "doubt" | "refusal";
}

/** An error's text must fit into the headers of gRPC. */
const MAX_DOUBTS = 5;

export function judgeMounts(
  tx: ReadTx,
  request: Omit<MountRequest, "isAccepted">,
  { views = NO_VIEWS, guard }: Guarding,
): MountCheck & { readonly remarks: readonly MountRemark[] } {
  const lists = views.read(VOLUME_LISTS) ?? NO_LISTS;
  const check = checkMounts(tx, lists, { ...request, isAccepted: guard === "accept" });
  const remarkOf = ({ service, remark, outcome }: MountVerdict): MountRemark | never[] => {
    if (remark === undefined) return [];
    const { weight, text } = remark;
    if (weight !== "guard") return { service, text, kind: weight };
    if (guard === "refuse") return { service, text, kind: "doubt" };
    const next = `. To go on as it is: \`${acceptCommand(service)}\``;
    const isProblem = guard === undefined && outcome !== "adds-writer";
    return { service, text: isProblem ? text + next : text, kind: "warning" };
  };
  return { ...check, remarks: check.verdicts.flatMap(remarkOf) };
}

/**
 * Call it after the write of one service, in the same transaction.
 * @returns warnings for the client
 */
export function settleMounts(
  tx: WriteTx,
  id: ServiceId,
  before: Service | undefined,
  context: Guarding,
): readonly string[] {
  const after = tx.get("service", id);
  if (after === undefined || after.spec === before?.spec) return [];
  const { remarks, ...check } = judgeMounts(tx, { changes: [{ before, after }] }, context);
  const texts = (kind: MountRemark["kind"]): readonly string[] =>
    remarks.flatMap((one) => (one.kind === kind ? one.text : []));
  const [[refusal], doubts] = [texts("refusal"), texts("doubt").slice(0, MAX_DOUBTS)];
  if (refusal !== undefined) refuse("", refusal, "FAILED_PRECONDITION");
  if (doubts.length > 0) throw guardRefusal(doubts);
  storeMounts(tx, check);
  return texts("warning");
}

export function storeMounts(tx: WriteTx, { outdated, records, homeless }: MountCheck): void {
  writeRecords(tx, outdated, records);
  for (const name of homeless) writeHome(tx, tx.get("volumeHome", name), undefined);
}

class ListsWanted extends Error {}

/**
 * A node lists its volumes once a minute, and few writes depend on that. Such a write stops at its
 * first look at the lists, and runs again when the nodes have renewed them.
 */
export async function withFreshLists<R>(
  views: ViewReader,
  signal: AbortSignal,
  write: (views: ViewReader) => Promise<R>,
): Promise<R> {
  const lists = views.read(VOLUME_LISTS);
  if (lists?.renew === undefined) return write(views);
  const want = (): never => {
    throw new ListsWanted();
  };
  const showing = (shown: VolumeLists): ViewReader => ({
    read: (key) => ((key as object) === VOLUME_LISTS ? (shown as never) : views.read(key)),
  });
  try {
    return await write(showing({ has: want, copy: want }));
  } catch (error) {
    if (!(error instanceof ListsWanted)) throw error;
  }
  return write(showing(await lists.renew(signal)));
}
