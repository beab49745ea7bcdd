import { whole } from "../../lib/options.ts";
import { longTests } from "../../programs/tests.ts";

export const program = longTests({
  files: ["test/e2e/https.test.ts"],
  options: { changes: whole("how many changes are deployed under load", 50) },
  variables: ({ changes }) => ({ HTTPS_CHANGES: changes }),
});
