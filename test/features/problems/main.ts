/** `npm run troubles -- [--only PATTERN] [--short] [--pictures FOLDER]` */
import { mkdirSync } from "node:fs";
import { resolve } from "node:path";
import { runChosenTests } from "../../lib/hosts/chosen-tests.ts";
import { readOptions } from "../../lib/options.ts";

const values = readOptions({
  only: { type: "string", default: "" },
  short: { type: "boolean", default: false },
  pictures: { type: "string" },
});
const pictures = values.pictures === undefined ? "" : resolve(values.pictures);
if (pictures !== "") mkdirSync(pictures, { recursive: true });
const settings = [`TROUBLES_LONG=${values.short ? 0 : 1}`, `TROUBLES_PICTURES=${pictures}`];
const files = ["test/e2e/troubles.test.ts"];
process.exitCode = await runChosenTests("the staged troubles", files, values.only, settings);
