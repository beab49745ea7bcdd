import { expect, test } from "vitest";
import { delayLine } from "./delays.ts";
import { play, service, task } from "./testing.ts";

function lineAfter(story, action = "update"): string | undefined {
  const { watch, snapshot } = play(story, action);
  return delayLine(watch.delays, snapshot);
}

const container = (ContainerSpec) => ({ TaskTemplate: { ContainerSpec } });

function stopping(seconds: number, ExitCode: number, spec = {}) {
  const old = { isUpToDate: false, DesiredState: "shutdown" };
  const ended = task("old", "shutdown", { ...old, ContainerStatus: { ExitCode } });
  return lineAfter((second) => [
    service(
      "web",
      [second < seconds ? task("old", "running", old) : ended, task("new", "running")],
      container(spec),
    ),
  ]);
}

test("names a program that ignores its stop signal", () => {
  expect(stopping(10, 137)).toBe(
    "This deploy spent 10 s stopping shop_web, which did not end on SIGTERM and was killed. " +
      "Handle the signal in the program, or set `init: true` or stop_signal.",
  );
});

test("says nothing of a stop that is orderly, short or meant as a kill", () => {
  expect(stopping(20, 0)).toBeUndefined();
  expect(stopping(2, 137)).toBeUndefined();
  expect(stopping(3, 137, { StopGracePeriod: 3e9 })).toBeUndefined();
  expect(stopping(12, 137, { StopSignal: "SIGKILL" })).toBeUndefined();
});

const CHECK = { Test: ["CMD", "true"] };
const LATE = "waits for its health check, which may take 30s";

test.each([
  ["a first start", "create", CHECK, undefined, "30 s waiting for the health check of shop_web"],
  ["an engine that can't check early", "update", undefined, LATE, "30 s waiting for the health"],
  ["a program that is slow", "update", CHECK, undefined, undefined],
  ["a start period", "create", { ...CHECK, StartPeriod: 60e9 }, undefined, undefined],
])("the wait for the health of %s", (_, action, Healthcheck, Err, expected) => {
  const both = (second: number) =>
    [1, 2].map((Slot) =>
      second <= 30
        ? task(`t${Slot}`, "starting", { Slot, Err })
        : task(`t${Slot}`, "running", { Slot }),
    );
  const spec = { ...container({ Healthcheck }), Mode: { Replicated: { Replicas: 2 } } };
  const line = lineAfter((second) => [service("web", both(second), spec)], action);
  expect(line).toEqual(expected && expect.stringContaining(expected));
});

test.each([
  ["app:1", ". Put what changes often into its last layers."],
  ["app:2", ", which its node had to fetch first."],
  [undefined, ", which its node had to fetch first."],
])("a pull after the image %s gets advice only if the deploy has changed it", (Image, more) => {
  const pulling = task("t", "preparing");
  pulling.Status.SkepReason = { kind: "pulling" };
  pulling.Status.Err = "pulls its image";
  const before = Image && { PreviousSpec: container({ Image }) };
  const line = lineAfter((second) => [
    service(
      "web",
      [second <= 20 ? pulling : task("t", "running")],
      container({ Image: "app:2" }),
      before,
    ),
  ]);
  expect(line).toBe(`This deploy spent 20 s on the image of shop_web${more}`);
});
