/**
 * `docker stack deploy` sends a stack's services one by one, and a new volume's first task waits for
 * the others (../volumes/stack-arrivals.ts). skepd sees that client finish, which ends the wait.
 */
import type { DutyView } from "../topics/duty-views.ts";

export const STACK_SENT: DutyView<(stack: string) => void> = { name: "stack-sent" };
