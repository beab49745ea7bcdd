/** Lists previews, and removes them. */
import { PREVIEWS_PATH, type PreviewReport } from "../../../shared/features/previews/api.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { type CliContext, warn } from "../../context/context.ts";
import { pollPatiently } from "../../context/follow-progress.ts";

const REMOVAL_MS = 5 * 60_000;
const GOES_ON = "The cluster continues with the removal, and `skep preview ls` shows it";

export function listPreviews({ api, signal }: CliContext): Promise<readonly PreviewReport[]> {
  return api().call(PREVIEWS_PATH, { signal });
}

export function previewPath(stack: string): `${typeof PREVIEWS_PATH}/${string}` {
  return `${PREVIEWS_PATH}/${encodeURIComponent(stack)}`;
}

/** One that waits or is refused holds up no other. The error names each of those. */
export async function removePreviews(
  context: CliContext,
  previews: readonly PreviewReport[],
): Promise<void> {
  const results = await Promise.allSettled(previews.map((one) => removePreview(context, one)));
  const [first, ...others] = results.flatMap((one) =>
    one.status === "rejected" ? one.reason : [],
  );
  for (const error of others) warn(context, messageOf(error));
  if (first !== undefined) throw first;
}

async function removePreview(context: CliContext, preview: PreviewReport): Promise<void> {
  await context.api().call(previewPath(preview.Stack), { method: "DELETE" });
  await awaitRemoval(context, preview);
  context.write(`Removed the preview ${preview.Stack}\n`);
}

export function isLeaving({ State }: PreviewReport): boolean {
  return State === "removing" || State === "resetting";
}

/** Waits until a removal or a reset has ended, unless that depends on a node's return or on another stack. */
export async function awaitRemoval(
  context: CliContext,
  { Stack, ID }: PreviewReport,
): Promise<void> {
  const left = await pollPatiently(context, GOES_ON, {
    deadline: context.now() + REMOVAL_MS,
    ask: async () => (await listPreviews(context)).find((one) => one.ID === ID && isLeaving(one)),
    until: (report) => report === undefined || (report.WaitsFor ?? []).length > 0,
  });
  if (left === undefined) return;
  const what = left.WaitsFor?.join(", and for ") || "the nodes to delete its data";
  throw new CliError(EXIT.notConverged, `${Stack} waits for ${escapedLine(what)}. ${GOES_ON}`);
}
