/** Chooses the volumes to prune where the engine would remove too many. */
import { isEngineName } from "../../shared/domain/volumes/image-volumes.ts";
import type { Filters } from "../../shared/node/docker-query.ts";
import { labelsAllowPrune } from "../../shared/node/prune-filter.ts";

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
    if (typeof name !== "string" || !isEngineName(name) || uses !== 0) return [];
    const isWanted = labelsAllowPrune(filters, isObject(labels) ? labels : {});
    return isWanted ? [{ name, bytes: typeof size === "number" ? Math.max(0, size) : 0 }] : [];
  });
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
