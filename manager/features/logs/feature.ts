/** Searches the logs of running and ended tasks and of the edges, on their nodes. */
import { REQUEST_LOGS_PATH } from "../../../shared/features/logs/requests.ts";
import { LOG_SEARCH_PATH } from "../../../shared/features/logs/search.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { searchLogs, searchRequests } from "./search-driver.ts";

export const LOGS: ManagerFeature = {
  routes: [
    {
      method: "GET",
      path: LOG_SEARCH_PATH,
      access: "read",
      handler: searchLogs,
      page: true,
      about: "Searches the logs of running and ended tasks, and merges the lines by time.",
    },
    {
      method: "GET",
      path: REQUEST_LOGS_PATH,
      access: "read",
      handler: searchRequests,
      about: "Searches the edges' access logs, and merges the lines by time (`skep http logs`).",
    },
  ],
};
