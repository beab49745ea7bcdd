/** How a part of Skep that retries is described when it keeps failing. */
import type { ServiceId } from "../../util/ids.ts";

export interface Loop {
  /** Unique in its process. Users read it before the last error, like "removing unused images". */
  readonly name: string;
  /**
   * The services that suffer while the loop fails: all of the cluster, those with a task on this
   * node, or the listed ones. Without any, the failure is a notice.
   */
  readonly neededBy?: "cluster" | "node" | readonly ServiceId[] | undefined;
}

export interface FailingLoop extends Loop {
  readonly error: string;
}
