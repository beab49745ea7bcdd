/** What a deploy has to say about one place in a Compose file. */

import type { Fault } from "../api/project-rules.ts";

/**
 * - `refused`: no command deploys the file. A protection that can't be applied is always refused.
 * - `lost`: the application would not be the same. `skep up` and `--strict` refuse the file;
 *   `skep stack deploy` deploys it with a notice, because scripts rely on that.
 * - `no-effect`: the field means nothing in a cluster, and the application stays the same.
 * - `notice`: the field is applied, in a way that the user should know.
 */
export type Verdict = "refused" | "lost" | "no-effect" | "notice";

export interface Remark {
  readonly verdict: Verdict;
  /** The way to the field, such as `["services", "web", "ports", 0]`. */
  readonly path: readonly (string | number)[];
  /** Says why, and for `refused` and `lost` what to write instead. */
  readonly message: string;
  /** The CLI's rule under which the remark stops a deploy, if it does. */
  readonly rule?: Fault["rule"];
  /** True if the cluster could do it, but the login lacks the right. */
  readonly isDenied?: boolean;
  /** No node has the device yet, so a node's next report may settle the remark. */
  readonly awaitsDevice?: true;
}
