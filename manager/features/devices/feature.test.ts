import { beforeEach, describe, expect, test } from "vitest";
import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { Labels, ServiceSpec, TaskSpec } from "../../../shared/domain/spec.ts";
import { NO_BYTES, updateRequest } from "../../api/requests.ts";
import { renderServiceSpec } from "../../gateway/render-service.ts";
import { type GatewayForTest, gatewayForTest } from "../../gateway/testing/gateway.ts";
import { compareSpecs } from "../../orchestrator/dirty.ts";
import { newService } from "../../orchestrator/next-spec.ts";
import { fromLabelsOf } from "./from-labels.ts";

const { signal } = new AbortController();
const OPTIONS = "skep.engine-options";
let gateway: GatewayForTest;

beforeEach(async () => {
  gateway = await gatewayForTest();
});

const specOf = (Labels: Labels, task: TaskSpec = {}): ServiceSpec => ({
  Name: "web",
  Labels,
  TaskTemplate: { ...task, ContainerSpec: { Image: "app:1", ...task.ContainerSpec } },
});

const stored = (): Service =>
  gateway.store.view((tx) => [...tx.all("service")][0]) ?? expect.unreachable();

async function create(spec: ServiceSpec): Promise<readonly string[]> {
  const request = { kind: "service", specJson: jsonBytes(spec), registryAuth: NO_BYTES } as const;
  return (await gateway.control.writes.create(request, signal)).warnings;
}

async function update(spec: ServiceSpec, rollback = ""): Promise<readonly string[]> {
  const { id, meta } = stored();
  const asked = { id, versionIndex: meta.versionIndex, specJson: jsonBytes(spec), rollback };
  const request = updateRequest({ kind: "service", ...asked });
  return (await gateway.control.writes.update(request, signal)).warnings;
}

test("the labels become a field of the container's spec, which clients do not see", async () => {
  await create(
    specOf({
      "skep.privileged": "True",
      "skep.shm-size": "256m",
      "skep.device": "v.com/fpga=0, /dev/fuse",
      "skep.gpus": "1,0",
      [OPTIONS]: '{"pidmode": "host"}',
    }),
  );
  expect(fromLabelsOf(stored().spec)).toEqual({
    Privileged: true,
    ShmSize: 2 ** 28,
    Devices: ["/dev/fuse:/dev/fuse:rwm", "v.com/fpga=0"],
    Gpus: ["0", "1"],
    EngineOptions: '{"PidMode":"host"}',
  });
  expect(JSON.stringify(renderServiceSpec(stored().spec))).not.toContain("FromLabels");
});

test("a client cannot set that field without the labels", async () => {
  await create(specOf({}, { ContainerSpec: { FromLabels: { Privileged: true } } }));
  expect(stored().spec.TaskTemplate?.ContainerSpec).toEqual({ Image: "app:1" });
});

test.each<[Labels, Labels, string]>([
  [{}, { "skep.privileged": "on" }, "task"],
  [{ "skep.privileged": "on" }, {}, "task"],
  [{ "skep.shm-size": "1g" }, { "skep.shm-size": "2g" }, "task"],
  [{ "skep.device": "/dev/a" }, { "skep.device": "/dev/a:r" }, "task"],
  [{ "skep.gpus": "0" }, { "skep.gpus": "all" }, "task"],
  [{}, { [OPTIONS]: '{"MemorySwappiness":0}' }, "task"],
  [{}, { "skep.privileged": "off", "skep.shm-size": "0", [OPTIONS]: "{}" }, "none"],
  [{ "skep.shm-size": "1k" }, { "skep.shm-size": "1024", team: "a" }, "none"],
  [{ "skep.device": "/dev/a,/dev/b" }, { "skep.device": "/dev/b:/dev/b,/dev/a" }, "none"],
])("a change from %j to %j is of the kind %s", async (before, after, change) => {
  await create(specOf(before));
  const old = stored().spec;
  await update(specOf(after));
  expect(compareSpecs(old, stored().spec)).toBe(change);
  await update(specOf(after), "previous");
  expect(stored().spec).toEqual(old);
});

describe("a label that an earlier release stored", () => {
  const OLD = specOf({ "skep.privileged": "on", "skep.shm-size": "1g" });

  beforeEach(async () => {
    const { service, revision } = newService("web" as Service["id"], OLD, undefined, 0);
    await gateway.store.update((tx) => {
      tx.create("service", service);
      tx.create("specRevision", revision);
    });
  });

  test("has no effect after an update either, and the update says so", async () => {
    const warnings = await update({ ...OLD, Mode: { Replicated: { Replicas: 2 } } });
    expect(compareSpecs(OLD, stored().spec)).toBe("none");
    expect(warnings[0]).toMatch(/^Labels\["skep.privileged"\]: the label has no effect, because/);
  });

  test("takes effect alone when its value changes, until a rollback", async () => {
    await update(specOf({ ...OLD.Labels, "skep.shm-size": "2g" }));
    expect(fromLabelsOf(stored().spec)).toEqual({ ShmSize: 2 ** 31 });
    await update(OLD, "previous");
    expect(fromLabelsOf(stored().spec)).toEqual({});
  });

  test("takes effect when it is removed and added again", async () => {
    await update(specOf({}));
    expect(await update(OLD)).toEqual([]);
    expect(fromLabelsOf(stored().spec)).toEqual({ Privileged: true, ShmSize: 2 ** 30 });
  });
});

test.each<[Labels, TaskSpec, string]>([
  [{ [OPTIONS]: '{"Binds":[]}' }, {}, '"Binds": unknown option'],
  [{ [OPTIONS]: '{"CpuQuota":5000}' }, { Resources: { Limits: { NanoCPUs: 1e9 } } }, "--limit-cpu"],
  [{ [OPTIONS]: '{"MemorySwap":5000}' }, {}, "expected --limit-memory too"],
  [{ [OPTIONS]: '{"UTSMode":"host"}' }, { ContainerSpec: { Hostname: "a" } }, "no --hostname"],
  [
    { [OPTIONS]: '{"Tmpfs":{"/tmp":""}}' },
    { ContainerSpec: { Mounts: [{ Type: "tmpfs", Target: "/tmp/" }] } },
    'Tmpfs: "/tmp": expected no other mount there',
  ],
  [{ "skep.device": "/dev/a:/dev/x,/dev/b:/dev/x" }, {}, 'would both be "/dev/x"'],
  [{ "skep.device": "ttyUSB0" }, {}, '"ttyUSB0": expected /dev/ON_HOST'],
])("refuses %j beside %j", async (labels, task, message) => {
  await expect(create(specOf(labels, task))).rejects.toThrow(message);
});

const GPU = { GenericResources: [{ DiscreteResourceSpec: { Kind: "gpu", Value: 1 } }] };

test.each<[Labels, TaskSpec, string]>([
  [{ "skep.privileged": "on" }, { Resources: { Reservations: GPU } }, "other tasks have reserved"],
  [{ "skep.privileged": "on", "skep.api": "read" }, {}, "does not protect a node"],
  [{ "skep.device": "/opt/stick" }, {}, "nodes list only the devices below /dev"],
  [{ "skep.shm-size": "1g" }, { ContainerSpec: { Image: "host" } }, "will not start"],
])("warns once of %j beside %j", async (labels, task, message) => {
  expect(await create(specOf(labels, task))).toEqual([expect.stringContaining(message)]);
  expect(await update(specOf(labels, task))).toEqual([]);
});
