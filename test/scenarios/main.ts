/** `npm run scenarios -- [--on swarm] [--firewall KIND] [--only PATTERN] [--short]` */
import { FIREWALLS } from "../lib/hosts/firewall.ts";
import { prepareInside, runInside } from "../lib/hosts/inside.ts";
import { oneOf, readOptions } from "../lib/options.ts";

const values = readOptions({
  on: { type: "string", default: "skep" },
  firewall: { type: "string", default: "ufw" },
  only: { type: "string", default: "" },
  short: { type: "boolean", default: false },
});
const settings = [
  `SCENARIOS_ON=${oneOf("on", values.on, ["skep", "swarm"])}`,
  `SCENARIOS_FIREWALL=${oneOf("firewall", values.firewall, FIREWALLS)}`,
  `SCENARIOS_LONG=${values.short ? 0 : 1}`,
];
const reason = await prepareInside();
if (reason !== undefined) throw new Error(`the scenarios can't run here: ${reason}`);
const vitest = [process.execPath, "node_modules/vitest/vitest.mjs", "run", "--reporter=verbose"];
const files = ["test/e2e/scenarios.test.ts", "test/e2e/task-sockets.test.ts"];
const chosen = [...files, "--testNamePattern", values.only];
process.exitCode = await runInside([...settings, ...vitest, ...chosen]);
