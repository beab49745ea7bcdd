/** The topics on which nodes report what their probes have seen. They have no orders. */

import { choice, conform, list, object, refuse, string, uint32 } from "../../util/document.ts";
import { abridgedLine, plainLine } from "../../util/plain-text.ts";
import type { Topic } from "../topic.ts";
import type { ProbeKind } from "./evidence.ts";

/** What one round has found out about a subject. */
export interface ProbeResult {
  readonly state: "ok" | "failing" | "not-checked";
  /** For people: the error, or why the subject is not checked. */
  readonly detail?: string;
  /** For the leader's check: a tag like "hangs". */
  readonly cause?: string;
  /** For the leader's check: the ids or paths that the result concerns. */
  readonly about?: readonly string[];
}

/** The row under this key stands for the whole probe, and counts its rounds. */
export const WHOLE_PROBE = "*";

export interface ProbeRow extends ProbeResult {
  /** 0 until the first round has ended. Absent if the node lacks what the probe needs. */
  readonly round?: number;
}

export const MAX_SUBJECTS: Readonly<Record<ProbeKind, number>> = {
  disk: 8,
  path: 32,
  network: 64,
  site: 2_000,
  loop: 64,
};
const MAX_DETAIL = 400;
const MAX_ABOUT = 20;
export const MAX_PROBE_NAME = 200;

const ROW = object({
  state: choice("ok", "failing", "not-checked"),
  detail: string,
  cause: string,
  about: list(string),
  round: uint32,
});

/** Makes a row short enough to send, and its texts safe to print. */
export function boundedRow({ state, detail, cause, about, round }: ProbeRow): ProbeRow {
  return {
    state,
    ...(detail && { detail: abridgedLine(detail, MAX_DETAIL) }),
    ...(cause && { cause: plainLine(cause, MAX_PROBE_NAME) }),
    ...(about && { about: about.slice(0, MAX_ABOUT).map((id) => plainLine(id, MAX_PROBE_NAME)) }),
    ...(round !== undefined && { round }),
  };
}

export function probeTopic(kind: ProbeKind): Topic<object, ProbeRow> {
  return {
    name: `${kind}-evidence`,
    // A round's new rows may arrive before the removal of the last round's.
    maxReports: 2 * MAX_SUBJECTS[kind] + 1,
    parseReport(document) {
      const row = conform(document, ROW, "");
      const state = row.state ?? refuse("state", "missing: expected ok, failing or not-checked");
      return boundedRow({ ...row, state });
    },
  };
}
