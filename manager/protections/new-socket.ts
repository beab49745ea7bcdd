/**
 * A socket takes writes in spite of `:ro`. So a new mount with `:ro` gets the monitor's socket, and
 * is guarded if that may break its program, or if Skep can't limit the mount.
 */

import { API_LABEL, hostPathOf, USUAL_SOCKETS } from "../../shared/domain/labels/api-access.ts";
import { asksOnlyToRead, isSocketLimited } from "../../shared/domain/labels/read-only-socket.ts";
import { ownerOfStep } from "../../shared/domain/labels/step-label.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isInFolder, plainPath } from "../../shared/util/plain-path.ts";
import { type ChangeRule, eachService, WRITTEN_SPECS } from "../judge/change.ts";
import type { ReadTx } from "../store/types.ts";
import { imageNameOf } from "../volumes/mounts/twins.ts";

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

/** A service that has such a mount already keeps its API, whichever that is. */
export function isNewReadOnlySocket(spec: ServiceSpec, before: ServiceSpec): boolean {
  return asksOnlyToRead(spec) && !asksOnlyToRead(before) && !isSocketLimited(before);
}

export const READ_ONLY_SOCKET: ChangeRule = {
  id: "read-only-socket",
  verdict: "asks",
  protects: "a program that needs the Docker API",
  finds: "limit its socket to reading, because the new mount has `:ro`",
  instead: "the label `skep.api=monitor`, or `skep.api=full`",
  check: eachService(WRITTEN_SPECS, ({ name, asked, stored }) => {
    // A step of `pre_start` inherits the mount from its service, which is judged itself.
    const onlyReads = READERS.includes(imageNameOf(asked)) || ownerOfStep(asked) !== undefined;
    if (onlyReads || !isNewReadOnlySocket(asked, stored?.spec ?? {})) return [];
    const text = `${name} mounts the Docker socket with :ro, so its program could only read, and would fail if it needs more`;
    const ahead =
      `If lists, events, stats and logs are enough, give the service the label ${API_LABEL.name}=monitor. ` +
      `For the whole API, which is root, remove :ro or set ${API_LABEL.name}=full`;
    return [{ text, ahead }];
  }),
};

export const SOCKET_FOLDER: ChangeRule = {
  id: "socket-folder",
  verdict: "asks",
  protects: "the node",
  finds: "make a service root there, by a new `:ro` mount of a folder with the engine's socket",
  instead: "mount only the files that it needs, or add the label `skep.api=engine`",
  check: eachService(WRITTEN_SPECS, ({ name, asked, stored }, { before }) =>
    addedFolders(before, asked, stored?.spec ?? {}).map((folder) => ({
      text: `${name} would be root on its node, because the sockets in ${folder} accept writes in spite of :ro`,
      ahead:
        "Mount only the files that the program needs, such as the Docker socket itself. " +
        `To make it root on purpose, give the service the label ${API_LABEL.name}=engine`,
    })),
  ),
};

function addedFolders(tx: ReadTx, spec: ServiceSpec, before: ServiceSpec): readonly string[] {
  if (MACHINE_MONITORS.includes(imageNameOf(spec))) return [];
  // With `read`, checkApiAccess refuses such a folder for good.
  if (["full", "engine", "read"].includes(spec.Labels?.[API_LABEL.name] ?? "")) return [];
  // A step of `pre_start` inherits the mounts that its service has already.
  const owners = tx.by("service", "name", ownerOfStep(spec) ?? "").map((owner) => owner.spec);
  const known = [before, ...owners].flatMap(socketFoldersOf).map(plainPath);
  return socketFoldersOf(spec).filter((folder) => !known.includes(plainPath(folder)));
}

/** Leaves out `/`, because whoever mounts that asks for all of the machine, with its keys. */
function socketFoldersOf(spec: ServiceSpec): readonly string[] {
  return (spec.TaskTemplate?.ContainerSpec?.Mounts ?? [])
    .flatMap((mount) => (mount.ReadOnly ? (hostPathOf(mount) ?? []) : []))
    .filter((path) => plainPath(path) !== "/")
    .filter((path) => USUAL_SOCKETS.some((socket) => isInFolder(socket, path)));
}
