/** What a machine has at a path: the answer of `GET /skep/v1/path`. */

export interface PathReport {
  /** `other` is a socket or a device. `unknown` is a path that the process may not look at. */
  readonly Kind: "missing" | "folder" | "file" | "other" | "unknown";
  /** False for a folder without entries. */
  readonly HasContent: boolean;
  /** True on a network's file system, also for a path that is missing there. */
  readonly IsShared: boolean;
  /** Two processes that get the same stamp for a path see the same folder. Empty: unknown. */
  readonly Stamp: string;
}
