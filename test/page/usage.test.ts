/** The page's usage: a table that sorts, and charts that lead to the past. */
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { unavailable } from "../lib/machine.ts";
import { openBrowser, seriousProblems } from "../lib/page/browser.ts";
import { FakePage } from "../lib/page/fake-cluster-server.ts";

describe.skipIf(unavailable("chromium"))("the page's usage", () => {
  const server = new FakePage({ nodes: 6, tasks: 80 });
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    browser = await openBrowser();
    page = await browser.newPage();
    await page.goto(await server.start());
    await page.locator("[data-verdict]").waitFor();
    await page.goto(`${server.origin}/usage?by=services`);
    await page.getByRole("link", { name: "shop_web" }).waitFor();
  });
  afterAll(async () => {
    await browser?.close();
    await server.stop();
  });

  const names = () => page.locator("tbody th a").allTextContents();

  test("sorts by any column, and keeps that in the address", async () => {
    await page.getByRole("button", { name: /^Service\b/ }).click();
    await expect.poll(names).toEqual((await names()).toSorted().toReversed());
    await page.getByRole("button", { name: /^Service\b/ }).click();
    await expect.poll(names).toEqual((await names()).toSorted());
    await expect.poll(() => page.url()).toContain("sort=name");
    expect(
      await page.getByRole("columnheader", { name: "Service" }).getAttribute("aria-sort"),
    ).toBe("ascending");
    expect(await seriousProblems(page)).toEqual([]);
  });

  test("shows a service's tasks over time; a click leads to that moment", async () => {
    await page.getByRole("button", { name: "Usage of shop_web over time" }).click();
    await page.getByRole("heading", { name: "shop_web" }).waitFor();
    await page.getByLabel("Each task").check();
    await page.getByText("shop_web.2").first().waitFor();
    const chart = page.locator(".u-over").first();
    await chart.click({ position: { x: 50, y: 50 } });
    await page.getByText("the cluster as it was then").waitFor();
    await expect.poll(() => page.url()).toMatch(/at=\d+/);
  });
});
