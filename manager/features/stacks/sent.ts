/** Tells the scheduler that a client has sent all of a stack's services. */
import type { ClusterAction } from "../../api/action.ts";
import { STACK_SENT } from "../../scheduler/sent-stacks.ts";

export const noteStackSent: ClusterAction =
  () =>
  (_tx, _now, { views, subject }) => {
    views.read(STACK_SENT)?.(subject);
    return [];
  };
