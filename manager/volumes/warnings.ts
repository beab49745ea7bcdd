/** What users should know about their volumes when they write a service or read `docker info`. */

import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { isPerNode } from "../../shared/domain/specs/service-mode.ts";
import { asksToStartFirst } from "../../shared/domain/specs/update-order.ts";
import { titleOf } from "../../shared/domain/volumes/folders.ts";
import type { LocalVolume } from "../../shared/domain/volumes/local-volumes.ts";
import type { Described } from "../../shared/domain/volumes/storage.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import type { ReadTx } from "../store/types.ts";
import { binds } from "./home.ts";
import { VOLUME_LABEL } from "./labels.ts";
import {
  clusterWaits,
  hasFollowingVolumes,
  homedVolumesOf,
  needsHome,
  waitsFor,
} from "./policy.ts";
import { type TieFacts, tiedFoldersOf, tieFactsOf, trackedVolumesOf, writesAlone } from "./ties.ts";

export function volumeWarnings(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
): readonly string[] {
  // A new service's id is in no volume's name yet.
  const service = { id: stored?.id ?? ("ID" as ServiceId), spec };
  const facts = tieFactsOf(tx);
  return [...orderWarnings(service, facts), ...constraintWarnings(tx, service, facts)];
}

export function orderWarnings(service: Described, facts: TieFacts): readonly string[] {
  const { Name } = service.spec;
  if (!asksToStartFirst(service.spec) || !writesAlone(service, facts)) return [];
  const homed = [...homedVolumesOf(service), ...tiedFoldersOf(service, facts)];
  const name = homed.find(({ writes }) => writes)?.name ?? "";
  return [
    `${Name}: start-first runs as stop-first, because two tasks would write ${titleOf(name)}. ` +
      `If they may, add the label ${VOLUME_LABEL.name}=shared. Two writers destroy the data of most databases`,
  ];
}

function constraintWarnings(tx: ReadTx, service: Described, facts: TieFacts): readonly string[] {
  const { spec } = service;
  const byDefault = facts.waitsForVolumes;
  // One of several replicas waits for a volume's home too.
  const isBound = (volume: LocalVolume): boolean =>
    needsHome(spec, volume) ||
    (!isPerNode(spec) && !volume.folder && waitsFor(spec, volume, byDefault));
  return trackedVolumesOf(service, 1, facts)
    .filter(isBound)
    .flatMap((volume) => {
      const { name } = volume;
      const home = tx.get("volumeHome", name);
      const node = binds(home) ? tx.get("node", home.nodeId) : undefined;
      if (node === undefined || nodeMeets(spec.TaskTemplate?.Placement?.Constraints, node))
        return [];
      if (hasFollowingVolumes(service) && volume.folder === undefined) return [];
      const outcome = waitsFor(spec, volume, byDefault)
        ? "will wait"
        : "will start on a new volume";
      return [
        `${spec.Name}: its constraints exclude ${hostnameOf(node)}, which has ${titleOf(name)}, ` +
          `so its task ${outcome}`,
      ];
    });
}

export function policyWarnings(tx: ReadTx): readonly string[] {
  if (clusterWaits(tx)) return [];
  const risk = "Tasks with local volumes fail over to other nodes, where their volumes are empty";
  const remedy = "`skep settings set volume-policy home`";
  return [`WARNING: ${risk}. ${remedy} makes them wait for their data.`];
}
