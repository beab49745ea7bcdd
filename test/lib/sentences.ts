/** Lets `toEqual` compare a sentence with its text, which is what a client or a person gets. */
import { expect } from "vitest";
import { isSentence, sentenceText } from "../../shared/util/sentence.ts";

expect.addEqualityTesters([
  (a, b) =>
    isSentence(a) && isSentence(b) && typeof a !== typeof b
      ? sentenceText(a) === sentenceText(b)
      : undefined,
]);
