/** `npm run scenarios -- [--on swarm] [--firewall KIND] [--only PATTERN] [--short]` */

import { runChosenTests } from "../../lib/hosts/chosen-tests.ts";
import { FIREWALLS } from "../../lib/hosts/firewall.ts";
import { oneOf, readOptions } from "../../lib/options.ts";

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
const files = ["test/e2e/scenarios.test.ts", "test/e2e/task-sockets.test.ts"];
process.exitCode = await runChosenTests("the scenarios", files, values.only, settings);
