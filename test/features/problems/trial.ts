/** Stages troubles, and compares what the page, `skep status` and the webhook say about them. */

import type { Page } from "playwright-core";
import { expect } from "vitest";
import { adviceOf, type Problem } from "../../../shared/domain/verdict/problem.ts";
import { WELL_BUT_FOR_BACKUPS } from "../../lib/headline.ts";
import { eventually } from "../../lib/wait.ts";
import { pictureTrouble } from "./pictures.ts";
import type { Trouble } from "./troubles.ts";
import { type TroubleWorld, WAIT_MS } from "./world.ts";

/** Tests by their names. */
export type Trials = Readonly<Record<string, (world: TroubleWorld) => Promise<void>>>;

/** Up to four troubles can be staged side by side. More do not fit on the first screen. */
export async function runTrial(
  world: TroubleWorld,
  ...troubles: readonly Trouble[]
): Promise<void> {
  const name = troubles.map((one) => one.name).join(", ");
  const { messages } = world.receiver;
  await allIsWell(world);
  await eventually("the last trouble's end is told", WAIT_MS, () => !messages.at(-1)?.open);
  const earlier = messages.length;
  const told = (what: "started" | "ended") =>
    messages.slice(earlier).flatMap((message) => message[what].map(({ id }) => id));
  const tookS = stopwatch();
  const causes = troubles.map((trouble) => trouble.cause(world));
  await Promise.allSettled(causes);
  let problems: readonly Problem[];
  try {
    await Promise.all(causes);
    const waitMs = WAIT_MS + Math.max(...troubles.map(({ takesMs = 0 }) => takesMs));
    problems = await eventually("the page and the CLI explain it", waitMs, () =>
      explanation(world, troubles),
    );
    console.log(`${name}: explained after ${tookS()} s`);
    for (const trouble of troubles) await trouble.check?.(world, problemOf(trouble, problems));
    await eventually(
      "a message has come",
      WAIT_MS,
      () => told("started").length >= problems.length,
    );
  } catch (error) {
    await cure(world, name, troubles).catch((also) => console.error("The cure failed too:", also));
    throw error;
  }
  await cure(world, name, troubles);
  const healedS = stopwatch();
  await allIsWell(world);
  console.log(`${name}: ended ${healedS()} s after the cure`);
  await eventually("the end is told", WAIT_MS, () => told("ended").length >= problems.length);
  const ids = problems.map(({ id }) => id).sort();
  const all = JSON.stringify(messages.slice(earlier));
  expect([told("started").sort(), told("ended").sort()], all).toEqual([ids, ids]);
  // A service that is back before the problem's end adds a message of its own.
  const others = messages.slice(earlier).filter(({ improved }) => improved === undefined);
  expect(others.length, all).toBeLessThanOrEqual(2 * ids.length);
}

async function cure(world: TroubleWorld, name: string, troubles: readonly Trouble[]) {
  await pictureTrouble(world, name);
  const { problems } = await world.problems();
  for (const trouble of troubles) {
    await trouble.heal(world, () =>
      world.paste(problemOf(trouble, problems).next.command ?? "false"),
    );
  }
}

function problemOf({ kind, says }: Trouble, problems: readonly Problem[]): Problem {
  const problem = problems.find(
    (one) => one.kind === kind && (problems.length === 1 || one.title.match(says[0] ?? "")),
  );
  if (problem === undefined)
    throw new Error(`no ${kind} of ${says[0]}: ${JSON.stringify(problems)}`);
  return problem;
}

/** Returns the cluster's problems, and throws until everybody says the same about each trouble. */
async function explanation(
  world: TroubleWorld,
  troubles: readonly Trouble[],
): Promise<readonly Problem[]> {
  const { problems } = await world.problems();
  expect(problems.map(({ kind }) => kind).sort()).toEqual(troubles.map(({ kind }) => kind).sort());
  const wanted = (mostAlternatives?: number) =>
    troubles.flatMap((trouble) => {
      const { title, cause, next } = problemOf(trouble, problems);
      const { intro = "", alternatives } = adviceOf(next);
      const offered = alternatives
        .slice(0, mostAlternatives)
        .flatMap(({ text, command, loses = "" }) => [text, command, loses]);
      return [title, cause, intro, ...offered, ...trouble.says];
    });
  // The page shows a command within a sentence without its backticks.
  const screen = (await firstScreen(world.page)).replaceAll("`", "");
  for (const text of wanted(1))
    expect(screen).toMatch(typeof text === "string" ? text.replaceAll("`", "") : text);
  const worst = world.page.locator(`[data-verdict="${problems[0]?.severity}"]`);
  expect(await worst.count()).toBeGreaterThan(0);
  const { code, stdout } = await world.manager.skep("status");
  for (const text of wanted()) expect(stdout.replace(/\s+/g, " ")).toMatch(text);
  expect(code).not.toBe(0);
  return problems;
}

export async function allIsWell(world: TroubleWorld): Promise<void> {
  await eventually("no problem is left", WAIT_MS, async () => {
    expect((await world.problems()).problems).toEqual([]);
    expect(await world.manager.skepOk("status")).toMatch(WELL_BUT_FOR_BACKUPS);
    return true;
  });
  const calm = '[data-verdict="ok"], [data-verdict="unsure"]:has-text("no backup off")';
  await world.page.locator(calm).first().waitFor({ timeout: WAIT_MS });
}

/** The text of the problems, as far as a visitor sees it without a click and without scrolling. */
function firstScreen(page: Page): Promise<string> {
  return page.locator("[data-problem]").evaluateAll((cards) => {
    let seen = "";
    for (const card of cards) {
      const walker = document.createTreeWalker(card, NodeFilter.SHOW_TEXT);
      while (walker.nextNode()) {
        const range = document.createRange();
        range.selectNode(walker.currentNode);
        const { bottom } = range.getBoundingClientRect();
        const isShown = walker.currentNode.parentElement?.checkVisibility();
        if (isShown && bottom <= innerHeight) seen += walker.currentNode.textContent;
      }
    }
    return seen.replace(/\s+/g, " ");
  });
}

function stopwatch(): () => number {
  const begun = performance.now();
  return () => Math.round((performance.now() - begun) / 1_000);
}
