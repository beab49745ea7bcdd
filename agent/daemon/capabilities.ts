/** Lists the node's capabilities. They start in this order, and stop in reverse. */

import type { Server } from "node:http";
import { taskSockets } from "../api-sockets/capability.ts";
import { containerAttachments } from "../attachments/capability.ts";
import type { Capability } from "../capability/capability.ts";
import { disks } from "../disks/capability.ts";
import { edge } from "../edge/capability.ts";
import { engineCheck } from "../engine-check/capability.ts";
import { imageExchange } from "../images/capability.ts";
import type { Images } from "../images/images-driver.ts";
import { loadSignals } from "../load-signals/capability.ts";
import type { MigrationCalls } from "../migration/calls-server.ts";
import { takenOverPorts } from "../migration/capability.ts";
import { nameServer } from "../name-server/capability.ts";
import { usage } from "../stats/capability.ts";
import { taskNeeds } from "../task-needs/capability.ts";
import { volumeBackups } from "../volume-backups/capability.ts";
import { snapshotFiller } from "../volume-backups/restore-driver.ts";
import { volumeTransfers } from "../volumes/capability.ts";

/** The arguments are parts of skepd that also exist while the node is in no cluster. */
export function listCapabilities(
  createApi: () => Server,
  images: Images,
  migration: MigrationCalls,
): readonly Capability[] {
  return [
    nameServer,
    taskSockets(createApi),
    imageExchange(images),
    taskNeeds,
    usage,
    disks,
    engineCheck,
    loadSignals,
    containerAttachments,
    volumeTransfers({ snapshot: snapshotFiller }),
    volumeBackups,
    edge,
    takenOverPorts(migration),
  ];
}
