/** Refuses a service whose label `skep.api` would not protect what it seems to protect. */

import {
  apiAccessOf,
  exposesSocket,
  hostPathOf,
  USUAL_SOCKETS,
} from "../../../shared/domain/labels/api-access.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { refuse } from "../../../shared/util/document.ts";
import { isInFolder } from "../../../shared/util/plain-path.ts";

const CONTAINER = "TaskTemplate.ContainerSpec";

/** The check accepts what the stored spec has already. */
export function checkApiAccess(spec: ServiceSpec, stored: ServiceSpec = {}): void {
  const known = new Set(exposures(stored).map(({ path }) => path));
  const added = exposures(spec).find(({ path }) => !known.has(path));
  if (added === undefined) return;
  refuse(`${CONTAINER}.Mounts[${added.index}]`, exposesSocket(added.path, added.socket));
}

interface Exposure {
  readonly index: number;
  readonly path: string;
  readonly socket: string;
}

/** This check knows only the usual paths. The task's node checks its own paths and links. */
function exposures(spec: ServiceSpec): readonly Exposure[] {
  if (apiAccessOf(spec) !== "read") return [];
  return (spec.TaskTemplate?.ContainerSpec?.Mounts ?? []).flatMap((mount, index) => {
    const path = hostPathOf(mount);
    const socket = path && USUAL_SOCKETS.find((one) => isInFolder(one, path));
    return path && socket ? [{ index, path, socket }] : [];
  });
}
