import { expect, test } from "vitest";
import { MISSING } from "../../../shared/domain/volumes/volume-identity.ts";
import { applyProbe, planHealth, startHealth } from "../../health/health.ts";
import { withEarlyCheck } from "./early-checks-driver.ts";

const CHECK = { Test: ["CMD", "x"], Interval: 30e9 };
const EARLY = { StartPeriod: 30e9, StartInterval: 250e6 };

async function checkOf(ContainerSpec, { Config = {}, version = "1.51", ...task } = {}) {
  const client = {
    version: async () => version,
    isPodman: async () => false,
    call: async () => ({ Config }),
  };
  const volumes = { identity: async (name: string) => (name === "new" ? MISSING : "made") };
  const runnable = { checksEarly: true, spec: { TaskTemplate: { ContainerSpec } }, ...task };
  const { spec } = await withEarlyCheck(runnable, "web", { client, volumes }, undefined);
  return spec.TaskTemplate.ContainerSpec.Healthcheck;
}

const on = (Source?: string) => ({
  Healthcheck: CHECK,
  Mounts: [{ Type: "volume", Source, Target: "/data" }],
});
const WITH_VOLUME = { Config: { Volumes: { "/data/": {} } } };

test("checks every 250 ms, whether the file or the image has the check", async () => {
  expect(await checkOf({ Healthcheck: CHECK })).toEqual({ ...CHECK, ...EARLY });
  expect(await checkOf({}, { Config: { Healthcheck: CHECK } })).toEqual(EARLY);
  expect(await checkOf(on("old"), WITH_VOLUME)).toEqual({ ...CHECK, ...EARLY });
});

test.each([
  ["a task that the managers have not chosen", { Healthcheck: CHECK }, { checksEarly: undefined }],
  ["an old engine", { Healthcheck: CHECK }, { version: "1.41" }],
  ["a container without a check", {}, {}],
  ["a disabled check", { Healthcheck: { Test: ["NONE"] } }, { Config: { Healthcheck: CHECK } }],
  ["the file's start interval", { Healthcheck: { ...CHECK, StartInterval: 9e9 } }, {}],
  ["the image's", { Healthcheck: CHECK }, { Config: { Healthcheck: { StartInterval: 9e9 } } }],
  ["a new volume", on("new"), {}],
  ["an anonymous volume", on(), {}],
  ["an image's VOLUME without a mount", { Healthcheck: CHECK }, WITH_VOLUME],
])("leaves alone %s", async (_, container, more) => {
  expect(await checkOf(container, more)).toBe(container.Healthcheck);
});

function unhealthyAtMs(check): number {
  const plan = planHealth(check);
  for (let state = startHealth(plan, 0); ;) {
    const atMs = state.nextProbeMs;
    state = applyProbe(plan, state, { beganMs: atMs, endedMs: atMs, exitCode: 1 });
    if (state.status === "unhealthy") return atMs;
  }
}

test.each([
  [30, 0],
  [2.5, 0],
  [1, 0],
  [300, 0],
  [30, 12],
  [10, 61],
])(
  "with an interval of %d s after %d s, a task turns unhealthy no sooner",
  async (every, period) => {
    const Healthcheck = { ...CHECK, Interval: every * 1e9, StartPeriod: period * 1e9 };
    const early = await checkOf({ Healthcheck });
    expect(early.StartInterval).toBe(250e6);
    expect(unhealthyAtMs(early)).toBeGreaterThanOrEqual(unhealthyAtMs(Healthcheck));
  },
);
