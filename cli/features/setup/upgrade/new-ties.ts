/** For 0.6.0: finds the services that fail over under it, and will wait for their node after the upgrade. */

import type { ApiService, ApiTask } from "../../../../shared/domain/api/api-types.ts";
import { LABELS } from "../../../../shared/domain/gen/labels.ts";
import { runOf } from "../../../../shared/domain/labels/run-label.ts";
import { ownerOfStep } from "../../../../shared/domain/labels/step-label.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { hasOneTask } from "../../../../shared/domain/specs/replica-range.ts";
import { isPerNode } from "../../../../shared/domain/specs/service-mode.ts";
import { shownName } from "../../../../shared/domain/volumes/folders.ts";
import {
  type LocalVolume,
  localVolumesOf,
} from "../../../../shared/domain/volumes/local-volumes.ts";
import { mayTie, plainFoldersOf } from "../../../../shared/domain/volumes/plain-folders.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { table } from "../../../base/output.ts";
import type { Cluster } from "./plan.ts";

/** A service that would follow a new rule, with the last task that it has had on a node. */
export interface Candidate {
  readonly service: ApiService;
  readonly task: ApiTask | undefined;
  /** The paths of the node that it writes. */
  readonly folders: readonly string[];
  /** The volumes that it writes, and that have options on their node. They may bind folders. */
  readonly external: readonly string[];
}

export interface NewTie {
  readonly service: string;
  readonly hostname: string;
  readonly folders: readonly string[];
  /** The container's paths of an image's `VOLUME` or of anonymous volumes. */
  readonly volumes: readonly string[];
}

/**
 * @param policy the cluster's setting `volume-policy`
 * @param notLocal the names of the volumes in that state
 */
export function candidatesIn(
  { services, tasks }: Pick<Cluster, "services" | "tasks">,
  policy: string,
  notLocal: readonly string[],
): readonly Candidate[] {
  const placed = Map.groupBy(
    tasks.filter(({ NodeID }) => NodeID),
    ({ ServiceID }) => ServiceID,
  );
  return services.flatMap((service) => {
    const { ID, Spec } = service;
    if (!waitsForData(Spec, policy)) return [];
    const local = localVolumesOf(Spec, ID, 1).filter((volume) => hasOneUser(Spec, volume));
    const isExternal = ({ name }: LocalVolume): boolean => notLocal.includes(shownName(name));
    if (local.some((volume) => waitsAlready(volume) && !isExternal(volume))) return [];
    const external = local.filter((one) => one.writes && !one.folder).map(({ name }) => name);
    const found = local.filter(({ writes, folder }) => writes && folder?.Found);
    const plain = plainFoldersOf(Spec, ID, 1).filter(
      (volume) => hasOneUser(Spec, volume) && mayTie(Spec, shownName(volume.name), false),
    );
    const task = placed.get(ID)?.toSorted((a, b) => rankOf(b) - rankOf(a))[0];
    return {
      service,
      task,
      external,
      folders: [...found, ...plain].map(({ name }) => shownName(name)),
    };
  });
}

function waitsForData(spec: ServiceSpec, policy: string): boolean {
  if (isPerNode(spec) || runOf(spec) || ownerOfStep(spec) !== undefined) return false;
  const label = spec.Labels?.[LABELS.volume.name];
  return label === "home" || label === "follow" || (policy === "home" && label !== "anywhere");
}

function hasOneUser(spec: ServiceSpec, { perSlot }: LocalVolume): boolean {
  return perSlot || hasOneTask(spec);
}

function waitsAlready({ folder, writes }: LocalVolume): boolean {
  return folder === undefined || (!folder.Found && (writes || folder.Node !== undefined));
}

function rankOf({ Status, Version }: ApiTask): number {
  return Status.State === "running" ? Number.MAX_SAFE_INTEGER : (Version?.Index ?? 0);
}

const COLUMNS = { Service: "SERVICE", Node: "NODE", Data: "DATA" };

export function newTiesText(ties: readonly NewTie[]): string {
  if (ties.length === 0) return "";
  const rows = ties.map(({ service, hostname, folders, volumes }) => ({
    Service: escapedLine(service),
    Node: escapedLine(hostname),
    Data: escapedLine(
      [...folders.map((one) => `folder ${one}`), ...volumes.map((one) => `VOLUME ${one}`)].join(
        ", ",
      ),
    ),
  }));
  const label = `${LABELS.volume.name}=anywhere`;
  const intro =
    "From now on, these services wait for their node once they have data there. " +
    "So far they started on another node without those data:";
  const one = `\`${sh`skep service update --label-add ${label} SERVICE`}\``;
  const all = "`skep settings set volume-policy anywhere`";
  const undo = `To let a service fail over as before, put the label ${label} under deploy.labels in its file, or run ${one}. For all services: ${all}.`;
  return `\n${intro}\n${table(rows, COLUMNS)}${undo}\n`;
}
