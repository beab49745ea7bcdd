/** Decides what becomes of a write that Redis did not confirm, so that no record is stored twice. */

export interface RedisWrite {
  /**
   * | kind         | is                                                                        |
   * | ------------ | ------------------------------------------------------------------------- |
   * | `repeatable` | a command that has no further effect the second time                      |
   * | `sample`     | an XADD with an id from this manager's clock, which Redis does not have   |
   * | `unanswered` | such an XADD that Redis may have                                          |
   * | `once`       | an XADD for which Redis chooses the id                                    |
   */
  readonly kind: "repeatable" | "sample" | "unanswered" | "once";
  readonly command: readonly string[];
}

export type WriteOutcome =
  /** Redis has the record. */
  | { readonly kind: "stored" }
  /** Redis works, and will take this write instead. */
  | { readonly kind: "replaced"; readonly write: RedisWrite }
  /** Redis works, and will never take this record. */
  | { readonly kind: "refused" }
  /** Redis takes no writes for now. Without `write`, the record can't be sent again. */
  | { readonly kind: "outage"; readonly write?: RedisWrite };

const ID_TOO_LOW = /equal or smaller/;
/** Other codes, such as READONLY, OOM and MISCONF, are about the server's state. */
const ABOUT_THE_COMMAND = /^(ERR|WRONGTYPE) /;
const REDIRECTION = /^(MOVED|ASK|CLUSTERDOWN) /;
/** In `XADD key MAXLEN ~ most id …`. */
const ID_PLACE = 5;

/** False for a timeout or a lost connection. */
export const isReply = (error: Error): boolean => error.name === "ReplyError";

export function decideOutcome(write: RedisWrite, error: Error): WriteOutcome {
  const { kind, command } = write;
  if (!isReply(error)) {
    if (kind === "once") return { kind: "outage" };
    return { kind: "outage", write: kind === "sample" ? { kind: "unanswered", command } : write };
  }
  if (ID_TOO_LOW.test(error.message)) {
    if (kind !== "sample") return { kind: "stored" };
    // The previous leader's clock was ahead of this one's.
    return { kind: "replaced", write: { kind: "once", command: command.with(ID_PLACE, "*") } };
  }
  return ABOUT_THE_COMMAND.test(error.message) ? { kind: "refused" } : { kind: "outage", write };
}

/** Adds what an operator can do, where Redis' own words don't say it. */
export function explainRefusal(message: string): string {
  if (!REDIRECTION.test(message)) return message;
  return (
    "the server is a node of a Redis Cluster, which Skep does not support: " +
    `give --redis a single server or a proxy (${message})`
  );
}
