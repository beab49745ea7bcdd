/**
 * Task states with Swarm's numbers. An observed state only moves forward: reports of lower numbers
 * are dropped.
 */
export const TASK_STATES = {
  new: 0,
  pending: 64,
  assigned: 192,
  accepted: 256,
  preparing: 320,
  ready: 384,
  starting: 448,
  running: 512,
  complete: 576,
  shutdown: 640,
  failed: 704,
  rejected: 768,
  remove: 800,
  orphaned: 832,
} as const;

export type TaskState = keyof typeof TASK_STATES;

const nameByNumber = new Map<number, TaskState>(
  Object.entries(TASK_STATES).map(([name, number]) => [number, name as TaskState]),
);

export function taskStateNumber(state: TaskState): number {
  return TASK_STATES[state];
}

export function taskStateFromNumber(number: number): TaskState | undefined {
  return nameByNumber.get(number);
}

export function isTerminal(state: TaskState): boolean {
  return TASK_STATES[state] > TASK_STATES.running;
}

/** Negative when `a` comes before `b`. */
export function compareTaskStates(a: TaskState, b: TaskState): number {
  return TASK_STATES[a] - TASK_STATES[b];
}

export const DESIRED_STATES = ["ready", "running", "complete", "shutdown", "remove"] as const;
export type DesiredState = (typeof DESIRED_STATES)[number];

export function isWanted({ desiredState }: { readonly desiredState: DesiredState }): boolean {
  return desiredState !== "shutdown" && desiredState !== "remove";
}

/** Whether a node got the task and has not reported its end. */
export function isOnNode({ status }: { readonly status: { readonly state: TaskState } }): boolean {
  return !isTerminal(status.state) && compareTaskStates(status.state, "assigned") >= 0;
}
