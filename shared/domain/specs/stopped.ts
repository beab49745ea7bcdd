/** What managers and clients share about `skep stop`, `start` and `restart`. */
import type { Service } from "../objects.ts";

/** The body of the three routes. */
export interface StopRequest {
  /** Names or ids. */
  readonly Services: readonly string[];
  /** Those of `Services` that run again although they have completed. */
  readonly Again?: readonly string[];
  /** A start only undoes the stop: it starts no dependency, and nothing that had ended before. */
  readonly OnlyResume?: boolean;
  /** A stop sets `Service.hasUncheckedVolumes` of the `Services` with these ids, and clears it of the others. */
  readonly Unchecked?: readonly string[];
}

export interface ChangedService {
  readonly ID: string;
  readonly Name: string;
  readonly Stack?: string;
  /** `none` for a service that was as the request wants it. */
  readonly Action: "stop" | "start" | "restart" | "none";
}

/** The answer of the three routes. A start also lists the dependencies that it starts. */
export interface StopResult {
  readonly Services: readonly ChangedService[];
}

export function isStopped({ stoppedMs }: Pick<Service, "stoppedMs">): boolean {
  return stoppedMs !== undefined;
}

export function stoppedText(name = ""): string {
  return `${name} is stopped. \`skep start ${name}\` starts it`;
}
