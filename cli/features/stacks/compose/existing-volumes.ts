/**
 * Decides what becomes of volumes that have data before the deploy. Compose would mount those of
 * its own machine, so a new service goes there, and not to a node with an empty one.
 */

import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { type ConstrainedNode, nodeMeets } from "../../../../shared/domain/specs/constraint.ts";
import { hasOneTask } from "../../../../shared/domain/specs/replica-range.ts";
import { isPerNode } from "../../../../shared/domain/specs/service-mode.ts";
import { localVolumesOf } from "../../../../shared/domain/volumes/local-volumes.ts";
import { asksToSpread } from "../../../../shared/domain/volumes/shared-home.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { fullName } from "../../../project/convert/scope.ts";
import type { Project } from "../../../project/read/model.ts";
import type { Remark } from "../../../project/remark.ts";

export interface VolumeFacts {
  readonly project: Project;
  readonly services: readonly ServiceSpec[];
  /** The node of the skepd that the CLI talks to. */
  readonly node: ConstrainedNode;
  /** That node's volumes, each with true if its data lie on the node's own disk. */
  readonly onNode: ReadonlyMap<string, boolean>;
  /** The volumes that have a home, or that some service mounts already. */
  readonly known: ReadonlySet<string>;
  /** Replicas share a volume unless they are spread, or another node has it too. */
  readonly sharesVolumes: boolean;
}

export interface ExistingVolumes {
  /** The volumes whose home is to be the node. */
  readonly names: readonly string[];
  readonly remarks: readonly Remark[];
}

export function volumeNamesOf(spec: ServiceSpec): readonly string[] {
  return localVolumesOf(spec, "", 1).flatMap(({ name, folder }) => (folder ? [] : [name]));
}

export function existingVolumes(facts: VolumeFacts): ExistingVolumes {
  const { project, services, node, onNode, known, sharesVolumes } = facts;
  const host = node.description?.hostname ?? node.id;
  const names: string[] = [];
  const remarks: Remark[] = [];
  for (const [key, volume] of Object.entries(project.volumes ?? {})) {
    const name = fullName(project, key, volume);
    const users = services.filter((spec) => volumeNamesOf(spec).includes(name));
    if (users.length === 0 || known.has(name) || onNode.get(name) === false) continue;
    const say = (verdict: Remark["verdict"], message: string): void => {
      remarks.push({ verdict, path: ["volumes", key], message });
    };
    const constraints = users.flatMap((spec) => spec.TaskTemplate?.Placement?.Constraints ?? []);
    const isSingle = users.some(hasOneTask);
    const mayShare = sharesVolumes && users.some((spec) => !isPerNode(spec) && !asksToSpread(spec));
    if (!onNode.has(name)) {
      if (volume.external !== true || constraints.length > 0) continue;
      const create = sh`docker volume create ${name}`;
      const instead = `Make it with \`${create}\`, or give its services a constraint for the node that has it`;
      say(
        "lost",
        `${host} has no volume ${name}, and another node would make an empty one. ${instead}`,
      );
    } else if (!nodeMeets(constraints, node) || !(isSingle || mayShare)) {
      say("notice", `${host} has a volume ${name}, but tasks on other nodes use their node's own`);
    } else if ((node.spec.Availability ?? "active") !== "active") {
      const instead = "Make the node active, or give the services a constraint for another node";
      say("lost", `${name} is on ${host}, which takes no tasks. ${instead}`);
    } else {
      names.push(name);
      const unless = isSingle ? "" : ", unless their replicas have it on other nodes too";
      say("notice", `${name} exists on ${host}, so its services run there${unless}`);
    }
  }
  return { names, remarks };
}

/** For a limited login, which can't look for a volume in an engine. */
export function unlocatedVolumes({
  project,
  services,
  known,
}: Pick<VolumeFacts, "project" | "services" | "known">): readonly Remark[] {
  return Object.entries(project.volumes ?? {}).flatMap(([key, volume]): readonly Remark[] => {
    const name = fullName(project, key, volume);
    const users = services.filter((spec) => volumeNamesOf(spec).includes(name));
    const isPlaced = users.some((spec) => spec.TaskTemplate?.Placement?.Constraints?.length);
    if (volume.external !== true || users.length === 0 || known.has(name) || isPlaced) return [];
    const message =
      `only an admin can look for the volume ${name}, and a node without it would make an empty one. ` +
      "Give its services a constraint for the node that has it";
    return [{ verdict: "lost", path: ["volumes", key], message }];
  });
}
