/** Works on lists of sentences, and keeps their commands. */
import { type Sentence, sentenceText } from "../../../shared/util/sentence.ts";

/** A `Set` would keep two sentences that have the same text. */
export function distinct(sentences: readonly Sentence[]): readonly Sentence[] {
  return [...new Map(sentences.map((one) => [sentenceText(one), one])).values()];
}
