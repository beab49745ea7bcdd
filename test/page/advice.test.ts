/** Advice in a browser: a database's node is dead, and there are a backup and an older copy. */
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import type { Problem } from "../../shared/domain/verdict/problem.ts";
import { loseDatabase } from "../features/volumes/data-model/lost-database.ts";
import { unavailable } from "../lib/machine.ts";
import { openBrowser, seriousProblems } from "../lib/page/browser.ts";
import { FakePage } from "../lib/page/fake-cluster-server.ts";

describe.skipIf(unavailable("chromium"))("a choice of commands", () => {
  let lost: { problem: Problem; volumes: object[] };
  let server: FakePage;
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    // The page shows what the real managers say of a simulated cluster.
    const { cluster, terminal } = await loseDatabase();
    const [problem] = cluster.problems.list().problems;
    lost = { problem, volumes: await terminal.api.call("/skep/v1/volumes") };
    browser = await openBrowser();
    page = await browser.newPage({ permissions: ["clipboard-read", "clipboard-write"] });
    await page.route("**/skep/v1/volumes", (route) => route.fulfill({ json: lost.volumes }));
  });
  beforeEach(async () => {
    server = new FakePage({ nodes: 4, tasks: 30, healthy: true });
    await page.goto(await server.start());
    await page.locator('[data-verdict="ok"]').waitFor();
  });
  afterEach(() => server.stop());
  afterAll(() => browser?.close());

  /** Returns the words that lie on two lines, or beyond the screen's edge. */
  const brokenWords = (within: Locator) =>
    within.locator("code").evaluateAll((all) =>
      all.flatMap((code) => {
        const broken: string[] = [];
        const texts = document.createTreeWalker(code, NodeFilter.SHOW_TEXT);
        for (let text = texts.nextNode(); text !== null; text = texts.nextNode()) {
          for (const { 0: word, index } of text.textContent.matchAll(/\S+/g)) {
            const range = new Range();
            range.setStart(text, index);
            range.setEnd(text, index + word.length);
            const [first, second] = range.getClientRects();
            if (second !== undefined || first.right > innerWidth) broken.push(word);
          }
        }
        return broken;
      }),
    );

  async function expectChoice(within: Locator): Promise<void> {
    const items = within.locator(".choice li");
    await items.first().waitFor();
    expect(await items.allTextContents()).toEqual([
      expect.stringMatching(
        /^Restore the backup of data from .*:\d\d:\d\d UTC.* newest .*Loses data/,
      ),
      expect.stringMatching(/^Use the old copy of data on host-b from .* older\.Loses data/),
      expect.stringMatching(
        /^Start without .*Loses data It loses all that was written to volume data/,
      ),
    ]);
    const copied: string[] = [];
    for (const item of await items.all()) {
      await item.getByRole("button", { name: "Copy the command" }).click();
      await item.getByRole("button", { name: "Copied" }).waitFor();
      copied.push(await page.evaluate(() => navigator.clipboard.readText()));
    }
    expect(copied).toEqual([
      expect.stringMatching(/^skep volume restore data --snapshot \w+ --home-is-off$/),
      expect.stringMatching(/^skep volume use data host-b --copy \w+$/),
      "skep volume forget data",
    ]);
    expect(await items.locator("code").allInnerTexts()).toEqual(copied);
    expect(await brokenWords(within)).toEqual([]);
    expect(await seriousProblems(page)).toEqual([]);
  }

  describe.each([1440, 360])("at a width of %i", (width) => {
    beforeEach(() => page.setViewportSize({ width, height: 900 }));

    test("has the newest data first in a problem, and a button for each command", async () => {
      const { title, cause, next, consequences } = lost.problem;
      server.stage("lost-node", { title, cause, next, consequences });
      await expectChoice(page.locator("[data-problem]"));
    });

    test("is the same in the list of volumes", async () => {
      await page.goto(`${server.origin}/volumes`);
      await expectChoice(page.locator(".volumes"));
    });

    test("is one paragraph with whole commands if the advice has only a text", async () => {
      const { text, command } = lost.problem.next;
      server.stage("lost-node", { next: { text, command } });
      const card = page.locator("[data-problem]");
      await card.getByRole("button", { name: "Copy the command" }).waitFor();
      expect(await card.locator("code").allInnerTexts()).toEqual([
        ...lost.problem.next.alternatives.slice(0, 2).map((one) => one.command),
        "skep node replace host-c USER@HOST",
        "skep volume ls",
      ]);
      expect(await brokenWords(card)).toEqual([]);
    });
  });
});
