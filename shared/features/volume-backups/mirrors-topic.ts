/**
 * The volumes whose mirror a node keeps between their backups, and the node's reports on those that
 * have none. A node deletes each mirror that has no order, once no backup uses it.
 */

import { MAX_KEY_LENGTH, type Topic } from "../../domain/topic.ts";
import { conform, object, string } from "../../util/document.ts";
import { plainLine } from "../../util/plain-text.ts";

export interface MissingMirror {
  /** Continues "because". */
  readonly reason: string;
}

const MAX_REASON_LENGTH = 400;
const REPORT = object({ reason: string });

/** The key of a volume's order and report. A folder's name may be longer than a key. */
export function mirrorKey(volume: string): string {
  return volume.slice(-MAX_KEY_LENGTH);
}

export const MIRRORS: Topic<object, MissingMirror> = {
  name: "volume-mirrors",
  parseReport(document) {
    const { reason = "" } = conform(document, REPORT, "");
    return { reason: plainLine(reason, MAX_REASON_LENGTH) };
  },
  maxReports: 1_000,
};
