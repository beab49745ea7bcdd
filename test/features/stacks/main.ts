/** `npm run compose -- [--only PATTERN] [--short]` */
import { runChosenTests } from "../../lib/hosts/chosen-tests.ts";
import { readOptions } from "../../lib/options.ts";

const values = readOptions({
  only: { type: "string", default: "" },
  short: { type: "boolean", default: false },
});
const settings = [`COMPOSE_LONG=${values.short ? 0 : 1}`];
const files = ["test/e2e/compose.test.ts"];
process.exitCode = await runChosenTests("the Compose tests", files, values.only, settings);
