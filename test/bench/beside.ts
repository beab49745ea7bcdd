/** Runs a benchmark with a release and with this checkout in turns, and compares their figures. */
import { fileURLToPath } from "node:url";
import { table } from "../../cli/base/output.ts";
import { oneOf, optional, type Values, whole } from "../lib/options.ts";
import { buildRelease, RELEASES } from "../lib/release.ts";
import { median } from "./raft/quantile.ts";

export interface Build {
  readonly name: string;
  /** Holds the sources and `dist/`. */
  readonly folder: string;
}

export const THIS_BUILD: Build = {
  name: "this build",
  folder: fileURLToPath(new URL("../..", import.meta.url)),
};

/** A cost: less is better. */
export interface Figure {
  /** With the unit. */
  readonly name: string;
  readonly value: number;
  /** The highest ratio to the release that meets the aim; 1 by default. */
  readonly aim?: number;
}

/** The benchmarks start managers as skepd does, and those of 0.1.0 start differently. */
const COMPARABLE = RELEASES.filter((release) => release !== "0.1.0");

export const BESIDE_OPTIONS = {
  beside: optional("runs in turns with this release", "VERSION", oneOf(COMPARABLE)),
  turns: whole("how often each build runs", 1),
};

/** For a benchmark whose figures are ratios to another program, so that two runs can be compared. */
export const RELEASE_OPTION = optional(
  "measures this release instead",
  "VERSION",
  oneOf(COMPARABLE),
);

/**
 * Lets the other build run until that gives way too. The shorter the steps between, the more alike
 * the machine's speed is for both.
 */
type GiveWay = () => Promise<void>;

/** One build's run. */
export interface Turn {
  readonly build: Build;
  readonly giveWay: GiveWay;
  /** Names the build first if the other has printed since. */
  readonly print: (text: string) => void;
}

export const ALONE: Turn = {
  build: THIS_BUILD,
  giveWay: async () => {},
  print: (text) => console.log(text),
};

/** Without `--beside`, this build runs alone. */
export async function runBeside(
  { beside: name, turns }: Values<typeof BESIDE_OPTIONS>,
  run: (turn: Turn) => Promise<readonly Figure[]>,
): Promise<void> {
  if (name === undefined) {
    for (let turn = 0; turn < turns; turn++) await run(ALONE);
    return;
  }
  const release: Build = { name, folder: await buildRelease(name) };
  const ours: Figure[] = [];
  const theirs: Figure[] = [];
  for (let turn = 0; turn < turns; turn++) {
    // Each goes first in every other turn, in case the machine slows down during the run.
    const builds = turn % 2 === 0 ? [release, THIS_BUILD] : [THIS_BUILD, release];
    let printing: Build | undefined;
    await oneAtATime(builds, async (build, giveWay) => {
      const print = (text: string): void => {
        if (printing !== build) console.log(`\n==== ${build.name}, turn ${turn + 1} of ${turns}`);
        printing = build;
        console.log(text);
      };
      (build === release ? theirs : ours).push(...(await run({ build, giveWay, print })));
    });
  }
  console.log(`\n==== medians of ${turns} turns; less is better\n`);
  console.log(comparison(ours, theirs, [name, "THIS BUILD"]));
}

/** Runs `work` for each item. One runs until it ends or gives way, and then the next goes on. */
export async function oneAtATime<T>(
  items: readonly T[],
  work: (item: T, giveWay: GiveWay) => Promise<void>,
): Promise<void> {
  const waiting: (() => void)[] = [];
  const queueUp = (): Promise<void> => new Promise((resolve) => waiting.push(resolve));
  const wakeNext = (): void => waiting.shift()?.();
  const giveWay = (): Promise<void> => {
    const back = queueUp();
    wakeNext();
    return back;
  };
  const all = items.map(async (item) => {
    await queueUp();
    await work(item, giveWay);
    wakeNext();
  });
  wakeNext();
  await Promise.all(all);
}

export function comparison(
  ours: readonly Figure[],
  theirs: readonly Figure[],
  [theirName, ourName]: readonly [string, string],
): string {
  const aims = new Map(ours.map(({ name, aim = 1 }) => [name, aim]));
  const rows = [...aims].map(([name, aim]) => {
    const [now, before] = [middleOf(ours, name), middleOf(theirs, name)];
    const ratio = (now / before).toFixed(2);
    return { name, before: rounded(before), now: rounded(now), ratio, aim: aim.toFixed(2) };
  });
  return table(rows, { name: "", before: theirName, now: ourName, ratio: "RATIO", aim: "AIM" });
}

/** The mean of the two middle values if their number is even: with two turns, both count. */
function middleOf(figures: readonly Figure[], name: string): number {
  const values = figures.filter((one) => one.name === name).map(({ value }) => value);
  return (median(values) - median(values.map((value) => -value))) / 2;
}

const rounded = (value: number): string => String(Number(value.toPrecision(3)));
