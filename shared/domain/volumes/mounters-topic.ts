/**
 * A node asks the leader which of its volumes a service mounts, before it deletes them for a client
 * of Docker's API. The question is a report, and the answer is the order with the same key.
 */

import { conform, list, object, refuse, string } from "../../util/document.ts";
import type { Topic } from "../topic.ts";

export interface MountersQuestion {
  readonly volumes: readonly string[];
}

export interface MountedVolume {
  readonly volume: string;
  readonly service: string;
  /** The service's data are not in this node's volume of that name. */
  readonly isNamesake: boolean;
}

export interface MountersAnswer {
  readonly mounted: readonly MountedVolume[];
}

/** This many of the longest names fit into a report. */
export const NAMES_PER_QUESTION = 100;

const QUESTION = object({ volumes: list(string) });

export const MOUNTERS: Topic<MountersAnswer, MountersQuestion> = {
  name: "volume-mounters",
  parseReport(document) {
    const { volumes = [] } = conform(document, QUESTION, "");
    if (volumes.length > NAMES_PER_QUESTION)
      refuse("volumes", `${volumes.length} names: expected at most ${NAMES_PER_QUESTION}`);
    return { volumes };
  },
  maxReports: 64,
};
