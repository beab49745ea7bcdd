import { expect, test } from "vitest";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandClock, settle } from "../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { bench, change, specOf, task } from "../../task/testing.ts";
import { Pauser } from "./pause-driver.ts";

const VOLUMES = { one: ["a", "b"], other: ["c"] };

test("a pause that hangs delays only the pauses and starts of its own tasks", async () => {
  const { signal } = new AbortController();
  const withSpec = (id) => {
    const Mounts = VOLUMES[id].map((Source) => ({ Type: "volume", Source, Target: `/${Source}` }));
    const spec = { TaskTemplate: { ContainerSpec: { Mounts } } };
    return { task: { serviceId: id, slot: 1 }, spec };
  };
  const worker = { statuses: () => Object.entries(VOLUMES), withSpec };
  const config = { dataRoot: tempFolder() };
  const clock = new HandClock();
  const pauser = new Pauser({ runtime: {}, worker, config, clock, logger: silentLogger, signal });
  const done = [];
  const pause = (volume, work = async () => void done.push(volume)) =>
    pauser.pause({ volumes: [volume], limitMs: 1_000, work }, signal);
  let answer = () => {};
  const hung = new Promise((resolve) => {
    answer = resolve;
  });
  const all = [pause("a", () => hung), pause("b"), pause("c")];
  await settle();
  all.push(...["one", "other"].map((id) => pauser.start(id, async () => void done.push(id))));
  await settle();
  expect(done).toEqual(["c", "other"]);
  answer();
  await Promise.all(all);
  expect(done.slice(2).sort()).toEqual(["b", "one"]);
});

test("a writer is paused also while its node inspects it, as after the pause before", async () => {
  const { clock, runtime, worker: startWorker } = bench();
  let tell = (_event) => {};
  runtime.watch = (onEvent) => {
    tell = onEvent;
    return { close() {} };
  };
  const { worker } = await startWorker();
  const Mounts = [{ Type: "volume", Source: "a", Target: "/a" }];
  worker.apply(change([task("db")], { specs: [specOf({ Mounts })] }));
  await clock.advance(4_000);
  runtime.inspect = () => new Promise(() => {});
  tell({ kind: "changed", taskId: "db" });
  const asked = [];
  runtime.beforePause = async (id) => void asked.push(id);
  const { signal } = new AbortController();
  const config = { dataRoot: tempFolder() };
  const pauser = new Pauser({ runtime, worker, config, clock, logger: silentLogger, signal });
  await pauser.pause({ volumes: ["a"], limitMs: 1_000, work: async () => {} }, signal);
  expect(asked).toEqual(["db"]);
});
