import { expect, test } from "vitest";
import { blamesContainer, movingIn } from "./volume.ts";

test.each([
  ["moving to host-b (copying)", { To: "host-b", IsRestore: false }],
  ["restoring on host-a (adopting)", { To: "host-a", IsRestore: true }],
  ["node down", undefined],
])("reads the released state %j", (state, moving) => {
  expect(movingIn(state)).toEqual(moving);
});

test.each([
  ["a container mounts volume data. Remove that container", true],
  ["waits for a stream from the old home: connection refused", false],
])("reads the released report %j", (message, isBlamed) => {
  expect(blamesContainer(message)).toBe(isBlamed);
});
