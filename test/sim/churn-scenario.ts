import { whole } from "../lib/options.ts";
import { declare } from "../programs/program.ts";
import { runVitest } from "../programs/tests.ts";

export const program = declare({
  needs: "build",
  options: { tasks: whole("how many tasks come and go", 10_000) },
  run: ({ tasks }, run) =>
    runVitest(run, ["test/sim/network-churn.test.ts"], /^many tasks/, {
      CHURN_TASKS: tasks,
      SKEP_TEST_LONG: 1,
    }),
});
