const STEPS_BEFORE =
  '"adopting" | "copying" | "discarding" | "failed" | "finishing" | "keeping" | "probed" | ' +
  '"probing" | "starting" | "stopping" | "undoing"';

function lacksDiscarding(field: string, presence = ""): string {
  const before = `${presence}${STEPS_BEFORE}`;
  return `${field} was ${before}, and is ${before.replace('"discarding" | ', "")}`;
}

/**
 * Lists what this build breaks of the frozen surface, on purpose. The changelog gives the
 * replacement of each. Empty the list when you freeze a release.
 */
export const ACCEPTED_BREAKS: readonly string[] = [
  "POST /skep/v1/stacks/{}/deploy: body.AdoptsLater is gone",
  "POST /skep/v1/stacks/{}/run: body.AdoptsLater is gone",
  "POST /skep/v1/stacks/{}/deploy: body.KeptImages is gone",
  "POST /skep/v1/stacks/{}/run: body.KeptImages is gone",
  "GET /skep/v1/stacks/{}/rollback: answer.LastImages is gone",
  ...["deploy", "removal", "rollback", "run", "variables"].map(
    (route) => `POST /skep/v1/stacks/{}/${route}: answer.LastImages is gone`,
  ),
  lacksDiscarding("GET /skep/v1/volume-moves: answer[].Step"),
  lacksDiscarding("GET /skep/v1/volume-moves/{}: answer.Step"),
  lacksDiscarding("POST /skep/v1/recovery/volume: answer.Step", "optional "),
  lacksDiscarding("POST /skep/v1/stacks/{}/previews: answer.Restores[].Step"),
  lacksDiscarding("POST /skep/v1/volume-moves: answer.Step"),
  lacksDiscarding("POST /skep/v1/volume-moves/{}/cancel: answer.Step"),
  lacksDiscarding("POST /skep/v1/volumes/restore: answer.Step"),
  lacksDiscarding("POST /skep/v1/volumes/use: answer.Move.Step"),
];
