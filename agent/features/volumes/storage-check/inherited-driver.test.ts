import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { mountsOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { silentLogger as logger } from "../../../../shared/util/logger.ts";
import { HOST_DISK as disk } from "../../../volumes/folder-driver.ts";
import { storageCheck } from "./capability.ts";
import { InheritedMounts } from "./inherited-driver.ts";

const share = (addr: string) => (addr ? { type: "nfs", o: `addr=${addr}`, device: ":/x" } : {});

/** Returns a function that runs a task under a new skepd, and tells which server the task gets. */
function nodeWith(server?: string) {
  const dataRoot = mkdtempSync(join(tmpdir(), "inherited-"));
  onTestFinished(() => rmSync(dataRoot, { recursive: true }));
  const servers = new Map(server === undefined ? [] : [["v", server]]);
  const find = async (name) =>
    servers.has(name) ? { identity: "external", options: share(servers.get(name)) } : undefined;
  return async ({ addr, ForceUpdate = 0, serviceName = "db", Mode = {}, fails = false }) => {
    const VolumeOptions = { DriverConfig: { Options: share(addr) } };
    const Mounts = [{ Type: "volume", Source: "v", Target: "/d", VolumeOptions }];
    const spec = { Mode, TaskTemplate: { ForceUpdate, ContainerSpec: { Mounts } } };
    const known = { task: { id: "t", serviceName }, spec };
    const { tasks } = storageCheck.start({
      logger,
      config: { dataRoot },
      runtime: { volumes: { find } },
      worker: { known: () => known, mountsOf: () => Mounts },
      session: { topics: { follow: vi.fn() } },
    });
    const [{ Source }] = mountsOf((await tasks.prepare(known)).spec);
    if (!servers.has(Source)) servers.set(Source, addr);
    const folder = join(dataRoot, "mounts");
    if (!fails) await new InheritedMounts({ folder, disk, logger }).remember(known, Mounts);
    return servers.get(Source);
  };
}

const [A, B, C] = [{ addr: "a" }, { addr: "b" }, { addr: "c" }];
const RESTARTED = { ...B, ForceUpdate: 1 };
const OTHER = { ...B, serviceName: "other" };

test.each([
  ["a crash keeps the share that an earlier release gave", "a", [RESTARTED, RESTARTED], "a,a"],
  ["a restart takes the named share for good", "a", [B, RESTARTED, B], "a,b,b"],
  ["a job's next run is no restart", "a", [B, { ...RESTARTED, Mode: { GlobalJob: {} } }], "a,a"],
  ["a change takes the named share", "a", [B, C, B, A], "a,c,b,a"],
  ["a change after the upgrade takes effect", "a", [A, B], "a,b"],
  ["a volume gets its first options", "", [{ addr: "" }, B], ",b"],
  ["an update that can't start changes nothing", "a", [B, { ...C, fails: true }, B], "a,c,a"],
  ["another service's restart changes nothing", "a", [B, OTHER, RESTARTED, OTHER], "a,a,b,a"],
  ["no service inherits a volume of this release", undefined, [A, OTHER], "a,b"],
])("%s", async (_, server, tasks, expected) => {
  const run = nodeWith(server);
  const servers = [];
  for (const task of tasks) servers.push(await run(task));
  expect(servers.join()).toBe(expected);
});
