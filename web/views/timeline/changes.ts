/** Words what a deploy changed, for the timeline and for a problem's evidence. */
import { changeWords } from "../service/change-words.ts";

/** Returns a text like "image a:1 → a:2, environment, stop signal". */
export function describeChanges(changed: readonly string[]): string {
  // A new tag brings new content, so only new content of the same tag is worth a word.
  const hasNewTag = changed.some((change) => change.startsWith("Image "));
  return changeWords(changed.filter((one) => !hasNewTag || one !== "image content").join(", "));
}
