/** Takes services to another stage of their migration. */

import {
  HEADINGS,
  MIGRATION_STAGES,
  MIGRATION_WAYS,
  type Migration,
  type MigrationPlace,
  type MigrationStage,
  type Service,
} from "../../../shared/domain/objects.ts";
import { isStopped, stoppedText } from "../../../shared/domain/specs/stopped.ts";
import { shortContainerId } from "../../../shared/domain/tasks/task-name.ts";
import type { FoundHome } from "../../../shared/features/migration/api.ts";
import {
  boolean,
  choice,
  conform,
  list,
  object,
  refuse,
  show,
  string,
  type TypeOf,
  uint32,
  uint64,
} from "../../../shared/util/document.ts";
import type { NodeId, ServiceId } from "../../../shared/util/ids.ts";
import type { ClusterAct } from "../../api/action.ts";
import { find } from "../../control/find.ts";
import type { ReadTx } from "../../store/types.ts";
import { HOSTNAMES_LEVEL } from "../../volumes/hostnames.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { parseWord } from "./hold-service.ts";
import { adoptVolumes, checkVolumesRest } from "./volumes.ts";

const PLACE = object({
  slot: uint32,
  nodeId: string,
  hostname: string,
  volumes: list(object({ target: string, name: string })),
});
const MIGRATION = object({
  swarmId: string,
  swarmDigest: string,
  stage: choice(...MIGRATION_STAGES),
  heading: choice(...HEADINGS),
  way: choice(...MIGRATION_WAYS),
  places: list(PLACE),
  skepDigest: string,
});
const HOMES = list(object({ Name: string, NodeID: string }));
const CHANGES = list(
  object({
    ID: string,
    Version: uint64,
    Migration: MIGRATION,
    HasEnded: boolean,
    Seen: HOMES,
    Found: HOMES,
  }),
);

/** Each stage may also follow itself. */
const NEXT_STAGES: Readonly<Record<MigrationStage, readonly MigrationStage[]>> = {
  held: ["prepared", "serving"],
  prepared: ["held", "standby", "serving"],
  standby: ["held", "serving"],
  serving: ["held", "standby"],
};

export function changeStages(document: unknown): ClusterAct {
  const changes = conform(document, CHANGES, "");
  return (tx) => {
    let view: VolumeView | undefined;
    for (const { ID = "", Version, Migration: asked, HasEnded = false, Seen, Found } of changes) {
      const stored = relinked(tx, find(tx, "service", ID as ServiceId), asked);
      if (Version !== undefined && Version !== stored.meta.versionIndex) {
        refuse("", "update out of sequence", "FAILED_PRECONDITION", { kind: "out-of-sequence" });
      }
      const service = changed(tx, stored, asked);
      // From this entry on, no move of the service's volumes begins.
      const isOnItsWay = asked?.heading === "skep" || asked?.heading === "swarm";
      if (isOnItsWay && stored.migration?.heading !== asked.heading) {
        // The Swarm would run it.
        if (isStopped(stored)) refuse("", stoppedText(stored.spec.Name), "FAILED_PRECONDITION");
        view ??= VolumeView.of(tx);
        if (stored.migration?.heading === undefined) checkVolumesRest(view, stored, homesOf(Seen));
        adoptVolumes(tx, view, homesOf(Found));
      }
      tx.update("service", HasEnded ? { ...service, spentVersion: service.specVersion } : service);
    }
    return [];
  };
}

/** A service that was removed and deployed again after its move gets its migration back to go back. */
function relinked(tx: ReadTx, service: Service, asked: TypeOf<typeof MIGRATION> = {}): Service {
  if (service.migration !== undefined || asked.heading !== "swarm" || !asked.swarmId)
    return service;
  const swarmId = parseWord(asked.swarmId, "swarmId");
  const swarmDigest = parseWord(asked.swarmDigest, "swarmDigest");
  if ([...tx.all("service")].some(({ migration }) => migration?.swarmId === swarmId))
    return service;
  return { ...service, migration: { swarmId, swarmDigest, stage: "serving", places: [] } };
}

function homesOf(given: TypeOf<typeof HOMES> = []): readonly FoundHome[] {
  return given.map(({ Name = "", NodeID = "" }) => ({ Name, NodeID }));
}

function parsePlace(tx: ReadTx, place: TypeOf<typeof PLACE>): MigrationPlace {
  const { slot = 0, nodeId = "", volumes = [], hostname } = place;
  if (hostname && shortContainerId(hostname) !== hostname)
    refuse("hostname", `${show(hostname)}: expected the first 12 digits of a container's id`);
  return {
    slot,
    nodeId: nodeId as NodeId,
    volumes: volumes.map(({ target = "", name = "" }) => ({ target, name })),
    ...(hostname && tx.level >= HOSTNAMES_LEVEL && { hostname }),
  };
}

function changed(
  tx: ReadTx,
  service: Service,
  asked: TypeOf<typeof MIGRATION> | undefined,
): Service {
  const { migration, ...ordinary } = service;
  const deny = (why: string): never =>
    refuse("", `service ${service.spec.Name} ${why}`, "FAILED_PRECONDITION");
  if (migration === undefined) return deny("is in no migration");
  if (asked === undefined) return migration.heading === "out" ? ordinary : deny("may yet go back");
  const { stage = migration.stage, heading, way, places = [], skepDigest } = asked;
  if (migration.heading === "out" && (heading !== "out" || stage !== migration.stage)) {
    deny("can't go back: the engines are leaving the Swarm");
  }
  if (stage !== migration.stage && !NEXT_STAGES[migration.stage].includes(stage)) {
    deny(`is ${migration.stage}, and can't become ${stage}`);
  }
  const next: Migration = {
    swarmId: migration.swarmId,
    swarmDigest: migration.swarmDigest,
    stage,
    places: places.map((place) => parsePlace(tx, place)),
    ...(heading && { heading }),
    ...(way && { way }),
    ...(skepDigest && { skepDigest }),
  };
  // Whether the service has ended is decided anew at its next move.
  const { spentVersion, ...unspent } = ordinary;
  return { ...(stage === "held" ? unspent : ordinary), migration: next };
}
