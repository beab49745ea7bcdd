/** The rule against a kept volume that would hide the files of a new image. */

import { isUnreachable } from "../../shared/domain/nodes/node-absence.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { IMAGE_VOLUMES_LABEL } from "../../shared/domain/volumes/image-volumes.ts";
import type { Harm } from "../../shared/node/judge.ts";
import { refuse } from "../../shared/util/document.ts";
import type { ChangeRule, ClientChange, Fact } from "../judge/change.ts";
import type { Review } from "../judge/review.ts";
import type { ReadTx } from "../store/types.ts";
import type { ViewReader } from "../topics/duty-views.ts";
import type { ImageFiles } from "./containers-driver.ts";
import { hasOutdatedCopies, imageFilesAt, recognizeFiles } from "./questions-driver.ts";
import type { Comparison } from "./renewal.ts";

const COMPARISONS: Fact<readonly Comparison[]> = { name: "comparisons of images" };

/** Holds the write back while a node still searches its volume. The route sends it again. */
export function noteComparisons(
  tx: ReadTx,
  comparisons: readonly Comparison[],
  { review, views }: { readonly review: Review; readonly views: ViewReader },
): void {
  review.note(COMPARISONS, comparisons);
  const late = comparisons.find((one) => {
    const earlier = {
      image: one.earlierImage,
      path: one.path,
      login: one.change.stored?.registryAuth,
    };
    // An engine that hangs is not awaited.
    return (
      hasOutdatedCopies(tx, views, one) === "late" &&
      imageFilesAt(views, earlier, one.nodeId) !== "late"
    );
  });
  if (late === undefined || review.accepts(HIDDEN_FILES.id)) return;
  const text = `nothing was changed: a node is still comparing the volume ${late.volume} with the new image. Try again`;
  review.afterRules(() => refuse("", text, "FAILED_PRECONDITION", { kind: "pull-under-way" }));
}

export const HIDDEN_FILES: ChangeRule = {
  id: "hidden-files",
  verdict: "asks",
  protects: "a new image's files",
  finds: "hide them, because the service's existing data are mounted over the image's `VOLUME`",
  instead: "the label `skep.image-volumes=keep`, or `discard`",
  check: (change) =>
    change
      .facts(COMPARISONS)
      .flat()
      .flatMap((comparison) => hiddenIn(change, comparison)),
};

/**
 * |   | the new image at the path    | the earlier image        | the volume       |
 * |---|------------------------------|--------------------------|------------------|
 * | A | has no files, or is missing  |                          | hides nothing    |
 * | B | is still being pulled        | has no files, or may not | hides nothing    |
 * | C | is still being pulled        | has files                | may hide files   |
 * | D | has files                    | has the same             | hides nothing    |
 * | E | has files                    | has others, or is unread | hides the files  |
 */
export function decideHiding(next: ImageFiles, earlier: ImageFiles): "no" | "maybe" | "yes" {
  if (next === "none" || next === "unknown") return "no";
  if (next === "late") return typeof earlier === "object" ? "maybe" : "no";
  return typeof earlier === "object" && earlier.digest === next.digest ? "no" : "yes";
}

function hiddenIn({ after: tx, views }: ClientChange, comparison: Comparison): readonly Harm[] {
  const { change, path, volume, nodeId, earlierImage } = comparison;
  // One node reads both images, because their files differ between platforms.
  const nodes = [tx.get("node", nodeId) ?? [], ...tx.by("node", "role", "manager")].flat();
  const { id = nodeId } = nodes.find((node) => !isUnreachable(node)) ?? {};
  const next = { image: imageOf(change.spec), path, login: change.login };
  const earlier = { image: earlierImage, path, login: change.stored?.registryAuth };
  const atPath = decideHiding(imageFilesAt(views, next, id), imageFilesAt(views, earlier, id));
  const hides = hasOutdatedCopies(tx, views, comparison) === true ? "yes" : atPath;
  if (hides === "no") return [];
  recognizeFiles(views, { ...earlier, volume }, nodeId);
  const { Name: name = "" } = change.spec;
  const label = IMAGE_VOLUMES_LABEL.name;
  const essence = `${name}: the image's VOLUME ${path} holds data in the volume ${volume}`;
  const brings =
    hides === "yes"
      ? "the new image brings other files there, which that volume would hide"
      : "the new image, which may bring other files there, is still being pulled";
  const ahead =
    `${hides === "yes" ? "Give" : "Try again in a moment, or give"} the service the label ` +
    `${label}=keep to keep the data and the old files, or ${label}=discard to start from the image's files`;
  return [{ name, text: `${essence}, and ${brings}`, essence, ahead }];
}
