/** `npm run https -- [--only PATTERN] [--short] [--changes 50]` */
import { runChosenTests } from "../../lib/hosts/chosen-tests.ts";
import { readOptions, wholeNumber } from "../../lib/options.ts";

const values = readOptions({
  only: { type: "string", default: "" },
  short: { type: "boolean", default: false },
  changes: { type: "string", default: "50" },
});
const settings = [
  `HTTPS_LONG=${values.short ? 0 : 1}`,
  `HTTPS_CHANGES=${wholeNumber("changes", values.changes, 1)}`,
];
const files = ["test/e2e/https.test.ts"];
process.exitCode = await runChosenTests("the HTTPS trials", files, values.only, settings);
