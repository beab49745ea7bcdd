/**
 * What the tasks of a moving volume need on the new home besides their data. The node gets these
 * ready, or says that it can't, before any task stops.
 */
import { choice, conform, object, refuse, string } from "../util/document.ts";
import { plainLine } from "../util/plain-text.ts";
import type { Topic } from "./topic.ts";

/** The row of a key never changes. */
export type TaskNeed =
  /** `registryAuth` is the text of the service's credentials, so no log may show the row. */
  | { readonly kind: "image"; readonly image: string; readonly registryAuth?: string }
  /** The source of a bind mount that the node does not make by itself, or a device. */
  | { readonly kind: "path"; readonly path: string; readonly isDevice?: boolean };

/** The node reports nothing while it works. */
export interface NeedReport {
  readonly state: "done" | "failed";
  readonly message: string;
}

const REPORT = object({ state: choice("done", "failed"), message: string });
const MAX_MESSAGE_LENGTH = 600;

export const TASK_NEEDS: Topic<TaskNeed, NeedReport> = {
  name: "task-needs",
  parseReport(document) {
    const { state, message = "" } = conform(document, REPORT, "");
    if (state === undefined) refuse("state", "expected done or failed");
    return { state, message: plainLine(message, MAX_MESSAGE_LENGTH) };
  },
  maxReports: 2_000,
};
