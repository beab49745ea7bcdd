/** Puts together all that a node does with its volumes for the leader. It reaches only its ports. */

import {
  type FillSource,
  TRANSFERS,
} from "../../../shared/features/volume-moves/transfer-topic.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { RuntimeVolumes } from "../../runtime/runtime-volumes.ts";
import type { NodeTopics } from "../../session/node-topic.ts";
import type { TaskHooks } from "../../task/task-hooks.ts";
import type { UnknownTasks } from "../../task/unknown-tasks.ts";
import type { Disk } from "../../volumes/disk.ts";
import type { Filler } from "../../volumes/filler.ts";
import { NO_ACCESS, refusal, VolumeStore } from "../../volumes/volume-store-driver.ts";
import { NodeCopies } from "../volume-copies/copies-driver.ts";
import { CopiesLoop } from "../volume-copies/copies-loop.ts";
import { OrderExecutor, type OrderPorts } from "../volume-moves/orders-driver.ts";
import { Transfers, type TransfersOptions } from "../volume-moves/transfers-loop.ts";
import { FirstDataLoop, type FirstDataPorts } from "./first-data-loop.ts";
import { LooksLoop, type LooksLoopPorts } from "./looks/looks-loop.ts";

export interface VolumeSidePorts {
  readonly topics: NodeTopics;
  /** Undefined if skepd can't reach its engine's volumes. */
  readonly volumes: RuntimeVolumes | undefined;
  /** Undefined if the engine's paths are not those of this machine. */
  readonly folderIdentity: FirstDataPorts["folderIdentity"] | undefined;
  readonly disk: Disk;
  readonly dataRoot: string;
  readonly unknownTasks: UnknownTasks;
  readonly worker: LooksLoopPorts["worker"];
  /** Called once for each transfer that leaves this node. */
  readonly newSender: (store: VolumeStore) => ReturnType<OrderPorts["newSender"]>;
  /** Called when the node gets its first order of that kind. */
  readonly newFiller: (
    kind: FillSource["kind"],
    store: VolumeStore,
  ) => Promise<Filler<FillSource> | undefined>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface VolumeSide {
  readonly tasks: Partial<TaskHooks>;
  /** Resolves when all jobs and their processes have ended. */
  stop(): Promise<void>;
}

export function startVolumeSide(ports: VolumeSidePorts): VolumeSide {
  const { topics, volumes, folderIdentity, disk, dataRoot, clock, logger } = ports;
  const store = volumes && new VolumeStore(volumes, dataRoot, disk);
  const executor = store === undefined ? WITHOUT_VOLUMES : executorOf(ports, store);
  const topic = topics.follow(TRANSFERS, (orders) => transfers.apply(orders));
  const copies = new CopiesLoop({
    ...ports,
    disk: store && { store, copies: new NodeCopies(store, volumes, disk) },
  });
  const report: TransfersOptions["report"] = (key, row) => {
    topic.report(key, row);
    if (row?.state !== "working") copies.listSoon();
  };
  const transfers: Transfers = new Transfers({ executor, store, report, clock, logger });
  const looks = store && new LooksLoop({ ...ports, store, root: volumes.root });
  const firstData = folderIdentity && new FirstDataLoop({ ...ports, folderIdentity });
  return {
    tasks: looks?.hooks ?? {},
    async stop() {
      looks?.stop();
      firstData?.stop();
      await Promise.all([transfers.stop(), copies.stop()]);
    },
  };
}

const WITHOUT_VOLUMES: TransfersOptions["executor"] = {
  async execute({ action }) {
    if (action === "abandon") return {};
    throw refusal(NO_ACCESS);
  },
  keepOnly() {},
};

function executorOf(ports: VolumeSidePorts, store: VolumeStore): OrderExecutor {
  const made = new Map<FillSource["kind"], Promise<Filler<FillSource>>>();
  const make = async (kind: FillSource["kind"]): Promise<Filler<FillSource>> => {
    const filler = await ports.newFiller(kind, store);
    if (filler === undefined) throw refusal(`this node can't fill a volume from a ${kind}`);
    return filler;
  };
  return new OrderExecutor({
    store,
    newSender: () => ports.newSender(store),
    fillerOf: (kind) => cached(made, kind, () => make(kind)),
    clock: ports.clock,
  });
}
