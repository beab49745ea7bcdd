/** Lists previews, and removes one. */
import { PREVIEWS_PATH, type PreviewReport } from "../../../shared/features/previews/api.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import type { CliContext } from "../../context/context.ts";
import { pollPatiently } from "../../context/follow-progress.ts";

const REMOVAL_MS = 5 * 60_000;
const GOES_ON = "The cluster goes on with the removal, and `skep preview ls` shows it";

export function listPreviews({ api, signal }: CliContext): Promise<readonly PreviewReport[]> {
  return api().call(PREVIEWS_PATH, { signal });
}

export function previewPath(stack: string): `${typeof PREVIEWS_PATH}/${string}` {
  return `${PREVIEWS_PATH}/${encodeURIComponent(stack)}`;
}

/** Waits until nothing is left, unless that depends on a node's return or on another stack. */
export async function removePreview(
  context: CliContext,
  { Stack, ID }: PreviewReport,
): Promise<void> {
  await context.api().call(previewPath(Stack), { method: "DELETE" });
  const left = await pollPatiently(context, GOES_ON, {
    deadline: context.now() + REMOVAL_MS,
    ask: async () => (await listPreviews(context)).find((one) => one.ID === ID),
    until: (report) => report === undefined || (report.WaitsFor ?? []).length > 0,
  });
  if (left === undefined) return context.write(`Removed the preview ${Stack}\n`);
  const what = left.WaitsFor?.join(", and for ") || "the nodes to delete its data";
  throw new CliError(EXIT.notConverged, `${Stack} waits for ${escapedLine(what)}. ${GOES_ON}`);
}
