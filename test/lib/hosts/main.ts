/** `npm run hosts -- --count 3` runs a swarm until Ctrl-C. */
import { startHosts } from "../hosts.ts";
import { choice, readOptions, whole } from "../options.ts";
import { ENGINE } from "./engine-option.ts";

const options = readOptions("npm run hosts -- [options] runs a swarm until Ctrl-C.", {
  count: whole("how many hosts", 3),
  managers: whole("how many of them are managers", 1),
  engine: ENGINE,
  orchestrator: choice("what forms the swarm", ["skep", "swarm"]),
});
// A second signal must not interrupt the cleanup.
for (const name of ["SIGINT", "SIGTERM"] as const) process.on(name, () => process.exit(130));
const hosts = await startHosts(options);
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
