/** Names the state of an update, and lists the decisions that a user can make about it. */
import type { UpdateState } from "../../../shared/domain/objects.ts";
import type { LiveUpdate } from "../../../shared/features/live/protocol.ts";

/** Each decision is an action of the API, such as `POST /skep/v1/services/NAME/promote-update`. */
export const DECISIONS = {
  promote: {
    label: "Promote",
    explanation: "All other tasks get the new version, by the service's update rules.",
  },
  resume: { label: "Resume", explanation: "The update continues where it stopped." },
  pause: {
    label: "Pause",
    explanation: "No further task is replaced until you resume. Running tasks continue.",
  },
  abort: {
    label: "Abort",
    explanation: "The tasks that were replaced go back to what ran before the update.",
  },
} as const;
export type UpdateDecision = keyof typeof DECISIONS;

const OFFERED: Readonly<Record<UpdateState, readonly UpdateDecision[]>> = {
  updating: ["pause", "abort"],
  paused: ["resume", "abort"],
  completed: [],
  rollback_started: ["pause"],
  rollback_paused: ["resume"],
  rollback_completed: [],
};

export function decisionsOf({ state, canary }: LiveUpdate): readonly UpdateDecision[] {
  if (canary === "waiting") return ["promote", "abort"];
  const isHeldBack = canary === "replacing" && OFFERED[state].includes("abort");
  return isHeldBack ? ["promote", ...OFFERED[state]] : OFFERED[state];
}

const TITLES: Readonly<Record<UpdateState, string>> = {
  updating: "Updating",
  paused: "The update is paused",
  completed: "Updated",
  rollback_started: "Rolling back",
  rollback_paused: "The rollback is paused",
  rollback_completed: "Rolled back",
};

export function titleOf({ state, canary }: LiveUpdate): string {
  if (canary === "waiting") return "The canary waits for your decision";
  if (canary === "replacing" && state === "updating") return "The canary starts";
  return TITLES[state];
}

export function isUnderWay({ state }: LiveUpdate): boolean {
  return state !== "completed" && state !== "rollback_completed";
}
