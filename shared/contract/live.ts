/** The routes of the manager's live thread: the cluster's state and history, and the page's files. */
import type { ActivityChart } from "../features/live/activity.ts";
import type { LiveLine, StateLine, Timeline, UsageChart } from "../features/live/protocol.ts";
import type { Bytes, JsonLines } from "./media.ts";

interface ChartQuery {
  /** In milliseconds since the epoch. The default is an hour before `to`. */
  from?: number;
  /** In milliseconds since the epoch. The default is now. */
  to?: number;
  /** The most points of a line, from 1 to 500. The default is 100. */
  points?: number;
}

/** The first of these that is given chooses the chart. Without any, it shows the cluster's total. */
interface UsageQuery extends ChartQuery {
  /** Gives a line for each node, or for each service. */
  by?: "node" | "service";
  /** A node's id. */
  node?: string;
  /** A service's id. */
  service?: string;
  /** A service's id. Gives a line for each of its tasks. */
  tasks?: string;
}

export interface LiveRoutes {
  "GET /skep/v1/live": {
    query: {
      /** The last `index` that the client has read. The stream goes on from there if it can. */
      since?: number;
    };
    answer: JsonLines<LiveLine>;
  };
  "GET /skep/v1/live/at": {
    query: {
      /** In milliseconds since the epoch. */
      time: number;
    };
    answer: StateLine;
  };
  "GET /skep/v1/live/timeline": {
    query: {
      /** In milliseconds since the epoch. The default is a day before `to`. */
      from?: number;
      /** In milliseconds since the epoch. The default is now. */
      to?: number;
      /** Into how many parts `counts` divides the range, from 1 to 2000. The default is 100. */
      buckets?: number;
    };
    answer: Timeline;
  };
  "GET /skep/v1/live/usage": { query: UsageQuery; answer: UsageChart };
  "GET /skep/v1/live/activity": {
    query: ChartQuery & {
      /** The service's id. */
      service: string;
    };
    answer: ActivityChart;
  };
  "GET /skep/v1/page/:file": { answer: Bytes<"*/*"> };
}
