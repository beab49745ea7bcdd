/** Lists the node's capabilities. They start in this order, and stop in reverse. */

import { containerAttachments } from "../attachments/capability.ts";
import type { Capability } from "../capability/capability.ts";
import { chooseAdminApi } from "../engine-proxy/adapters/exchange.ts";
import type { EngineProxy } from "../engine-proxy/engine-proxy-server.ts";
import { accessPort } from "../features/access/capability.ts";
import { taskSockets } from "../features/api-sockets/capability.ts";
import { loadSignals } from "../features/autoscale/capability.ts";
import { backupPlaces } from "../features/backup-places/capability.ts";
import { clusterBackups } from "../features/cluster-backups/capability.ts";
import { backupDrills } from "../features/cluster-backups/drill/capability.ts";
import { tunnelTrials } from "../features/encryption/capability.ts";
import { imageCopies } from "../features/image-copies/capability.ts";
import { keptLogs } from "../features/logs/capability.ts";
import type { SearchCalls } from "../features/logs/search-server.ts";
import type { MigrationCalls } from "../features/migration/calls-server.ts";
import { takenOverPorts } from "../features/migration/capability.ts";
import { metricsPort, type ServeMetrics } from "../features/monitoring/capability.ts";
import { disks } from "../features/problems/disks/capability.ts";
import { engineCheck } from "../features/problems/engine-check/capability.ts";
import { freezeCheck } from "../features/problems/freeze-check/capability.ts";
import { loopCheck } from "../features/problems/loop-check/capability.ts";
import { mountCheck } from "../features/problems/mount-check/capability.ts";
import { networkCheck } from "../features/problems/network-check/capability.ts";
import { portCheck } from "../features/problems/port-check/capability.ts";
import { rebootCheck } from "../features/problems/reboot-check/capability.ts";
import { lossProbes } from "../features/restore-on-loss/capability.ts";
import { lateReboot } from "../features/setup/capability.ts";
import { edge } from "../features/sites/capability.ts";
import { floatingAddresses } from "../features/sites/floating/capability.ts";
import { volumeBackups } from "../features/volume-backups/capability.ts";
import { snapshotFiller } from "../features/volume-backups/restore-driver.ts";
import type { VolumeMounters } from "../features/volume-copies/mounters-driver.ts";
import { anonymousVolumes } from "../features/volumes/anonymous/capability.ts";
import { volumeTransfers } from "../features/volumes/capability.ts";
import { storageCheck } from "../features/volumes/storage-check/capability.ts";
import { imageExchange } from "../images/capability.ts";
import type { Images } from "../images/images-driver.ts";
import { nameServer } from "../name-server/capability.ts";
import { usage } from "../stats/capability.ts";
import { taskNeeds } from "../task-needs/capability.ts";

/** The arguments are parts of skepd that also exist while the node is in no cluster. */
export function listCapabilities(
  proxy: () => EngineProxy,
  images: Images,
  migration: MigrationCalls,
  searches: SearchCalls,
  managerSocket: () => string,
  serveMetrics: ServeMetrics,
  volumeMounters: VolumeMounters,
): readonly Capability[] {
  return [
    nameServer,
    networkCheck,
    tunnelTrials,
    taskSockets(() => proxy().createServer(chooseAdminApi)),
    imageExchange(images),
    imageCopies(images),
    taskNeeds,
    usage,
    keptLogs(searches),
    disks,
    engineCheck,
    loopCheck,
    mountCheck,
    storageCheck,
    portCheck,
    freezeCheck,
    rebootCheck,
    lateReboot,
    loadSignals,
    containerAttachments,
    volumeTransfers({ snapshot: snapshotFiller }),
    anonymousVolumes,
    volumeBackups,
    backupPlaces,
    volumeMounters.capability,
    lossProbes,
    clusterBackups(images, managerSocket),
    backupDrills(managerSocket),
    edge({
      add: (site, request) => searches.node?.requests.add(site, request),
      skip: () => searches.node?.requests.skip(),
    }),
    floatingAddresses,
    takenOverPorts(migration),
    accessPort(proxy),
    metricsPort(serveMetrics),
  ];
}
