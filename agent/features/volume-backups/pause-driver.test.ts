import { expect, test } from "vitest";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandClock, settle } from "../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { Pauser } from "./pause-driver.ts";

const VOLUMES = { one: ["a", "b"], other: ["c"] };

test("a pause that hangs delays only the pauses and starts of its own tasks", async () => {
  const { signal } = new AbortController();
  const described = (id) => {
    const Mounts = VOLUMES[id].map((Source) => ({ Type: "volume", Source, Target: `/${Source}` }));
    const spec = { TaskTemplate: { ContainerSpec: { Mounts } } };
    return { task: { serviceId: id, slot: 1 }, spec };
  };
  const worker = { statuses: () => Object.entries(VOLUMES), described };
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
