/** The cluster's limit for the log of a container that nobody else has given a driver or a size. */
import { refuse, show } from "../../util/document.ts";
import type { SwarmSpec } from "../spec.ts";

/** `TaskDefaults.LogLimit`. A missing field has its default. */
export type LogLimitSetting = NonNullable<NonNullable<SwarmSpec["TaskDefaults"]>["LogLimit"]>;

export interface LogLimit {
  /** Of one file, as the engine's option `max-size`: "20m". */
  readonly maxSize: string;
  readonly maxFiles: number;
}

export const DEFAULT_LOG_LIMIT: LogLimit = { maxSize: "20m", maxFiles: 5 };
const MAX_FILES = 100;
export const LOG_SIZE_RULE = "a whole number of up to six digits and k, m or g, like 20m";
export const LOG_FILES_RULE: string = `a number from 1 to ${MAX_FILES}`;

/** Every engine reads these sizes alike. */
export function isLogSize(text: string): boolean {
  return /^[1-9]\d{0,5}[kmg]$/.test(text);
}

export function isLogFileCount(count: number): boolean {
  return Number.isInteger(count) && count >= 1 && count <= MAX_FILES;
}

export function checkLogLimit(setting: LogLimitSetting = {}): void {
  const at = "TaskDefaults.LogLimit";
  const { MaxSize, MaxFiles, Off: _, ...others } = setting;
  const [other] = Object.keys(others);
  if (other !== undefined) refuse(at, `${show(other)}: expected MaxSize, MaxFiles or Off`);
  if (MaxSize !== undefined && !isLogSize(MaxSize)) {
    refuse(`${at}.MaxSize`, `${show(MaxSize)}: expected ${LOG_SIZE_RULE}`);
  }
  if (MaxFiles !== undefined && !isLogFileCount(MaxFiles)) {
    refuse(`${at}.MaxFiles`, `${MaxFiles}: expected ${LOG_FILES_RULE}`);
  }
}

/** Undefined if the limit is off. An invalid value, which a release may have stored, is ignored. */
export function logLimitOf(setting: LogLimitSetting | undefined): LogLimit | undefined {
  const { MaxSize = "", MaxFiles = 0, Off } = setting ?? {};
  if (Off === true) return undefined;
  return {
    maxSize: isLogSize(MaxSize) ? MaxSize : DEFAULT_LOG_LIMIT.maxSize,
    maxFiles: isLogFileCount(MaxFiles) ? MaxFiles : DEFAULT_LOG_LIMIT.maxFiles,
  };
}
