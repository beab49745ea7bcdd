/** Asks the cluster for the version that `--images-from` names. */

import type { StackImages } from "../../../../../shared/domain/api/stack.ts";
import { stackPath } from "../../../../api/stack-api.ts";
import { CliError, EXIT } from "../../../../base/exit.ts";
import { usageError } from "../../../../base/units.ts";
import type { CliContext } from "../../../../context/context.ts";
import type { ImageOptions } from "./images-driver.ts";
import { promotionNote } from "./promotion.ts";

/** Returns undefined without that flag. */
export async function readPromoted(
  context: CliContext,
  { imagesFrom, build, cache, pull, resolveImage }: ImageOptions,
): Promise<StackImages | undefined> {
  if (imagesFrom === undefined) return undefined;
  const [, stack, version] = /^(\w[\w.-]*)(?:@(\d{1,15}))?$/.exec(imagesFrom) ?? [];
  if (stack === undefined) throw usageError("--images-from", imagesFrom, "STACK or STACK@VERSION");
  if (build || cache === false || pull || resolveImage) {
    const flags = "--build, --no-cache, --pull and --resolve-image";
    throw new CliError(EXIT.usage, `--images-from chooses the images, so it excludes ${flags}`);
  }
  const query = version === undefined ? {} : { version: Number(version) };
  const images = await context
    .api()
    .call(stackPath(stack, "images"), { query, signal: context.signal });
  context.note(promotionNote(images));
  return images;
}
