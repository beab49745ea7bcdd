import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { EngineError } from "../../engine/client-driver.ts";
import { Pauses } from "../pause/pauses.ts";
import { HealthFilter } from "./health-filter-driver.ts";
import { observedFrom } from "./observed.ts";
import { StartProbe } from "./start-probe-driver.ts";

const NO_RUNC = 'OCI runtime create failed: exec: "runc": executable file not found in $PATH';

/** A container with two retries, in an engine whose starts fail with `engine.error` if that is set. */
function start() {
  const clock = new HandClock();
  const engine = { error: undefined, probes: 0, containers: 0, command: "" };
  const call = async (method, path, { body, query }) => {
    if (method === "GET") {
      expect(JSON.parse(query.filters)).toEqual({ label: ["skep.probe=own"] });
      return Array(engine.containers).fill({ Id: "probe" });
    }
    if (method === "DELETE") return void engine.containers--;
    if (path.endsWith("/start")) await engine.onStart?.();
    if (path.endsWith("/start") && engine.containers === 0) throw new EngineError(404, "gone");
    if (path.endsWith("/start"))
      throw (
        engine.error ?? new EngineError(400, `stat ${engine.command}: no such file or directory`)
      );
    if (body.Image === "damaged") throw new EngineError(500, "layer does not exist");
    expect(body.Labels).toEqual({ "skep.probe": "own" });
    engine.probes++;
    engine.containers++;
    engine.command = body.Entrypoint[0];
    return { Id: "probe" };
  };
  const probe = new StartProbe({ call }, "own", clock, silentLogger);
  onTestFinished(() => probe.close());
  const filter = new HealthFilter(new Pauses(clock), probe, clock);
  const Log = [];
  const check = async (ExitCode: number) => {
    await clock.advance(10_000);
    const at = new Date(clock.now()).toISOString();
    Log.push({ Start: at, End: at, ExitCode });
  };
  const isUnhealthy = async () => {
    const Health = { Status: "unhealthy", FailingStreak: Log.length, Log };
    const container = {
      Id: "c",
      Image: "i",
      State: { Status: "running", Health },
      Config: { Healthcheck: { Retries: 2 } },
    };
    return (await filter.correct(observedFrom("t", container), container)).health === "unhealthy";
  };
  return { clock, engine, probe, filter, check, isUnhealthy };
}

test.each([
  ["a command that fails", 1, 0],
  ["a command that Docker can't start", -1, 1],
  ["a command that Podman can't start", 125, 1],
])("in a sound engine, %s is the task's failure", async (_name, code, probes) => {
  const { engine, check, isUnhealthy } = start();
  for (const one of [code, code]) await check(one);
  expect([await isUnhealthy(), await isUnhealthy()]).toEqual([true, true]);
  await expect.poll(() => engine).toMatchObject({ probes, containers: 0 });
});

test("checks count neither while the engine starts nothing, nor afterwards", async () => {
  const { clock, engine, probe, check, isUnhealthy } = start();
  engine.error = new EngineError(400, NO_RUNC);
  for (const code of [-1, -1]) await check(code);
  expect([await isUnhealthy(), probe.fault]).toEqual([false, NO_RUNC]);
  await check(-1);
  engine.error = undefined;
  await clock.advance(5_000);
  expect([await isUnhealthy(), probe.fault]).toEqual([false, undefined]);
  await check(-1);
  expect(await isUnhealthy(), "one try is left").toBe(false);
  await check(-1);
  expect(await isUnhealthy()).toBe(true);
  await expect.poll(() => engine.containers).toBe(0);
});

test("a sweep removes what an earlier probe has left, and spares one that is under way", async () => {
  const { clock, engine, probe } = start();
  engine.containers = 2;
  probe.sweep();
  await expect.poll(() => engine.containers).toBe(0);
  engine.error = new EngineError(400, NO_RUNC);
  engine.onStart = () => new Promise((resolve) => setImmediate(resolve, probe.sweep()));
  await probe.probeAfter("i", clock.now());
  expect(probe.fault).toBe(NO_RUNC);
});

test("checks from a time without the engine's events don't count", async () => {
  const { clock, probe, check, isUnhealthy } = start();
  for (const code of [-1, -1]) await check(code);
  await clock.advance(1_000);
  probe.distrust();
  expect(await isUnhealthy()).toBe(false);
});

test("a prune of the probe is no fault of the engine", async () => {
  const { engine, probe, check, isUnhealthy } = start();
  engine.error = new EngineError(404, "No such container");
  for (const code of [-1, -1]) await check(code);
  expect([await isUnhealthy(), probe.fault]).toEqual([true, undefined]);
});

test("only the event of a check that may not have run needs an inspection", () => {
  const heard = [];
  const emit = (listener) => {
    for (const exitCode of [1, -1])
      listener({ kind: "health", taskId: "t", status: "unhealthy", exitCode });
    return { close() {} };
  };
  start().filter.watch(emit, ({ isDoubtful }) => heard.push(isDoubtful));
  expect(heard).toEqual([undefined, true]);
});

test("a damaged image is no fault of an engine that starts another", async () => {
  const { clock, probe, check, isUnhealthy } = start();
  await probe.probeAfter("damaged", clock.now());
  for (const code of [1, 1]) await check(code);
  await isUnhealthy();
  for (const code of [-1, -1]) await check(code);
  await expect.poll(() => probe.fault).toBeUndefined();
  await clock.advance(1_000);
  await probe.probeAfter("damaged", clock.now());
  expect(probe.fault).toBeUndefined();
});
