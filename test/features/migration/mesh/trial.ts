/** Runs inside the virtual machine. Two services with published ports go to Skep and back. */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { eventually } from "../../../lib/wait.ts";
import { PASSED } from "./passed.ts";

const ADDRESS = "203.0.113.1";
/** `web` runs in both clusters at once, and `single` stops and starts. */
const URLS = { web: `http://${ADDRESS}:8001/`, single: `http://${ADDRESS}:8002/` };
const SKEP = "node /mnt/skep/cli/bin/skep.js";
const CLIENT = "ip netns exec client";
const WGET = "busybox wget -q -T 5 -O -";
/** Its pull fails at once, and the engine uses the image that it has. */
const IMAGE = "127.0.0.1:1/web:1";
const ANSWERS = "/run/answers";
const WAIT_MS = 60_000;

const run = (line: string): string => execFileSync("sh", ["-c", line]).toString().trim();

function show(line: string): void {
  console.log(`[${Math.round(process.uptime())} s] ${line.replace(SKEP, "skep")}`);
  execFileSync("sh", ["-c", line], { stdio: "inherit" });
}

/** Asks from another machine and from the node itself, and checks whose container answers. */
function expectAnswersOf(cluster: "the Swarm" | "Skep"): void {
  const questions = Object.values(URLS).map((url) => `${WGET} ${url}cgi-bin/whoami`);
  for (const question of [...questions, ...questions.map((one) => `${CLIENT} ${one}`)]) {
    const id = run(question);
    const inspect = `curl -fsS --unix-socket /run/docker.sock http://engine/containers/${id}/json`;
    const { Networks } = JSON.parse(run(inspect)).NetworkSettings;
    assert.equal("ingress" in Networks ? "the Swarm" : "Skep", cluster);
  }
  const { requests, failed } = answers();
  console.log(
    `Containers of ${cluster} answer. So far, ${failed} of ${requests} requests to web failed.`,
  );
}

function answers(): { requests: number; failed: number } {
  const lines = readFileSync(ANSWERS, "utf8").split("\n").slice(0, -1);
  const since = lines.includes("skep") ? lines.slice(lines.indexOf("skep")) : [];
  return { requests: since.length, failed: since.filter((line) => line !== "skep").length };
}

const serve = `--change 'CMD ["httpd","-f","-p","8080","-h","/www"]'`;
show(`tar -C /mnt/root -c . | docker import ${serve} - ${IMAGE}`);
show(`docker swarm init --advertise-addr ${ADDRESS} >/dev/null`);
const create = "docker service create --detach --no-resolve-image --name";
show(`${create} single --publish 8002:8080 ${IMAGE}`);
show(`${create} web --publish 8001:8080 --update-order start-first ${IMAGE}`);
// Each request has a connection of its own. They count from the first answer on.
const asking = `while :; do ${WGET} ${URLS.web} 2>/dev/null || echo failed; busybox usleep 50000; done`;
spawn("sh", ["-c", `exec ${CLIENT} sh -c '${asking}' >${ANSWERS}`], { stdio: "ignore" }).unref();
await eventually("the mesh answers", WAIT_MS, () => answers().requests > 0);
show("nsenter --net=/run/docker/netns/ingress_sbox cat /proc/net/ip_vs");

await eventually("skepd listens", WAIT_MS, () => existsSync("/run/skep/skep.sock"));
show(
  `${SKEP} init --advertise-addr ${ADDRESS} --listen-addr 0.0.0.0:2387 --data-path-port 4790 ` +
    "--default-addr-pool 172.16.0.0/16 >/dev/null",
);
show(`${SKEP} migrate import`);
expectAnswersOf("the Swarm");
show(`${SKEP} migrate move --yes`);
expectAnswersOf("Skep");
show(`${SKEP} migrate back --yes`);
expectAnswersOf("the Swarm");
assert.equal(answers().failed, 0);
console.log(PASSED);
