/** Stages one trouble, and compares what the page, `skep status` and the webhook say about it. */
import type { Page } from "playwright-core";
import { expect } from "vitest";
import type { Problem } from "../../../shared/features/problems/problem.ts";
import { eventually } from "../../lib/wait.ts";
import { pictureTrouble } from "./pictures.ts";
import type { Trouble } from "./troubles.ts";
import { type TroubleWorld, WAIT_MS } from "./world.ts";

export async function runTrial(world: TroubleWorld, trouble: Trouble): Promise<void> {
  const { messages } = world.receiver;
  await allIsWell(world);
  const earlier = messages.length;
  const tookS = stopwatch();
  await trouble.cause(world);
  let problem: Problem;
  try {
    problem = await eventually("the page and the CLI explain it", WAIT_MS, () =>
      explanation(world, trouble),
    );
    console.log(`${trouble.name}: explained after ${tookS()} s`);
    await eventually("a message has come", WAIT_MS, () => messages.length > earlier);
  } finally {
    await pictureTrouble(world, trouble.name);
    await trouble.heal(world);
  }
  const healedS = stopwatch();
  await allIsWell(world);
  console.log(`${trouble.name}: ended ${healedS()} s after the cure`);
  const told = () =>
    messages.slice(earlier).map(({ started, ended }) => ({
      started: started.map(({ id }) => id),
      ended: ended.map(({ id }) => id),
    }));
  await eventually("the end is told", WAIT_MS, () => told().some(({ ended }) => ended.length > 0));
  expect(told(), JSON.stringify(messages.slice(earlier))).toEqual([
    { started: [problem.id], ended: [] },
    { started: [], ended: [problem.id] },
  ]);
}

/** Returns the cluster's only problem, and throws until everybody says the same about it. */
async function explanation(world: TroubleWorld, { kind, says }: Trouble): Promise<Problem> {
  const { problems } = await world.problems();
  expect(problems).toMatchObject([{ kind }]);
  const [problem] = problems;
  const { title, cause, next, severity } = problem;
  const wanted = [title, cause, next.text, next.command ?? "", ...says];
  const screen = await firstScreen(world.page);
  for (const text of wanted) expect(screen).toMatch(text);
  expect(await world.page.locator(`[data-verdict="${severity}"]`).count()).toBeGreaterThan(0);
  const { code, stdout } = await world.manager.skep("status");
  for (const text of wanted) expect(stdout.replace(/\s+/g, " ")).toMatch(text);
  expect(code).not.toBe(0);
  return problem;
}

async function allIsWell(world: TroubleWorld): Promise<void> {
  await eventually("no problem is left", WAIT_MS, async () => {
    expect((await world.problems()).problems).toEqual([]);
    return (await world.manager.skep("status")).code === 0;
  });
  await world.page.locator('[data-verdict="ok"]').first().waitFor({ timeout: WAIT_MS });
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
