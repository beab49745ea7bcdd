/** `npm run compose -- [--only PATTERN] [--short]` */
import { prepareInside, runInside } from "../lib/hosts/inside.ts";
import { readOptions } from "../lib/options.ts";

const values = readOptions({
  only: { type: "string", default: "" },
  short: { type: "boolean", default: false },
});
const reason = await prepareInside();
if (reason !== undefined) throw new Error(`the Compose tests can't run here: ${reason}`);
const vitest = [process.execPath, "node_modules/vitest/vitest.mjs", "run", "--reporter=verbose"];
const chosen = ["test/e2e/compose.test.ts", "--testNamePattern", values.only];
process.exitCode = await runInside([`COMPOSE_LONG=${values.short ? 0 : 1}`, ...vitest, ...chosen]);
