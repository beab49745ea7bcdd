/** Lists and deletes a stack's volumes. manager/features/stacks/volumes.ts decides which may go. */

import type {
  StackVolume,
  StackVolumes,
  StackVolumesRequest,
} from "../../../../shared/domain/api/stack-volumes.ts";
import { isBecause } from "../../../../shared/util/error-reason.ts";
import { stackPath } from "../../../api/stack-api.ts";
import { CliError } from "../../../base/exit.ts";
import { poll } from "../../../base/poll.ts";
import { withoutRoute } from "../../../connection/api-client.ts";
import { type CliContext, warn } from "../../../context/context.ts";
import { fullName } from "../../../project/convert/scope.ts";
import type { Project } from "../../../project/read/model.ts";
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

function declaredBy(project: Project): StackVolumesRequest {
  const namesOf = (isExternal: boolean): readonly string[] =>
    Object.entries(project.volumes ?? {})
      .filter(([, volume]) => (volume.external === true) === isExternal)
      .map(([key, volume]) => fullName(project, key, volume));
  return { Declared: namesOf(false), External: namesOf(true) };
}

/** Goes on after a refusal. Returns the volumes that stay. */
export async function deleteVolumes(
  context: CliContext,
  volumes: readonly StackVolume[],
): Promise<readonly StackVolume[]> {
  const kept: StackVolume[] = [];
  for (const volume of volumes) {
    context.signal.throwIfAborted();
    try {
      await deleteVolume(context, volume.Name, volume.NodeID);
      context.write(`Deleted volume ${volumeText(volume)}\n`);
    } catch (error) {
      if (!(error instanceof CliError) || context.signal.aborted) throw error;
      kept.push({ ...volume, Kept: error.message, IsOutOfReach: !isBecause(error, "in-use") });
    }
  }
  return kept;
}
