import { expect, test } from "vitest";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { changedFields } from "./spec-changes.ts";

const container = (fields: object): ServiceSpec => ({
  TaskTemplate: { ContainerSpec: { Image: "web:1", ...fields } },
});

test.each<[string, ServiceSpec, readonly string[]]>([
  ["nothing", container({ Isolation: "default", Args: [] }), []],
  ["an image", container({ Image: "web:2@sha256:1" }), ["Image web:1 → web:2", "image content"]],
  ["the same tag's new content", container({ Image: "web:1@sha256:1" }), ["image content"]],
  [
    "a new build, without the labels that describe it",
    {
      ...container({ Image: "web:1@sha256:1", Labels: { "skep.image-id": "sha256:2" } }),
      Labels: { "io.skep.build": "3" },
    },
    ["image content"],
  ],
  ["a container's label", container({ Labels: { a: "b" } }), ["ContainerLabels"]],
  ["a password, which it does not show", container({ Env: ["PASSWORD=x"] }), ["Env"]],
  ["replicas", { ...container({}), Mode: { Replicated: { Replicas: 3 } } }, ["Replicas 1 → 3"]],
  ["several fields", { ...container({ Args: ["a"] }), Labels: { a: "b" } }, ["Args", "Labels"]],
])("names %s", (_, after, expected) => {
  const before = { ...container({}), Mode: { Replicated: {} } };
  expect(changedFields(before, { Mode: { Replicated: {} }, ...after })).toEqual(expected);
});
