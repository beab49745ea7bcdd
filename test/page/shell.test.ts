/** What every view has: keys, time travel, notices, login, and nothing that axe-core minds. */
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { IS_LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { openBrowser, seriousProblems } from "../lib/page/browser.ts";
import { FakePage } from "../lib/page/fake-cluster-server.ts";

const VIEWS = ["/", "/nodes", "/services", "/timeline", "/logs", "/usage"];

describe.skipIf(unavailable("chromium"))("the page", () => {
  const server = new FakePage({ nodes: 5, tasks: 40 });
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    const address = await server.start();
    browser = await openBrowser();
    page = await browser.newPage();
    await page.goto(address);
    // The login takes a moment, and is lost with the page.
    await page.getByRole("navigation").waitFor();
  });
  beforeEach(async () => {
    await page.goto(`${server.origin}/nodes`);
    await page.locator("[data-task]").first().waitFor();
  });
  afterAll(async () => {
    await browser?.close();
    await server.stop();
  });

  const markOf = (task: string) => page.locator(`[data-task="${task}"] i`);

  test.each(VIEWS)("axe-core finds nothing serious in %s", async (path) => {
    const schemes = IS_LONG || path === "/" ? (["light", "dark"] as const) : (["light"] as const);
    for (const colorScheme of schemes) {
      await page.emulateMedia({ colorScheme });
      await page.goto(server.origin + path);
      await page.locator("main h1").first().waitFor({ state: "attached" });
      expect(await seriousProblems(page)).toEqual([]);
    }
  });

  test("keys lead to views, to the search and to help", async () => {
    await page.keyboard.press("?");
    await page.getByRole("dialog").waitFor();
    await page.keyboard.press("Escape");
    await page.keyboard.press("g");
    await page.keyboard.press("t");
    await page.getByRole("heading", { name: "The last hour" }).waitFor();
    await page.keyboard.press("/");
    expect(await page.evaluate("document.activeElement.type")).toBe("search");
  });

  test("dragging the timeline back shows the cluster as it was", async () => {
    const task = [...server.cluster.tasks.values()].find(({ state }) => state === "running");
    if (task === undefined) throw new Error("no task runs");
    server.tell(server.cluster.change(task.id, { state: "failed", sinceMs: Date.now() }));
    await expect.poll(() => markOf(task.id).getAttribute("class")).toBe("mark failed");
    const time = page.getByRole("slider");
    await time.click({ position: { x: 200, y: 10 } });
    await page.getByText("the cluster as it was then").waitFor();
    await expect.poll(() => markOf(task.id).getAttribute("class")).toBe("mark running");
    await expect.poll(() => page.url()).toMatch(/\?at=\d+$/);
    await page.keyboard.press("Escape");
    await expect.poll(() => markOf(task.id).getAttribute("class")).toBe("mark failed");
    expect(await time.getAttribute("aria-valuetext")).toBe("now");
    await time.focus();
    await page.keyboard.press("ArrowLeft");
    await page.getByRole("button", { name: "Back to now" }).click();
    expect(await time.getAttribute("aria-valuetext")).toBe("now");
  });

  test("shows a lost connection and a lost quorum until they recover", async () => {
    server.hasLeader = false;
    server.dropReaders();
    await page.getByText("No connection for").waitFor();
    await page.getByText("The managers have no leader.").waitFor();
    server.hasLeader = true;
    await page.getByText("No connection for").waitFor({ state: "detached" });
    await page.getByText("The managers have no leader.").waitFor({ state: "detached" });
  });

  test("an expired login asks for a token, and refuses a wrong one in the API's words", async () => {
    await page.evaluate(
      `localStorage.setItem("skep-session", '{"session":"old","role":"operator","expiresMs":0}')`,
    );
    await page.goto(server.origin);
    await page.getByLabel("Token").fill("wrong");
    await page.keyboard.press("Enter");
    await page.getByText("token: wrong, used or expired").waitFor();
    expect(await seriousProblems(page)).toEqual([]);
    await page.getByLabel("Token").fill("let-me-in");
    await page.keyboard.press("Enter");
    await page.getByRole("region", { name: "Stacks" }).waitFor();
  });
});
