/** What each release stored stays whole, runs and can be changed: after an upgrade, and from a backup. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  BOUND_MS,
  createService,
  deployStack,
  fileWith,
  hasLevel3,
  oldSkep,
  readObjects,
  storeObjects,
  storeStackVersions,
} from "../compat/stored-objects.ts";
import { addressFlags, SKEPD, wipe } from "../lib/cluster.ts";
import { buildTestImages } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { longIf } from "../lib/later.ts";
import { findCommand, unavailable } from "../lib/machine.ts";
import { LAST_RELEASE, RELEASES, releaseProgram, releaseUnavailable } from "../lib/release.ts";
import { eventually } from "../lib/wait.ts";

interface ApiTask {
  readonly ID: string;
  readonly Spec: { readonly ContainerSpec: { readonly Env?: readonly string[] } };
  readonly Status: { readonly State: string; readonly Err?: string };
}

const QUIET = ["--detach", "--quiet"];
const skipped = unavailable(...HOSTS_NEED) || releaseUnavailable(...RELEASES);

describe.skipIf(skipped).each(RELEASES)("a cluster of version %s", (release) => {
  const built = release === "0.1.0" ? [] : ["early-built", "late-built"];
  const replicated = ["web", "db", "templated", ...built];
  // CI opens the older releases only from their stored files, in test/compat.
  const ifOlder = longIf(release !== LAST_RELEASE);
  let hosts: Hosts;
  let manager: Host;
  /** Has no engine, so its tasks are processes. */
  let worker: Host;
  let backup: string;
  let objects: Record<string, unknown>;
  let containers: string;
  let taskIds: readonly string[];

  const tasksOf = (service: string): Promise<readonly ApiTask[]> =>
    manager.api("/tasks", { query: { filters: JSON.stringify({ service: [service] }) } });

  /** Waits for exactly so many tasks in this state. */
  const tasksIn = (
    state: string,
    service: string,
    count = 1,
    has: (task: ApiTask) => boolean = () => true,
  ): Promise<readonly ApiTask[]> =>
    eventually(`${count} tasks of ${service} are ${state}`, BOUND_MS, async () => {
      const all = await tasksOf(service);
      const tasks = all.filter(({ Status }) => Status.State === state);
      if (tasks.length === count && tasks.every(has)) return tasks;
      throw new Error(JSON.stringify(all.map(({ Status }) => Status)));
    });

  async function allRun(): Promise<void> {
    for (const name of [...replicated, "everywhere", "shop_app"]) await tasksIn("running", name);
    for (const name of ["once", "each-once"]) await tasksIn("complete", name);
  }

  const allowWriters = (): Promise<string> =>
    manager.dockerOk("service", "update", ...QUIET, "--label-add=skep.volume=shared", "db");
  const containerIds = async (): Promise<string> =>
    (await manager.engine("ps", "--no-trunc", "--quiet")).split("\n").sort().join("\n");
  const allTaskIds = async (): Promise<readonly string[]> =>
    (await manager.api<ApiTask[]>("/tasks")).map(({ ID }) => ID);
  const starts = (): number =>
    readFileSync(join(worker.plan.dataRoot, "process-volumes/rows/db/rows"), "utf8").split("\n")
      .length - 1;
  const ready = (): Promise<boolean> =>
    eventually("two nodes are ready", BOUND_MS, async () => {
      type Node = { Status: { State: string } };
      const nodes = await manager.api<Node[]>("/nodes");
      return nodes.filter(({ Status }) => Status.State === "ready").length === 2;
    });

  beforeAll(async () => {
    const program = await releaseProgram(release);
    hosts = await startHosts({ count: 2, engine: ["docker-28", "none"], program });
    [manager, worker] = [hosts.node(0), hosts.node(1)];
    buildTestImages(manager.engineAddress, findCommand("busybox"));
    await hosts.init();
    await storeObjects(release, manager);
    await allRun();
    objects = await readObjects(release, manager);
    await eventually("the scheduled runs have ended", BOUND_MS, async () => {
      objects = await readObjects(release, manager);
      return !JSON.stringify(objects).includes('"Result":"running"');
    });
    [containers, taskIds] = [await containerIds(), await allTaskIds()];
    backup = join(hosts.folder, "backup");
    await oldSkep(release, manager, "backup", "create", backup);

    // A whole cluster that was stopped can be upgraded from any release.
    for (const host of [manager, worker]) await host.stop();
    for (const host of [worker, manager]) {
      host.program = SKEPD;
      await host.start();
    }
    await ready();
  }, 600_000);
  afterAll(() => hosts?.stop());

  test("has the same objects, tasks and containers after an upgrade", ifOlder, async () => {
    await allRun();
    expect(await readObjects(release, manager)).toEqual(objects);
    expect(await allTaskIds()).toEqual(expect.arrayContaining([...taskIds]));
    expect(await containerIds()).toBe(containers);
    expect(await manager.skepOk("backup", "ls")).toContain(`the last state of Skep ${release}`);
  });

  test("deploys an unchanged stack file without replacing a task", ifOlder, async () => {
    const [before] = await tasksIn("running", "shop_app");
    await deployStack(manager, release);
    await manager.dockerOk("service", "scale", "--detach", "shop_app=2");
    expect((await tasksIn("running", "shop_app", 2)).map(({ ID }) => ID)).toContain(before?.ID);
  });

  test(
    "keeps its stack as a version, and goes back to that without replacing a task",
    ifOlder,
    async () => {
      const before = await tasksIn("running", "shop_app", 2);
      await storeStackVersions(manager);
      const format = ["--format", "{{.Version}} {{.Change}}"];
      // A release that keeps versions has stored the first three itself.
      const later = [
        "6 rollback to version 4: removed service shop_new",
        "5 deploy: new service shop_new",
        expect.stringMatching(/^4 changed by other commands: .*Replicas 1 → 2/),
      ];
      expect((await manager.skepOk("stack", "history", "shop", ...format)).split("\n")).toEqual([
        ...(hasLevel3(release) ? later : []),
        "3 rollback to version 1: removed service shop_new",
        "2 deploy: new service shop_new",
        "1 found running: new service shop_app",
      ]);
      expect(await tasksIn("running", "shop_app", 2)).toEqual(before);
    },
  );

  test("scales, updates and rolls back its services", ifOlder, async () => {
    const isNew = ({ Spec }: ApiTask): boolean =>
      Spec.ContainerSpec.Env?.includes("NEW=1") ?? false;
    const change = async (name: string): Promise<void> => {
      const count = name === "everywhere" ? 1 : 2;
      if (count > 1) await manager.dockerOk("service", "scale", "--detach", `${name}=${count}`);
      await tasksIn("running", name, count);
      await manager.dockerOk("service", "update", ...QUIET, "--env-add", "NEW=1", name);
      await tasksIn("running", name, count, isNew);
      await manager.dockerOk("service", "rollback", ...QUIET, name);
      await tasksIn("running", name, count, (task) => !isNew(task));
    };
    await allowWriters();
    await Promise.all([...replicated, "everywhere"].map(change));
    expect(await manager.dockerOk("exec", "templated.2", "sh", "-c", "echo $SLOTS")).toMatch(
      /^2{1000,}$/,
    );
    expect(await manager.dockerOk("exec", "web.2", "cat", "/run/secrets/password", "/site")).toBe(
      "firstweb",
    );
  });

  test("runs its jobs again", ifOlder, async () => {
    for (const name of ["once", "each-once"]) {
      const [before] = await tasksOf(name);
      await manager.dockerOk("service", "update", ...QUIET, "--force", name);
      await tasksIn("complete", name, 1, ({ ID }) => ID !== before?.ID);
    }
    if (release === "0.1.0") return;
    await manager.skepOk("cron", "run", "early-cron");
    await tasksIn("complete", "early-cron", 2);
  });

  test("rolls a secret's new data out", ifOlder, async () => {
    await manager.skepOk("secret", "set", "password", fileWith(manager, "password", "second"));
    await eventually("a task has the new data", BOUND_MS, async () => {
      return (await manager.dockerOk("exec", "web.1", "cat", "/run/secrets/password")) === "second";
    });
  });

  test("lets a process task write its volume, and not as root", ifOlder, async () => {
    const before = starts();
    await manager.skepOk("service", "restart", "--detach", "db");
    await eventually("both replicas have written", BOUND_MS, () => starts() === before + 2);
    await tasksIn("running", "db", 2);
    expect(Number(await manager.dockerOk("exec", "db.1", "id", "-u"))).toBeGreaterThan(1_000);
  });

  // These need a cluster, but no particular release.
  if (release === LAST_RELEASE) {
    test("names the mount that a process task's command needs", async () => {
      await worker.runOk("sh", "-c", "mkdir -p /srv/app; echo 'exec sleep 100000' > /srv/app/run");
      await createService(
        manager,
        "outside",
        "--restart-condition",
        "none",
        "host",
        "sh",
        "/srv/app/run",
      );
      const [failed] = await tasksIn("failed", "outside");
      const mount = "type=bind,source=/srv/app,target=/srv/app,readonly";
      // The reading roles see this error, and may see no argument of a command.
      expect(failed?.Status.Err).toContain(
        `does not see the machine's [hidden]: add --mount ${mount}`,
      );
      await manager.dockerOk("service", "update", ...QUIET, "--mount-add", mount, "outside");
      await tasksIn("running", "outside");
    });

    test("warns of a new unknown label, and refuses a near miss", async () => {
      const warning = /Labels\["skep.team"\]: Skep does not know this label/;
      for (const cli of ["docker", "skep"] as const) {
        const create = ["service", "create", "--detach", "--name", cli, "--replicas", "0"];
        const update = ["service", "update", "--detach", cli, "--label-add"];
        const accepted = { code: 0, stderr: expect.stringMatching(warning) };
        expect(
          await manager[cli](...create, "--label", "skep.team=a", "host", "true"),
        ).toMatchObject(accepted);
        expect(await manager[cli](...update, "skep.team=b")).toMatchObject(accepted);
        expect(await manager[cli](...update, "skep.rebalence=auto")).toMatchObject({
          code: 1,
          stderr: expect.stringContaining("did you mean skep.rebalance?"),
        });
      }
    });
  }

  test("is restored from that version's backup, and runs", ifOlder, async () => {
    const lost = await manager.dockerOk("info", "--format", "{{.Swarm.NodeID}}");
    manager.powerOff();
    wipe(manager);
    await manager.powerOn();
    await manager.skepOk("backup", "restore", backup, ...addressFlags(manager));
    // The page's token has come back with the backup.
    const confirmed = await manager.skepOk("access", "confirm");
    expect(confirmed).toContain(release === "0.1.0" ? "Nothing waits" : "Confirmed: ");
    // The restored manager is a new node, and the lost one is a worker now.
    const withoutNodes = (all: object): object =>
      Object.fromEntries(Object.entries(all).filter(([path]) => !path.startsWith("/nodes/")));
    expect(withoutNodes(await readObjects(release, manager))).toEqual(withoutNodes(objects));
    await manager.dockerOk("node", "rm", "--force", lost);
    await ready();
    await allowWriters();
    await manager.dockerOk("service", "scale", "--detach", "web=3", "templated=3", "db=3");
    for (const name of ["web", "templated", "db"]) await tasksIn("running", name, 3);
  });
});
