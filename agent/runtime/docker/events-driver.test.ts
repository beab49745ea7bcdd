import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { eventually } from "../../../test/lib/wait.ts";
import { EngineClient } from "../../engine/client-driver.ts";
import type { RuntimeEvent } from "../runtime.ts";
import { TASK_LABEL } from "./container-plan.ts";
import { type EventsOptions, watchEvents } from "./events-driver.ts";

const engineEvent = (Action: string, more: object = {}): object => ({
  Type: "container",
  Action,
  Actor: { ID: "c", Attributes: { [TASK_LABEL]: "t" } },
  ...more,
});

async function eventsOf(
  events: readonly object[],
  healthOf: EventsOptions["healthOf"],
  count: number,
): Promise<readonly RuntimeEvent[]> {
  async function* lines(): AsyncGenerator<Uint8Array> {
    for (const event of events) yield Buffer.from(`${JSON.stringify(event)}\n`);
    await new Promise(() => {});
  }
  const stream = async (): Promise<never> => lines() as never;
  const options = {
    client: { stream },
    clock: new HandClock(),
    logger: silentLogger,
    healthOf,
    onBreak: () => {},
    onKill: () => {},
    haveContainersEnded: async () => true,
  };
  const seen: RuntimeEvent[] = [];
  const watch = watchEvents(options, (event) => void seen.push(event));
  await eventually("all events arrive", 10_000, () => seen.length >= count);
  watch.close();
  return seen;
}

test("reports a healthy container without waiting for the probe's output", async () => {
  const never = (): Promise<never> => new Promise(() => {});
  const events = [engineEvent("health_status: healthy"), engineEvent("die")];
  expect(await eventsOf(events, never, 3)).toEqual([
    { kind: "resync" },
    { kind: "health", taskId: "t", status: "healthy", output: "", exitCode: 0 },
    { kind: "changed", taskId: "t" },
  ]);
});

test("reports the exit code of a container that has died", async () => {
  const { Actor } = engineEvent("die");
  const events = ["0", "3", ""].map((exitCode) =>
    engineEvent("die", { Actor: { ...Actor, Attributes: { ...Actor.Attributes, exitCode } } }),
  );
  const seen = await eventsOf(events, () => {}, 4);
  expect(seen.slice(1).map(({ exit }) => exit?.exitCode)).toEqual([0, 3, undefined]);
});

test.each([
  ["Docker", engineEvent("health_status: unhealthy")],
  ["Podman", engineEvent("health_status", { HealthStatus: "unhealthy" })],
])("%s: reports an unhealthy container with the probe's output", async (_engine, event) => {
  const healthOf = async (): Promise<{ output: string; exitCode: number }> => ({
    output: "no answer",
    exitCode: 7,
  });
  expect(await eventsOf([event], healthOf, 2)).toEqual([
    { kind: "resync" },
    { kind: "health", taskId: "t", status: "unhealthy", output: "no answer", exitCode: 7 },
  ]);
});

/** Watches an engine on a real socket, which sends no events. */
async function watchQuietEngine() {
  const engine = { answers: true, streams: [] as ServerResponse[] };
  const server = createServer((request, response) => {
    if (request.url === "/_ping") return void response.end("OK");
    engine.streams.push(response);
    if (engine.answers) response.flushHeaders();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const client = new EngineClient(`tcp://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const clock = new HandClock();
  const warnings: object[] = [];
  const seen: RuntimeEvent[] = [];
  const watch = watchEvents(
    {
      client,
      clock,
      logger: { ...silentLogger, warn: (fields) => void warnings.push(fields) },
      healthOf: async () => ({ output: "", exitCode: 0 }),
      onBreak: () => {},
      onKill: () => {},
      haveContainersEnded: async () => false,
    },
    (event) => void seen.push(event),
  );
  onTestFinished(() => {
    watch.close();
    client.close();
    server.close();
  });
  /** Lets time pass in short steps until the engine has had that many streams. */
  const untilStreams = (count: number): Promise<unknown> =>
    eventually(`${count} streams`, 10_000, async () => {
      await clock.advance(100);
      return engine.streams.length === count;
    });
  await expect.poll(() => seen).toHaveLength(1);
  return { engine, clock, warnings, seen, untilStreams };
}

const TEN_MINUTES_MS = 600_000;

test("an idle engine causes no warning, and its events still arrive", async () => {
  const { engine, clock, warnings, seen, untilStreams } = await watchQuietEngine();
  for (const count of [2, 3, 4]) {
    await clock.advance(TEN_MINUTES_MS);
    await untilStreams(count);
    await expect.poll(() => seen).toHaveLength(count);
  }
  await expect.poll(() => engine.streams.filter(({ closed }) => !closed)).toHaveLength(1);
  engine.streams.at(-1)?.write(`${JSON.stringify(engineEvent("die"))}\n`);
  await expect.poll(() => seen.at(-1)).toEqual({ kind: "changed", taskId: "t" });
  expect(warnings).toEqual([]);
});

test("an engine that died without closing the stream causes one warning", async () => {
  const { engine, clock, warnings } = await watchQuietEngine();
  engine.answers = false;
  await clock.advance(TEN_MINUTES_MS);
  await eventually("several streams get no answer", 10_000, async () => {
    await clock.advance(20_000);
    return engine.streams.length > 3;
  });
  expect(warnings).toEqual([{ reason: expect.stringContaining("no answer to GET /events") }]);
});
