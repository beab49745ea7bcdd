/** Trials of CPU and memory. */
import { expect, test } from "vitest";
import { LONG } from "../../lib/later.ts";
import { SITE_IMAGE } from "../../lib/site/image.ts";
import { eventually } from "../../lib/wait.ts";
import { IDLE, type ScaleWorld, scaling, WAIT_MS } from "./world.ts";

export function usage(getWorld: () => ScaleWorld): void {
  test("CPU scales a site up and down", LONG, async () => {
    const world = getWorld();
    await world.createSite("hot", "--reserve-cpu=0.05", ...scaling({ "": "1..3", cpu: "70%" }));
    await world.served("hot");
    await world.reports("hot", { State: "at minimum" });
    const runs = await world.underLoad("hot", "/?burn=20", 6, () => world.settles("hot", 3));
    expect(runs.map(({ failures }) => failures).join("")).toBe("");
    await world.settles("hot", 1);
    await world.docker("service", "rm", "hot");
  });

  test("a task that burns CPU while it starts adds no replica", LONG, async () => {
    const world = getWorld();
    const script = "timeout 50 sh -c 'while :; do :; done'; touch /started; sleep 9999";
    const labels = scaling({ "": "1..5", cpu: "0.02" });
    await world.create("boot", "--stop-grace-period=0s", ...labels, SITE_IMAGE, "sh", "-c", script);
    await world.runs("boot", 1);
    await eventually("the start ends", 90_000, () => world.exec("boot.1", "ls", "/started"));
    await world.reports("boot", { State: "at minimum" });
    expect(await world.steps("boot")).toEqual([]);
    await world.docker("service", "rm", "boot");
  });

  test("a scale-down keeps the only busy replica", LONG, async () => {
    const world = getWorld();
    await world.create("jobs", "--replicas=3", ...scaling({ "": "3..3", cpu: "4" }), ...IDLE);
    await world.runs("jobs", 3);
    await world.docker(
      "exec",
      "--detach",
      "jobs.3",
      "timeout",
      "40",
      "sh",
      "-c",
      "while :; do :; done",
    );
    await eventually("the leader sees the job", WAIT_MS, async () => {
      return (await world.report("jobs")).Signals[0].Total > 0.05;
    });
    await world.docker("service", "update", "--detach", "--label-add=skep.scale=1..3", "jobs");
    await world.runs("jobs", 1);
    const running = ["--filter=desired-state=running", "--format={{.Name}}"];
    expect(await world.docker("service", "ps", ...running, "jobs")).toBe("jobs.3");
    await world.docker("service", "rm", "jobs");
  });

  test("a file that a task reads again and again adds no replica", LONG, async () => {
    const world = getWorld();
    const write = "dd if=/dev/zero of=/file bs=1M count=60; sync";
    const script = `${write}; for i in 1 2 3 4 5 6; do cat /file > /dev/null; sleep 2; done; touch /read; sleep 9999`;
    const flags = ["--stop-grace-period=0s", "--limit-memory=80m"];
    const labels = scaling({ "": "1..4", memory: "50%" });
    await world.create("reader", ...flags, ...labels, SITE_IMAGE, "sh", "-c", script);
    await world.runs("reader", 1);
    await eventually("the task has read its file", 60_000, () =>
      world.exec("reader.1", "ls", "/read"),
    );
    const [memory] = (await world.reports("reader", { State: "at minimum" })).Signals;
    expect(memory.Total).toBeLessThan(10 * 2 ** 20);
    expect(await world.steps("reader")).toEqual([]);
    await world.docker("service", "rm", "reader");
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
