import { longTests } from "../programs/tests.ts";

export const program = longTests({
  files: ["test/e2e/rolling-upgrade.test.ts", "test/e2e/mixed-levels.test.ts"],
});
