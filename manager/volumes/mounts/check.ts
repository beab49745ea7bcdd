/** The one check of which data each mount of a changed service gets, and who else writes them. */

import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { MountRecord } from "../../../shared/domain/objects.ts";
import { hasOneTask, mostReplicas } from "../../../shared/domain/specs/replica-range.ts";
import {
  type Place,
  type Storage,
  sharesData,
  storagesOf,
} from "../../../shared/domain/volumes/storage.ts";
import type { ReadTx } from "../../store/types.ts";
import type { ViewReader } from "../../topics/duty-views.ts";
import { allowsSeveralWriters, needsHome } from "../policy.ts";
import { misfitOf } from "../sharing.ts";
import { addedWriters } from "./added-writers.ts";
import { earlierRecordsIn } from "./earlier.ts";
import { storagesByHome } from "./inherited-folders.ts";
import { checkLeaving } from "./left.ts";
import { NO_LISTS, VOLUME_LISTS } from "./lists.ts";
import { contentFrom, lookInto, looksFor } from "./looks.ts";
import { hasOwnData, isSplitByTasks, newRecord, usedHomeOf, withId } from "./records.ts";
import { unusedReleases } from "./released.ts";
import { replicaWriters } from "./replica-writers.ts";
import type { Findings, MountChange, MountRequest, MountVerdict, Scene } from "./scene.ts";
import { decideSplit, folderRefusal, isKeptAtHome, isSpread, maySplit } from "./splits.ts";
import { splitHarm } from "./words.ts";

export interface MountCheck {
  readonly verdicts: readonly MountVerdict[];
  /** If the change is stored, `records` take the place of `outdated`. */
  readonly outdated: readonly MountRecord[];
  readonly records: readonly MountRecord[];
  /** The volumes that got a home only because their service had one replica or none for a while. */
  readonly homeless: readonly string[];
}

/** @param tx has the services' next specs already */
export function checkMounts(
  tx: ReadTx,
  views: ViewReader,
  request: MountRequest & Pick<Scene, "accepts">,
): MountCheck {
  const contentOf: Scene["contentOf"] = (service, record) => {
    const looks = looksFor(tx, { service, record, isLeft: false });
    const answers = looks.map((look) => lookInto(views, look));
    return contentFrom(tx, record, answers);
  };
  const scene = { ...request, tx, lists: views.read(VOLUME_LISTS) ?? NO_LISTS, contentOf };
  const earlierOf = earlierRecordsIn(scene);
  const checks = scene.changes
    .filter(({ after }) => hasOwnData(after))
    .map((change) => checkService(scene, change, earlierOf(change)));
  const ended = checks.flatMap(({ outdated }) => outdated);
  return {
    verdicts: checks.flatMap(({ verdicts }) => verdicts),
    outdated: [...ended, ...unusedReleases(tx, ended, request.unchanged ?? [])],
    records: checks.flatMap(({ records }) => records),
    homeless: checks.flatMap(({ homeless }) => homeless),
  };
}

function checkService(
  scene: Scene,
  change: MountChange,
  earlier: readonly MountRecord[],
): MountCheck {
  const { tx, files } = scene;
  const { before, after } = change;
  const storages = storagesOf(after).filter(({ isData }) => isData);
  const left = checkLeaving(scene, change, earlier);
  const split = checkSplits(scene, change, earlier);
  const added = addedWriters(scene, change);
  const remarked = [
    ...added.verdicts,
    ...replicaWriters(scene, change, earlier),
    ...left.verdicts,
    ...split.verdicts,
  ];
  const { Name: service = "", Labels } = after.spec;
  const others = storages
    .filter(({ target }) => !remarked.some(({ place }) => place.target === target))
    .map((place): MountVerdict => {
      const goesOn = earlier.some((one) => sharesData(one, place)) || usedHomeOf(tx, place);
      return { service, place, outcome: goesOn ? "goes-on" : "new" };
    });
  const forgotten = storages
    .flatMap(({ name }) => tx.by("mountRecord", "storage", name))
    .filter(({ state }) => state === "forgotten");
  // A service that runs on beside its successor keeps its own records.
  const taken = earlier.filter(
    (one) => !files?.orphans.some(({ spec }) => spec.Name === one.service),
  );
  const stack = Labels?.[STACK_LABEL] ?? "";
  const records = [...added.records, ...left.records, ...split.records].map((one) =>
    one.service === service && one.stack === stack && withId(one).id === one.id
      ? one
      : withId({ ...one, service, stack }),
  );
  const joinsOne = !!before && mostReplicas(before.spec) > 0 && allowsSeveralWriters(after.spec);
  const spreads = !hasOneTask(after.spec) && !joinsOne;
  const homeless = earlier.flatMap(({ state, name }) =>
    state === "spread" && spreads && !isKeptAtHome(tx, name) ? name : [],
  );
  const outdated = [...taken, ...forgotten];
  return { verdicts: [...remarked, ...others], outdated, records, homeless };
}

function checkSplits(scene: Scene, change: MountChange, earlier: readonly MountRecord[]): Findings {
  const { before, after } = change;
  const service = after.spec.Name ?? "";
  const refusal = misfitOf(scene.tx, after) ?? folderRefusal(scene.tx, after.spec, before?.spec);
  const [first] = storagesOf(after);
  if (refusal !== undefined && first !== undefined) {
    const remark = {
      ...refusal,
      rule: "replicas-apart",
      text: `${service}: ${refusal.text}`,
    } as const;
    return { verdicts: [{ service, place: first, outcome: "splits", remark }], records: [] };
  }
  const known = earlier.filter(({ state }) => state === "split" || state === "spread");
  const had = before ? storagesByHome(scene.tx, before, earlier) : [];
  const all = storagesByHome(scene.tx, after, earlier).map((place) => {
    const isSame = ({ name }: Place): boolean => name === place.name;
    return checkSplit(scene, change, place, had.find(isSame), known.find(isSame));
  });
  return {
    verdicts: all.flatMap(({ verdicts = [] }) => verdicts),
    records: all.flatMap(({ records = [] }) => records),
  };
}

/** @param old the same storage in the previous spec */
function checkSplit(
  { tx, accepts, contentOf }: Scene,
  { before, after }: MountChange,
  place: Storage,
  old: Storage | undefined,
  known: MountRecord | undefined,
): Partial<Findings> {
  const home = usedHomeOf(tx, place);
  const neededNoHome =
    !!before && !!old?.local && !hasOneTask(before.spec) && !needsHome(before.spec, old.local);
  const step = decideSplit({
    tasks: mostReplicas(after.spec) === 0 ? "none" : hasOneTask(after.spec) ? "one" : "several",
    known: known?.state,
    wasSpread: neededNoHome && (home === undefined || isSpread(tx, place.name)),
    wasSplit: !!before && !!old && isSplitByTasks(tx, before, old),
    beginsToSplit: maySplit(tx, after, place) && !(before && old && maySplit(tx, before, old)),
  });
  if (step === "nothing") return {};
  if (step === "keep-record") return { records: known ? [known] : [] };
  const record = newRecord(after, place, { state: step === "note-spread" ? "spread" : "split" });
  if (step !== "split") return { records: [record] };
  const content = home && contentOf(after, record);
  if (content?.kind === "none") return { records: accepts("split-data") ? [record] : [] };
  const service = after.spec.Name ?? "";
  const remark = { rule: "split-data", ...splitHarm(service, place, home, content) } as const;
  return { verdicts: [{ service, place, outcome: "splits", remark }], records: [record] };
}
