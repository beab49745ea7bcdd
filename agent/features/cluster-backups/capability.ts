/** Backs up the cluster on a manager's node, when the leader says so. Reports local backups that fail. */
import {
  CLUSTER_BACKUPS_TOPIC,
  type ClusterBackupOrder,
} from "../../../shared/features/cluster-backups/backups-topic.ts";
import {
  LOCAL_BACKUPS_TOPIC,
  NOT_TRIED,
} from "../../../shared/features/cluster-backups/local-backups-topic.ts";
import { every } from "../../../shared/util/clock.ts";
import type { Capability } from "../../capability/capability.ts";
import type { Images } from "../../images/images-driver.ts";
import { carryOutOrders } from "../../session/orders-loop.ts";
import { watchedWork } from "../volume-backups/backups-loop.ts";
import { backUpCluster } from "./back-up-driver.ts";
import { LocalManager } from "./manager-driver.ts";

const LOOK_MS = 60_000;

/** @param apiSocket returns the socket of this node's manager */
export function clusterBackups(images: Images, apiSocket: () => string): Capability {
  return {
    name: "cluster-backups",
    start(node) {
      const { session, membership, clock, signal } = node;
      const local = session.topics.follow(LOCAL_BACKUPS_TOPIC, () => {});
      local.report("error", { error: NOT_TRIED });
      const looks = every(clock, LOOK_MS, () => {
        const error = membership.backupError?.();
        local.report("error", error === undefined ? undefined : { error });
      });
      signal.addEventListener("abort", () => looks.cancel(), { once: true });
      const manager = new LocalManager(apiSocket(), clock);
      const work = watchedWork<ClusterBackupOrder>(
        clock,
        (order, { onProgress, onActive, onWait }, during) => {
          const host = { ...node, onActive, onWait };
          return backUpCluster({ host, manager, images, order, onProgress }, during);
        },
      );
      return { stop: carryOutOrders(session.topics, CLUSTER_BACKUPS_TOPIC, work, signal) };
    },
  };
}
