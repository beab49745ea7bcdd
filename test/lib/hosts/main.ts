/** `npm run hosts -- --count 3` runs a swarm until Ctrl-C. */
import { startHosts } from "../hosts.ts";
import { oneOf, readOptions, wholeNumber } from "../options.ts";
import { ENGINES, type EngineName } from "./engines.ts";

const values = readOptions({
  count: { type: "string", default: "3" },
  managers: { type: "string", default: "1" },
  engine: { type: "string", default: "docker-28" },
  orchestrator: { type: "string", default: "skep" },
});
const count = wholeNumber("count", values.count, 1);
const managers = wholeNumber("managers", values.managers, 1);
// A second signal must not interrupt the cleanup.
for (const name of ["SIGINT", "SIGTERM"] as const) process.on(name, () => process.exit(130));
const engine = oneOf("engine", values.engine, Object.keys(ENGINES) as EngineName[]);
const orchestrator = oneOf("orchestrator", values.orchestrator, ["skep", "swarm"] as const);
const hosts = await startHosts({ count, managers, engine, orchestrator });
hosts.image();
await hosts.init();
console.log(`folder ${hosts.folder}`);
for (const { name, address, address6, host, engineAddress, enter } of hosts.nodes) {
  console.log(`${name} ${address} ${address6}\n  skepd   docker -H ${host} node ls`);
  console.log(`  engine  docker -H ${engineAddress} ps\n  inside  ${enter.join(" ")} bash`);
}
for (const { name, address, enter } of [hosts.client, hosts.outsider]) {
  console.log(`${name} ${address}\n  network ${enter.join(" ")} sh`);
}
setInterval(() => {}, 1 << 30);
