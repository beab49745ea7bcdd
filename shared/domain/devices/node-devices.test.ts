import { describe, expect, test } from "vitest";
import type { NodeDevices } from "../objects.ts";
import type { FromLabels } from "../spec.ts";
import { deviceNeedsOf, distinctDevices, gpusNamed, lackOf } from "./node-devices.ts";

const nvidia = (ids: string): readonly string[] =>
  ids.split(" ").map((id) => `nvidia.com/gpu=${id}`);

describe("each device counts once", () => {
  test.each([
    ["an index, a UUID and all", "0 GPU-45cbf7b3-f919 all", "0"],
    ["two cards", "all GPU-aa GPU-bb 1 0", "0 1"],
    ["UUIDs alone", "GPU-aa GPU-bb all", "GPU-aa GPU-bb"],
    ["indexes with a type", "gpu0 gpu1 GPU-aa GPU-bb all", "GPU-aa GPU-bb"],
    ["AMD's UUIDs", "0 0xEF2C1799A1F3E2ED all", "0"],
    ["names of any form", "left right all", "left right"],
    ["a card in two parts beside a whole one", "0 0:0 0:1 1 GPU-a GPU-b MIG-c MIG-d", "0:0 0:1 1"],
    ["all alone", "all", "all"],
  ])("with %s", (_, ids, distinct) => {
    expect(distinctDevices(nvidia(ids))).toEqual(nvidia(distinct));
  });

  test("in several specs of a vendor", () => {
    const more = ["k8s.device-plugin.nvidia.com/gpu=0", "management.nvidia.com/gpu=all"];
    expect(distinctDevices([...more, ...nvidia("0")])).toEqual(nvidia("0"));
  });

  test("and other vendors and classes count apart", () => {
    const names = ["amd.com/fpga=0", "amd.com/gpu=0", "nvidia.com/gpu=0"];
    expect(distinctDevices(names)).toEqual(names);
  });
});

const NODE: NodeDevices = {
  paths: ["/dev/dri", "/dev/dri/card0", "/dev/disk"],
  unlistedFolders: ["/dev/disk"],
  missingPaths: ["/dev/disk/gone", "/opt/gone"],
  hasCdi: true,
  cdi: [...nvidia("0 1 GPU-aa GPU-bb all"), "vendor.com/fpga=7"],
  runtimes: ["runc"],
};

const lack = (fromLabels: FromLabels, node = NODE): string | undefined =>
  lackOf(deviceNeedsOf(fromLabels) ?? expect.unreachable(), node);

test.each<[FromLabels, string | undefined]>([
  [{ Devices: ["/dev/dri:/dev/dri:rwm", "vendor.com/fpga=7"], Gpus: ["GPU-bb"] }, undefined],
  [{ Devices: ["/dev/dri/card1:/dev/dri/card0:rwm"] }, "the device /dev/dri/card1"],
  [{ Devices: ["/dev/disk/by-id/a", "/opt/a"] }, undefined],
  [{ Devices: ["/dev/diskette"] }, "the device /dev/diskette"],
  [{ Devices: ["/dev/disk/gone", "/opt/gone"] }, "the device /dev/disk/gone, the device /opt/gone"],
  [{ Devices: ["vendor.com/fpga=8"] }, "the device vendor.com/fpga=8"],
  [{ Gpus: ["1", "7"] }, "the GPU 7"],
  [{ EngineOptions: '{"Runtime":"nvidia"}' }, "the runtime nvidia"],
  [{ EngineOptions: '{"Runtime":"io.containerd.kata.v2"}' }, undefined],
])("for %j the node lacks %s", (fromLabels, lacks) => {
  expect(lack(fromLabels)).toBe(lacks);
});

test("an engine without CDI is named as the reason", () => {
  const old = { ...NODE, hasCdi: false, cdi: [] };
  expect(lack({ Gpus: ["all"] }, old)).toBe("a GPU (its engine has no CDI)");
});

test("all GPUs are each card once, and no device of another class", () => {
  expect(gpusNamed("all", NODE)).toEqual(nvidia("0 1"));
});
