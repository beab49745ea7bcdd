/** Tells the services that a file lacks from those under a profile that is not active, as Compose does. */

import { basename } from "node:path";
import { parseAllDocuments } from "yaml";
import type { StackDeploy, StackSpec } from "../../../../shared/domain/api/stack.ts";
import { ownerOfStep } from "../../../../shared/domain/labels/step-label.ts";
import { isBecause } from "../../../../shared/util/error-reason.ts";
import { type ClusterFacts, fullName } from "../../../project/convert/scope.ts";
import type { ResolvedProject } from "../../../project/read/project-driver.ts";
import type { Remark } from "../../../project/remark.ts";

export type Pruning = Pick<StackDeploy, "Prune" | "Keep" | "Files" | "Orphans">;

type Files = Pick<ResolvedProject, "project" | "compose" | "sources" | "hasAllSources">;

interface Planned {
  readonly pruning: Pruning;
  readonly remarks: readonly Remark[];
  /** The orphans. Absent if Compose can't tell which services those are. */
  readonly names?: readonly string[];
}

const LIST_ALL = ["--profile", "*", "config", "--services"];
const UNREADABLE = "Compose cannot read the project with all of its profiles";

/** Asks Compose only if the stack has services that the deploy lacks. */
export async function planPruning(
  files: Files,
  { Services }: Pick<StackSpec, "Services">,
  { running }: Pick<ClusterFacts, "running">,
  prunes: boolean,
): Promise<Planned> {
  const isListed = (name?: string): boolean => Services.some(({ Name }) => Name === name);
  const unlisted = running.filter(({ Name }) => !isListed(Name));
  const inactiveOf = (keys: readonly string[] = []): readonly string[] =>
    keys.map((key) => fullName(files.project, key)).filter((name) => !isListed(name));
  if (unlisted.length === 0) {
    // A prune also concerns the services that another deploy brings meanwhile.
    const pruning = { Prune: prunes, ...(prunes && { Keep: inactiveOf(keysIn(files)) }) };
    return { pruning, remarks: [], names: [] };
  }
  const listed = await files.compose(LIST_ALL, { failure: UNREADABLE }).catch((error: unknown) => {
    if (!isBecause(error, "docker-failed")) throw error;
  });
  const keys = listed === undefined ? keysIn(files) : listed.split(/\s+/);
  if (keys === undefined) {
    const names = unlisted.map(({ Name }) => Name).join(", ");
    const why = "docker compose --profile '*' config --services says why";
    return unpruned(`${UNREADABLE}, so it may have ${names}. Nothing is pruned. ${why}`);
  }
  const inactive = inactiveOf(keys.filter((key) => key !== ""));
  const [Keep, orphans]: [string[], string[]] = [[], []];
  for (const spec of unlisted) {
    const { Name = "" } = spec;
    (inactive.includes(ownerOfStep(spec) ?? Name) ? Keep : orphans).push(Name);
  }
  const pruning = { Prune: true, Keep: [...new Set([...inactive, ...Keep])] };
  if (orphans.length === 0)
    return { pruning: prunes ? pruning : { Prune: false }, remarks: [], names: [] };
  const lacks = `the file lacks ${orphans.join(", ")}. Such services stay`;
  if (!prunes) return { ...unpruned(`${lacks}, unless you add --prune`), names: orphans };
  return { pruning, remarks: [], names: orphans };
}

/** Lets the leader tell a renamed service from one that other files have deployed. */
export function filesIn(
  { folder, sources, hasAllSources }: Pick<ResolvedProject, "folder" | "sources" | "hasAllSources">,
  Orphans: readonly string[] | undefined,
): Pruning {
  if (Orphans === undefined) return {};
  const named = hasAllSources && sources.every(({ name }) => name !== "stdin") ? sources : [];
  return { Files: named.map(({ name }) => `${basename(folder)}/${basename(name)}`), Orphans };
}

/** Returns the services that the files' text defines, or undefined if other files may define more. */
function keysIn({ sources, hasAllSources }: Files): readonly string[] | undefined {
  const documents = sources.flatMap(({ text }) => [...parseAllDocuments(text, { merge: true })]);
  if (!hasAllSources || documents.some(({ errors }) => errors.length > 0)) return undefined;
  const files = documents.map((one) => Object(one.toJS({ maxAliasCount: -1 })));
  if (files.some(({ include }) => include)) return undefined;
  return files.flatMap(({ services }) => Object.keys(services ?? {}));
}

function unpruned(message: string): Planned {
  return { pruning: { Prune: false }, remarks: [{ verdict: "notice", path: [], message }] };
}
