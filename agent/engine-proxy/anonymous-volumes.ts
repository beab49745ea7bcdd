/** Chooses the volumes to prune where the engine would remove too many. */
import { OLD_COPY_LABEL } from "../../shared/domain/volumes/copy-names.ts";
import { isEngineName } from "../../shared/domain/volumes/image-volumes.ts";
import { isLocalDriver } from "../../shared/domain/volumes/local-volumes.ts";
import type { Filters } from "../../shared/node/docker-query.ts";
import { labelsAllowPrune } from "../../shared/node/prune-filter.ts";
import { isObject } from "../../shared/util/json.ts";

export interface UnusedVolume {
  readonly name: string;
  readonly bytes: number;
}

/**
 * Leaves out old copies and, as Docker does, the volumes of plugins and shares.
 * @param usage the engine's GET /system/df
 */
export function unusedVolumes(usage: unknown, filters: Filters): readonly UnusedVolume[] {
  const volumes = isObject(usage) && Array.isArray(usage["Volumes"]) ? usage["Volumes"] : [];
  return volumes.filter(isObject).flatMap((volume) => {
    const { Name: name, Driver: driver = "local", Options: options, UsageData: data } = volume;
    const { RefCount: uses, Size: size } = isObject(data) ? data : {};
    const labels = isObject(volume["Labels"]) ? volume["Labels"] : {};
    if (typeof name !== "string" || uses !== 0 || OLD_COPY_LABEL in labels) return [];
    const isPlain = isLocalDriver(String(driver), isObject(options) ? options : {});
    if (!isPlain || !labelsAllowPrune(filters, labels)) return [];
    return [{ name, bytes: typeof size === "number" ? Math.max(0, size) : 0 }];
  });
}

export function anonymousVolumes(usage: unknown, filters: Filters): readonly UnusedVolume[] {
  return unusedVolumes(usage, filters).filter(({ name }) => isEngineName(name));
}
