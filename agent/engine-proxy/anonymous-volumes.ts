/** Chooses the volumes to prune on engines before API 1.42, which would remove named ones too. */
import type { Filters } from "../../shared/node/docker-query.ts";
import { labelsAllowPrune } from "../../shared/node/prune-filter.ts";

const ANONYMOUS = /^[0-9a-f]{64}$/;

export interface UnusedVolume {
  readonly name: string;
  readonly bytes: number;
}

/** @param usage the engine's GET /system/df */
export function anonymousVolumes(usage: unknown, filters: Filters): readonly UnusedVolume[] {
  const volumes = isObject(usage) && Array.isArray(usage["Volumes"]) ? usage["Volumes"] : [];
  return volumes.filter(isObject).flatMap((volume) => {
    const { Name: name, Labels: labels, UsageData: data } = volume;
    const { RefCount: uses, Size: size } = isObject(data) ? data : {};
    if (typeof name !== "string" || !ANONYMOUS.test(name) || uses !== 0) return [];
    const isWanted = labelsAllowPrune(filters, isObject(labels) ? labels : {});
    return isWanted ? [{ name, bytes: typeof size === "number" ? Math.max(0, size) : 0 }] : [];
  });
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
