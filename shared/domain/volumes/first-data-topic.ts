/**
 * The leader has a node watch the plain folders of its tasks (plain-folders.ts). The node reports
 * under an order's key when it finds data there, and never for a share, a socket or a device.
 */

import { conform, object, refuse, show, string } from "../../util/document.ts";
import type { Topic } from "../topic.ts";

export interface FolderWatch {
  /** A path, or the name of a volume whose options only the node's engine knows. */
  readonly storage: string;
  /** False if the folder of such a volume does not count below /tmp and the like. */
  readonly countsScratch: boolean;
  /** No task has written the folder before this time. */
  readonly sinceMs: number;
  /** The task has ended, so one look is enough. */
  readonly hasEnded: boolean;
}

export interface FirstData {
  /** See volume-identity.ts. */
  readonly identity: string;
}

const FIRST_DATA_REPORT = object({ identity: string });
const IDENTITY = /^(unmarked|filled:[\w.-]{1,100})$/;

function parseFirstData(document: unknown): FirstData {
  const { identity = "" } = conform(document, FIRST_DATA_REPORT, "");
  if (!IDENTITY.test(identity))
    refuse("identity", `${show(identity)}: expected that of a folder with content`);
  return { identity };
}

export const FIRST_DATA: Topic<FolderWatch, FirstData> = {
  name: "first-data",
  parseReport: parseFirstData,
  maxReports: 2_000,
};
