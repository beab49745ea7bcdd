/** Finds volumes whose backups fail or don't run. */
import type { VolumeBackup } from "../../shared/domain/objects.ts";
import { groupBy } from "../../shared/group-by.ts";
import { overdueMs } from "../volume-backups/due.ts";
import { type Finding, nodeSubject, type Scene } from "./finding.ts";
import { gistOf, hashOf, minuteOf, namesOf, printedIn, reasonText, shellWord } from "./wording.ts";

const OVERDUE_MS = 3_600_000;

export function backupFindings({ tx, now }: Scene): readonly Finding[] {
  const failing = [...tx.all("volumeBackup")].filter((record) => {
    if (record.schedule === "") return false;
    if ((record.outcome?.failures ?? 0) > 0) return true;
    // The problem of a lost node says that its volumes are out of reach.
    const home = tx.get("volumeHome", record.id);
    const isUp = home?.used === true && tx.get("node", home.nodeId)?.status.state === "ready";
    return isUp && record.run === undefined && overdueMs(record, now) > OVERDUE_MS;
  });
  const errorOf = ({ outcome }: VolumeBackup): string =>
    (outcome?.failures ?? 0) > 0 ? outcome?.error || "no reason given" : "";
  const gist = (record: VolumeBackup): string => gistOf(errorOf(record).replaceAll(record.id, ""));
  return [...groupBy(failing, gist)].map(([key, records]): Finding => {
    const first = records[0] as VolumeBackup;
    const error = errorOf(first);
    const names = namesOf(records.map(({ id }) => id));
    const homes = new Set(records.flatMap(({ id }) => tx.get("volumeHome", id)?.nodeId ?? []));
    return {
      key: `failed-backup ${hashOf(key)}`,
      aliases: records.map(({ id }) => `backup ${id}`),
      kind: "failed-backup",
      severity: "warning",
      title: `The backup of ${names} ${error === "" ? "is overdue" : "has failed"}`,
      cause:
        error === ""
          ? "No backup has run since it was due."
          : `The last try failed: ${reasonText(error)}`,
      startedMs: error === "" ? now - overdueMs(first, now) : (first.outcome?.endedMs ?? now),
      evidence: printedIn(error),
      consequences: records.map(({ id, last }) => ({
        text:
          last === undefined
            ? `${id} has no backup`
            : `The last good backup of ${id} is from ${minuteOf(last.takenMs)}`,
      })),
      next: {
        text: "Mend the cause, then try again.",
        command: `skep volume backup ${shellWord(first.id)}`,
      },
      services: [],
      nodes: [...homes].flatMap((id) => tx.get("node", id) ?? []).map(nodeSubject),
    };
  });
}
