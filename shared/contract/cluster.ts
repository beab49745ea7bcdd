/** The routes of the cluster as a whole. */

export interface TaskLimitReport {
  readonly MaxTasks: number;
  readonly Source: "set" | "memory";
  readonly Tasks: number;
  readonly Capacity?: {
    readonly Tasks: number;
    readonly Manager: string;
    readonly Bound: string;
    readonly Bytes: number;
  };
  readonly Warnings: readonly string[];
}

export interface ClusterRoutes {
  "GET /skep/v1/task-limit": { answer: TaskLimitReport };
  "POST /skep/v1/task-limit": {
    body: {
      /** 0 means `auto`. */
      MaxTasks: number;
    };
    answer: TaskLimitReport;
  };
}
