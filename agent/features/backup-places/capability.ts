/** Tests places for backups, and tells the leader which folders of backups are mounted shares. */
import {
  BACKUP_FOLDERS,
  type FolderOrder,
  type FolderReport,
} from "../../../shared/features/backup-places/folders-topic.ts";
import {
  PLACE_TESTS,
  type PlaceOrder,
} from "../../../shared/features/backup-places/tests-topic.ts";
import { hostRoot } from "../../../shared/node/host-root.ts";
import { sleepUntilTick } from "../../../shared/node/sleep.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Capability } from "../../capability/capability.ts";
import { lookAt } from "../../paths/look-driver.ts";
import { carryOutOrders, type Work } from "../../session/orders-loop.ts";
import { hasBackupsOnShare } from "./folder-driver.ts";
import { testPlace } from "./test-driver.ts";

const LOOK_EVERY_MS = 20_000;

export const backupPlaces: Capability = {
  name: "backup-places",
  start(node) {
    const { session, clock, logger, signal } = node;
    const watch: Work<FolderOrder, FolderReport> = async (order, end, report) => {
      const look = (path: string) => lookAt({ root: hostRoot(), path }, end);
      while (!end.aborted) {
        try {
          report({ isShare: await hasBackupsOnShare(order, look) });
        } catch (error) {
          // The last report stands, and the next backup says what is wrong with the folder.
          logger.debug({ err: messageOf(error) }, "cannot look at a folder of backups");
        }
        await sleepUntilTick(clock, LOOK_EVERY_MS, end);
      }
      return { isShare: false };
    };
    carryOutOrders(session.topics, BACKUP_FOLDERS, watch, signal);
    const test = (order: PlaceOrder, end: AbortSignal) => testPlace(node, order, end);
    return { stop: carryOutOrders(session.topics, PLACE_TESTS, test, signal) };
  },
};
