import { expect, test } from "vitest";
import { taggedImage } from "./image-name.ts";

test.each([
  ["host", "host:latest"],
  ["nginx:1.27", "nginx:1.27"],
  ["docker.io/library/nginx", "nginx:latest"],
  ["docker.io/team/app", "team/app:latest"],
  ["registry.example:5000/app", "registry.example:5000/app:latest"],
  [`app@sha256:${"0".repeat(64)}`, `app@sha256:${"0".repeat(64)}`],
  [`sha256:${"0".repeat(64)}`, `sha256:${"0".repeat(64)}`],
])("normalizes image %s to %s", (given, written) => {
  expect(taggedImage(given)).toBe(written);
});
