/** Serves the page with a fake cluster, to work on the page. */
import { listOf, oneOf, optional, readOptions, whole } from "../options.ts";
import { FakePage } from "./fake-cluster-server.ts";
import { TROUBLES, type Trouble } from "./fake-troubles.ts";

const about = "npm run page -- [options] serves the page with a fake cluster.";
const staged = listOf(oneOf(Object.keys(TROUBLES) as Trouble[]));
const { troubles = [], ...sizes } = readOptions(about, {
  nodes: whole("how many nodes", 30),
  tasks: whole("how many tasks", 300, 0),
  changes: whole("how many tasks change each second", 2, 0),
  port: whole("where it listens", 8090, 0),
  troubles: optional("stages these, such as crash-loop,disk", "NAMES", staged),
});
const page = new FakePage({ ...sizes, healthy: true });
for (const name of troubles) page.stage(name);
console.log(await page.start());
