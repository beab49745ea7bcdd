/**
 * The topic of the logins' port. An order only says that the settings have changed: skepd gets them
 * from its own manager, so that the port also opens after a restart without a quorum.
 */
import type { Topic } from "../../domain/topic.ts";
import { conform, list, object, string } from "../../util/document.ts";
import { plainLine } from "../../util/plain-text.ts";

export interface PortReport {
  /** Of the settings that the report is about. */
  readonly version: string;
  /** In the manager's certificate. */
  readonly names: readonly string[];
  readonly error?: string;
}

export const PORT_ROW = "port";

const REPORT = object({ version: string, names: list(string), error: string });
const MAX_TEXT = 300;

export const PORT_TOPIC: Topic<{ readonly version: string }, PortReport> = {
  name: "access-port",
  maxReports: 1,
  parseReport: (document) => {
    const { version = "", names = [], error } = conform(document, REPORT, "");
    return {
      version,
      names: names.map((name) => plainLine(name, MAX_TEXT)),
      ...(error !== undefined && { error: plainLine(error, MAX_TEXT) }),
    };
  },
};
