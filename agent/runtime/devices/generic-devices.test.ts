import { expect, test } from "vitest";
import { withCdiDevices } from "./generic-devices.ts";

const CDI = ["v.com/gpu=0", "v.com/gpu=1", "v.com/gpu=GPU-aa", "v.com/gpu=all", "v.com/fpga=a"];

const resourceOf = (pair: string) => {
  const [kind = "", value = ""] = pair.split(/=(.*)/);
  return /^\d+$/.test(value) ? { kind, count: Number(value) } : { kind, value, count: 1 };
};

test.each([
  ["no resources", [], ["gpu=v.com/gpu=0", "gpu=v.com/gpu=1"]],
  ["other resources", ["licence=3"], ["licence=3", "gpu=v.com/gpu=0", "gpu=v.com/gpu=1"]],
  ["a count of GPUs", ["gpu=4"], ["gpu=4"]],
  ["Swarm's named GPUs", ["NVIDIA-GPU=GPU-aa"], ["NVIDIA-GPU=GPU-aa"]],
  ["one card by its CDI name", ["card=v.com/gpu=1"], ["card=v.com/gpu=1"]],
  ["a card that is gone", ["gpu=v.com/gpu=1", "gpu=v.com/gpu=2"], ["gpu=v.com/gpu=1"]],
])("the resources of a node whose operator has named %s", (_, configured, expected) => {
  const all = withCdiDevices(configured.map(resourceOf), CDI);
  expect(all.filter(({ kind }) => kind !== "fpga")).toEqual(expected.map(resourceOf));
  expect(all).toContainEqual(resourceOf("fpga=v.com/fpga=a"));
});
