/** Reads how an engine sets containers apart from the host's files: by labels, and by other ids. */

import type { EngineInfo } from "../../engine/engine-types.ts";
import { TaskRejected } from "../runtime.ts";

export interface IdRange {
  readonly container: number;
  readonly host: number;
  readonly count: number;
}

/** The ids of a user namespace. */
export interface IdMap {
  readonly users: readonly IdRange[];
  readonly groups: readonly IdRange[];
}

export interface Confinement {
  /** With SELinux, a container reads only files that have its label. */
  readonly labelsFiles: boolean;
  /** With `userns-remap`, all containers share these ids. */
  readonly ids: IdMap | undefined;
}

/** Podman's own description of a container. Its ranges are `CONTAINER:HOST:COUNT`. */
export interface PodmanContainer {
  readonly HostConfig?: {
    readonly IDMappings?: {
      readonly UidMap?: readonly string[] | null;
      readonly GidMap?: readonly string[] | null;
    } | null;
  };
}

const MAX_ID = 2 ** 32 - 1;

export function confinementFrom({ SecurityOptions, DockerRootDir = "" }: EngineInfo): Confinement {
  const has = (name: string): boolean =>
    (SecurityOptions ?? []).some((option) => option.split(",")[0] === `name=${name}`);
  // The engine tells the ids of the containers' root only in the name of its folder.
  const [, uid, gid] = (has("userns") && /\/(\d+)\.(\d+)$/.exec(DockerRootDir)) || [];
  const from = (host: number): readonly IdRange[] => [{ container: 0, host, count: MAX_ID - host }];
  return {
    labelsFiles: has("selinux"),
    ids: uid === undefined ? undefined : { users: from(Number(uid)), groups: from(Number(gid)) },
  };
}

/** Undefined for a container with the host's ids. */
export function idsOfPodman({ HostConfig }: PodmanContainer): IdMap | undefined {
  const ranges = (texts: readonly string[] | null | undefined): readonly IdRange[] =>
    (texts ?? []).map((text) => {
      const [container = 0, host = 0, count = 0] = text.split(":").map(Number);
      return { container, host, count };
    });
  const users = ranges(HostConfig?.IDMappings?.UidMap);
  return users.length === 0 ? undefined : { users, groups: ranges(HostConfig?.IDMappings?.GidMap) };
}

/**
 * Gives a file the owner on the host that the container sees as the wanted one.
 * @throws TaskRejected for an id that the container does not have
 */
export function ownedOnHost<
  File extends { readonly target: string; readonly uid: number; readonly gid: number },
>(file: File, ids: IdMap): File {
  const onHost = (field: string, id: number, ranges: readonly IdRange[]): number => {
    const range = ranges.find(({ container, count }) => id >= container && id < container + count);
    if (range !== undefined) return range.host + id - range.container;
    const known = ranges.map(({ container, count }) => `${container} to ${container + count - 1}`);
    throw new TaskRejected(
      `${file.target}: ${field} ${id} is not in the container's user namespace; ` +
        `expected ${known.join(" or ")}`,
    );
  };
  const uid = onHost("UID", file.uid, ids.users);
  return { ...file, uid, gid: onHost("GID", file.gid, ids.groups) };
}
