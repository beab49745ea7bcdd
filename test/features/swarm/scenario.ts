import { FIREWALLS } from "../../lib/hosts/firewall.ts";
import { choice, oneOf, value } from "../../lib/options.ts";
import { longTests } from "../../programs/tests.ts";

export const program = longTests({
  files: ["test/e2e/scenarios.test.ts"],
  options: {
    on: choice("the orchestrator", ["skep", "swarm"]),
    firewall: value(`the third host's: ${FIREWALLS.join(", ")}`, "ufw", oneOf(FIREWALLS)),
  },
  variables: ({ on, firewall }) => ({ SCENARIOS_ON: on, SCENARIOS_FIREWALL: firewall }),
});
