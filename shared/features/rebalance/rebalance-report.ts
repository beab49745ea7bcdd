/** The answer of `GET /skep/v1/rebalance`. */
import type { RebalanceState } from "../../domain/objects.ts";

export interface RebalanceReport {
  /** At most 10,000. The next request shows the remaining moves. */
  readonly Moves: readonly TaskMove[];
  readonly Services: readonly RebalancedService[];
}

export type TaskMove = {
  /** Like `web.3`. */
  readonly Task: string;
  readonly TaskID: string;
  readonly ServiceID: string;
  /** The host name of the node that has the task. */
  readonly From: string;
  /** The host name of the node that would get the task. */
  readonly To: string;
  readonly ToID: string;
};

export interface RebalancedService {
  readonly ID: string;
  readonly Name: string;
  /** Absent for a service that takes part. */
  readonly StaysBecause?: string;
  /** The service's last rebalance. */
  readonly Rebalance?: {
    readonly State: RebalanceState;
    readonly StartedAt: string;
    /** Counts the moves that have begun. */
    readonly Moved: number;
    /** Says why the rebalance has failed. */
    readonly Message: string;
  };
}
