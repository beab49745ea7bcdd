/** Judges the storages that a changed service begins to write beside another service. */

import type { MountRecord, Service } from "../../../shared/domain/objects.ts";
import { mostReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { type Storage, sharesData, writtenBy } from "../../../shared/domain/volumes/storage.ts";
import type { ReadTx } from "../../store/types.ts";
import { hasRun } from "../home.ts";
import { newRecord, ownRecords } from "./records.ts";
import type { Findings, MountChange, Scene } from "./scene.ts";
import { stackOf } from "./twins.ts";
import { awaitingText, writerAhead, writerText } from "./words.ts";
import { type OtherWriter, otherWriterOf } from "./writers.ts";

/** `docker stack deploy` creates the services of one file within this time, or just after it. */
const ONE_DEPLOY_MS = 2_000;
/** It may take this long for a large file, if it asks a registry for each image. */
const SLOW_DEPLOY_MS = 60_000;

export interface AddedFacts {
  readonly sign: OtherWriter["sign"];
  /** The service has an `awaiting` record, and the other one is older and in its stack. */
  readonly isAwaiting: boolean;
  /** The service's tasks did not write the storage before this request. */
  readonly isAdded: boolean;
  /** One deploy has created both services, so one file defines them. */
  readonly cameTogether: boolean;
  /** The docker CLI creates the service in the other one's stack. */
  readonly mayBeRenamed: boolean;
}

/**
 * |   | first row that applies                              | the service                     |
 * |---|-----------------------------------------------------|---------------------------------|
 * | A | it awaits its twin already                          | `waits`                         |
 * | B | it wrote the storage before, or came with its twin  | is `allowed`                    |
 * | C | the docker CLI adds it to its twin's stack          | `waits`                         |
 * | D | it is surely the other one under a new name         | gets a `refusal`, also with yes |
 * | E | anything else                                       | gets a `guard`                  |
 */
export function decideAdded(facts: AddedFacts): "allowed" | "waits" | "guard" | "refusal" {
  const { sign, isAwaiting, isAdded, cameTogether, mayBeRenamed } = facts;
  if (isAwaiting) return "waits";
  if (!isAdded || (sign === "twin" && cameTogether)) return "allowed";
  if (sign === "twin" && mayBeRenamed) return "waits";
  return sign === "renamed" ? "refusal" : "guard";
}

export function addedWriters(scene: Scene, change: MountChange): Findings {
  const awaiting = ownRecords(scene.tx, change.after).filter(({ state }) => state === "awaiting");
  const all = writtenBy(change.after).map((storage) =>
    checkWriter(scene, change, storage, change.before ? awaiting : []),
  );
  return {
    verdicts: all.flatMap(({ verdicts = [] }) => verdicts),
    records: all.flatMap(({ records = [] }) => records),
  };
}

function checkWriter(
  scene: Scene,
  change: MountChange,
  place: Storage,
  awaiting: readonly MountRecord[],
): Partial<Findings> {
  const { tx, isOneByOne = false } = scene;
  const { before, after } = change;
  const had = before && mostReplicas(before.spec) > 0 ? writtenBy(before) : [];
  const isAdded = mostReplicas(after.spec) > 0 && !had.some((one) => sharesData(one, place));
  const wasAwaiting = awaiting.some((one) => sharesData(one, place));
  const writer = (isAdded || wasAwaiting) && otherWriterOf(scene, change, place);
  if (!writer) return {};
  const { other, sign } = writer;
  const isInStack = !!stackOf(after.spec) && stackOf(after.spec) === stackOf(other.spec);
  const fate = decideAdded({
    sign,
    isAwaiting: wasAwaiting && isInStack && other.meta.createdMs < after.meta.createdMs,
    isAdded,
    cameTogether: isInStack && cameTogether(tx, after, other),
    mayBeRenamed: isInStack && isOneByOne && before === undefined,
  });
  if (fate === "allowed") return {};
  const service = after.spec.Name ?? "";
  const verdict = { service, place, outcome: "adds-writer" } as const;
  if (fate === "waits") {
    const text = `${service} ${awaitingText({ name: other.spec.Name ?? "", storage: place.name })}`;
    return {
      verdicts: [{ ...verdict, remark: { text } }],
      records: [newRecord(after, place, { state: "awaiting" })],
    };
  }
  const [text, ahead] = [writerText(tx, service, place, writer), writerAhead(tx, after, writer)];
  const rule = fate === "refusal" ? "renamed-writer" : "second-writer";
  return { verdicts: [{ ...verdict, remark: { rule, text, ahead } }] };
}

/** A service that is renamed has usually run for a while. One of the same deploy has not yet. */
function cameTogether(tx: ReadTx, service: Service, other: Service): boolean {
  const apartMs = Math.abs(service.meta.createdMs - other.meta.createdMs);
  if (apartMs <= ONE_DEPLOY_MS) return true;
  return apartMs <= SLOW_DEPLOY_MS && !tx.by("task", "service", other.id).some(hasRun);
}
