/**
 * `docker stack deploy` sends a stack's services one by one, and a new volume's first task waits for
 * the others (../volumes/stack-arrivals.ts). skepd sees that client finish, which ends the wait.
 */
import type { ClusterAction } from "../api/action.ts";
import type { DutyView } from "../topics/duty-views.ts";

export const STACK_SENT: DutyView<(stack: string) => void> = { name: "stack-sent" };

export const noteStackSent: ClusterAction =
  () =>
  (_tx, _now, { views, subject }) => {
    views.read(STACK_SENT)?.(subject);
    return [];
  };
