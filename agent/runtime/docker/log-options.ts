/** Decides which log options a container gets, so that its log can't fill the disk. */

import type { Driver } from "../../../shared/domain/spec.ts";
import type { LogLimit } from "../../../shared/domain/specs/log-limit.ts";

/** `HostConfig.LogConfig` of a container that asked for nothing. Only Podman has `Size`. */
export interface EngineLogConfig {
  readonly Type?: string;
  readonly Config?: Readonly<Record<string, string>> | null;
  /** Like "10.49MB". Without a limit it is "0B" or "-1B". */
  readonly Size?: string;
}

/** Other drivers rotate by themselves, as `local` and `journald` do, or keep no files. */
const UNLIMITED_DRIVERS: readonly unknown[] = ["json-file", "k8s-file"];

/** True if the service or the cluster has chosen a driver or a size. */
export function isLogChosen(asked: Driver | undefined): boolean {
  return Boolean(asked?.Name) || asked?.Options?.["max-size"] !== undefined;
}

/** Returns the options to add. Docker adds those of its configuration that the container lacks. */
export function limitOptions(
  { maxSize, maxFiles }: LogLimit,
  engine: EngineLogConfig,
  isPodman: boolean,
): Readonly<Record<string, string>> {
  const hasSize = engine.Config?.["max-size"] !== undefined || /^[1-9]/.test(engine.Size ?? "");
  if (hasSize || !UNLIMITED_DRIVERS.includes(engine.Type)) return {};
  // Podman keeps one file, which it empties when it is full.
  if (isPodman) return { "max-size": maxSize.replace(/\d+/, (n) => `${Number(n) * maxFiles}`) };
  return { "max-size": maxSize, "max-file": engine.Config?.["max-file"] ?? `${maxFiles}` };
}
