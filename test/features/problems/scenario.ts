import { mkdirSync } from "node:fs";
import { resolve } from "node:path";
import { CHECKOUT } from "../../lib/manual.ts";
import { optional, refuse } from "../../lib/options.ts";
import { longTests } from "../../programs/tests.ts";

export const program = longTests({
  files: ["test/e2e/troubles.test.ts"],
  options: {
    pictures: optional("saves pictures of the page, in the checkout", "FOLDER", (path, name) =>
      // The tests' Debian shares no other folder with this machine.
      resolve(path).startsWith(CHECKOUT)
        ? resolve(path)
        : refuse(name, path, "a folder in the checkout"),
    ),
  },
  variables({ pictures = "" }) {
    if (pictures !== "") mkdirSync(pictures, { recursive: true });
    return { TROUBLES_PICTURES: pictures };
  },
});
