/** The parts of findings whose texts may advise commands. The ledger lists those beside the texts. */

import type { Alternative } from "../../../shared/domain/advice.ts";
import type { Consequence, NextStep, Notice } from "../../../shared/domain/verdict/problem.ts";
import { type Sentence, sentenceText } from "../../../shared/util/sentence.ts";

type Found<Part> = {
  readonly [Field in keyof Part]: Field extends "text" | "intro" ? Sentence : Part[Field];
};

export type FoundConsequence = Found<Consequence>;

export type FoundNotice = Found<Notice>;

export interface FoundStep extends Found<Omit<NextStep, "alternatives">> {
  readonly alternatives?: readonly Found<Alternative>[];
}

export function withPlainText<Part extends { readonly text: Sentence }>(
  part: Part,
): Omit<Part, "text"> & { readonly text: string } {
  return { ...part, text: sentenceText(part.text) };
}

export function plainStep({ intro, alternatives, ...step }: FoundStep): NextStep {
  return {
    ...withPlainText(step),
    ...(intro !== undefined && { intro: sentenceText(intro) }),
    ...(alternatives && { alternatives: alternatives.map(withPlainText) }),
  };
}
