/** Lists and deletes a stack's volumes. manager/features/stacks/volumes.ts decides which may go. */

import type { GitRepository } from "../../../../shared/domain/api/stack.ts";
import type {
  StackVolume,
  StackVolumes,
  StackVolumesRequest,
} from "../../../../shared/domain/api/stack-volumes.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { isBecause } from "../../../../shared/util/error-reason.ts";
import { otherRepository } from "../../../api/project-rules.ts";
import { stackPath } from "../../../api/stack-api.ts";
import { CliError } from "../../../base/exit.ts";
import { poll } from "../../../base/poll.ts";
import { withoutRoute } from "../../../connection/api-client.ts";
import { type CliContext, warn } from "../../../context/context.ts";
import { fullName } from "../../../project/convert/scope.ts";
import type { ProjectChoice } from "../../../project/names/read-project-driver.ts";
import { isInCheckout, isOtherRepository, readCheckout } from "../../../project/read/git-driver.ts";
import type { Project } from "../../../project/read/model.ts";
import { resolveProject } from "../../../project/read/project-driver.ts";
import { deleteVolume } from "../../volume-copies/command.ts";
import { volumeText } from "./words.ts";

const POLL_MS = 50;
const LISTING_MS = 30_000;
/** Without `--volumes` the list only informs, so a node that hangs must not hold the command up. */
const SHORT_LISTING_MS = 3_000;

interface Known {
  readonly project: Project | undefined;
  /** The command has `--volumes`. */
  readonly deletes: boolean;
}

export async function readStackVolumes(
  context: CliContext,
  stack: string,
  { project, deletes }: Known,
): Promise<StackVolumes> {
  const { signal } = context;
  const ask = (Refresh: boolean): Promise<StackVolumes> => {
    const body = { ...(project && declaredBy(project)), Refresh };
    return context.api().call(stackPath(stack, "volumes"), { method: "POST", body, signal });
  };
  const deadline = context.now() + (deletes ? LISTING_MS : SHORT_LISTING_MS);
  const listing = poll(context, {
    everyMs: POLL_MS,
    deadline,
    ask: (round) => ask(round === 1),
    until: ({ IsDone }) => IsDone,
  });
  const answer = await (deletes ? listing : listing.catch(withoutRoute));
  if (answer === undefined) return { IsDone: false, Volumes: [], Unlisted: [] };
  if (!answer.IsDone) warn(context, "a node has not listed its volumes, so some may be missing");
  return answer;
}

/**
 * Keeps the volumes that another git repository deployed first, if the stack has its name only from
 * the folder. The result has a `Repository` only if such a repository has deployed the stack.
 * @param choice undefined if the command has named the stack
 */
export async function spareForeign(
  context: CliContext,
  stack: string,
  choice: ProjectChoice | undefined,
  { Repository: deployer, ...listed }: StackVolumes,
): Promise<StackVolumes> {
  const all = [deployer, ...listed.Volumes.map(({ Repository }) => Repository)];
  if (choice === undefined || !all.some(Boolean)) return listed;
  const { file: composeFile = [], envFile = [] } = choice;
  const quiet = { ...context, note: () => {} };
  const { folder, namesItself } = await resolveProject(quiet, undefined, { composeFile, envFile });
  const own = await readCheckout(folder);
  const others: GitRepository[] = [];
  // A checkout that git can't read may be any repository's, and no deletion can be undone.
  const isUnread = own === undefined && isInCheckout(folder);
  for (const one of all)
    if (one && (isUnread || (await isOtherRepository(folder, own, one)))) others.push(one);
  if (others.length === 0 || (await namesItself())) return listed;
  const Volumes = listed.Volumes.map(({ Repository: recorded, ...volume }) => {
    // A deploy without git records no repository for its volumes.
    const creator = recorded ?? (volume.Kept === undefined ? deployer : undefined);
    if (creator === undefined || !others.includes(creator)) return volume;
    const named = context.address(sh`skep down --volumes -p ${stack}`);
    const why = isUnread
      ? "git cannot tell whether this repository created it"
      : `${otherRepository(creator)} deployed it first`;
    return { ...volume, Kept: `${why}. To delete it: ${named}` };
  });
  return {
    ...listed,
    Volumes,
    ...(deployer && own && others.includes(deployer) && { Repository: deployer }),
  };
}

function declaredBy(project: Project): StackVolumesRequest {
  const namesOf = (isExternal: boolean): readonly string[] =>
    Object.entries(project.volumes ?? {})
      .filter(([, volume]) => (volume.external === true) === isExternal)
      .map(([key, volume]) => fullName(project, key, volume));
  return { Declared: namesOf(false), External: namesOf(true) };
}

/** Call it after a yes. It goes on after a refusal, and returns the volumes that stay. */
export async function deleteVolumes(
  context: CliContext,
  volumes: readonly StackVolume[],
  yes: boolean,
): Promise<readonly StackVolume[]> {
  // The command's question has named each volume and its node, and so has each request.
  const agreed = { ...context, accepted: new Set(["only-copy"]) };
  const kept: StackVolume[] = [];
  for (const volume of volumes) {
    context.signal.throwIfAborted();
    try {
      await deleteVolume(agreed, volume.Name, volume.NodeID, { yes });
      context.write(`Deleted volume ${volumeText(volume)}\n`);
    } catch (error) {
      if (!(error instanceof CliError) || context.signal.aborted) throw error;
      const Kept = context.advise?.(error.message) ?? error.message;
      kept.push({ ...volume, Kept, IsOutOfReach: !isBecause(error, "in-use") });
    }
  }
  return kept;
}
