/** Follows the peaks of one service's tasks, and says which sizes to store. */

import type { TaskReport } from "../../../shared/domain/memory/memory-topic.ts";
import { stepped } from "../../../shared/domain/memory/steps.ts";
import type { TaskSize } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { compareSpecs } from "../../orchestrator/dirty.ts";

/** A peak counts for one to two periods, so that a leak that has ended holds no room for long. */
export const PEAK_PERIOD_MS: number = 15 * 60_000;

export interface Measurement extends TaskReport {
  readonly specVersion: number;
}

/** The versions of a spec that make the same container, as after a scaling. */
interface Peak {
  readonly spec: ServiceSpec;
  readonly versions: Set<number>;
  /** The highest use in the period before, and in the present one. */
  highs: [number, number];
  sinceMs: Instant;
  startBytes: number;
  /** The size of the version before. It counts until a task has finished its start, or fades. */
  inheritedBytes: number;
  isEarly: boolean;
}

export class ServicePeaks {
  #peaks: Peak[] = [];

  /**
   * @param measurements of all the service's tasks that nodes report now
   * @param stored a new leader goes on with these
   * @param versions those that the service's unfinished tasks have
   */
  update(
    measurements: readonly Measurement[],
    stored: readonly TaskSize[],
    specOf: (version: number) => ServiceSpec | undefined,
    versions: ReadonlySet<number>,
    now: Instant,
  ): readonly TaskSize[] {
    if (measurements.length === 0) return stored;
    const peakOf = (version: number): Peak => this.#peakOf(version, stored, specOf, now);
    for (const [peak, own] of Map.groupBy(measurements, ({ specVersion }) => peakOf(specVersion)))
      observe(peak, own, now);
    const known = new Set([...stored, ...measurements].map(({ specVersion }) => specVersion));
    const listed = [...known].filter((version) => versions.has(version)).sort((a, b) => a - b);
    const sizes = listed.map((specVersion): TaskSize => {
      const { highs, inheritedBytes, startBytes, isEarly } = peakOf(specVersion);
      const last = stored.find((one) => one.specVersion === specVersion);
      const bytes = stepped(Math.max(...highs, inheritedBytes), last?.bytes);
      return {
        specVersion,
        bytes,
        ...(startBytes > bytes && { startBytes: stepped(startBytes, last?.startBytes) }),
        ...(isEarly && { isEarly }),
      };
    });
    for (const peak of this.#peaks)
      for (const version of peak.versions)
        if (!versions.has(version)) peak.versions.delete(version);
    this.#peaks = this.#peaks.filter((peak) => peak.versions.size > 0);
    return sizes;
  }

  #peakOf(
    version: number,
    stored: readonly TaskSize[],
    specOf: (version: number) => ServiceSpec | undefined,
    now: Instant,
  ): Peak {
    const known = this.#peaks.find(({ versions }) => versions.has(version));
    if (known !== undefined) return known;
    const spec = specOf(version) ?? {};
    const isAlike = (other: ServiceSpec | undefined): boolean =>
      other !== undefined && compareSpecs(other, spec) !== "task";
    let peak = this.#peaks.find((one) => isAlike(one.spec));
    if (peak === undefined) {
      const own = stored.findLast(({ specVersion }) => isAlike(specOf(specVersion)));
      const last = own ?? stored.at(-1);
      peak = {
        spec,
        versions: new Set(),
        highs: [0, own?.bytes ?? 0],
        sinceMs: now,
        startBytes: last?.startBytes ?? 0,
        inheritedBytes: own === undefined ? (last?.bytes ?? 0) : 0,
        isEarly: last === undefined || last.isEarly === true,
      };
      this.#peaks.push(peak);
    }
    peak.versions.add(version);
    return peak;
  }
}

function observe(peak: Peak, measurements: readonly Measurement[], now: Instant): void {
  if (Math.abs(now - peak.sinceMs) >= PEAK_PERIOD_MS) {
    peak.highs = [peak.highs[1], 0];
    peak.sinceMs = now;
    peak.inheritedBytes = 0;
  }
  let seenStartBytes = 0;
  for (const { bytes, startBytes = 0, isStarting } of measurements) {
    peak.highs[1] = Math.max(peak.highs[1], bytes);
    seenStartBytes = Math.max(seenStartBytes, startBytes);
    if (isStarting) continue;
    peak.isEarly = false;
    peak.inheritedBytes = 0;
  }
  // Only a start that was seen to its end can show that starts need less now.
  const hasSeenWhole = measurements.some(({ startBytes, isStarting }) => startBytes && !isStarting);
  peak.startBytes = Math.max(seenStartBytes, hasSeenWhole ? 0 : peak.startBytes);
}
