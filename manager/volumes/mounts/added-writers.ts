/** Judges the storages that a changed service begins to write beside another service. */

import { mostReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { sharesData, writtenBy } from "../../../shared/domain/volumes/storage.ts";
import { ownRecords } from "./records.ts";
import type { Findings, MountChange, MountVerdict, Scene } from "./scene.ts";
import { writerAhead, writerText } from "./words.ts";
import { otherWriterOf } from "./writers.ts";

export function addedWriters(scene: Scene, change: MountChange): Findings {
  const { tx } = scene;
  const { before, after } = change;
  const service = after.spec.Name ?? "";
  const had = before && mostReplicas(before.spec) > 0 ? writtenBy(before) : [];
  const added = writtenBy(after).filter(
    (place) => mostReplicas(after.spec) > 0 && !had.some((one) => sharesData(one, place)),
  );
  const verdicts = added.flatMap((place): MountVerdict | never[] => {
    const writer = otherWriterOf(scene, change, place);
    if (writer === undefined) return [];
    const [text, ahead] = [writerText(tx, service, place, writer), writerAhead(tx, after, writer)];
    const rule = writer.sign === "renamed" ? "renamed-writer" : "second-writer";
    return { service, place, outcome: "adds-writer", remark: { rule, text, ahead } };
  });
  // For 0.7.0: a service that waits for its twin (awaiting.ts) goes on waiting.
  const records = ownRecords(tx, after).filter(
    (record) =>
      record.state === "awaiting" &&
      writtenBy(after).some((one) => sharesData(record, one) && otherWriterOf(scene, change, one)),
  );
  return { verdicts, records };
}
