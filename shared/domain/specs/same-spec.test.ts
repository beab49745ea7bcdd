import { expect, test } from "vitest";
import { isSameSpec, keepUnchanged } from "./same-spec.ts";
import { asUpdateOf } from "./spec-parts.ts";

const task = (TaskTemplate: object) => ({ TaskTemplate });
const container = (ContainerSpec: object) => task({ ContainerSpec });

/** `docker stack deploy` sends these fields for a service that has only an image and a port. */
const FROM_DOCKER = {
  Labels: {},
  TaskTemplate: {
    ContainerSpec: { Image: "app:latest", Privileges: { NoNewPrivileges: false }, DNSConfig: {} },
    Resources: {},
    Placement: {},
    ForceUpdate: 0,
  },
  Mode: { Replicated: {} },
  EndpointSpec: { Ports: [{ Protocol: "tcp", TargetPort: 80, PublishMode: "ingress" }] },
};
const PLAIN = { ...container({ Image: "app" }), EndpointSpec: { Ports: [{ TargetPort: 80 }] } };

test.each([
  ["docker's empty objects and defaults", FROM_DOCKER, PLAIN],
  [
    "what the API fills in",
    task({ Runtime: "container", ContainerSpec: { Isolation: "default" } }),
    {},
  ],
  ["the default restart policy", task({ RestartPolicy: { Condition: "any", Delay: 5e9 } }), {}],
  ["the default update", { UpdateConfig: { Parallelism: 1, Monitor: 0, Order: "stop-first" } }, {}],
  ["one replica", { Mode: { Replicated: { Replicas: 1 } } }, {}],
  [
    "a job's counts",
    { Mode: { ReplicatedJob: { MaxConcurrent: 1, TotalCompletions: 1 } } },
    { Mode: { ReplicatedJob: {} } },
  ],
  [
    "the order of variables",
    container({ Env: ["A=1", "B=2"] }),
    container({ Env: ["B=2", "A=1"] }),
  ],
  ["the order of labels", { Labels: { a: "1", b: "2" } }, { Labels: { b: "2", a: "1" } }],
  [
    "the order of networks and aliases",
    task({ Networks: [{ Target: "a", Aliases: ["x", "y"] }, { Target: "b" }] }),
    task({ Networks: [{ Target: "b" }, { Target: "a", Aliases: ["y", "x"] }] }),
  ],
])("specs are the same despite %s", (_name, stored, wanted) => {
  expect([isSameSpec(stored, wanted), isSameSpec(wanted, stored)]).toEqual([true, true]);
  expect(keepUnchanged(stored, wanted)).toBe(stored);
});

test.each([
  ["no replicas", { Mode: { Replicated: { Replicas: 0 } } }, {}],
  ["the mode", { Mode: { Global: {} } }, { Mode: { Replicated: {} } }],
  ["a label without a value", { Labels: { a: "" } }, { Labels: {} }],
  ["an update of all tasks at once", { UpdateConfig: {} }, {}],
  ["a restart without a delay", task({ RestartPolicy: { Delay: 0 } }), task({})],
  ["a stop without a grace period", container({ StopGracePeriod: 0 }), container({})],
  ["no swapping", task({ Resources: { MemorySwappiness: 0 } }), task({ Resources: {} })],
  ["an empty command", container({ Command: [""] }), container({})],
  ["the order of arguments", container({ Args: ["a", "b"] }), container({ Args: ["b", "a"] })],
  ["a comma in an argument", container({ Args: ["a,b"] }), container({ Args: ["a", "b"] })],
  [
    "a variable's last value",
    container({ Env: ["A=1", "A=2"] }),
    container({ Env: ["A=2", "A=1"] }),
  ],
  ["a field that the schema lacks", { constructor: 0 }, {}],
  [
    "an unknown field whose name spells known ones",
    container({ Mounts: [{ Consistency: "cached", ReadOnly: true, Source: "/" }] }),
    container({ Mounts: [{ 'Consistency:"cached",ReadOnly': true, Source: "/" }] }),
  ],
])("specs differ by %s", (_name, a, b) => {
  expect(isSameSpec(a, b)).toBe(false);
  expect([keepUnchanged(a, b), keepUnchanged(b, a)]).toStrictEqual([b, a]);
});

test("a changed spec keeps the stored spelling of all that stays", () => {
  const Labels = { team: "shop" };
  expect(keepUnchanged(FROM_DOCKER, { ...PLAIN, Labels })).toEqual({ ...FROM_DOCKER, Labels });
});

test("an update keeps the platforms only of the same digest", () => {
  const linux = { OS: "linux", Architecture: "amd64" };
  const spec = (Image: string, Platforms?: object[]) =>
    task({ ContainerSpec: { Image }, Placement: { Platforms } });
  const stored = spec("app@sha256:1", [linux, { OS: "unknown", Architecture: "unknown" }]);
  const isKept = (wanted: object) => isSameSpec(stored, asUpdateOf(stored, wanted));
  expect([spec("app@sha256:1"), spec("app@sha256:1", [linux])].map(isKept)).toEqual([true, true]);
  expect(isKept(spec("app@sha256:1", [{ OS: "linux", Architecture: "arm64" }]))).toBe(false);
  expect(asUpdateOf(stored, spec("app@sha256:2")).TaskTemplate.Placement.Platforms).toBeUndefined();
});
