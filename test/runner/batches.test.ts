import { expect, test } from "vitest";
import config from "../../vitest.config.ts";
import { type Batch, chosenLanes, earlyLanes, type Lane, verifyLanes } from "./batches.ts";
import { Queue } from "./queue.ts";

const UNFINISHED = ["a"];
const PACKAGES = ["test/e2e/package-from-git.test.ts", "test/e2e/package.test.ts"];
const FILES = [
  ...PACKAGES,
  "test/page/map.test.ts",
  ...[..."abcdefgh"].map((n) => `test/e2e/${n}`),
];
const PROJECTS = (config.test?.projects ?? []) as readonly { test: { name: string } }[];
const EVERYTHING = PROJECTS.flatMap(({ test }) => piecesOf(test.name, "all", FILES)).sort();

const queue = (): Queue => new Queue(FILES, {});

/** Tags divide a project, and files divide integration. Returns the pieces that a choice covers. */
function piecesOf(project: string, tests: string, paths: readonly string[]): readonly string[] {
  const parts = tests === "all" ? ["early", "later"] : [tests];
  const files = project === "integration" ? paths : [""];
  return parts.flatMap((part) => files.map((file) => `${project} ${part} ${file}`));
}

/** Returns each lane's batches. The lanes take turns. */
function play(lanes: readonly Lane[]): readonly (readonly Batch[])[] {
  const iterators = lanes.map((lane) => lane[Symbol.iterator]());
  const batches = lanes.map((): Batch[] => []);
  for (;;) {
    const turn = iterators.map((lane) => lane.next());
    if (turn.every(({ done }) => done)) return batches;
    for (const [at, { done, value }] of turn.entries()) if (!done) batches[at].push(value);
  }
}

function coveredBy(lanes: readonly Lane[]): readonly string[] {
  return play(lanes)
    .flat()
    .filter(({ isQuick }) => !isQuick)
    .flatMap(({ projects, tests, paths }) => projects.flatMap((p) => piecesOf(p, tests, paths)))
    .sort();
}

test.each([true, false])("verify runs every test once, with a Debian: %s", (hasDebian) => {
  const lanes = verifyLanes(UNFINISHED, queue(), hasDebian);
  expect(coveredBy([...earlyLanes(true), ...lanes])).toEqual(EVERYTHING);
});

test.each([true, false])("so does npm test with paths, with a Debian: %s", (hasDebian) => {
  expect(coveredBy(chosenLanes(["a"], queue(), hasDebian))).toEqual(EVERYTHING);
});

test("a plain npm test leaves out only the simulations and the slow files", () => {
  const others = coveredBy(earlyLanes(true)).filter((piece) => !piece.startsWith("sim "));
  const batches = play(earlyLanes(false)).flat();
  expect(batches.map(({ isQuick }) => isQuick)).toEqual([true, true]);
  expect(coveredBy([batches.map((batch) => ({ ...batch, isQuick: false }))])).toEqual(others);
});

test("one lane has all files that use the machine's network", () => {
  const lanes = play(verifyLanes(UNFINISHED, queue(), true));
  const online = lanes
    .map((lane) => lane.filter(({ inDebian }) => inDebian === "with the machine's network"))
    .filter((batches) => batches.length > 0);
  expect(online.map((lane) => lane.flatMap(({ paths }) => paths))).toEqual([PACKAGES]);
});

test("without a Debian, one lane has all integration tests", () => {
  const lanes = play(verifyLanes(UNFINISHED, queue(), false));
  const isIntegration = ({ projects }: Batch): boolean => projects.includes("integration");
  expect(lanes.filter((lane) => lane.some(isIntegration))).toHaveLength(1);
});

test("npm test needs the tests' Debian only for chosen integration tests", () => {
  const lanes = play([...earlyLanes(true), ...chosenLanes(["a"], new Queue([], {}), false)]);
  expect(lanes.flat().filter(({ inDebian }) => inDebian)).toEqual([]);
});
