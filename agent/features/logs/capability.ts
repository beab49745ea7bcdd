/** Keeps the logs of this node's ended tasks and of its edge's requests, and lets managers search them. */
import { join } from "node:path";
import type { TaskStatus } from "../../../shared/domain/objects.ts";
import { isTerminal } from "../../../shared/domain/task-state.ts";
import { abortWith } from "../../../shared/node/abort-with.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { gauge } from "../../../shared/util/metrics.ts";
import type { Capability } from "../../capability/capability.ts";
import type { KnownTask } from "../../task/worker-loop.ts";
import { LogKeeper } from "./keeper-loop.ts";
import { hasLog } from "./log-task.ts";
import { RequestLog } from "./request-log-driver.ts";
import type { SearchCalls } from "./search-server.ts";
import { deleteCluster, deleteOtherClusters, LogStore } from "./store-driver.ts";

export function keptLogs(calls: SearchCalls): Capability {
  return {
    name: "logs",
    start({ config, membership, runtime, worker, clock, logger, signal }) {
      const { keptLogsSize: maxBytes, keptLogsLife: lifeMs } = config;
      const open = (name: string): readonly [LogStore, Promise<void>] => {
        const folder = join(config.dataRoot, name, membership.clusterId);
        const store = new LogStore({ folder, maxBytes, lifeMs, clock, logger });
        // Tasks don't wait for this, and run even if it fails.
        const loaded = deleteOtherClusters(folder).then(() => store.load());
        loaded.catch((error: unknown) => {
          logger.error({ folder, err: messageOf(error) }, "cannot read the kept logs");
        });
        return [store, loaded];
      };
      const [store, loaded] = open("logs");
      // With a store of their own, a flood of requests pushes no task's log out.
      const requests = new RequestLog(...open("request-logs"), membership.nodeId);
      const end = new AbortController();
      abortWith(end, [signal]);
      const keeper = new LogKeeper({ store, loaded, runtime, clock, logger, signal: end.signal });
      const toKeep = (id: TaskId): KnownTask | undefined => {
        const known = maxBytes === 0 || end.signal.aborted ? undefined : worker.known(id);
        return known && hasLog(known) ? known : undefined;
      };
      const keepIfEnded = (id: TaskId, { state, container }: TaskStatus): void => {
        const known = isTerminal(state) && container !== undefined ? toKeep(id) : undefined;
        if (known !== undefined) keeper.taskEnded(known);
      };
      const statuses = worker.onStatus(keepIfEnded);
      calls.node = { store, keeper, loaded, requests, runtime, worker, clock, signal };
      return {
        // For tasks that ended under an older skepd, or whose copy a restart has cut.
        async run() {
          for (const [id, status] of worker.statuses()) keepIfEnded(id, status);
        },
        tasks: {
          async beforeRemove(id) {
            const known = toKeep(id);
            if (known !== undefined) await keeper.beforeRemove(known);
          },
          remove: (id) => keeper.forget(id),
        },
        metrics: () => [
          gauge("skep_kept_logs_bytes", "Disk space of ended tasks' logs.", store.usedBytes),
        ],
        prepareStop: (why) => (why === "leave" ? end.abort() : undefined),
        async stop(why) {
          calls.node = undefined;
          statuses.close();
          store.close();
          await Promise.all([keeper.settled(), requests.close()]);
          if (why !== "leave") return;
          for (const { options } of [store, requests.store]) await deleteCluster(options.folder);
        },
      };
    },
  };
}
