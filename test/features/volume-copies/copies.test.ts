/** The copies of volumes, with the real managers, agents and `skep` on simulated disks. */

import { afterEach, describe, expect, test } from "vitest";
import { mounting } from "../../lib/volume-cluster.ts";
import { followAdvice } from "../volumes/data-model/advice.ts";
import { Operator, SERVICE, type Setup } from "../volumes/data-model/operator.ts";
import { parseSequence } from "../volumes/data-model/play.ts";
import { STACK } from "../volumes/data-model/project/compose-file.ts";
import { take } from "../volumes/data-model/steps.ts";

const DAY_MS = 86_400_000;

let operator: Operator;

async function start(setup: Setup = "plain"): Promise<void> {
  operator = await Operator.start(setup);
}

afterEach(() => expect(operator.cluster.ledger.violations).toEqual([]));

const host = (letter: string) => operator.cluster.host(letter);
const volumesOn = (letter: string): string =>
  [...host(letter).machine.engineVolumes.keys()]
    .map((name) => name.replace(/\.[^.]+$/, ""))
    .sort()
    .join(" ");
const writers = (): string =>
  operator.cluster.hosts
    .flatMap(({ letter, machine }) => (machine.written.length ? letter : []))
    .join();
const errors = (): string => operator.cluster.reasonOf(SERVICE);

async function ok(line: string): Promise<string> {
  const { exitCode, text } = await operator.type(line);
  expect(exitCode, text).toBe(0);
  await operator.sleep(3);
  return text;
}

async function refused(line: string): Promise<string> {
  const { exitCode, text } = await operator.type(line);
  expect(exitCode, text).not.toBe(0);
  return text;
}

async function pass(days: number): Promise<void> {
  operator.cluster.clock.freeze(days * DAY_MS);
  await operator.sleep(15);
}

/** Takes the model's steps, as in `npm run scenario -- data-model --play`. */
async function played(text: string): Promise<void> {
  const { setup, steps } = parseSequence(text);
  await start(setup);
  const scene = { operator };
  for (const step of steps) await take(scene, step);
}

describe("an old copy", () => {
  test("goes after its week, also when the volume has moved on", async () => {
    await start();
    await ok("skep volume move data host-c");
    await pass(4);
    await ok("skep volume move data host-a");
    await pass(2);
    expect([volumesOn("b"), volumesOn("c")]).toEqual(["data.old", "data.old"]);
    await pass(2);
    expect([volumesOn("b"), volumesOn("c")]).toEqual(["", "data.old"]);
    await pass(4);
    expect([volumesOn("a"), volumesOn("c")]).toEqual(["data", ""]);
  });

  test("stays if its successor is deleted while no task looks", async () => {
    await start();
    await ok("skep volume move data host-c");
    await ok(`skep stack rm ${STACK}`);
    host("c").machine.prune(() => true);
    await pass(8);
    expect([volumesOn("b"), volumesOn("c")]).toEqual(["data.old", ""]);
    expect(await ok("skep volume ls")).toContain("has writes that exist nowhere else");
  });

  test("stays if somebody has written to it", async () => {
    await start();
    await ok("skep volume move data host-c");
    const old = (await operator.copiesOf("data")).find(({ Role }) => Role === "old");
    operator.cluster.ledger.write("data", old.folder);
    await pass(8);
    expect(volumesOn("b")).toBe("data.old");
    expect(await ok("skep volume ls")).toContain("host-b (until you delete it)");
  });

  test("is offered by a machine that has left and joined again", async () => {
    await played("plain: move c, rejoin b 1 20, destroy c 0 40");
    await ok(/^ +(skep volume use .+)$/m.exec(await ok("skep volume ls"))?.[1]);
    expect(writers()).toBe("b");
  });

  test("is discarded without those of the volumes that moved with it", async () => {
    await start("two-volumes");
    await ok("skep volume move data host-c");
    expect(await refused("skep volume discard data --copy ffff")).toMatch(
      /"ffff": expected one of \w+$/,
    );
    await ok("skep volume discard logs");
    expect(volumesOn("b")).toBe("data.old");
  });
});

