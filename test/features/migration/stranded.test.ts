/** A way back meets a removed node, with the real managers, agents and `skep` on simulated disks. */
import { afterEach, expect, test } from "vitest";
import { Operator } from "../volumes/data-model/operator.ts";
import { parseSequence } from "../volumes/data-model/play.ts";
import { take } from "../volumes/data-model/steps.ts";

let operator: Operator;

afterEach(() => expect(operator.cluster.ledger.violations).toEqual([]));

const writers = () =>
  operator.cluster.hosts.flatMap(({ letter, machine }) => (machine.written.length ? letter : []));

async function run(line: string, exitCode: number): Promise<string> {
  const outcome = await operator.type(line);
  expect(outcome.exitCode, outcome.text).toBe(exitCode);
  await operator.sleep(3);
  return outcome.text;
}

async function play(steps: string): Promise<void> {
  for (const step of parseSequence(`swarm: ${steps}`).steps) await take({ operator }, step);
}

/** `back` is killed in this stage. Then host-b joins again, and its former node is removed. */
async function strand(stage: string, rejoin = "rejoin b 0"): Promise<void> {
  operator = await Operator.start("swarm");
  await play("migrate-move");
  await operator.cluster.store.update((tx) => {
    const [service] = tx.all("service");
    const migration = { ...service.migration, heading: "swarm", stage };
    tx.update("service", { ...service, migration });
  });
  await operator.sleep(10);
  await play(`${rejoin} 30, node-rm b 0 30`);
}

test.each(["held", "prepared", "serving"])(
  "the advice ends a way back that was %s",
  async (stage) => {
    await strand(stage);
    expect(await run("skep migrate move", 1)).toContain("run `skep migrate back` first");
    const refusal = await run("skep migrate back --force", 1);
    expect(refusal).toMatch(/host-b was removed.*`skep volume use data host-b`/);
    expect(writers()).toEqual([]);
    await run("skep volume use data host-b", 0);
    await run("skep migrate back", 0);
    expect(writers()).toEqual(["b"]);
    expect(await run("skep volume move data host-c", 1)).toContain("Docker Swarm may run");
    await run("skep migrate move", 0);
    expect(writers()).toEqual(["b"]);
  },
);

test("the advice also works for a machine that has not rebooted", async () => {
  await strand("held", "rejoin b 3");
  expect(await run("skep migrate back", 1)).toContain("forget data && skep volume use data NODE");
  await run("skep volume forget data", 0);
  await run("skep volume use data host-b", 0);
  await run("skep migrate back", 0);
  expect(writers()).toEqual(["b"]);
});

test("a volume whose home is forgotten needs --force", async () => {
  await strand("held");
  await run("skep volume forget data", 0);
  expect(await run("skep migrate back", 1)).toMatch(/would start on host-b.*--force/);
  await run("skep migrate back --force", 0);
  expect(writers()).toEqual(["b"]);
});
