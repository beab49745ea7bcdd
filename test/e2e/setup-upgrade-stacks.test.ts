/** A cluster in use goes from the last release to this build's level. See test/features/setup/README.md. */
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { BASE_LEVEL, FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { MINUTE_MS } from "../../shared/util/time-units.ts";
import { startServers, YES } from "../features/setup/operator.ts";
import {
  containersOn,
  RELEASE,
  releasedPackage,
  unpackSkep,
} from "../features/setup/released-cluster.ts";
import { Shop } from "../features/setup/shop.ts";
import { Tenants } from "../features/setup/tenants.ts";
import { lacksConda } from "../lib/hosts/conda.ts";
import type { Machines } from "../lib/hosts/machines.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { releaseUnavailable } from "../lib/release.ts";

const SHIFT_UPTIME = readFileSync(new URL("../lib/shift-uptime.cjs", import.meta.url), "utf8");
const WAIT = { timeout: 120_000, interval: 2_000 };

const isMissing = unavailable(...HOSTS_NEED) || releaseUnavailable(RELEASE) || lacksConda("rclone");

describe.skipIf(isMissing)("a cluster in use", { ...LONG, timeout: 1_500_000 }, () => {
  let servers: Machines;
  let shop: Shop;
  let tenants: Tenants;
  let containersBefore: readonly string[];

  const skep = (...args: readonly string[]) => servers.laptop.runOk("skep", ...args);
  const containers = () => Promise.all(servers.machines.map(containersOn));
  const level = async () => /^Level: +(.*)$/m.exec(await skep("info"))?.[1];
  const shiftFile = (): string => join(servers.folder, "uptime-shift");
  const underLoad = (change: () => Promise<unknown>) =>
    shop.serveDuring(() => tenants.useDuring(change));

  function shiftUptime(minutes: number): void {
    writeFileSync(`${shiftFile()}.next`, String(minutes * MINUTE_MS));
    renameSync(`${shiftFile()}.next`, shiftFile());
  }

  async function expectGreen(): Promise<void> {
    expect(await skep("status")).toMatch(/^✔ All is well/);
  }

  beforeAll(async () => {
    servers = await startServers({
      privateNetwork: true,
      machines: ["a", "b", "c"].map((name) => ({ name, system: "prepared" })),
    });
    const { laptop, machines, folder } = servers;
    shiftUptime(0);
    for (const machine of machines) {
      machine.write("/etc/shift-uptime.cjs", SHIFT_UPTIME);
      machine.write(
        "/etc/systemd/system/skepd.service.d/uptime.conf",
        `[Service]\nEnvironment=NODE_OPTIONS=--require=/etc/shift-uptime.cjs SHIFT_UPTIME_FILE=${shiftFile()}\n`,
      );
    }
    const released = await releasedPackage(folder);
    const releasedSkep = await unpackSkep(released);
    const logins = machines.map(({ login }) => login);
    await laptop.runOk("node", releasedSkep, "setup", "--yes", "--package", released, ...logins);
    shop = new Shop(servers);
    tenants = new Tenants(servers, releasedSkep);
    await shop.deploy();
    await tenants.deploy(machines[2]);
    await tenants.deployReplicated();
    containersBefore = await containers();
  }, 1_500_000);
  afterAll(() => {
    shop?.stop();
    tenants?.stop();
    servers?.stop();
  });

  test("goes through skep upgrade under load, and is green when that ends", () =>
    underLoad(async () => {
      const shown = await servers.laptop.terminal("skep upgrade", YES).succeeds();
      expect(shown).toContain(`${RELEASE} -> ${SKEP_VERSION}`);
      expect(shown).toContain(`Upgraded 3 nodes to Skep ${SKEP_VERSION}.`);
      await expectGreen();
      const nodes = await skep("node", "ls", "--format", "{{.Status}} {{.SkepVersion}}");
      expect(nodes.split("\n")).toEqual(Array(3).fill(`Ready ${SKEP_VERSION}`));
    }));

  test("takes the unchanged files before the level rises", () =>
    underLoad(async () => {
      await tenants.deployAgain();
      expect(await level()).toContain(`${BASE_LEVEL}, rises to ${FEATURE_LEVEL}`);
    }));

  test("raises its level under load, takes the unchanged files again, and stays green", () =>
    underLoad(async () => {
      shiftUptime(10);
      await expect.poll(level, WAIT).toBe(String(FEATURE_LEVEL));
      await expectGreen();
      await tenants.deployAgain();
      await expectGreen();
    }));

  test("still has every container of the release", async () => {
    expect(await containers()).toEqual(containersBefore);
  });

  test("keeps the preview behind its password", () => tenants.expectPreview());

  test("keeps the team's rights, limits and history", () => tenants.expectTeam());

  test("makes new backups, and restores a volume's of the release", () => tenants.expectBackups());

  test("recovers from the release's backup of the cluster", () => tenants.expectRecovery());
});
