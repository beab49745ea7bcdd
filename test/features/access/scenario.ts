import { longTests } from "../../programs/tests.ts";

export const program = longTests({
  files: ["test/e2e/teams.test.ts", "test/e2e/teams-images.test.ts", "test/e2e/logins.test.ts"],
});
