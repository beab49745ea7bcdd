import { expect, test } from "vitest";
import { touchesNode, wrapsNode } from "./node-apis.ts";

const MODULES: Readonly<Record<string, string>> = {
  "x/driver.ts": 'import {\n  readFile,\n} from "node:fs/promises";',
  "x/core.ts": 'import { load } from "./driver.ts";',
};

test.each([
  ["a.test.ts", 'import { createServer } from "node:net";', true],
  ["a.test.ts", 'import { WebSocket } from "ws";', true],
  ["a.test.ts", 'import { load } from "../x/driver.ts";', true],
  ["a.test.ts", 'const { load } = await import("./driver.ts");', true],
  ["a.test.ts", 'import { plan } from "./core.ts";\nimport { test } from "vitest";', false],
  ["a.test.ts", 'import type { Socket } from "node:net";', false],
  ["a.prop.test.ts", 'import { load } from "./driver.ts";', false],
])("%s with %s: %s", (name, text, touches) => {
  expect(touchesNode(`x/${name}`, (path) => MODULES[path] ?? text)).toBe(touches);
});

test("CI repeats the tests of the layer over Node's APIs", () => {
  const tests = ["shared/node/grpc/grpc.test.ts", "agent/node/orphan.test.ts"];
  expect(tests.map(wrapsNode)).toEqual([true, false]);
});
