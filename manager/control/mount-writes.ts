/** Puts a client's change of services through the check of mounts (../volumes/mounts). */

import { doubtFor, type Guard, passGuard } from "../../shared/domain/api/guard.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { Content } from "../../shared/domain/volumes/looks-topic.ts";
import { refuse } from "../../shared/util/document.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { type DutyView, NO_VIEWS, type ViewReader } from "../topics/duty-views.ts";
import { writeHome } from "../volumes/home.ts";
import { checkMounts, type MountCheck } from "../volumes/mounts/check.ts";
import { NO_LISTS, VOLUME_LISTS } from "../volumes/mounts/lists.ts";
import { ANSWERS, type Answers, keyOf, type Look, STORAGE_LOOKS } from "../volumes/mounts/looks.ts";
import { writeRecords } from "../volumes/mounts/records.ts";
import type { MountRequest, MountVerdict } from "../volumes/mounts/scene.ts";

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

/**
 * A deploy asks about anonymous volumes, lasting ones and left data in turn. While the nodes look,
 * the store may learn of another node that has the storage.
 */
const MAX_LOOK_ROUNDS = 4;

export function judgeMounts(
  tx: ReadTx,
  request: Omit<MountRequest, "isAccepted">,
  { views = NO_VIEWS, guard }: Guarding,
): MountCheck & { readonly remarks: readonly MountRemark[] } {
  const lists = views.read(VOLUME_LISTS) ?? NO_LISTS;
  const check = checkMounts(tx, lists, views.read(ANSWERS), {
    ...request,
    isAccepted: guard === "accept",
  });
  const remarkOf = ({ service, remark }: MountVerdict): MountRemark | never[] => {
    if (remark === undefined) return [];
    const { weight, text: harm, ahead } = remark;
    if (weight === "warning" || (weight === "guard" && guard === "accept"))
      return { service, text: harm, kind: "warning" };
    const text = ahead ? doubtFor(guard && "refuse", harm, ahead) : harm;
    return { service, text, kind: weight === "guard" ? "doubt" : "refusal" };
  };
  return { ...check, remarks: check.verdicts.flatMap(remarkOf) };
}

/**
 * Call it after the write of one service, in the same transaction.
 * @param read the `VOLUME` paths of images that the request has read. They are not stored
 * @returns warnings for the client
 */
export function settleMounts(
  tx: WriteTx,
  id: ServiceId,
  before: Service | undefined,
  context: Guarding,
  read: Service["imageVolumes"] = [],
): readonly string[] {
  const stored = tx.get("service", id);
  if (stored === undefined || stored.spec === before?.spec) return [];
  const imageVolumes = [...read, ...(stored.imageVolumes ?? [])];
  const after = read.length === 0 ? stored : { ...stored, imageVolumes };
  const request = { changes: [{ before, after }], isOneByOne: context.guard === undefined };
  const { remarks, ...check } = judgeMounts(tx, request, context);
  const texts = (kind: MountRemark["kind"]): readonly string[] =>
    remarks.flatMap((one) => (one.kind === kind ? one.text : []));
  const [refusal] = texts("refusal");
  if (refusal !== undefined) refuse("", refusal, "FAILED_PRECONDITION");
  passGuard(texts("doubt"), context.guard);
  storeMounts(tx, check);
  return texts("warning");
}

export function storeMounts(tx: WriteTx, { outdated, records, homeless }: MountCheck): void {
  writeRecords(tx, outdated, records);
  for (const name of homeless) writeHome(tx, tx.get("volumeHome", name), undefined);
}

class ListsWanted extends Error {}

class LooksWanted extends Error {
  readonly looks: readonly Look[];

  constructor(looks: readonly Look[]) {
    super("the write needs to know what storages hold");
    this.looks = looks;
  }
}

type Write<R> = (views: ViewReader) => Promise<R>;

/**
 * No transaction may wait for a node, and few writes depend on one. Such a write stops when it
 * needs the nodes' lists or their looks, and runs again when they have answered.
 */
export async function withNodeAnswers<R>(
  views: ViewReader,
  signal: AbortSignal,
  write: Write<R>,
): Promise<R> {
  const lists = views.read(VOLUME_LISTS);
  if (lists?.renew === undefined) return withLooks(views, write);
  const want = (): never => {
    throw new ListsWanted();
  };
  try {
    return await withLooks(showing(views, VOLUME_LISTS, { has: want, copy: want }), write);
  } catch (error) {
    if (!(error instanceof ListsWanted)) throw error;
  }
  return withLooks(showing(views, VOLUME_LISTS, await lists.renew(signal)), write);
}

async function withLooks<R>(views: ViewReader, write: Write<R>): Promise<R> {
  const nodes = views.read(STORAGE_LOOKS);
  if (nodes === undefined) return write(views);
  const answers = new Map<string, Content>();
  for (let round = 0; ; round++) {
    const want: Answers = (looks) => {
      const open = looks.filter((look) => !answers.has(keyOf(look)));
      if (open.length > 0 && round < MAX_LOOK_ROUNDS) throw new LooksWanted(open);
      return answers;
    };
    try {
      return await write(showing(views, ANSWERS, want));
    } catch (error) {
      if (!(error instanceof LooksWanted)) throw error;
      const unique = new Map(error.looks.map((look) => [keyOf(look), look]));
      await Promise.all(
        [...unique].map(async ([key, look]) => answers.set(key, await nodes.ask(look))),
      );
    }
  }
}

function showing<View>(views: ViewReader, key: DutyView<View>, view: NoInfer<View>): ViewReader {
  return { read: (wanted) => ((wanted as object) === key ? (view as never) : views.read(wanted)) };
}
