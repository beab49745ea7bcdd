/** Decides on a path of the project that would otherwise be lost, because the nodes don't have it. */

import { join, relative } from "node:path/posix";
import { isPerNode } from "../../../shared/domain/specs/service-mode.ts";
import { isAtOrIn, overlap } from "../../../shared/domain/volumes/folders.ts";
import { isInFolder } from "../../../shared/util/plain-path.ts";
import {
  type Bind,
  type BindPlacing,
  isMade,
  lost,
  notice,
  type Placing,
  writtenPaths,
} from "./binds.ts";
import { earlierFolder, importCommand, isUnused, newVolume } from "./data-folders.ts";
import type { Facts } from "./facts.ts";
import type { Peers } from "./new-mounts.ts";
import { wasFile } from "./travelling-files.ts";
import { storedParts } from "./travelling-folders.ts";

/** True if no node has the path for the service. A service that must wait for its node has one. */
function isLost({ remark, note }: BindPlacing): boolean {
  return remark?.verdict === "lost" && note?.Node === undefined;
}

/** A missing path counts as a folder, as under Compose, unless another checkout has it as a file. */
function isFolder(facts: Facts, { source, mount }: Bind): boolean {
  const kind = facts.paths.get(source)?.Kind;
  return kind === "folder" || (kind === "missing" && isMade(mount) && !wasFile(facts, source));
}

function writtenIn(facts: Facts, peers: Peers): readonly string[] {
  return writtenPaths(
    facts,
    peers.map(({ bind }) => bind),
  );
}

/**
 * Gives a folder that some service writes a volume, or says how it gets one.
 * @param given what the folder would be as a bind mount
 */
export function asDataFolder(facts: Facts, bind: Bind, given: BindPlacing, peers: Peers): Placing {
  const isWritten = writtenIn(facts, peers).some((path) => isAtOrIn(bind.source, path));
  const isAway = !facts.seesProject && isLost(given);
  if (!isAway || !isWritten || !isFolder(facts, bind)) return given;
  const many = peers.find(
    ({ bind: one }) =>
      overlap(one.source, bind.source) && one.scope === "project" && isPerNode(one.service),
  );
  if (many !== undefined) {
    const why = `${many.bind.service.Name} is global, so its tasks would each get their node's own`;
    const ways = "Deploy it with replicas, or use a named volume";
    const copy = bind.mount.ReadOnly ? "" : ". With :ro, a folder is copied to every node";
    return {
      ...given,
      remark: lost(`${bind.source} can't become a volume: ${why}. ${ways}${copy}`),
    };
  }
  const earlier = earlierFolder(facts, bind, peers);
  if (isUnused(facts, bind)) {
    if (earlier === undefined) return newVolume(facts, bind);
    return { ...given, remark: lost(`${bind.source} has no content here, but ${earlier}`) };
  }
  const command = importCommand(facts, bind, peers);
  const sentences = [
    given.remark?.message ?? "",
    earlier ?? "",
    bind.mount.ReadOnly ? "" : "With :ro, a folder is copied to every node",
    `To copy its content into a volume, which the next deploy then uses, run: ${command}`,
  ];
  return { ...given, remark: lost(sentences.filter(Boolean).join(". ")) };
}

/**
 * True if the folder is to be copied. One that has been copied before is copied from every machine.
 * @param volumes the paths inside the project that are volumes
 */
export function shouldCopy(
  facts: Facts,
  bind: Bind,
  given: BindPlacing,
  peers: Peers,
  volumes: readonly string[],
): boolean {
  const { scope, mount, source } = bind;
  if (scope !== "project" || mount.ReadOnly !== true || !isFolder(facts, bind)) return false;
  // A copy would not show what a service writes.
  const isHidden = (path: string): boolean =>
    isAtOrIn(source, path) ||
    (isInFolder(path, source) && !volumes.some((one) => isAtOrIn(path, join(facts.folder, one))));
  if (writtenIn(facts, peers).some(isHidden)) return false;
  return storedParts(facts, source).length > 0 || isLost(given);
}

export function asCopy(facts: Facts, bind: Bind, given: BindPlacing, peers: Peers): Placing {
  const { source } = bind;
  const isStored = storedParts(facts, source).length > 0;
  // Its writer may be a service that this deploy leaves out, as under a profile.
  const earlier = isStored ? undefined : earlierFolder(facts, bind, peers);
  if (earlier !== undefined) {
    return { ...given, remark: lost(`${source} is not copied, because ${earlier}`) };
  }
  const folder = facts.folders.get(source);
  if (folder === undefined) return { kind: "unread" };
  if ("why" in folder && folder.isPrivate) {
    const harm = `${source} can't be copied to the nodes: ${folder.why}`;
    const ways =
      "Let others read the files that are not private (chmod o+rX), or move the private ones into a volume";
    return { ...given, isMade: false, remark: { verdict: "refused", message: `${harm}. ${ways}` } };
  }
  if ("why" in folder) {
    const isWhole = relative(facts.folder, source) === "";
    const command = importCommand(facts, bind, peers);
    const volume = `, or once into a volume, which the next deploy then uses: ${command}`;
    const remedy = `Copy it into the image${isWhole || isPerNode(bind.service) ? "" : volume}`;
    const remark = lost(`${source} can't be copied to the nodes: ${folder.why}. ${remedy}`);
    return { ...given, isMade: false, remark };
  }
  if (!isUnused(facts, bind)) return { kind: "folder", folder };
  const gets = isStored ? "keeps its copy" : "gets an empty folder";
  return {
    kind: "folder",
    folder,
    remark: notice(`${source} has no content here, so the service ${gets}`),
  };
}
