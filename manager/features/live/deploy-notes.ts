/** Notes what a new spec changed and who asked for it. The live state holds neither. */
import type { SpecRevision } from "../../../shared/domain/objects.ts";
import type { DeployNote } from "../../../shared/features/live/protocol.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import { changedFields } from "../../orchestrator/spec-changes.ts";
import type { Change } from "../../store/types.ts";

/** Returns a note for each service that gets a new spec in one Raft entry, by the service's id. */
export function deployNotes(changes: readonly Change[]): ReadonlyMap<string, DeployNote> {
  const revisions = new Map<string, SpecRevision>();
  for (const { table, after } of changes) {
    if (table === "specRevision" && after !== undefined) revisions.set(after.id, after);
  }
  const notes = new Map<string, DeployNote>();
  for (const { table, before, after } of changes) {
    if (table !== "service" || after === undefined) continue;
    const version = after.specVersion;
    if (before?.specVersion === version) continue;
    const by = revisions.get(specRevisionId(after.id, version))?.client;
    const changed = before === undefined ? [] : changedFields(before.spec, after.spec);
    notes.set(after.id, { version, changed, ...(by !== undefined && { by }) });
  }
  return notes;
}
