/** Lists the bind mounts of a stack, and says what may become of one. */

import { isBind } from "../../../shared/domain/labels/api-access.ts";
import type { Mount, ServiceSpec } from "../../../shared/domain/spec.ts";
import { nodeMeets } from "../../../shared/domain/specs/constraint.ts";
import { isAtOrIn, type PathNote } from "../../../shared/domain/volumes/folders.ts";
import { isSystemPath } from "../../../shared/domain/volumes/system-paths.ts";
import { plainPath } from "../../../shared/util/plain-path.ts";
import type { Remark } from "../remark.ts";
import type { Facts, PackedFolder, Project, ProjectFile } from "./facts.ts";

export interface Bind {
  readonly service: ServiceSpec;
  /** The place of the mount in the service's `Mounts`. */
  readonly index: number;
  readonly mount: Mount;
  readonly source: string;
  /** `node` is a path of the system, or one with a template: each node means its own by it. */
  readonly scope: "project" | "outside" | "node";
}

type Said = Omit<Remark, "path"> | undefined;

export type Placing =
  | { readonly kind: "config"; readonly file: ProjectFile }
  | { readonly kind: "folder"; readonly folder: PackedFolder; readonly remark?: Said }
  /** The folder is to be copied, and nobody has packed it yet. */
  | { readonly kind: "unread" }
  | {
      readonly kind: "volume";
      /** The folder that the volume stands for, relative to the project's. */
      readonly path: string;
      /** Empty unless the mount is of something inside that folder. */
      readonly subpath: string;
      readonly remark?: Said;
    }
  | {
      readonly kind: "bind";
      readonly source: string;
      /** `CreateMountpoint`. */
      readonly isMade: boolean;
      readonly note?: PathNote | undefined;
      readonly remark?: Said;
    };

export type BindPlacing = Extract<Placing, { kind: "bind" }>;
export type VolumePlacing = Extract<Placing, { kind: "volume" }>;

export function mountsOf(service: ServiceSpec): readonly Mount[] {
  return service.TaskTemplate?.ContainerSpec?.Mounts ?? [];
}

export function bindsOf({ spec, folder, copiedSources }: Project): readonly Bind[] {
  return spec.Services.flatMap((service) =>
    mountsOf(service).flatMap((mount, index): Bind[] => {
      const source = mount.Source ?? "";
      if (!isBind(mount)) return [];
      const scope = copiedSources?.has(source) ? "project" : scopeOf(source, folder);
      return [{ service, index, mount, source, scope }];
    }),
  );
}

function scopeOf(source: string, folder: string): Bind["scope"] {
  if (source.includes("{{")) return "node";
  // A project may lie in /run, but one in / does not own /run.
  const isOwn = plainPath(folder) !== "/" && isAtOrIn(source, folder);
  if (isSystemPath(source)) return isOwn && isSystemPath(`${folder}/-`) ? "project" : "node";
  return isAtOrIn(source, folder) ? "project" : "outside";
}

/** Returns the project's paths that a service may write. A mount of the whole project is for code. */
export function writtenPaths({ folder }: Project, binds: readonly Bind[]): readonly string[] {
  return binds
    .filter(({ scope, mount }) => scope === "project" && mount.ReadOnly !== true)
    .map(({ source }) => plainPath(source))
    .filter((path) => path !== plainPath(folder));
}

export function isMade({ BindOptions }: Mount): boolean {
  return BindOptions?.CreateMountpoint === true;
}

export function hostnameOf({ nodes }: Facts, id: string): string {
  return nodes.find((node) => node.id === id)?.description?.hostname ?? id;
}

/** Returns the node of the service's home for a path. After a `forget`, the label names another. */
export function homeOf(
  { homes }: Facts,
  { Name }: ServiceSpec,
  source: string,
): string | undefined {
  const home = homes.find(
    (one) => one.Name === plainPath(source) && one.Services.includes(Name ?? ""),
  );
  return home?.NodeID || undefined;
}

/** Says why the node takes no task of the service. Returns undefined if it does. */
export function obstacleAt(facts: Facts, nodeId: string, service: ServiceSpec): string | undefined {
  const node = facts.nodes.find(({ id }) => id === nodeId);
  if (node === undefined) return "is no node of the cluster";
  if (!nodeMeets(service.TaskTemplate?.Placement?.Constraints, node)) {
    return "does not meet the service's constraints";
  }
  const { Availability = "active" } = node.spec;
  return Availability === "active" ? undefined : `has the availability ${Availability}`;
}

export function notice(message: string): Omit<Remark, "path"> {
  return { verdict: "notice", message };
}

/** `skep stack deploy` goes on, because a node may have the path although no deploy can see it. */
export function lost(message: string): Omit<Remark, "path"> {
  return { verdict: "lost", message };
}
