import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { checkProtocol, PROTOCOL_VERSION, SKEP_VERSION } from "./version.ts";

test("the version in the code matches package.json", () => {
  const text = readFileSync(new URL("../../package.json", import.meta.url), "utf8");
  expect((JSON.parse(text) as { version: string }).version).toBe(SKEP_VERSION);
});

test("accepts a peer with the next protocol version, but not version 0.1.0", () => {
  expect(() => checkProtocol(PROTOCOL_VERSION + 1)).not.toThrow();
  expect(() => checkProtocol(1, "0.1.0")).toThrow(
    `protocol version is 1 (Skep 0.1.0), expected 2 or later: this is Skep ${SKEP_VERSION}`,
  );
  expect(() => checkProtocol(Number(undefined))).toThrow("protocol version is missing, expected 2");
});
