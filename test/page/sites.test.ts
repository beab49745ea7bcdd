/** The page's sites: routes with their certificates, and a service's addresses. */
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { unavailable } from "../lib/machine.ts";
import { openBrowser, seriousProblems } from "../lib/page/browser.ts";
import { FakePage } from "../lib/page/fake-cluster-server.ts";

describe.skipIf(unavailable("chromium"))("the page's sites", () => {
  const server = new FakePage({ nodes: 6, tasks: 40 });
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    browser = await openBrowser();
    page = await browser.newPage();
    await page.goto(await server.start());
    await page
      .getByRole("navigation", { name: "Views" })
      .getByRole("link", { name: "Sites" })
      .click();
    await page.getByText("6 routes").waitFor();
  });
  afterAll(async () => {
    await browser?.close();
    await server.stop();
  });

  const rows = () => page.locator(".routes tbody tr").allTextContents();

  test("start with the route that has a problem, and name the edge that has one", async () => {
    expect((await rows())[0]).toMatch(/search\.example\.com.*no edge answers.*Next try in/);
    await page.getByText("another program listens on port 443").waitFor();
    expect(await seriousProblems(page)).toEqual([]);
  });

  test("show their certificates on a phone too", async () => {
    const desk = page.viewportSize();
    await page.setViewportSize({ width: 375, height: 740 });
    const { x, width } = await page.getByText("Expires in 54 d").first().boundingBox();
    await page.setViewportSize(desk);
    expect(x + width).toBeLessThan(375);
  });

  test("lead to the service, which links to its addresses", async () => {
    await page.getByLabel("Find sites").fill("/api");
    await expect.poll(rows).toEqual([expect.stringMatching(/5% to the canary.*Expires in 54 d/)]);
    expect((await rows())[0]).toMatch(/Only from 192.0.2.0\/24.*secret users.*100 requests in 10s/);
    await page.getByRole("link", { name: "shop_api", exact: true }).click();
    await page.getByRole("heading", { name: "shop_api" }).waitFor();
    const address = page.getByRole("link", { name: "shop.example.com/api" });
    expect(await address.getAttribute("href")).toBe("https://shop.example.com/api");
  });
});
