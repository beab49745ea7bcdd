import { expect, test } from "vitest";
import { PORT_WAIT_MS } from "../../shared/domain/tasks/taken-port.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { hostPort } from "../../test/lib/objects.ts";
import { awaitHostPorts } from "./host-ports-driver.ts";
import { bench, change, specOf, task } from "./testing.ts";

const NEVER = Number.POSITIVE_INFINITY;

test.each([
  ["starts at once on a free port", 80, 0, NEVER, true, 0],
  ["starts when the port is given up", 80, 1_000, NEVER, true, 1_000],
  ["tries its start after the wait", 80, NEVER, NEVER, true, PORT_WAIT_MS],
  ["does not start once it is not wanted", 80, NEVER, 500, false, 500],
  ["does not wait for a port that the node chooses", 0, NEVER, NEVER, true, 0],
])("a task %s", async (_, port, freeMs, wantedMs, starts, afterMs) => {
  const clock = new HandClock();
  const from = clock.now();
  const elapsed = (): number => clock.now() - from;
  const host = { clock, runtime: { isAnyPortTaken: async () => elapsed() < freeMs } };
  const { signal } = new AbortController();
  const outcome = awaitHostPorts(host, [hostPort(port)], () => elapsed() < wantedMs, signal).then(
    (result) => [result, elapsed()],
  );
  await clock.advance(0);
  for (let step = 0; step < 24; step++) await clock.advance(250);
  expect(await outcome).toEqual([starts, afterMs]);
});

test("a task reports a port that the engine has chosen before its first health check", async () => {
  const { clock, worker: start, last } = bench();
  const { worker } = await start();
  const spec = specOf({ Healthcheck: { Test: ["CMD", "x"], Interval: 30e9 } });
  const db = { ...task("t1"), endpointPorts: [hostPort(0)] };
  worker.apply(change([db], { complete: true, specs: [spec] }));
  await clock.advance(2_000);
  expect(last.get("t1")).toMatchObject({ state: "starting", ports: [{ publishMode: "host" }] });
  await clock.advance(60_000);
  expect(last.get("t1").state).toBe("running");
});
