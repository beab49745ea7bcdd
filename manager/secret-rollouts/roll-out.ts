/** Changes services to the newest version of their secrets and configs. */
import type { Instant } from "../../shared/clock.ts";
import type { Config, Secret, Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { ServiceId } from "../../shared/ids.ts";
import { isScheduled } from "../cron/labels.ts";
import { keepRevision } from "../orchestrator/history.ts";
import { changedService } from "../orchestrator/next-spec.ts";
import { isJob, modeOf } from "../orchestrator/policy.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { FILE_KINDS, ROLLOUT_DELAY_MS, replacedVersions, withFiles } from "./versions.ts";

/** The store refuses a much larger entry. The next write does the rest. */
const MAX_BYTES = 2 << 20;
/** A write holds the service's spec, its previous spec and the revision. */
const COPIES_OF_A_SPEC = 3;

/** Returns when the next rollout is due, or null if none waits. */
export function nextRollout(tx: ReadTx, now: Instant): Instant | null {
  const files = FILE_KINDS.flatMap((kind) => [...tx.all(kind)]);
  const next = Math.min(...files.map((file) => rolloutOf(file, now)));
  return Number.isFinite(next) ? next : null;
}

/** A time far beyond the delay is from a clock that was ahead, so the rollout is due. */
function rolloutOf({ rolloutAtMs: at }: Secret | Config, now: Instant): Instant {
  if (at === undefined) return Number.POSITIVE_INFINITY;
  return at > now + 2 * ROLLOUT_DELAY_MS ? now : at;
}

/** @returns the names of the services that it changed */
export function rollOut(tx: WriteTx, now: Instant): readonly string[] {
  const newest = new Map<string, string>();
  const services = new Set<ServiceId>();
  const due = FILE_KINDS.flatMap((kind) => {
    const waiting = [...tx.all(kind)].filter(({ rolloutAtMs }) => rolloutAtMs !== undefined);
    const isDue = (file: Secret | Config): boolean => rolloutOf(file, now) <= now;
    const names = new Set(waiting.filter(isDue).map(({ spec }) => spec.Name));
    // All versions roll out at once, because a later rollout would undo a rollback.
    return waiting.filter(({ spec }) => names.has(spec.Name)).map((file) => ({ kind, file }));
  });
  for (const { kind, file } of due) {
    const [current] = tx.by(kind, "name", file.spec.Name ?? "");
    // Services that were rolled back use older versions than the last.
    for (const [id, to] of current === undefined ? [] : replacedVersions(tx, kind, current)) {
      newest.set(id, to);
      for (const service of tx.by("service", kind, id)) services.add(service.id);
    }
  }
  let bytes = 0;
  const hasRoom = (more: number): boolean => {
    bytes += more;
    return bytes === more || bytes <= MAX_BYTES;
  };
  const changed: string[] = [];
  for (const id of [...services].sort()) {
    const service = tx.get("service", id);
    if (service === undefined || runsAgain(service.spec)) continue;
    if (!hasRoom(COPIES_OF_A_SPEC * JSON.stringify(service.spec).length)) return changed;
    change(tx, service, newest, now);
    changed.push(service.spec.Name ?? id);
  }
  for (const { kind, file } of due) {
    if (!hasRoom(file.data.length)) return changed;
    const { rolloutAtMs, ...done } = file;
    tx.update(kind, done);
  }
  return changed;
}

/** A new spec starts a job, unless it has a schedule. */
function runsAgain(spec: ServiceSpec): boolean {
  return isJob(modeOf(spec)) && !isScheduled(spec);
}

/** Keeps `specSince`, so that a client's update that was decided before is not out of sequence. */
function change(
  tx: WriteTx,
  service: Service,
  newest: ReadonlyMap<string, string>,
  now: Instant,
): void {
  const spec = withFiles(service.spec, newest);
  const cause = "new secrets or configs";
  const next = changedService(service, spec, service.registryAuth, now, cause);
  tx.update("service", next.service);
  keepRevision(tx, next.revision);
}
