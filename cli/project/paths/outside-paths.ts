/** Decides on the paths outside the project that the CLI's machine has, and skepd's node lacks. */

import { relative } from "node:path/posix";
import { isBind } from "../../../shared/domain/labels/api-access.ts";
import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import { overlap, PATHS_LABEL } from "../../../shared/domain/volumes/folders.ts";
import type { PathReport } from "../../../shared/domain/volumes/path-report.ts";
import { type Bind, bindsOf, mountsOf } from "./binds.ts";
import type { Facts, Project } from "./facts.ts";
import { wasFile } from "./travelling-files.ts";
import { storedParts } from "./travelling-folders.ts";

export interface OutsideFacts extends Project, Pick<Facts, "absoluteSources"> {
  /** By source: as the CLI sees the paths that have content here, and none on skepd's node. */
  readonly onlyHere: ReadonlyMap<string, PathReport>;
}

/**
 * A read-only path such as `../common/config.xml` is a part of the project, and is copied like
 * one. Any other file, or folder beside the project, would become an empty folder on a node.
 */
export function sortOutsidePaths(
  facts: OutsideFacts,
): Required<Pick<Facts, "copiedSources" | "uncopiedSources">> {
  const { folder, sources = [], onlyHere, absoluteSources } = facts;
  const binds = bindsOf(facts).filter(({ scope }) => scope === "outside");
  // A folder that a variable names, such as `${MEDIA}`, is meant as the nodes' own.
  const isOurs = ({ source }: Bind): boolean => {
    const kind = onlyHere.get(source)?.Kind;
    const isBeside = sources.some(({ text }) => text.includes(relative(folder, source)));
    return kind === "file" || (kind === "folder" && isBeside && !absoluteSources?.has(source));
  };
  const mayCopy = ({ source }: Bind): boolean =>
    !absoluteSources?.has(source) &&
    !binds.some(
      (one) => overlap(one.source, source) && (!one.mount.ReadOnly || isFound(facts, one)),
    );
  const wasCopied = ({ source }: Bind): boolean =>
    wasFile(facts, source) || storedParts(facts, source).length > 0;
  const copied = binds.filter((bind) => (isOurs(bind) || wasCopied(bind)) && mayCopy(bind));
  const uncopied = binds.filter((bind) => isOurs(bind) && !copied.includes(bind));
  return {
    copiedSources: new Set(copied.map(({ source }) => source)),
    uncopiedSources: new Set(uncopied.map(({ source }) => source)),
  };
}

/** True if an earlier deploy has found the mount's path on a node, so that the service keeps that. */
function isFound({ running }: Project, { service, mount }: Bind): boolean {
  const stored = running.find(({ Name }) => Name === service.Name) ?? {};
  const old = mountsOf(stored).find((one) => isBind(one) && one.Target === mount.Target);
  return labelOf(stored, PATHS_LABEL)?.[old?.Source ?? ""] !== undefined;
}