test("a volume that has failed over moves back, and what it had left there is set aside", async () => {
  await start("anywhere");
  await ok("skep node update --availability drain host-b");
  await operator.sleep(30);
  await ok("skep node update --availability active host-b");
  expect([writers(), volumesOn("b")]).toEqual([expect.stringMatching(/^[ac]$/), "data"]);
  await ok("skep volume ls");
  await ok("skep volume move data host-b");
  expect([writers(), volumesOn("b")]).toEqual(["b", "data data.old"]);
  await pass(8);
  expect(volumesOn("b")).toBe("data data.old");
});

test("`use` goes back and forth, and no timer takes what it has set aside", async () => {
  await start();
  await ok("skep volume move data host-c");
  expect(await refused("skep volume use data host-a")).toContain("volume data is gone");
  await ok("skep volume use data host-b");
  await pass(30);
  expect([writers(), volumesOn("b"), volumesOn("c")]).toEqual(["b", "data", "data.old"]);
  await ok("skep volume use data host-c");
  expect([writers(), volumesOn("b"), volumesOn("c")]).toEqual(["c", "data.old", "data"]);
  expect(await ok("skep volume use data host-c")).toContain("stays on host-c");
});

test("a drained machine that has joined again is advised by its new node's id", async () => {
  await played("plain: backup, rejoin b 1, drain b 0 20");
  await ok(/`(.+?)`/.exec(errors())?.[1]);
  await operator.sleep(10);
  expect(writers(), errors()).toBe("b");
});

test("a home and another volume of its name on that node are both measured", async () => {
  await played("plain: scale home 0, prune b, docker-run b 1, docker-rm b 0 70");
  await ok("skep volume ls");
  expect(await operator.terminal.api.call("/skep/v1/volume-copies")).toMatchObject({
    IsDone: true,
  });
});

test("`rm` deletes an unused volume and its home, and leaves its old copy listed", async () => {
  await start();
  await ok("skep volume move data host-c");
  expect(await refused("skep volume rm data")).toContain(`in use by service ${SERVICE}`);
  await ok(`skep stack rm ${STACK}`);
  expect(await refused("skep volume rm data --node host-a")).toContain("host-a does not have");
  await ok("skep volume rm --yes data");
  await pass(8);
  expect([volumesOn("b"), volumesOn("c"), operator.cluster.homes()]).toEqual(["data.old", "", {}]);
  expect(await ok("skep volume ls")).toMatch(/^data .*old \w+ on host-b/m);
  expect(await refused("skep volume rm data")).toContain("no node that is ready has");
});

test("the answer on a deletion says as a value that a container keeps the volume", async () => {
  await played("plain: scale home 0, docker-run b 1");
  await ok(`skep stack rm ${STACK}`);
  const { api } = operator.terminal;
  const request = { method: "POST", query: { guard: "accept" }, body: {} };
  const { Copies } = await api.call("/skep/v1/volumes/data/remove", request);
  await operator.sleep(5);
  expect(await api.call(`/skep/v1/volume-copies/${Copies[0].ID}/deletion`)).toMatchObject({
    IsDone: true,
    IsInUse: true,
  });
});

test("`rm` spares a volume whose mount has got options, which the engine ignores", async () => {
  await start();
  await ok(`skep stack rm ${STACK}`);
  const DriverConfig = { Options: { type: "none", o: "bind", device: "/srv/data" } };
  const Mounts = [
    { Type: "volume", Source: "data", Target: "/v", VolumeOptions: { DriverConfig } },
  ];
  const TaskTemplate = { ContainerSpec: { Image: "app", Mounts } };
  const body = { Name: "later", TaskTemplate, Mode: { Replicated: { Replicas: 0 } } };
  await operator.terminal.api.call("/services/create", { method: "POST", body });
  await pass(8);
  expect(await refused("skep volume rm data")).toContain("in use by service later");
  expect(volumesOn("b")).toBe("data");
});

