import { expect, test } from "vitest";
import { replaceValues } from "../../shared/domain/specs/quoted-values.ts";
import { buildArgumentNames, withoutQuotedInput } from "./quoted-input.ts";

test.each([
  ['.env: line 3: unterminated quoted value "s3cret', "line 3"],
  ['.env: line 2: unexpected character "!" in variable name "s3cret!x=s3cret"', "line 2"],
  ['failed to read /app/.env: Invalid template: "pa${s3cret"', "/app/.env"],
  [
    "invalid interpolation format for services.web.environment.P.\nYou may need to escape any $ with another $.\nx${s3cret\ns3cret\n",
    "environment.P",
  ],
  [
    'invalid interpolation format for services.web.environment.P: "x${s3cret"; you may need to escape any $ with another $',
    "escape any $",
  ],
  ["go-yaml load error in composer at L5.C10: unknown anchor 's3cret' referenced", "L5"],
  ['yaml: invalid map key: map[string]interface {}{"s3cret":interface {}(nil)}', "map key"],
  ["line 1: cannot construct !!str `P=s3cret` into cli.named", "line 1"],
  ["invalid env file (a.env): variable 'P s3cret' contains whitespaces", "a.env"],
  [
    'invalid argument "=s3cret" for "-e, --env" flag: invalid environment variable: =s3cret',
    "--env",
  ],
  ["failed to fetch https://ci:s3cret@git.example.com/shop.git", "git.example.com"],
])("hides the input in %j", (message, kept) => {
  expect(withoutQuotedInput(message)).not.toContain("s3cret");
  expect(withoutQuotedInput(message)).toContain(kept);
});

test.each([
  'level=warning msg="The \\"PW\\" variable is not set. Defaulting to a blank string."',
  "invalid hostPort: 80a",
])("keeps %j", (message) => {
  expect(withoutQuotedInput(message)).toBe(message);
});

test("a build's output has the names of its arguments in place of their values", () => {
  const args = { NPM_TOKEN: "abc1", KEY: "long-value", JOBS: "4", TAG: "1.2.3-slim", UNSET: null };
  const names = buildArgumentNames({
    services: { web: { image: "web:1.2.3-slim", build: { args } } },
  });
  expect(replaceValues("#4 RUN make -j4 abc1 long-value web:1.2.3-slim", names)).toBe(
    `#4 RUN make -j4 \${NPM_TOKEN} \${KEY} web:1.2.3-slim`,
  );
});
