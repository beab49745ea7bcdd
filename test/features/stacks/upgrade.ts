/** Deploys a stack with the release 0.2.0, upgrades the hosts, and deploys the same files again. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import { FEATURE_LEVEL } from "../../../shared/domain/feature-level.ts";
import { SKEP, SKEPD } from "../../lib/cluster.ts";
import { startHosts } from "../../lib/hosts.ts";
import { buildRelease, releaseProgram } from "../../lib/release.ts";
import { eventually } from "../../lib/wait.ts";
import { using } from "./compare.ts";
import { WAIT_MS } from "./project.ts";
import { SkepProject } from "./sides.ts";

const FILE = fileURLToPath(new URL("cases/upgrade.yaml", import.meta.url));
const FILES = {
  ".env": "WORD=hello\n",
  "app.env": "FROM_FILE=1\n",
  "token.txt": "token\n",
  "app.conf": "a=1\n",
  "data/note": "kept\n",
  "image/Dockerfile": "FROM skep-test/web\nENV BUILT=1\n",
};

export async function runUpgrade(): Promise<void> {
  const hosts = await startHosts({ count: 2, program: await releaseProgram("0.2.0") });
  try {
    hosts.image();
    await hosts.init();
    await using(new SkepProject(hosts, "old"), upgrade);
  } finally {
    hosts.stop();
  }
}

async function upgrade(project: SkepProject): Promise<void> {
  for (const [path, text] of Object.entries(FILES)) project.write(path, text);
  project.copy(FILE, "compose.yaml");
  project.program = join(await buildRelease("0.2.0"), "cli/bin/skep.js");
  await project.skepOk("stack", "deploy", project.name);
  const services = await project.services();
  await eventually("0.2.0 runs the stack", 2 * WAIT_MS, async () => {
    const format = ["--format", "{{.Name}} {{.Replicas}}"];
    const lines = (await project.home.dockerOk("service", "ls", ...format)).split("\n");
    const late = lines.filter((line) => !/_job | ([1-9])\/\1/.test(line));
    if (late.length > 0) throw new Error(late.join());
    return true;
  });
  const before = await containersOf(project, services);

  for (const host of project.hosts.nodes) await host.stop();
  for (const host of project.hosts.nodes.toReversed()) {
    host.program = SKEPD;
    await host.start();
  }
  project.program = SKEP;
  await eventually("all nodes report the upgrade", WAIT_MS, async () => {
    const nodes = await project.skepOk("node", "ls", "--format", "{{.Status}} {{.Level}}");
    return nodes.split("\n").every((line) => line === `Ready ${FEATURE_LEVEL}`);
  });
  await project.skepOk("stack", "deploy", "--wait", project.name);
  await project.expectNoDiff();
  await project.up();

  const after = await containersOf(project, services);
  const replaced = services.filter((service) => after.get(service) !== before.get(service));
  expect(replaced).toEqual(services.filter((service) => service.startsWith("lost-")));
}

/** Includes containers that have ended, so that a job's second run shows. */
async function containersOf(
  project: SkepProject,
  services: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const ids = new Map<string, string>();
  for (const service of services) {
    ids.set(service, (await project.containers(service)).map(({ Id }) => Id).join());
  }
  return ids;
}