describe("after a restore of the cluster", () => {
  async function restoreAfter(change: () => Promise<unknown>): Promise<void> {
    const backup = operator.cluster.backUp();
    await operator.sleep(1);
    await change();
    await operator.cluster.restore(backup);
    await operator.sleep(20);
  }
  const containers = (letter: string) => [...host(letter).machine.containers.keys()];

  test("nothing is disputed if nothing has moved since the backup", async () => {
    await start();
    await ok("skep volume move data host-c");
    const before = containers("c");
    await restoreAfter(async () => {});
    expect([containers("c"), operator.cluster.list()[0]?.State]).toEqual([before, "ready"]);
  });

  test("a task that an update has replaced at its home gives way to the backup's", async () => {
    await start();
    await restoreAfter(() => operator.deploy(1).then(() => operator.sleep(8)));
    expect([writers(), errors(), host("b").machine.mostWriters]).toEqual(["b", "", 1]);
    expect(operator.cluster.tasks(SERVICE).at(-1)?.status.state).toBe("running");
  });

  test("a task that was given up after the backup counts as ended", async () => {
    await played("plain: backup, backup-cluster, off b 0 40, restore c 0 20, on, restore-cluster");
    await ok("skep volume use data host-c");
    expect(writers()).toBe("c");
  });

  test("a service that fails over keeps its moved container too", async () => {
    await played("anywhere: backup-cluster, move c, restore-cluster home 0 30");
    expect([writers(), operator.cluster.list()[0]?.State]).toEqual(["c", "disputed"]);
  });

  test("a copy that was rejected raises no dispute when its machine joins again", async () => {
    const decided = "backup-cluster, move c, restore-cluster home 0 20, use b 0 30";
    await played(`plain: ${decided}, rejoin c 0 20, crash b 0 30`);
    expect([writers(), operator.cluster.list()[0]?.State]).toEqual(["b", "ready"]);
  });

  test("a copy keeps one record when its machine joins again", async () => {
    await played("plain: move c, rejoin b 1 20");
    expect(operator.cluster.store.view((tx) => tx.count("volumeCopy"))).toBe(1);
  });

  test("a disputed copy that has two records is set aside all the same", async () => {
    await played("plain: backup-cluster, move c, restore-cluster home 0 20");
    await operator.cluster.store.update((tx) => {
      for (const copy of tx.by("volumeCopy", "node", host("c").nodeId))
        tx.create("volumeCopy", { ...copy, id: "twin" });
    });
    await ok("skep volume use data host-b");
    await operator.sleep(20);
    expect([writers(), volumesOn("c")]).toEqual(["b", "data.old"]);
    expect(operator.cluster.store.view((tx) => tx.count("volumeCopy"))).toBe(1);
  });

  test.each([
    ["host-c", "c", "data.old logs.old", "data logs"],
    ["host-b", "b", "data logs", "data.old logs.old"],
  ])("a moved task runs on until you choose %s", async (node, letter, onB, onC) => {
    await start("two-volumes");
    let running: readonly string[] = [];
    await restoreAfter(async () => {
      await ok("skep volume move data host-c");
      running = containers("c");
    });
    await host("c").killSkepd();
    await host("c").startSkepd();
    await operator.sleep(10);
    expect([writers(), containers("c")]).toEqual(["c", running]);
    expect(errors()).toMatch(
      /`skep volume use data logs host-c`.*`skep volume use data logs host-b`/,
    );
    await ok(`skep volume use data logs ${node}`);
    await operator.sleep(5);
    expect([writers(), volumesOn("b"), volumesOn("c")]).toEqual([letter, onB, onC]);
    expect(containers("c")).not.toContain(running[0]);
    expect(operator.cluster.list().map(({ State }) => State)).toEqual(["ready", "ready"]);
  });
});

