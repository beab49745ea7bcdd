/** Runs inside the virtual machine. Two services publish a port, and each is a group of its own. */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { text } from "node:stream/consumers";
import { eventually } from "../../lib/wait.ts";
import { PASSED } from "./passed.ts";

const ADDRESS = "203.0.113.1";
const SKEP = "node /mnt/skep/cli/bin/skep.js";
const CLIENT = ["ip", "netns", "exec", "client"];
const WAIT_MS = 150_000;
/** `web` may run in both clusters at once. `single` stops and starts. */
const PORTS = { web: 8001, single: 8002 };

const run = (line: string): string => execFileSync("sh", ["-c", line]).toString().trim();

function show(line: string): void {
  console.log(`[${Math.round(process.uptime())} s] ${line.replace(SKEP, "skep")}`);
  execFileSync("sh", ["-c", line], { stdio: "inherit" });
}

/** Asks from another machine and from the node itself, and says whose container answers. */
function ownerOf(port: number): string {
  const names = [CLIENT.join(" "), ""].map((from) =>
    run(`${from} curl -fsS -m 10 http://${ADDRESS}:${port}/cgi-bin/whoami`),
  );
  const owners = names.map((name) => {
    const networks = run(`docker inspect --format '{{json .NetworkSettings.Networks}}' ${name}`);
    return "ingress" in JSON.parse(networks) ? "the Swarm" : "Skep";
  });
  return [...new Set(owners)].join(" and ");
}

async function answeredBy(owner: string): Promise<void> {
  for (const port of Object.values(PORTS)) {
    await eventually(`${owner} answers on ${port}`, WAIT_MS, () => ownerOf(port) === owner);
  }
}

/** Runs the command while a client asks the port, and returns the requests that failed. */
async function underRequests(port: number, line: string): Promise<readonly string[]> {
  const [program = "", ...args] = [...CLIENT, "node", "/mnt/client.mjs"];
  const client = spawn(program, [...args, `http://${ADDRESS}:${port}/`], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const printed = text(client.stdout);
  try {
    show(line);
  } finally {
    client.kill("SIGTERM");
  }
  const { requests, failures } = JSON.parse(await printed);
  console.log(`${failures.length} of ${requests} requests failed`, failures.slice(0, 5));
  return failures;
}

show("docker version --format 'Docker {{.Server.Version}}'");
const serve = `--change 'CMD ["httpd","-f","-p","8080","-h","/www"]'`;
show(`tar -C /mnt/root -c . | docker import ${serve} - web:1`);
show(`docker swarm init --advertise-addr ${ADDRESS} >/dev/null`);
const create = "docker service create --detach --no-resolve-image --name";
show(`${create} web --publish ${PORTS.web}:8080 --update-order start-first web:1`);
show(`${create} single --publish ${PORTS.single}:8080 web:1`);
await answeredBy("the Swarm");
show("nsenter --net=/run/docker/netns/ingress_sbox cat /proc/net/ip_vs");

await eventually("skepd answers", WAIT_MS, () => run("test -S /run/skep/skep.sock") === "");
const { init } = JSON.parse(run(`${SKEP} migrate check --json`)).sideBySide;
const lost = [
  ...(await underRequests(PORTS.web, `${init.replace("skep", SKEP)} >/dev/null`)),
  ...(await underRequests(PORTS.web, `${SKEP} migrate import`)),
];
await answeredBy("the Swarm");
for (const [command, owner] of [
  ["move", "Skep"],
  ["back", "the Swarm"],
] as const) {
  const flags = "--yes --timeout 10m";
  lost.push(...(await underRequests(PORTS.web, `${SKEP} migrate ${command} web ${flags}`)));
  show(`${SKEP} migrate ${command} single ${flags}`);
  await answeredBy(owner);
}
assert.deepEqual(lost, []);
console.log(PASSED);
