import { expect, test } from "vitest";
import { earlyChecksIn } from "./early-checks.ts";

const Labels = { "com.docker.stack.namespace": "shop", "skep.start.timeout": "10m" };
const on = (Source: string) => ({
  Labels,
  TaskTemplate: { ContainerSpec: { Mounts: [{ Type: "volume", Source, Target: "/data" }] } },
});
const OLD = { serviceId: "s", slot: 1, specVersion: 1, status: { state: "running" } };
const NEW = { ...OLD, specVersion: 2, status: { state: "assigned" } };
const ENDED = { status: { state: "shutdown" }, milestonesMs: [0, 1, 2, 3, 4, 5, 6] };

test.each([
  ["an update", {}, true],
  ["an update whose old task has stopped", { old: ENDED }, true],
  ["a first start", { service: {} }, false],
  ["a restart after the update", { service: { updateStatus: { completedMs: 1 } } }, false],
  ["a slot that has never run", { old: { ...ENDED, milestonesMs: [0, 1, 2, 3, 4] } }, false],
  ["a new slot", { old: { slot: 2 } }, false],
  ["another volume", { spec: on("other") }, false],
  ["a service of docker stack deploy", { spec: { ...on("data"), Labels: {} } }, false],
])("decides whether %s is checked early", (_, given, expected) => {
  const { old, spec = on("data"), service = { updateStatus: { state: "updating" } } } = given;
  const tx = {
    get: (kind: string) => (kind === "service" ? service : { spec: on("data") }),
    by: () => [{ ...OLD, ...old }, NEW],
  };
  expect(earlyChecksIn(tx)(NEW, spec)).toBe(expected);
});
