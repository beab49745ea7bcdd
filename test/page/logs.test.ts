/** Logs in the page: search, follow, the past, and very many lines. */
import { readFile } from "node:fs/promises";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { openBrowser, seriousProblems } from "../lib/page/browser.ts";
import { FakePage } from "../lib/page/fake-cluster-server.ts";

const LINES = 100_000;

describe.skipIf(unavailable("chromium"))("the page's logs", () => {
  const server = new FakePage({ nodes: 10, tasks: 50 });
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    const address = await server.start();
    browser = await openBrowser();
    page = await browser.newPage({ acceptDownloads: true });
    await page.goto(address);
    await page.locator("[data-verdict]").waitFor();
  });
  afterAll(async () => {
    await browser?.close();
    await server.stop();
  });

  const log = () => page.getByRole("log");
  const open = async (path: string): Promise<void> => {
    await page.goto(server.origin + path);
    await log().locator(".log-rows .log-row").first().waitFor();
  };
  const distanceToEnd = (): Promise<number> =>
    log().evaluate((box) => box.scrollHeight - box.scrollTop - box.clientHeight);

  const lineCount = async (): Promise<number> => {
    const text = await page.getByText(/[\d,]+ lines/).textContent();
    return Number(text?.replaceAll(/\D/g, ""));
  };

  test("shows a hundred thousand lines with few elements, at their end", LONG, async () => {
    await open("/logs/shop_web");
    await expect.poll(distanceToEnd).toBeLessThan(5);
    server.writeLogs(LINES);
    await expect.poll(lineCount).toBeGreaterThan(LINES);
    expect(await log().locator(".log-row").count()).toBeLessThan(150);
    await expect.poll(distanceToEnd).toBeLessThan(5);
    expect(await seriousProblems(page)).toEqual([]);
  });

  test("follows until somebody scrolls up, and again on demand", async () => {
    await open("/logs/shop_api");
    const follow = page.getByRole("button", { name: "Follow" });
    await expect.poll(distanceToEnd).toBeLessThan(5);
    await log().evaluate((box) => box.scrollBy(0, -500));
    await expect.poll(() => follow.getAttribute("aria-pressed")).toBe("false");
    const seen = await log().evaluate((box) => box.scrollTop);
    const before = await lineCount();
    await expect.poll(lineCount).toBeGreaterThan(before);
    expect(await log().evaluate((box) => box.scrollTop)).toBe(seen);
    await follow.click();
    await expect.poll(distanceToEnd).toBeLessThan(5);
  });

  test("finds lines, and shows what is between them", async () => {
    await open("/logs/shop_web.3");
    const marks = log().locator("mark");
    await page.getByRole("searchbox").fill("payment");
    await expect.poll(() => marks.count()).toBeGreaterThan(0);
    expect(await log().locator(".log-rows .log-row:not(:has(mark))").count()).toBe(0);
    await page.getByLabel("Lines between").check();
    await log().locator(".log-rows .log-row:not(:has(mark))").first().waitFor();
    await page.getByRole("searchbox").press("Enter");
    await page.getByRole("complementary", { name: "The chosen line" }).waitFor();
    await page.getByRole("searchbox").fill("");
    await page.getByLabel("Levels").selectOption("error");
    // In one look, because the list is empty for a moment while it scrolls to the new rows.
    const areErrors = (): Promise<boolean[]> =>
      log()
        .locator(".log-rows .log-row")
        .evaluateAll((rows) => [...new Set(rows.map((row) => row.classList.contains("error")))]);
    await expect.poll(areErrors).toEqual([true]);
  });

  test("ends at the moment that the page shows", async () => {
    const at = Date.now() - 3_600_000;
    await open(`/logs/shop_web.3?at=${at}&utc=1`);
    const last = await log().locator(".log-rows .log-time").last().textContent();
    expect(last).toBe(new Date(at - 700).toISOString().slice(5, 23).replace("T", " "));
  });

  test("saves what is loaded", async () => {
    await open("/logs/shop_web.3");
    const saved = page.waitForEvent("download");
    await page.getByRole("button", { name: "Download" }).click();
    const file = await saved;
    expect(file.suggestedFilename()).toBe("shop_web.log");
    const [first = ""] = (await readFile(await file.path(), "utf8")).split("\n");
    expect(first).toMatch(/^20\d\d-\d\d-\d\dT[\d:.]+Z shop_web\.3 \S/);
  });
});