describe("a service that is pinned to its dead home", () => {
  test.each([
    ["a copy", []],
    ["a backup", ["skep volume backup data"]],
  ])("runs again after the first advice, from %s", async (_, lines) => {
    await start();
    await ok("skep volume move data host-c");
    await ok(`skep service update --detach --constraint-add node.hostname==host-c ${SERVICE}`);
    for (const line of lines) await ok(line);
    await take({ operator }, parseSequence("plain: destroy home").steps[0]);
    await operator.sleep(120);
    expect(errors()).toContain(
      `--constraint-rm node.hostname==host-c ${SERVICE} && skep volume ${lines.length ? "restore" : "use"}`,
    );
    await followAdvice(operator);
    expect(writers()).toMatch(/^[ab]$/);
  });

  const PIN = "node.hostname==host-b";
  const pin = () => ok(`skep service update --detach --constraint-add ${PIN} ${SERVICE}`);
  const specOf = (name) => operator.cluster.store.view((tx) => tx.by("service", "name", name)[0]);

  async function recover(follow = () => followAdvice(operator)): Promise<void> {
    await take({ operator }, parseSequence("plain: destroy home").steps[0]);
    await operator.sleep(30);
    await follow();
    expect(writers()).toMatch(/^[ac]$/);
  }

  test("starts empty after the advice if there is no copy or backup", async () => {
    await start();
    await pin();
    await recover();
  });

  test("gets its backup although it fails over, and keeps that policy", async () => {
    await start("anywhere");
    await pin();
    await ok("skep volume backup data");
    const saved = [...host("b").machine.folderOf("data").writes].slice(0, 1);
    await recover(async () => {
      const [, line] = /^ +(skep service update .+)$/m.exec(await ok("skep volume ls"));
      for (const command of line.split(" && ")) await ok(command);
    });
    expect([...host(writers()).machine.folderOf("data").writes].slice(0, 1)).toEqual(saved);
    expect(specOf(SERVICE).spec.Labels["skep.volume"]).toBe("anywhere");
  });

  test("does not run a finished job again that has the same pin", async () => {
    await start();
    await pin();
    await ok(`skep service scale --detach ${SERVICE}=0`);
    const spec = mounting(["data"], { Name: "seed", Mode: { ReplicatedJob: {} } });
    const body = {
      ...spec,
      TaskTemplate: { ...spec.TaskTemplate, Placement: { Constraints: [PIN] } },
    };
    await operator.cluster.during(
      operator.terminal.api.call("/services/create", { method: "POST", body }),
    );
    await operator.sleep(8);
    host("b").machine.endAll(0);
    await operator.sleep(3);
    await ok(`skep service scale --detach ${SERVICE}=1`);
    await ok("skep volume backup data");
    await recover();
    expect(specOf("seed").specVersion).toBe(1);
  });
});

test("a clone of the home's machine does not pass for the volume", async () => {
  await start();
  await operator.cluster.leave(host("c"));
  const [b, c] = [host("b").machine, host("c").machine];
  await c.engine.create("data", b.engineVolumes.get("data"));
  c.folderOf("data").writes = new Set(b.folderOf("data").writes);
  await operator.cluster.addNode("c");
  await operator.sleep(30);
  await pass(30);
  await ok("skep volume backup data");
  await take({ operator }, parseSequence("plain: off b").steps[0]);
  await operator.sleep(30);
  expect(errors()).toMatch(/skep volume restore data.*skep volume use data/);
  await followAdvice(operator);
});

test("a way back to the Swarm that has begun starts nothing on a volume that is gone", async () => {
  await start("swarm");
  await ok("skep migrate move");
  await operator.cluster.store.update((tx) => {
    const [service] = tx.all("service");
    tx.update("service", {
      ...service,
      migration: { ...service.migration, heading: "swarm", stage: "held" },
    });
  });
  await operator.sleep(10);
  await take({ operator }, parseSequence("swarm: prune home 9").steps[0]);
  await refused("skep migrate back");
  expect([volumesOn("b"), writers()]).toEqual(["", ""]);
});

test("the way back names a service that only Skep has, and leaves it there with --force", async () => {
  await start("swarm");
  await ok("skep migrate move");
  await ok(
    "skep service create --detach --name reader --replicas 0 --mount source=data,target=/d app",
  );
  expect(await refused("skep migrate back")).toContain("can't take back reader");
  expect(await ok("skep migrate back --force")).toMatch(/reader +stays in Skep/);
});

test("the way back knows a machine that has joined again", async () => {
  await played("swarm: migrate-move, rejoin home 3");
  await operator.sleep(30);
  expect(await ok("skep migrate back")).toContain("runs in the Swarm");
  expect(writers()).toBe("b");
});

test("the way back takes no rebooted namesake for a node that is down", async () => {
  await played("swarm: migrate-move, rejoin home 0");
  await operator.sleep(30);
  expect(await refused("skep migrate back")).toContain("may be another machine than the host-b");
});

test("the advice unpins a service in Skep between the move and the end of a migration", async () => {
  await start("swarm");
  await ok("skep migrate move");
  await ok(`skep service update --detach --constraint-add node.hostname==host-b ${SERVICE}`);
  await ok("skep volume backup data");
  await take({ operator }, parseSequence("plain: destroy home").steps[0]);
  await operator.sleep(30);
  expect(errors()).toContain("`skep service update --detach --constraint-rm node.hostname==host-b");
  await followAdvice(operator);
  expect(writers()).toMatch(/^[ac]$/);
});
