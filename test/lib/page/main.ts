/**
 * Serves the page with a fake cluster, to work on the page:
 *
 *     npm run page [-- --nodes 30 --tasks 300 --changes 2 --port 8090 --troubles crash-loop,disk]
 */
import { readOptions, wholeNumber } from "../options.ts";
import { FakePage } from "./fake-cluster-server.ts";
import { TROUBLES, type Trouble } from "./fake-troubles.ts";

const values = readOptions({
  nodes: { type: "string", default: "30" },
  tasks: { type: "string", default: "300" },
  changes: { type: "string", default: "2" },
  port: { type: "string", default: "8090" },
  troubles: { type: "string", default: "" },
});
const page = new FakePage({
  nodes: wholeNumber("nodes", values.nodes, 1),
  tasks: wholeNumber("tasks", values.tasks),
  changes: wholeNumber("changes", values.changes),
  port: wholeNumber("port", values.port),
  healthy: true,
});
for (const name of values.troubles.split(",").filter(Boolean)) {
  if (!Object.hasOwn(TROUBLES, name))
    throw new Error(`--troubles: ${name}: expected some of ${Object.keys(TROUBLES).join(", ")}`);
  page.stage(name as Trouble);
}
console.log(await page.start());
