/**
 * A project's data folder that no node has becomes a named volume. Such a volume stands for a folder,
 * so whatever spares folders must spare it too.
 */

import { decodeUriPart } from "../../util/uri-part.ts";
import type { Mount, ServiceSpec } from "../spec.ts";
import { type ConstrainedNode, nodeMeets } from "../specs/constraint.ts";
import { hasOneTask } from "../specs/replica-range.ts";
import { sharesHome } from "./shared-home.ts";

/** A label of the volume, whose value is the folder's path inside the project, like `data/db`. */
export const FOLDER_LABEL = "skep.folder";

/** Names have at most 255 characters, and a copy adds to them. */
const MAX_SPELLED = 120;
const NAME = /_folder-([\w.-]+)-[0-9a-f]{8}$/;

/**
 * The name spells the path, with `..` for a slash and `.HEX` for a byte that no name may have.
 * @param hash eight hex digits of the path's
 */
export function folderVolumeName(stack: string, path: string, hash: string): string {
  const spelled = encodeURIComponent(path)
    .replace(/[^\w%-]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`)
    .replaceAll("%2F", "..")
    .replaceAll("%", ".");
  return `${stack}_folder-${spelled.slice(0, MAX_SPELLED)}-${hash}`;
}

/** The name tells, because a volume's home outlasts the specs that have its labels. */
export function isFolderVolume(name: string): boolean {
  return NAME.test(name);
}

/** Returns the path that a name spells. The caller must check it, because a long one is cut. */
export function spelledPath(name: string): string | undefined {
  const spelled = NAME.exec(name)?.[1]?.replace(/\.\.?/g, (dots) => (dots === "." ? "%" : "/"));
  return spelled && decodeUriPart(spelled);
}

/**
 * Says why the service's tasks would not all see a folder's volume: only a single task and
 * replicas that share it follow its home.
 * @param home the volume's node, if it has one
 */
export function whySplit(
  service: ServiceSpec,
  mount: Mount,
  nodes: readonly ConstrainedNode[],
  home: string | undefined,
): { readonly text: string; readonly ahead: string } | undefined {
  const isAtHome = hasOneTask(service) || sharesHome(service);
  if (isAtHome || mount.VolumeOptions?.Labels?.[FOLDER_LABEL] === undefined) return undefined;
  const { Constraints = [] } = service.TaskTemplate?.Placement ?? {};
  const allowed = nodes.filter((node) => nodeMeets(Constraints, node));
  if (Constraints.length > 0 && allowed.every(({ id }) => id === home)) return undefined;
  const host = nodes.find(({ id }) => id === home)?.description?.hostname ?? (home || "HOME");
  return {
    text: `the volume ${mount.Source} is on one node, and tasks on other nodes would get an empty one`,
    ahead: `Run one replica, or add the constraint node.hostname==${host}`,
  };
}
