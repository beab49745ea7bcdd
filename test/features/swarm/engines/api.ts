/** The docker CLI 29 at the newest API, which the hosts' engines and their Swarm don't speak. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { type CommandResult, runCommand } from "../../../lib/cluster.ts";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import { lacksConda } from "../../../lib/hosts/conda.ts";
import { CACHE } from "../../../lib/hosts/debian.ts";
import { CLI_29 } from "../../../lib/hosts/engines.ts";
import type { Host } from "../../../lib/hosts.ts";
import { ON_SWARM, on, type Site } from "../site.ts";

const CLI = join(CACHE, CLI_29, "docker");

/** @param address skepd's or the engine's */
export function cli29(
  host: Host,
  address: string,
  args: readonly string[],
): Promise<CommandResult> {
  return runCommand(CLI, ["--config", join(host.folder, "cli-29"), "-H", address, ...args]);
}

export function api(site: Site): void {
  const docker = async (...args: readonly string[]): Promise<string> => {
    const { stdout, stderr } = await cli29(site.manager, site.manager.host, args);
    return (stdout + stderr).trim();
  };
  const newest = test.skipIf(ON_SWARM || lacksConda("docker-cli"));

  newest("--memory-swap and --memory-swappiness reach the container", async () => {
    const create = ["service", "create", "--detach", "--no-resolve-image", ...on(site.worker)];
    const swap = ["--name", "swaps", "--memory-swap", "32M", "--memory-swappiness", "10"];
    expect(await docker(...create, ...swap, WEB_IMAGE)).toContain("no memory-limit was set");
    await docker(...create, ...swap, "--limit-memory", "64M", WEB_IMAGE);
    const container = await site.container(site.worker, "swaps");
    const { MemorySwap, MemorySwappiness } = JSON.parse(
      await site.worker.engine("inspect", "-f", "{{json .HostConfig}}", container),
    );
    // The engine drops the swappiness, which cgroup v2 lacks.
    const isV1 = (await site.worker.engine("info", "-f", "{{.CgroupVersion}}")) === "1";
    expect([MemorySwap, MemorySwappiness]).toEqual([96 * 2 ** 20, isV1 ? 10 : null]);
  });

  newest("system df shows the totals that the engine itself shows", async () => {
    const { manager } = site;
    const direct = await cli29(manager, manager.engineAddress, ["system", "df"]);
    expect(direct.stdout).toMatch(/^Images +[1-9]/m);
    expect(await docker("system", "df")).toBe(direct.stdout.trim());
  });

  newest("network inspect counts the addresses of an overlay", async () => {
    const subnets = ["--subnet", "10.77.0.0/24", "--ipv6", "--subnet", "fd00:77::/64"];
    await docker("network", "create", "-d", "overlay", ...subnets, "counted");
    await site.create("member", ...on(site.worker), "--network", "counted", WEB_IMAGE);
    await site.running("member", 1);
    const status = await docker("network", "inspect", "-f", "{{json .Status.IPAM}}", "counted");
    // The subnet's two, the gateway, the node, the service and its task.
    expect(JSON.parse(status).Subnets).toEqual({
      "10.77.0.0/24": { IPsInUse: 6, DynamicIPsAvailable: 250 },
      "fd00:77::/64": { IPsInUse: 5, DynamicIPsAvailable: 2 ** 64 - 2048 },
    });
    await site.removeServices();
    await docker("network", "rm", "counted");
  });
}
