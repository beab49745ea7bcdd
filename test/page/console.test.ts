/** The page's terminal, under the policy that the page server sends. */
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { unavailable } from "../lib/machine.ts";
import { openBrowser, seriousProblems } from "../lib/page/browser.ts";
import { FakePage } from "../lib/page/fake-cluster-server.ts";

describe.skipIf(unavailable("chromium"))("the page's console", () => {
  const server = new FakePage({ nodes: 5, tasks: 50 });
  const errors: string[] = [];
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    browser = await openBrowser();
    page = await browser.newPage();
    page.on("console", (message) => {
      if (message.type() === "error") errors.push(message.text());
    });
    await page.goto(await server.start());
    await page.locator("[data-verdict]").waitFor();
    await page.goto(`${server.origin}/console/shop_web.1`);
  });
  afterAll(async () => {
    await browser?.close();
    await server.stop();
  });

  test("types, shows colours and breaks no policy", async () => {
    const prompt = page.locator(".xterm-rows span", { hasText: ":/#" }).first();
    await prompt.waitFor();
    const colour = `getComputedStyle(document.querySelector(".xterm-rows span")).color`;
    expect(await page.evaluate(colour)).toBe("rgb(90, 200, 120)");
    await page.keyboard.type("echo hello\r");
    await page.locator(".xterm-rows", { hasText: "echo hello" }).waitFor();
    expect(errors).toEqual([]);
  });

  test("copies what is selected, and gives the focus back", async () => {
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await page.locator(".xterm-rows span", { hasText: "hello" }).first().waitFor();
    await page.locator(".xterm-screen").dblclick({ position: { x: 10, y: 8 } });
    await page.keyboard.press("Control+c");
    const copied = () => page.evaluate("navigator.clipboard.readText()");
    await expect.poll(copied).toMatch(/^(manager|worker)-\d/);
    await page.keyboard.press("Shift+Escape");
    expect(await page.evaluate("document.activeElement.tagName")).toBe("BODY");
    await page.locator(".xterm-screen").click();
  });

  test("reads aloud on demand", async () => {
    await page.getByLabel("Screen reader").check();
    await page.locator(".xterm-accessibility", { hasText: "echo hello" }).waitFor();
    expect(await seriousProblems(page)).toEqual([]);
  });

  test("shows the exit code, and connects again", async () => {
    await page.locator(".xterm-helper-textarea").press("Control+d");
    await page.getByText("The command has ended with exit code 130.").waitFor();
    await page.getByRole("button", { name: "Connect again" }).click();
    await page.getByText("The command has ended").waitFor({ state: "detached" });
    await page.locator(".xterm-rows span", { hasText: ":/#" }).first().waitFor();
    expect(await page.locator(".xterm-rows", { hasText: "echo hello" }).count()).toBe(0);
  });
});
