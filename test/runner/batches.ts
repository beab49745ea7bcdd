/** Says which tests `npm test` and `npm run verify` run, where, and what runs side by side. */

import { LATER_TAGS } from "../lib/later.ts";
import type { Queue } from "./queue.ts";

/** The projects of vitest.config.ts. */
export type Project = "unit" | "sim" | "processes" | "integration";

/** One run of vitest. */
export interface Batch {
  readonly projects: readonly Project[];
  /** `early` tests have none of the tags of lib/later.ts, and `later` tests have one. */
  readonly tests: "early" | "later" | "all";
  /** Vitest takes these as filters. An empty list chooses every file of the projects. */
  readonly paths: readonly string[];
  /** The batch leaves out the files that slow-files.ts names. */
  readonly isQuick?: boolean;
  /** The batch runs in the tests' own Debian, if this machine can build one. */
  readonly inDebian?: "with its own network" | "with the machine's network";
  /** The batch yields the processor to tests with real processes, which mostly wait. */
  readonly isNiced?: boolean;
}

/** A lane runs its batches one after the other. All lanes run at the same time. */
export type Lane = Iterable<Batch>;

/** These install packages, so they need the machine's network. */
const DOWNLOADS =
  /^test\/e2e\/(package(-from-git)?|tutorial|hoster|private|setup-upgrade(-stacks)?)\.test\.ts$/;
/** These try one program or a browser, and start no cluster. */
const LIGHT = /^test\/(conformance|page)\//;

/** `npm test` needs no root and installs nothing. */
export function earlyLanes(withSimulations: boolean): readonly Lane[] {
  if (withSimulations) return lanesOnThisMachine(["unit", "sim"], { tests: "early", paths: [] });
  return lanesOnThisMachine(["unit"], { tests: "early", paths: [], isQuick: true });
}

/**
 * Verify gives `npm test` this option, so that the simulations and the other slow files run before
 * the clusters start.
 */
export const WITH_SIMULATIONS = "--simulations";

/**
 * `npm test -- PATH…` runs every test of the chosen files.
 * @param queue the chosen integration tests
 * @param hasDebian without it, all files share the machine's network, and must take turns
 */
export function chosenLanes(
  paths: readonly string[],
  queue: Queue,
  hasDebian: boolean,
): readonly Lane[] {
  const others = hasDebian ? [integration(queue, isOffline)] : [];
  const here = lanesOnThisMachine(["unit", "sim"], { tests: "all", paths });
  return [...here, integration(queue), ...others];
}

/**
 * The lanes that follow `npm test`. The first one also has the files that download.
 * @param unfinished the files of which `npm test` left tests out
 * @param hasDebian without it, all files share the machine's network, and must take turns
 */
export function verifyLanes(
  unfinished: readonly string[],
  queue: Queue,
  hasDebian: boolean,
): readonly Lane[] {
  function* onMachineNetwork(): Iterable<Batch> {
    yield* integration(queue, (path) => !isOffline(path));
    yield* integration(queue);
  }
  function* withoutClusters(): Iterable<Batch> {
    const projects = ["unit", "sim", "processes"] as const;
    const inDebian = "with its own network";
    yield { projects, tests: "later", paths: unfinished, inDebian, isNiced: true };
    if (hasDebian) yield* integration(queue, (path) => LIGHT.test(path));
  }
  const offline = hasDebian ? [integration(queue, isOffline), integration(queue, isOffline)] : [];
  return [onMachineNetwork(), withoutClusters(), ...offline];
}

function isOffline(path: string): boolean {
  return !DOWNLOADS.test(path);
}

function lanesOnThisMachine(
  projects: readonly Project[],
  choice: Pick<Batch, "tests" | "paths" | "isQuick">,
): readonly Lane[] {
  return [[{ projects, ...choice, isNiced: true }], [{ projects: ["processes"], ...choice }]];
}

/** Each file is a batch, and gets a Debian of its own. */
function* integration(queue: Queue, fits?: (path: string) => boolean): Iterable<Batch> {
  for (let path = queue.take(fits); path !== undefined; path = queue.take(fits)) {
    const inDebian = isOffline(path) ? "with its own network" : "with the machine's network";
    yield { projects: ["integration"], tests: "all", paths: [path], inDebian };
  }
}

const HAS_LATER_TAG = Object.keys(LATER_TAGS).join(" || ");

/** Vitest's `--tagsFilter` for the two parts. Every test passes exactly one of the two filters. */
export const TAGS_FILTERS = { early: `!(${HAS_LATER_TAG})`, later: HAS_LATER_TAG } as const;

/** Returns the arguments of `vitest run`. */
export function argumentsOf({ projects, tests, paths }: Batch): readonly string[] {
  return [
    "--passWithNoTests",
    ...projects.map((project) => `--project=${project}`),
    ...(tests === "all" ? [] : [`--tagsFilter=${TAGS_FILTERS[tests]}`]),
    ...paths,
  ];
}
