/** The disks of test hosts fail as real ones do. Other tests would pass in vain if they did not. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { loopDevicesOf, openMount } from "../lib/hosts/loop-mount.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";

describe.skipIf(unavailable(...HOSTS_NEED))("a host's disks", () => {
  let hosts: Hosts;
  let host: Host;
  const pathOf = (name: string) => join(host.plan.dataRoot, name);
  const write = (path: string) => host.run("sh", "-c", 'echo text | dd of="$0" conv=fsync', path);
  const read = (path: string) => (existsSync(path) ? readFileSync(path, "utf8") : "");

  async function hangingWrite(name: string) {
    host.disk("skepd").freeze();
    const result = write(pathOf(name));
    await expect.poll(() => host.runOk("ps", "-eo", "state,comm")).toMatch(/^D dd$/m);
    return { result };
  }

  beforeAll(async () => {
    hosts = await startHosts({ count: 1, engine: "none", disks: "two" });
    host = hosts.first;
  });
  afterAll(() => hosts?.stop());

  test("are told apart from each other and from a plain folder", () => {
    const { image } = host.disk("skepd");
    expect(() => openMount(host.folder, image)).toThrow("is not a mount of");
    expect(() => openMount(host.file(host.engineRoot), image)).toThrow("is not a mount of");
  });

  test("lose in a power cut what was not synced", async () => {
    await write(pathOf("synced"));
    await host.runOk("sh", "-c", 'echo text >"$0"', pathOf("unsynced"));
    await host.reboot();
    expect(read(host.file(pathOf("synced")))).toBe("text\n");
    expect(read(host.file(pathOf("unsynced")))).toBe("");
  });

  test("hold a write until the thaw, each by itself", async () => {
    const { result } = await hangingWrite("held");
    expect((await write(join(host.engineRoot, "other"))).code).toBe(0);
    host.disk("skepd").thaw();
    expect((await result).code).toBe(0);
  });

  test("fail until the next boot, which also ends a hang", async () => {
    const path = join(host.engineRoot, "failed");
    host.disk("engine").fail();
    expect((await write(path)).stderr).toContain("Input/output error");
    await hangingWrite("cut");
    await host.reboot();
    expect((await write(path)).code).toBe(0);
    expect((await write(pathOf("cut"))).code).toBe(0);
  });

  test("free their loop devices at the end, even when frozen", async () => {
    const [device] = loopDevicesOf(host.disk("skepd").image);
    const backingFile = `${device?.replace("/dev", "/sys/block")}/loop/backing_file`;
    expect(read(backingFile)).toContain(hosts.folder);
    await hangingWrite("last");
    hosts.stop();
    await expect.poll(() => read(backingFile)).not.toContain(hosts.folder);
  });
});
