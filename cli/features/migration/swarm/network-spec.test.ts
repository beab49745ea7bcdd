import { expect, test } from "vitest";
import { networkSpecOf } from "./network-spec.ts";

test("drops a bridge's barrier only from an overlay, which has ignored it", () => {
  const Options = { "com.docker.network.bridge.enable_icc": "false", encrypted: "" };
  const optionsOf = (Driver) => networkSpecOf({ Name: "n", Driver, Options }, undefined).Options;
  expect([optionsOf("overlay"), optionsOf("bridge")]).toEqual([{ encrypted: "" }, Options]);
});
