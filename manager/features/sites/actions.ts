/** The leader's actions behind the routes below /skep/v1/http. */
import { boolean, conform, object, refuse } from "../../../shared/util/document.ts";
import type { ClusterAction } from "../../api/action.ts";
import { onlyCluster } from "../../store/the-cluster.ts";
import { reportHttp } from "./report.ts";

/** Only the leader has the edges' reports. This action writes nothing. */
export const listRoutes: ClusterAction =
  () =>
  (tx, now, { views }) => ({ answer: reportHttp(tx, views, now) });

const ACCESS_LOG = object({ Enabled: boolean });

export const setAccessLog: ClusterAction = (document) => {
  const { Enabled = refuse("Enabled", "expected true or false") } = conform(
    document,
    ACCESS_LOG,
    "",
  );
  return (tx) => {
    const { httpAccessLog = false, ...cluster } = onlyCluster(tx);
    if (Enabled !== httpAccessLog) {
      tx.update("cluster", Enabled ? { ...cluster, httpAccessLog: true } : cluster);
    }
    return [];
  };
};
