/** Reports this node's copies of volumes, and carries out its orders in moves and restores. */
import type { Capability } from "../../capability/capability.ts";
import type { Fillers } from "../../volumes/filler.ts";
import { HOST_DISK } from "../../volumes/folder-driver.ts";
import type { VolumeStore } from "../../volumes/volume-store-driver.ts";
import { openPeerStream } from "../volume-moves/peer-streams-driver.ts";
import type { RsyncPorts } from "../volume-moves/rsync/ports.ts";
import { Receiver } from "../volume-moves/rsync/receiver-driver.ts";
import { Sender } from "../volume-moves/rsync/sender-driver.ts";
import { startVolumeSide } from "./volume-side.ts";

/** @param fillers the ways to fill a staging area, besides rsync from another node */
export function volumeTransfers(fillers: Fillers): Capability {
  return {
    name: "volumes",
    start(node) {
      const { runtime, config, session, clock, logger } = node;
      const rsyncPorts = (store: VolumeStore): RsyncPorts => ({
        store,
        host: { isInContainer: runtime.volumes?.root !== "", isRoot: process.getuid?.() === 0 },
        connect: (transferId, signal) => openPeerStream(node, transferId, signal),
        clock,
        logger,
      });
      const side = startVolumeSide({
        topics: session.topics,
        volumes: runtime.volumes,
        folderIdentity: runtime.folderIdentity,
        disk: HOST_DISK,
        unknownTasks: node.worker.unknownTasks,
        worker: node.worker,
        dataRoot: config.dataRoot,
        newSender: (store) => new Sender(rsyncPorts(store)),
        async newFiller(kind, store) {
          const table: Fillers = { node: () => new Receiver(rsyncPorts(store)), ...fillers };
          return await table[kind]?.(node);
        },
        clock,
        logger,
      });
      return side;
    },
  };
}
