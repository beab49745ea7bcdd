/** Checks that the committed files of `npm run generate` match the code. */
import { existsSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { OUTPUTS } from "./generate/outputs.ts";

test.each(OUTPUTS)("$file matches the code", async ({ file, render }) => {
  const path = new URL(`../${file}`, import.meta.url);
  const committed = existsSync(path) ? readFileSync(path, "utf8") : "";
  expect(committed, `${file} is stale: run \`npm run generate\` and commit it`).toBe(
    await render(),
  );
});
