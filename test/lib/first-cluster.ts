/** Follows docs/start/cluster.md and production.md on simulated hosts, as a reader would. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { importRoot, layOutBusybox } from "./engine.ts";
import type { Host, Hosts } from "./hosts.ts";
import { blocksOf, CHECKOUT } from "./manual.ts";
import { eventually } from "./wait.ts";

const PAGE = "docs/start/cluster.md";
const READY_TIMEOUT_MS = 60_000;
/** The hosts reach no registry, so a small web server takes the place of this image. */
const IMAGE = "nginx:alpine";

const [useSkepd = "", init = "", joinCommand = "", ...rest] = blocksOf(PAGE);

/** Runs a block in root's home folder, and fails at its first command that fails. */
function type(host: Host, block: string): Promise<string> {
  return host.runOk("sh", "-ec", `cd\n${useSkepd}${block}`);
}

/** Puts the command and the socket where the packages have them. */
async function install(host: Host): Promise<void> {
  const skep = `#!/bin/sh\nexec ${process.execPath} ${CHECKOUT}cli/bin/skep.js "$@"\n`;
  writeFileSync(host.file("/usr/local/bin/skep"), skep, { mode: 0o755 });
  await host.runOk("mkdir", "-p", "/run/skep");
  await host.runOk("ln", "-s", host.host.replace("unix://", ""), "/run/skep/skep.sock");
}

/** Makes the first host the manager and the others workers, with the page's commands. */
export async function formFirstCluster(hosts: Hosts): Promise<void> {
  await Promise.all(hosts.nodes.map(install));
  const [printed = ""] = /docker swarm join --token .*/.exec(await type(hosts.first, init)) ?? [];
  expect(printed.replace(/(?<=SWMTKN-1-)\S+/, "…")).toBe(joinCommand.trim());
  await Promise.all(hosts.nodes.slice(1).map((host) => type(host, printed)));
  await eventually("all nodes are ready", READY_TIMEOUT_MS, async () => {
    const states = await hosts.first.dockerOk("node", "ls", "--format", "{{.Status}}");
    return states.split("\n").filter((state) => state === "Ready").length === hosts.nodes.length;
  });
  const options = await hosts.first.dockerOk("network", "inspect", "-f", "{{.Options}}", "ingress");
  expect(options, "the hosts' addresses are public").toContain("encrypted");
}

/** Runs every further block of the page, and the checklist's commands. Leaves no service. */
export async function useFirstCluster(hosts: Hosts): Promise<void> {
  const manager = hosts.first;
  const root = layOutBusybox(mkdtempSync(join(hosts.folder, "image-")));
  const engines = hosts.nodes.map((host) => host.engineAddress);
  const serve = 'CMD ["httpd","-f","-p","80","-h","/www"]';
  importRoot(root, engines, IMAGE, [serve]);

  const [service = "", cleanUp = "", ...unknown] = rest;
  expect(unknown, `${PAGE} has blocks that this test does not run`).toEqual([]);
  const deployed = await type(manager, service);
  expect(deployed).toMatch(/^skep$/m);
  expect(deployed).toContain("All is well");

  const checks = blocksOf("docs/start/production.md").join("");
  expect(await type(manager, checks)).toMatch(/^home$/m);

  await type(manager, cleanUp);
  expect(await manager.dockerOk("service", "ls", "--quiet")).toBe("");
}
