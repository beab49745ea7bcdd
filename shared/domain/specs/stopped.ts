/** What managers and clients share about `skep stop`, `start` and `restart`. */
import { sh } from "../../util/command-line.ts";
import type { Service } from "../objects.ts";

/** The body of the three routes. */
export interface StopRequest {
  /** Names or ids. */
  readonly Services: readonly string[];
  /** Those of `Services` that run again although they have completed. */
  readonly Again?: readonly string[];
  /** A start only undoes the stop: it starts no dependency, and nothing that had ended before. */
  readonly OnlyResume?: boolean;
  /** Gives up the anonymous volumes of the `Services`, but not those of their dependencies. */
  readonly Discard?: boolean;
  /** The loss of an anonymous volume is refused even with `guard=accept`. */
  readonly Strict?: boolean;
  /** What follows a stop. Neither can leave the question of anonymous volumes to the next start. */
  readonly Before?: "down" | "restore";
  /** The leader refuses as usual, but changes nothing. */
  readonly Check?: boolean;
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
  /** These name the anonymous volumes that the services now keep. */
  readonly Notes?: readonly string[];
  readonly Warnings?: readonly string[];
}

export function isStopped({ stoppedMs }: Pick<Service, "stoppedMs">): boolean {
  return stoppedMs !== undefined;
}

export function stoppedText(name = ""): string {
  return `${name} is stopped. \`${sh`skep start ${name}`}\` starts it`;
}
