/** The topic on which a manager's node says that its local backups fail. It has no orders. */
import type { Topic } from "../../domain/topic.ts";
import { conform, object, string } from "../../util/document.ts";
import { plainLine } from "../../util/plain-text.ts";

/** The error of a node that has just started, and can't tell yet whether its backups work. */
export const NOT_TRIED = "";

const MAX_ERROR = 300;
const REPORT = object({ error: string });

export const LOCAL_BACKUPS_TOPIC: Topic<object, { readonly error: string }> = {
  name: "local-backups",
  maxReports: 1,
  parseReport(document) {
    const { error = "" } = conform(document, REPORT, "");
    return { error: plainLine(error, MAX_ERROR) };
  },
};
