/** A frozen engine and full disks, on one manager and two workers. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";

const WAIT_MS = 90_000;
const TEST_MS = 400_000;

export function sickHostsTests(): void {
  let hosts: Hosts;
  let manager: Host;
  let worker: Host;
  const engineData = (): string => join(worker.folder, "engine/data");

  beforeAll(async () => {
    hosts = await startHosts({ count: 3, managers: 1 });
    [manager, worker] = [hosts.first, hosts.node(2)];
    await Promise.all([manager.stop(), worker.stop()]);
    await manager.runOk("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", manager.plan.dataRoot);
    await worker.stopEngine();
    await worker.runOk("mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", engineData());
    await worker.startEngine();
    await Promise.all([manager.start(), worker.start()]);
    await hosts.init();
    hosts.image();
    await create("old", "--replicas=3");
    await runsOn("old", ["host-1", "host-2", "host-3"]);
  }, 600_000);
  afterEach(({ task }) => {
    if (task.result?.state === "fail") console.error(hosts.words());
  });
  afterAll(() => hosts?.stop());

  const create = (name: string, ...flags: readonly string[]) =>
    manager.dockerOk(
      ...["service", "create", "-d", "--no-resolve-image", `--name=${name}`, ...flags],
      ...["--stop-grace-period=1s", BUSYBOX_IMAGE, "sleep", "1000"],
    );
  const tasksOf = async (name: string): Promise<readonly string[]> => {
    const format = "--format={{.Node}} {{.CurrentState}}";
    return (await manager.dockerOk("service", "ps", format, name)).split("\n");
  };
  const running = async (name: string): Promise<readonly string[]> =>
    (await tasksOf(name)).flatMap((line) => /^(\S+) Running/.exec(line)?.[1] ?? []).sort();
  const runsOn = (name: string, nodes: readonly unknown[]) =>
    eventually(`${name} runs`, WAIT_MS, async () => {
      expect(await running(name)).toEqual(nodes);
      return true;
    });
  const elsewhere = (count: number) => Array(count).fill(expect.stringMatching(/host-[12]/));
  const listed = (status: RegExp) =>
    eventually(`host-3 is ${status}`, WAIT_MS, async () => {
      const lines = (await manager.skepOk("node", "ls")).split("\n");
      return lines.some((line) => line.includes("host-3") && status.test(line));
    });
  const isAvoided = () =>
    eventually("the problem says so", WAIT_MS, async () =>
      (await manager.skep("status")).stdout.includes("New tasks go to host-3 only if"),
    );
  const fill = (host: Host, folder: string) =>
    host.run("dd", "if=/dev/zero", `of=${folder}/ballast`, "bs=64k");

  test(
    "a frozen engine gets no task, and loses those that it has not started",
    async () => {
      const pid = readFileSync(join(worker.folder, "engine/dockerd.pid"), "utf8").trim();
      const before = await worker.engine("ps", "-q");
      await worker.runOk("kill", "-STOP", pid);
      try {
        await Promise.all([
          create("early", "--replicas=3"),
          create("job", "--mode=replicated-job", "--replicas=3"),
        ]);
        expect((await tasksOf("job")).join()).toContain("host-3");
        await listed(/Ready \(engine silent\)/);
        await isAvoided();
        await create("late", "--replicas=3");
        for (const name of ["early", "job", "late"]) await runsOn(name, elsewhere(3));
        expect(await tasksOf("late")).toHaveLength(3);
        expect(await manager.skepOk("why", "late.1")).toContain("engine does not answer");
      } finally {
        await worker.runOk("kill", "-CONT", pid);
      }
      await listed(/Ready +Active/);
      await create("after");
      await runsOn("after", ["host-3"]);
      await manager.dockerOk("service", "rm", "after");
      await eventually(
        "only the old task is there",
        WAIT_MS,
        async () => (await worker.engine("ps", "-aq")) === before,
      );
      await manager.dockerOk("service", "rm", "early", "job", "late");
    },
    TEST_MS,
  );

  test(
    "a full engine's disk gets no task, and keeps the one that runs",
    async () => {
      await fill(worker, engineData());
      await listed(/Ready \(disk full\)/);
      await isAvoided();
      await create("web", "--replicas=3");
      await runsOn("web", elsewhere(3));
      expect(await tasksOf("web")).toHaveLength(3);
      expect(await running("old")).toContain("host-3");
      await worker.runOk("rm", `${engineData()}/ballast`);
      await listed(/Ready +Active/);
    },
    TEST_MS,
  );

  test(
    "the only manager says that its disk is full, and writes when there is room",
    async () => {
      const { dataRoot } = manager.plan;
      const Data = Buffer.alloc(400_000, "x").toString("base64");
      let count = 0;
      const write = () =>
        manager.api("/configs/create", { method: "POST", body: { Name: `c${count++}`, Data } });
      await fill(manager, dataRoot);
      // The log has some room of its own.
      const refusal = await eventually("a write fails", WAIT_MS, () =>
        write().then(() => false, String),
      );
      expect(refusal).toContain(`the disk of the manager host-1 is full (${dataRoot}`);
      const { stderr } = await manager.docker("service", "scale", "-d", "old=4");
      expect(stderr).toMatch(/host-1 is full .*Nothing was changed/);
      await eventually("the problem is shown", WAIT_MS, async () =>
        (await manager.skep("status")).stdout.includes("The disk of host-1 is full"),
      );
      await manager.runOk("rm", `${dataRoot}/ballast`);
      await eventually("a write succeeds", WAIT_MS, write);
      await manager.dockerOk("service", "scale", "-d", "old=5");
      await runsOn("old", Array(5).fill(expect.any(String)));
    },
    TEST_MS,
  );
}
