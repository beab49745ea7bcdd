import { expect, test } from "vitest";
import { isScratch, parseVolumePaths, unkeptWarnings } from "./image-volumes.ts";

const spec = (Replicas: number, Mounts: readonly object[] = [], Labels = {}) => ({
  Labels,
  Mode: { Replicated: { Replicas } },
  TaskTemplate: { ContainerSpec: { Mounts } },
});
const NAMED = { Type: "volume", Source: "v", Target: "/data" };
const LASTING = { ...NAMED, VolumeOptions: { Labels: { "skep.lasting": "image" } } };

test("the paths of a VOLUME get one spelling, and those that no mount can have are left out", () => {
  const given = ["/data/", "//data", "/b", "data", "/", "/a/../etc", "/x\n\u001b[2J", 7, "[/c]"];
  expect(parseVolumePaths(given)).toEqual(["/b", "/data"]);
});

test.each([
  ["no mount", spec(2), /^the data in the image's VOLUME \/data are lost/],
  ["a single replica", spec(1), /^$/],
  ["an unnamed mount", spec(2, [{ ...NAMED, Source: "" }]), /^the data/],
  [
    "a mount inside the path",
    spec(2, [{ ...NAMED, Target: "/data/in" }]),
    /mount a volume there\./,
  ],
  ["a lasting mount and several replicas", spec(2, [LASTING]), /^in all replicas but the first/],
  ["a lasting mount", spec(1, [LASTING]), /^$/],
  ["a named volume", spec(2, [NAMED]), /^$/],
  ["the label", spec(2, [], { "skep.image-volumes": "discard" }), /^$/],
])("the warning for a service with %s", (_, given, warning) => {
  expect(unkeptWarnings(given, ["/data"]).join()).toMatch(warning);
});

test.each([
  ["/tmp", {}, true],
  ["/run/php", {}, true],
  ["/var/log/nginx", { "skep.backup": "none" }, true],
  ["/var/cache", { "skep.volume": "shared" }, true],
  ["/tmpdata", {}, false],
  ["/var", {}, false],
  ["/tmp", { "skep.image-volumes": "keep" }, false],
  ["/tmp", { "skep.backup": "@daily" }, false],
  ["/tmp", { "skep.volume": "home" }, false],
  ["/tmp", { "skep.volume": "follow" }, false],
])("a VOLUME at %s with the labels %o is scratch: %s", (path, Labels, expected) => {
  expect(isScratch({ Labels }, path)).toBe(expected);
});

test("a file's anonymous volume is never scratch", () => {
  const ContainerSpec = { Mounts: [{ Type: "volume", Target: "/tmp/" }] };
  expect(isScratch({ TaskTemplate: { ContainerSpec } }, "/tmp")).toBe(false);
});
