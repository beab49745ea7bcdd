/** Trials of CPU and memory. */
import { expect, test } from "vitest";
import { LONG } from "../../lib/later.ts";
import { SITE_IMAGE } from "../../lib/site/image.ts";
import { IDLE, type ScaleWorld, scaling } from "./world.ts";

export function usage(getWorld: () => ScaleWorld): void {
  test("CPU scales a site up and down", LONG, async () => {
    const world = getWorld();
    await world.createSite("hot", "--reserve-cpu=0.05", ...scaling({ "": "1..3", cpu: "70%" }));
    await world.served("hot");
    const runs = await world.underLoad("hot", "/?burn=20", 6, () => world.settles("hot", 3));
    expect(runs.map(({ failures }) => failures).join("")).toBe("");
    await world.settles("hot", 1);
    await world.docker("service", "rm", "hot");
  });

  test("a task that burns CPU while it starts adds no replica", LONG, async () => {
    const world = getWorld();
    const script = "timeout 10 sh -c 'while :; do :; done'; touch /started; sleep 9999";
    const labels = scaling({ "": "1..5", cpu: "0.02" });
    await world.create("boot", "--stop-grace-period=0s", ...labels, SITE_IMAGE, "sh", "-c", script);
    await world.runs("boot", 1);
    await world.exec("boot.1", "sh", "-c", "until test -e /started; do sleep 1; done");
    await world.reports("boot", { State: "at minimum" });
    expect(await world.steps("boot")).toEqual([]);
    await world.docker("service", "rm", "boot");
  });

  test("memory scales a service up and down", LONG, async () => {
    const world = getWorld();
    await world.create("cache", ...scaling({ "": "1..3", memory: "12m" }), ...IDLE);
    await world.settles("cache", 1);
    await world.exec("cache.1", "dd", "if=/dev/zero", "of=/dev/shm/fill", "bs=1M", "count=40");
    await world.settles("cache", 3);
    await world.exec("cache.1", "rm", "/dev/shm/fill");
    await world.settles("cache", 1);
    await world.docker("service", "rm", "cache");
  });
}
