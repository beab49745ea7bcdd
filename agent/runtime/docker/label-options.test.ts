import { expect, test } from "vitest";
import type { ContainerSpec } from "../../../shared/domain/spec.ts";
import { task } from "../../../test/lib/objects.ts";
import { containerPlan } from "./container-plan.ts";
import { labelOptions } from "./label-options.ts";

function bodyOf(container: ContainerSpec, cdiDevices: readonly string[] = [], Labels = {}): object {
  const spec = { Labels, TaskTemplate: { ContainerSpec: { Image: "app", ...container } } };
  const runnable = { task: task("t", "web"), spec, secrets: [], configs: [] };
  return containerPlan(runnable, { apiVersion: "1.52", files: [], cdiDevices }).body;
}

test("the labels themselves change nothing", () => {
  expect(bodyOf({}, [], { "skep.privileged": "on", "skep.shm-size": "1g" })).toEqual(bodyOf({}));
});

test("privileges, shared memory, devices and options reach the request", () => {
  const FromLabels = {
    Privileged: true,
    ShmSize: 1024,
    Devices: ["/dev/a:/dev/b:r", "v.com/fpga=0"],
    EngineOptions: '{"Domainname":"lan","MemorySwappiness":0,"PidMode":"host"}',
  };
  const body = bodyOf({ FromLabels }, ["v.com/fpga=0"]);
  expect(body).toMatchObject({
    Domainname: "lan",
    Env: [],
    HostConfig: {
      Privileged: true,
      ShmSize: 1024,
      Devices: [{ PathOnHost: "/dev/a", PathInContainer: "/dev/b", CgroupPermissions: "r" }],
      DeviceRequests: [{ Driver: "cdi", DeviceIDs: ["v.com/fpga=0"] }],
      MemorySwappiness: 0,
      PidMode: "host",
    },
  });
  expect(body).not.toHaveProperty("HostConfig.Domainname");
});

test("security options add to the spec's, and unconfined system paths empty two lists", () => {
  const EngineOptions = '{"SecurityOpt":["systempaths=unconfined","apparmor=mine"]}';
  const container = { Privileges: { NoNewPrivileges: true }, FromLabels: { EngineOptions } };
  expect(bodyOf(container)).toMatchObject({
    HostConfig: {
      SecurityOpt: ["no-new-privileges=true", "apparmor=mine"],
      MaskedPaths: [],
      ReadonlyPaths: [],
    },
  });
});

test("Podman gets the option for system paths as it is", () => {
  const SecurityOpt = ["systempaths=unconfined"];
  const FromLabels = { EngineOptions: JSON.stringify({ SecurityOpt }) };
  expect(labelOptions({ FromLabels }, { isPodman: true }).host).toEqual({ SecurityOpt });
});

test("NVIDIA's runtime adds no GPU to those from CDI, whatever the image or the spec says", () => {
  const Env = ["NVIDIA_VISIBLE_DEVICES=all", "A=1"];
  const only = ["A=1", "NVIDIA_VISIBLE_DEVICES=void"];
  expect(bodyOf({ Env }, ["nvidia.com/gpu=0"])).toMatchObject({ Env: only });
  expect(bodyOf({ Env })).toMatchObject({ Env });
});
