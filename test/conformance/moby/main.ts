/**
 * Runs the swarm tests of moby with skepd in place of dockerd, and those that fail with dockerd
 * too. Needs Go and a clone of moby. Exits with 1 if docs/compatibility.md does not name a failure.
 *
 *     npm run conformance:moby -- --moby FOLDER [--match REGEXP] [--hosts 3]
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runCommand } from "../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import { STANDARD_PATH } from "../../lib/hosts/system.ts";
import { type Host, startHosts } from "../../lib/hosts.ts";
import { readOptions, wholeNumber } from "../../lib/options.ts";
import { buildSuites, type MobyTest, SUITE_PROGRAM } from "./suites.ts";

const values = readOptions({
  moby: { type: "string", default: "../moby" },
  match: { type: "string", default: "" },
  hosts: { type: "string", default: "3" },
});

const TEST_TIMEOUT_MS = 300_000;
const SHOWN_LINES = 30;
/** The suites pull those that are missing. Their swarm tests run busybox only. */
const IMAGES = ["busybox:latest", "busybox:glibc", "hello-world:frozen", "debian:bullseye-slim"];
const SKEPD_AS_DOCKERD = fileURLToPath(new URL("./bin", import.meta.url));
const DOCUMENTED = readFileSync(new URL("../../../docs/compatibility.md", import.meta.url), "utf8");

type Verdict = "pass" | "skip" | "fail";

async function prepare(host: Host): Promise<void> {
  for (const image of IMAGES) await host.engine("tag", BUSYBOX_IMAGE, image);
  // The tests' daemons use the containerd of the machine's engine, at its usual place.
  await host.runOk("mkdir", "-p", "/run/docker");
  await host.runOk("ln", "-s", join(host.folder, "engine/exec/containerd"), "/run/docker");
  // Two tests join this address and expect no answer.
  await host.runOk("iptables", "-A", "OUTPUT", "-d", "123.123.123.123", "-j", "DROP");
}

async function run(
  host: Host,
  { name, folder, pattern }: MobyTest,
  daemon: "skepd" | "dockerd",
): Promise<{ readonly verdict: Verdict; readonly output: string }> {
  const isOurs = daemon === "skepd";
  const [command = "", ...words] = [
    ...[...host.enter, "env", "-C", folder, `DEST=/tmp/${daemon}`],
    `DOCKER_HOST=${isOurs ? host.host : host.engineAddress}`,
    `PATH=${isOurs ? `${SKEPD_AS_DOCKERD}:` : ""}${STANDARD_PATH}`,
    ...[`SKEP_NODE=${process.execPath}`, `SKEP_PROGRAM=${host.program}`],
    ...[SUITE_PROGRAM, "-test.v", "-test.run", pattern],
  ];
  const { code, stdout, stderr } = await runCommand(command, words, { timeoutMs: TEST_TIMEOUT_MS });
  const said = (word: string): boolean => new RegExp(`--- ${word}: \\S*${name} `).test(stdout);
  const verdict = code === 0 && said("PASS") ? "pass" : said("SKIP") ? "skip" : "fail";
  if (verdict === "fail") {
    // A failed test may leave its daemons running.
    await host.reboot();
    await prepare(host);
  }
  return { verdict, output: `${stdout}${stderr}`.split("\n").slice(-SHOWN_LINES).join("\n") };
}

async function judge(host: Host, test: MobyTest): Promise<string> {
  const { verdict, output } = await run(host, test, "skepd");
  if (verdict !== "fail") return verdict;
  if (!DOCUMENTED.includes(`\`${test.name}\``)) process.exitCode = 1;
  const theirs = await run(host, test, "dockerd");
  console.log(`with skepd:\n${output}\nwith dockerd:\n${theirs.output}`);
  return theirs.verdict === "fail" ? "fail with dockerd too" : "fail";
}

const count = wholeNumber("hosts", values.hosts, 1);
const hosts = await startHosts({ count, engine: "docker-20" });
try {
  const all = buildSuites(values.moby, join(hosts.folder, "go"));
  const tests = all.filter(({ name }) => new RegExp(values.match).test(name));
  hosts.image();
  const queue = tests.values();
  const outcomes: string[] = [];
  const work = async (host: Host): Promise<void> => {
    await prepare(host);
    for (const test of queue) {
      const outcome = await judge(host, test);
      console.log(`${outcomes.push(outcome)}/${tests.length} ${test.name}: ${outcome}`);
    }
  };
  await Promise.all(hosts.nodes.map(work));
  for (const outcome of new Set(outcomes)) {
    console.log(`${outcomes.filter((one) => one === outcome).length} ${outcome}`);
  }
} finally {
  hosts.stop();
}
