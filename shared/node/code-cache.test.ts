import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { buildSync } from "esbuild";
import { afterAll, beforeEach, expect, test } from "vitest";

const folder = mkdtempSync(join(tmpdir(), "skep-code-cache-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const library = join(folder, "code-cache.cjs");
const bundles = join(folder, "bundles");
const bundle = join(bundles, "agent/main-HASH.js");
const source = fileURLToPath(new URL("code-cache.ts", import.meta.url));
buildSync({ entryPoints: [source], outfile: library, bundle: true, platform: "node" });

/** Each call has a process of its own, because V8 remembers what it has compiled. */
function node(expression: string, ...flags: readonly string[]): string {
  const script = `const { runBundle, writeCaches } = require("${library}"); ${expression}`;
  return execFileSync(process.execPath, [...flags, "-e", script], { encoding: "utf8" }).trim();
}
const compileAll = (): string =>
  node(`writeCaches("${bundles}").then((all) => console.log(all.join()))`);
const run = (...flags: readonly string[]): string => node(`runBundle("${bundle}")`, ...flags);

function writeBundle(word: string): void {
  const say = `function say() { console.log("${word}", require("node:path").basename(url)); }`;
  writeFileSync(bundle, `(async function (require, url) { ${say} say(); })`);
}

beforeEach(() => {
  rmSync(bundles, { recursive: true, force: true });
  mkdirSync(join(bundles, "agent"), { recursive: true });
  writeBundle("old");
});

test("runs a bundle without a cache", () => {
  expect(run()).toBe("old main-HASH.js");
});

test("stacks name the bundle, with and without its cache", () => {
  writeFileSync(bundle, "(async function () { console.log(new Error().stack); })");
  expect(run()).toContain(pathToFileURL(bundle).href);
  compileAll();
  expect(run()).toContain(pathToFileURL(bundle).href);
});

test("compiles a bundle once", () => {
  expect(compileAll()).toBe(bundle);
  expect(compileAll()).toBe("");
});

test("runs inner functions from the cache too", () => {
  compileAll();
  // Only a bundle's name protects it from this.
  writeBundle("new");
  expect(run()).toBe("old main-HASH.js");
});

test("ignores the cache of another Node.js, or of other flags", () => {
  compileAll();
  writeBundle("new");
  const upgrade = 'Object.defineProperty(process, "version", { value: "v99.0.0" });';
  expect(node(`${upgrade} runBundle("${bundle}")`)).toBe("new main-HASH.js");
  expect(run("--no-flush-bytecode")).toBe("new main-HASH.js");
});

test("ignores and replaces a cache that is cut short", () => {
  compileAll();
  truncateSync(`${bundle}.${process.version}-${process.arch}.cache`, 100);
  expect(run()).toBe("old main-HASH.js");
  expect(compileAll()).toBe(bundle);
});
