/** The map in a browser: what a change costs, and how one gets from it to a task. */
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { unavailable } from "../lib/machine.ts";
import { openBrowser } from "../lib/page/browser.ts";
import { FakePage } from "../lib/page/fake-cluster-server.ts";

/** Collects the elements of the map that change. */
const OBSERVE = `
  window.touched = new Set();
  new MutationObserver((records) => {
    for (const { target } of records) window.touched.add(target);
  }).observe(document.querySelector(".nodes"), {
    subtree: true, childList: true, characterData: true, attributes: true,
  });
`;

describe.skipIf(unavailable("chromium"))("the map", () => {
  // Usage touches every node.
  const server = new FakePage({ nodes: 200, tasks: 2000, usageEveryMs: 3_600_000 });
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    const address = await server.start();
    browser = await openBrowser();
    const context = await browser.newContext();
    page = await context.newPage();
    await page.goto(address.replace("/#", "/nodes#"));
    await page.locator("[data-task]").first().waitFor();
  });
  afterAll(async () => {
    await browser?.close();
    await server.stop();
  });

  test("a changed task touches one element", async () => {
    const task = [...server.cluster.tasks.values()].find(({ state }) => state === "running");
    if (task === undefined) throw new Error("no task runs");
    const mark = page.locator(`[data-task="${task.id}"]`);
    await expect.poll(() => mark.getAttribute("class")).toBe("mark running");
    await page.evaluate(OBSERVE);
    const changes = server.cluster.change(task.id, { state: "starting" });
    expect(JSON.stringify(changes).length).toBeLessThan(100);
    server.tell(changes);
    await expect.poll(() => mark.getAttribute("class")).toBe("mark starting");
    expect(await page.evaluate("window.touched.size")).toBe(1);
  });

  test("a task tells why it waits, and leads to its service and logs", async () => {
    const waiting = page.locator(".homeless [data-task]").first();
    await waiting.hover();
    expect(await page.locator(".peek").textContent()).toContain("insufficient resources");
    await waiting.click();
    const details = page.getByRole("complementary", { name: "Details" });
    await details.getByRole("link", { name: "Service" }).waitFor();
    await page.keyboard.press("Escape");
    await details.waitFor({ state: "detached" });
  });

  test("the filter is in the address", async () => {
    await page.keyboard.press("/");
    await page.keyboard.type("stack:mail");
    await expect.poll(() => page.locator(".nodes [data-task]").count()).toBeLessThan(700);
    await expect.poll(() => page.url()).toContain("q=stack%3Amail");
    const other = await page.context().newPage();
    await other.goto(page.url());
    await expect.poll(() => other.locator(".nodes [data-task]").count()).toBeLessThan(700);
    expect(await other.getByRole("searchbox").inputValue()).toBe("stack:mail");
    await other.close();
    await page.getByRole("searchbox").fill("");
  });

  test("arrow keys reach nodes and tasks", async () => {
    await page.locator(".nodes").focus();
    await page.keyboard.press("ArrowDown");
    expect(await page.evaluate("document.activeElement.dataset.node")).toBeDefined();
    await page.locator(".node:has([data-task]) [data-node]").first().focus();
    await page.keyboard.press("ArrowRight");
    expect(await page.evaluate("document.activeElement.dataset.task")).toBeDefined();
    await page.keyboard.press("Enter");
    await page.getByRole("complementary", { name: "Details" }).waitFor();
    await page.keyboard.press("Escape");
  });
});
