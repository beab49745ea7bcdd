import { expect, test } from "vitest";
import { silentLogger } from "../../../shared/logger.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { eventually } from "../../../test/lib/wait.ts";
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
