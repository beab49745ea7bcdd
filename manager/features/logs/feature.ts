/** Searches the logs of running and ended tasks, on their nodes. */
import { LOG_SEARCH_PATH } from "../../../shared/features/logs/search.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { searchLogs } from "./search-driver.ts";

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
  ],
};
