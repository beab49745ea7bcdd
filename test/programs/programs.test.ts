import { existsSync, rmSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { parseOptions, Refusal, whole } from "../lib/options.ts";
import { projectFiles } from "../lib/project-files.ts";
import { CATALOG, type Kind, load, withoutScenarios } from "./catalog.ts";
import { play } from "./play.ts";
import type { Run } from "./program.ts";
import { MOST_CLUSTERS, releaseParts, runParts } from "./release-parts.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const kinds = Object.keys(CATALOG) as Kind[];

describe("the catalog", () => {
  const all = kinds.flatMap((kind) => Object.keys(CATALOG[kind]).map((name) => [kind, name]));

  test.each(all)(
    "%s %s loads, has valid defaults, and refuses an unknown option",
    async (kind, name) => {
      const { options } = await load(kind, name);
      expect(Object.keys(parseOptions(options, []))).toEqual(Object.keys(options));
      expect(() => parseOptions(options, ["--no-such"])).toThrow("Unknown option '--no-such'");
    },
  );

  test.each(Object.keys(CATALOG.bench))("the benchmark %s describes its method", async (name) => {
    const { method = "" } = await load("bench", name);
    expect(method.trim()).not.toBe("");
  });

  test("has every scenario and benchmark", () => {
    const declared = projectFiles(ROOT).filter((file) =>
      /^test\/(bench\/.*\/bench|(features|core|conformance)\/.*scenario|sim\/.*-scenario)\.ts$/.test(
        file,
      ),
    );
    const listed = kinds.flatMap((kind) => Object.values(CATALOG[kind]));
    expect(listed.map(([file]) => `test/${file}`).sort()).toEqual(declared.toSorted());
  });
});

describe("a run", () => {
  async function played(
    run: (run: Run) => unknown,
    args = [],
    interrupted = new Promise(() => {}),
  ) {
    const lines: string[] = [];
    const program = {
      options: { rounds: whole("", 1) },
      async run(_options, given: Run) {
        given.atEnd(() => lines.push("cleaned up"));
        await run(given);
      },
    };
    const print = (line: string) => lines.push(line);
    return {
      code: await play("trial", program, args, { print, interrupted }),
      text: lines.join("\n"),
    };
  }

  test.each([
    ["nothing", () => {}, 0, /^cleaned up\ntrial: passed, \d+ s$/],
    [
      "a fault",
      (run) => run.fault("a row is lost"),
      1,
      /^cleaned up\nfault: a row is lost\ntrial: FAILED/,
    ],
    [
      "an error",
      () => Promise.reject(new Error("no leader")),
      1,
      /^cleaned up\nfault: Error: no leader/,
    ],
    [
      "a failed cleanup",
      (run) => run.atEnd(() => Promise.reject("busy")),
      1,
      /^cleaned up\nfault: 'busy'/,
    ],
    ["a refusal", () => Promise.reject(new Refusal("no scripts")), 2, /^no scripts\ncleaned up$/],
  ])("that meets %s cleans up and gives its verdict", async (_what, run, code, text) => {
    expect(await played(run)).toEqual({ code, text: expect.stringMatching(text) });
  });

  test("does not start with a wrong option", async () => {
    const text = '--rounds is "0", expected a whole number from 1';
    expect(await played(() => {}, ["--rounds=0"])).toEqual({ code: 2, text });
  });

  test("cleans up after a signal", async () => {
    const ended = await played(() => new Promise(() => {}), [], Promise.resolve());
    expect(ended).toEqual({ code: 130, text: "cleaned up" });
  });

  test("removes its folders, but keeps the logs of a failure", async () => {
    const folders: string[] = [];
    await played((run) => folders.push(run.folder(), run.logFolder()));
    await played((run) => run.fault(`${folders.push(run.folder(), run.logFolder())}`));
    expect(folders.map(existsSync)).toEqual([false, false, false, true]);
    rmSync(folders[3], { recursive: true });
  });
});

describe("the release check", () => {
  const parts = releaseParts(7, 10);

  test("has every scenario that CI does not run whole, with valid options", async () => {
    expect([...Object.keys(parts), "raft-conformance"].sort()).toEqual(
      Object.keys(CATALOG.scenario).sort(),
    );
    for (const [name, { args }] of Object.entries(parts)) {
      const { options } = await load("scenario", name);
      expect(() => parseOptions(options, args), name).not.toThrow();
    }
  });

  test("runs every test file in its long form, and once", async () => {
    const files = projectFiles(ROOT).filter((file) => file.endsWith(".test.ts"));
    const run = [...(await withoutScenarios(files))];
    expect(parts).toHaveProperty("long-tests");
    for (const [name, { args }] of Object.entries(parts)) {
      const { testFiles, options } = await load("scenario", name);
      if (testFiles === undefined) continue;
      const { short, only } = parseOptions(options, args);
      if (!short && only === undefined) run.push(...testFiles);
    }
    expect(run.sort()).toEqual(files.toSorted());
  });

  test.each([1, MOST_CLUSTERS])(
    "runs each part once, with %i cluster(s) at most",
    async (clusters) => {
      const started: string[] = [];
      let [now, most] = [0, 0];
      await runParts(parts, clusters, async (name, { onlyComputes, isAlone }) => {
        started.push(name);
        if (!onlyComputes) most = Math.max(most, ++now);
        await setImmediate();
        if (isAlone) expect(started).toEqual([name]);
        if (!onlyComputes) now--;
      });
      expect(started.sort()).toEqual(Object.keys(parts).sort());
      expect(most).toBe(clusters);
    },
  );
});
