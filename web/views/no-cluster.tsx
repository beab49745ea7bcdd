/** Stands in for a view until the cluster's state has arrived. */
import type { JSX } from "preact";
import { connection } from "../cluster.ts";
import { Empty } from "../parts/empty.tsx";

export function NoCluster(): JSX.Element {
  const state = connection.value;
  if (state.kind !== "lost") return <p class="empty">Loading the cluster…</p>;
  return (
    <Empty icon="critical" title="The cluster has not answered yet">
      {state.reason}
    </Empty>
  );
}
