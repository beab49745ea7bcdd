import { mkdirSync } from "node:fs";
import { resolve } from "node:path";
import { optional } from "../../lib/options.ts";
import { longTests } from "../../programs/tests.ts";

export const program = longTests({
  files: ["test/e2e/troubles.test.ts"],
  options: {
    pictures: optional("saves pictures of the page, in the checkout", "FOLDER", (path) =>
      resolve(path),
    ),
  },
  variables({ pictures = "" }) {
    if (pictures !== "") mkdirSync(pictures, { recursive: true });
    return { TROUBLES_PICTURES: pictures };
  },
});
