import { expect, test } from "vitest";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import {
  editedImage,
  explainReplacement,
  explainScale,
  versionBefore,
  withReplicas,
  withTemplate,
} from "./spec-change.ts";

const web: ServiceSpec = {
  Name: "web",
  TaskTemplate: { ContainerSpec: { Image: "nginx:1.27@sha256:0", User: "www" }, ForceUpdate: 2 },
  Mode: { Replicated: { Replicas: 3 } },
};

test("changes the variables that were edited, and keeps every byte of the others", () => {
  const others = ["KEY=-----BEGIN-----\r\nab==\n\n-----END-----\n", "BARE", "EMPTY=", "PAD= x "];
  const before = { TaskTemplate: { ContainerSpec: { Env: ["A=1", ...others, "OLD=1"] } } };
  const variables = new Map(Object.entries({ A: "2\nB=3", OLD: null, NEW: "", GONE: null }));
  const { Env } = withTemplate(before, { variables }).TaskTemplate.ContainerSpec;
  expect(Env).toEqual(["A=2\nB=3", ...others, "NEW="]);
  expect(withTemplate(web, { variables: new Map() })).toEqual(web);
});

test.each([
  [" docker.io/library/nginx ", "nginx:latest"],
  ["nginx:1.28@sha256:0", "nginx:1.28"],
  ["nginx:1.28@sha256:1", "nginx:1.28@sha256:1"],
  ["nginx:1.27@sha256:0 ", undefined],
])("a new tag drops the old image's digest, and keeps a new one: %s", (typed, image) => {
  expect(editedImage(typed, "nginx:1.27@sha256:0")).toBe(image);
});

test("scales services and jobs", () => {
  expect(withReplicas(web, 5)).toEqual({ ...web, Mode: { Replicated: { Replicas: 5 } } });
  const job = { Mode: { ReplicatedJob: { MaxConcurrent: 2, TotalCompletions: 4 } } };
  const scaled = { ReplicatedJob: { MaxConcurrent: 2, TotalCompletions: 6 } };
  expect(withReplicas(job, 6).Mode).toEqual(scaled);
});

test.each([
  [3, 5, "Starts 2 more tasks."],
  [3, 4, "Starts 1 more task."],
  [3, 1, "Stops 2 tasks of 3."],
  [3, 0, "Stops all 3 tasks."],
  [3, 3, "There are 3 replicas already."],
])("from %i to %i: %s", (from, to, words) => {
  expect(explainScale(from, to)).toBe(words);
});

test.each<[Partial<ServiceSpec>, string]>([
  [
    {
      Mode: { Replicated: { Replicas: 4 } },
      Labels: { "io.skep.parallelism": "auto" },
      UpdateConfig: { Parallelism: 1, Order: "start-first" },
      TaskTemplate: { ContainerSpec: { Healthcheck: { Test: ["CMD", "true"] } } },
    },
    "Replaces 4 tasks, up to 4 at a time. New tasks start before old ones stop. " +
      "If a new task fails, the update pauses.",
  ],
  [
    {},
    "Replaces 4 tasks, 1 at a time. Old tasks stop first. If a new task fails, the update pauses.",
  ],
  [
    {
      UpdateConfig: {
        Parallelism: 2,
        Delay: 10e9,
        Order: "start-first",
        FailureAction: "rollback",
      },
      Labels: { "skep.update.canary": "10%", "skep.update.canary.wait": "10m" },
    },
    "Replaces 4 tasks, 2 at a time, 10 s apart. New tasks start before old ones stop. " +
      "10% get it first, as a canary; the others wait until it has been healthy for 10m. " +
      "If a new task fails, all go back to the version before.",
  ],
  [
    { UpdateConfig: { FailureAction: "continue" }, Labels: { "skep.update.canary": "1" } },
    "Replaces 4 tasks, at once. Old tasks stop first. One task gets it first, as a canary; " +
      "the others wait until you promote it. If a new task fails, the update goes on.",
  ],
  [{ Mode: { ReplicatedJob: {} } }, "Runs the job again."],
  [{ Mode: { GlobalJob: {} }, Labels: { "skep.cron": "@daily" } }, "The next run uses it."],
])("%j: %s", (fields, words) => {
  expect(explainReplacement({ ...web, ...fields }, 4)).toBe(words);
});

test("a rollback offers the version before the last change that was no scaling", () => {
  const changes = [["Replicas 2 → 3"], ["Replicas 1 → 2", "Env"], ["Env"], []];
  const versions = changes.map((Changes, at) => ({ Version: 4 - at, Changes }));
  expect(versionBefore(versions)).toBe(2);
  expect(versionBefore([versions[0], versions[3]])).toBeUndefined();
});
