import { some } from "../../../lib/options.ts";
import { longTests } from "../../../programs/tests.ts";

export const program = longTests({
  files: ["test/e2e/hoster.test.ts"],
  options: { links: some("what joins the machines, with one run for each", ["private", "tunnel"]) },
  variables: ({ links }) => ({ SKEP_TEST_LINKS: links.join() }),
});
