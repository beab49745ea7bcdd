/** What one node knows of an image's name, as it tells a manager. */

import { parseDigest } from "../../shared/domain/images/image-manifest.ts";
import type { Instant } from "../../shared/util/clock.ts";
import {
  anything,
  boolean,
  conform,
  list,
  number,
  object,
  string,
} from "../../shared/util/document.ts";
import type { Digest } from "../../shared/util/ids.ts";
import { type NameRecord, parseRecord } from "./origin.ts";

/** An image that a node made under the name, and that the managers keep. */
interface KeptBuild {
  readonly digest: Digest;
  readonly host: string;
  readonly atMs: Instant;
}

export interface NameReport {
  readonly host: string;
  /** On the clock of the other times. */
  readonly nowMs: Instant;
  readonly record: NameRecord;
  /** Of the engine's image. */
  readonly details?: { readonly digests: readonly string[]; readonly mayBePushed: boolean };
  readonly builds: readonly KeptBuild[];
}

/** A smaller difference may be the time that the message took. */
const LEAST_SKEW_MS = 5_000;

/** @returns how far another node's clock is ahead */
export function skewOf(theirNowMs: Instant, nowMs: Instant): number {
  return Math.abs(theirNowMs - nowMs) > LEAST_SKEW_MS ? theirNowMs - nowMs : 0;
}

const REPORT = object({
  nowMs: number,
  record: anything,
  details: object({ digests: list(string), mayBePushed: boolean }),
  builds: list(object({ digest: string, host: string, atMs: number })),
});

/** @returns the report with its times on this node's clock */
export function parseReport(value: unknown, host: string, nowMs: Instant): NameReport {
  const { details, builds = [], ...report } = conform(value, REPORT, "report");
  const { image, pulledMs, registryMs } = parseRecord(report.record ?? {}, "report.record");
  const skewMs = skewOf(report.nowMs ?? nowMs, nowMs);
  const here = (atMs: Instant): Instant => atMs - skewMs;
  const { digests = [], mayBePushed = false } = details ?? {};
  return {
    host,
    nowMs,
    record: {
      ...(image && { image: { ...image, atMs: here(image.atMs) } }),
      ...(pulledMs !== undefined && { pulledMs: here(pulledMs) }),
      ...(registryMs !== undefined && { registryMs: here(registryMs) }),
    },
    details: { digests, mayBePushed },
    builds: builds.flatMap((build) => {
      const digest = parseDigest(build.digest ?? "");
      return digest ? [{ digest, host: build.host ?? "", atMs: here(build.atMs ?? 0) }] : [];
    }),
  };
}
