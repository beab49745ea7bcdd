/** `npm run migrate -- [--manager docker-20] [--short]` runs the scenario of README.md. */
import { oneOf, readOptions } from "../../lib/options.ts";
import { runMigration } from "./whole/run.ts";

const values = readOptions({
  manager: { type: "string", default: "docker-28" },
  short: { type: "boolean", default: false },
});
const first = oneOf("manager", values.manager, ["docker-20", "docker-28"]);
const other = first === "docker-20" ? "docker-28" : "docker-20";

for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => process.exit(130));
const rows = await runMigration({
  engines: values.short ? [first, other] : [first, first, other],
  isWhole: !values.short,
  // The hosts' logs show the same time.
  note: (what) => console.log(new Date().toISOString().slice(11, 19), what),
});
console.log(`All services run in Skep, and none of ${rows} rows is missing.`);
