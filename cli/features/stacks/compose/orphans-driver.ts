/** Tells the services that a file lacks from those under a profile that is not active, as Compose does. */

import type { StackDeploy, StackSpec } from "../../../../shared/domain/stack.ts";
import { ownerOfStep } from "../../../../shared/features/run/step.ts";
import { CliError } from "../../../exit.ts";
import { type ClusterFacts, fullName } from "./convert/scope.ts";
import type { ResolvedProject } from "./project/project-driver.ts";
import type { Remark } from "./remark.ts";

export type Pruning = Pick<StackDeploy, "Prune" | "Keep">;

/** This feature level brought `StackDeploy.Keep`. */
const KEEP_LEVEL = 5;
const LIST_ALL = ["--profile", "*", "config", "--services"];
const UNREADABLE = "Compose cannot read the project with all of its profiles";

/** Asks Compose only if the stack has services that the deploy lacks. */
export async function planPruning(
  { project, compose }: Pick<ResolvedProject, "project" | "compose">,
  { Services }: Pick<StackSpec, "Services">,
  { running, level }: Pick<ClusterFacts, "running" | "level">,
  prunes: boolean,
): Promise<{ readonly pruning: Pruning; readonly remarks: readonly Remark[] }> {
  const isListed = (name?: string): boolean => Services.some(({ Name }) => Name === name);
  const unlisted = running.filter(({ Name }) => !isListed(Name));
  if (unlisted.length === 0) return { pruning: { Prune: prunes }, remarks: [] };
  const keys = await compose(LIST_ALL, { failure: UNREADABLE }).catch((error: unknown) => {
    if (!(error instanceof CliError) || error.message !== UNREADABLE) throw error;
  });
  if (keys === undefined) {
    const names = unlisted.map(({ Name }) => Name).join(", ");
    const why = "docker compose --profile '*' config --services says why";
    return unpruned(`${UNREADABLE}, so it may have ${names}. Such services stay. ${why}`);
  }
  const inactive = keys
    .split(/\s+/)
    .map((key) => fullName(project, key))
    .filter((name) => !isListed(name));
  const [Keep, orphans]: [string[], string[]] = [[], []];
  for (const spec of unlisted) {
    const { Name = "" } = spec;
    (inactive.includes(ownerOfStep(spec) ?? Name) ? Keep : orphans).push(Name);
  }
  if (orphans.length === 0) return { pruning: { Prune: false }, remarks: [] };
  const lacks = `the file lacks ${orphans.join(", ")}. Such services stay`;
  if (!prunes) return unpruned(`${lacks}, unless you add --prune`);
  if (Keep.length === 0 || level >= KEEP_LEVEL)
    return { pruning: { Prune: true, Keep }, remarks: [] };
  return unpruned(
    `${lacks}, because a manager before 0.5.0 would prune ${Keep.join(", ")} too. ` +
      `Remove them with: skep service rm ${orphans.join(" ")}`,
  );
}

function unpruned(message: string): Awaited<ReturnType<typeof planPruning>> {
  return { pruning: { Prune: false }, remarks: [{ verdict: "notice", path: [], message }] };
}
