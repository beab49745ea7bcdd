import * as fc from "fast-check";
import { RE2JS } from "re2js";
import { expect, test } from "vitest";
import { logTime, WHOLE_LOGS } from "../../../../shared/features/logs/search.ts";
import { createScan } from "./scan.ts";

const textOf = (pieces: string[], maxLength: number) =>
  fc.array(fc.constantFrom(...pieces), { maxLength }).map((parts) => parts.join(""));
const TOKENS =
  "a a b b B 0 o ä . ? * + | ( (?: ) [ ] ^ $ {0} {2} {,} \\. \\b \\d \\] [ab] [[:alpha:]]";
const pattern = textOf([" ", "(a|b)", "(ab)", ...TOKENS.split(" ")], 7);
const line = textOf([..."aabbAB0oäÄ. ]{,}"], 6);
const RED = "\u001b[31m";

test("finds exactly the lines that the pattern matches, whatever it skips", () =>
  fc.assert(
    fc.property(
      pattern,
      fc.boolean(),
      fc.constantFrom("", RED),
      fc.array(line, { minLength: 30 }),
      (grep, ignoresCase, colour, lines) => {
        let expression: RE2JS;
        try {
          expression = RE2JS.compile(grep, ignoresCase ? RE2JS.CASE_INSENSITIVE : 0);
        } catch {
          return fc.pre(false);
        }
        const block = Buffer.from(
          lines.map((text) => `${logTime(0)} o ${text.replaceAll("b", `${colour}b`)}\n`).join(""),
        );
        const found = createScan({ ...WHOLE_LOGS, grep, ignoresCase })("t1", block);
        expect(found.map(({ text }) => text.replaceAll(RED, ""))).toEqual(
          lines.filter((one) => expression.test(one)),
        );
      },
    ),
    { numRuns: 3_000 },
  ));
