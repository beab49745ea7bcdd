import { longTests } from "../../programs/tests.ts";

export const program = longTests({
  files: [
    "setup",
    "setup-troubles",
    "setup-upgrade",
    "setup-upgrade-stacks",
    "setup-retire",
    "setup-replace",
    "setup-losses",
    "tutorial",
  ].map((name) => `test/e2e/${name}.test.ts`),
});
