/**
 * A socket takes writes in spite of `:ro`. So a new mount with `:ro` gets the monitor's socket, and
 * is guarded if that may break its program, or if Skep can't limit the mount.
 */

import { doubtFor, type Guard } from "../../shared/domain/api/guard.ts";
import { API_LABEL, hostPathOf, USUAL_SOCKETS } from "../../shared/domain/labels/api-access.ts";
import {
  asksOnlyToRead,
  isSocketLimited,
  withMonitorSocket,
} from "../../shared/domain/labels/read-only-socket.ts";
import { ownerOfStep } from "../../shared/domain/labels/step-label.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isInFolder, plainPath } from "../../shared/util/plain-path.ts";
import type { ReadTx } from "../store/types.ts";
import { imageNameOf } from "../volumes/mounts/twins.ts";
import type { Protected } from "./protect.ts";

/** These images work with the monitor's socket. */
const READERS: readonly string[] = [
  "alloy",
  "cadvisor",
  "dozzle",
  "homepage",
  "nginx-proxy",
  "prometheus",
  "promtail",
  "traefik",
];
/** These images watch the whole machine, through containerd's or systemd's socket too. */
const MACHINE_MONITORS: readonly string[] = ["cadvisor", "node-exporter"];

export function protectNewSocket(
  tx: ReadTx,
  spec: ServiceSpec,
  before: ServiceSpec,
  guard: Guard | undefined,
): Omit<Protected, "notes"> {
  const doubts = folderDoubts(tx, spec, before, guard);
  // A service that has such a mount keeps its API, whichever that is.
  const isNew = asksOnlyToRead(spec) && !asksOnlyToRead(before) && !isSocketLimited(before);
  if (!isNew) return { spec, doubts };
  // A step of `pre_start` inherits the mount from its service, which is guarded itself.
  const onlyReads = READERS.includes(imageNameOf(spec)) || ownerOfStep(spec) !== undefined;
  return {
    spec: withMonitorSocket(spec),
    doubts: onlyReads ? doubts : [limitDoubt(spec, guard), ...doubts],
  };
}

function limitDoubt({ Name }: ServiceSpec, guard: Guard | undefined): string {
  const harm = `${Name} mounts the Docker socket with :ro, so its program could only read, and would fail if it needs more`;
  const ahead =
    `If lists, events, stats and logs are enough, give the service the label ${API_LABEL.name}=monitor. ` +
    `For the whole API, which is root, remove :ro or set ${API_LABEL.name}=full`;
  return doubtFor(guard, harm, ahead);
}

function folderDoubts(
  tx: ReadTx,
  spec: ServiceSpec,
  before: ServiceSpec,
  guard: Guard | undefined,
): readonly string[] {
  if (MACHINE_MONITORS.includes(imageNameOf(spec))) return [];
  // With `read`, checkApiAccess refuses such a folder for good.
  if (["full", "engine", "read"].includes(spec.Labels?.[API_LABEL.name] ?? "")) return [];
  // A step of `pre_start` inherits the mounts that its service has already.
  const owners = tx.by("service", "name", ownerOfStep(spec) ?? "").map((owner) => owner.spec);
  const known = [before, ...owners].flatMap(socketFoldersOf).map(plainPath);
  const added = socketFoldersOf(spec).filter((folder) => !known.includes(plainPath(folder)));
  const ahead =
    "Mount only the files that the program needs, such as the Docker socket itself. " +
    `To make it root on purpose, give the service the label ${API_LABEL.name}=engine`;
  return added.map((folder) => {
    const harm = `${spec.Name} would be root on its node, because the sockets in ${folder} take writes in spite of :ro`;
    return doubtFor(guard, harm, ahead);
  });
}

/** Leaves out `/`, because whoever mounts that asks for all of the machine, with its keys. */
function socketFoldersOf(spec: ServiceSpec): readonly string[] {
  return (spec.TaskTemplate?.ContainerSpec?.Mounts ?? [])
    .flatMap((mount) => (mount.ReadOnly ? (hostPathOf(mount) ?? []) : []))
    .filter((path) => plainPath(path) !== "/")
    .filter((path) => USUAL_SOCKETS.some((socket) => isInFolder(socket, path)));
}
