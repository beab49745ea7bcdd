/** One browser, used by one person after another. */
import type { Browser, BrowserContext, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { unavailable } from "../lib/machine.ts";
import { openBrowser } from "../lib/page/browser.ts";
import { FakePage, GUEST_TOKEN } from "../lib/page/fake-cluster-server.ts";

describe.skipIf(unavailable("chromium"))("after another user, the page", () => {
  const server = new FakePage({ nodes: 3, tasks: 10, healthy: true });
  const [{ name: earlier }] = server.cluster.state().services;
  let link = "";
  let browser: Browser;
  let context: BrowserContext;
  let page: Page;

  beforeAll(async () => {
    link = (await server.start()).replace("/#", "/services#");
    browser = await openBrowser();
  });
  beforeEach(async () => {
    context = await browser.newContext();
    page = await context.newPage();
    await page.goto(link);
    await page.getByText(earlier).first().waitFor();
  });
  afterEach(() => context.close());
  afterAll(async () => {
    await browser?.close();
    await server.stop();
  });

  /** Returns a function that says whether the earlier user's service was drawn from now on. */
  async function watch(tab: Page): Promise<() => Promise<boolean>> {
    const script = `new MutationObserver(() => {
      if (document.body?.textContent.includes(${JSON.stringify(earlier)})) sessionStorage.drawn = 1;
    }).observe(document, { childList: true, subtree: true, characterData: true })`;
    await tab.addInitScript(script);
    await tab.evaluate(`void ${script}`);
    return async () => (await tab.evaluate("sessionStorage.drawn")) !== undefined;
  }
  const linkOf = (token: string): string => `${server.origin}/services#login=${token}`;
  const showsGuest = (tab: Page) => tab.getByText("No services yet").waitFor();

  test("draws nothing of that user for the next login at the form", async () => {
    await page.getByRole("button", { name: "Keyboard shortcuts and logout" }).click();
    await page.getByRole("button", { name: "Log out" }).click();
    await page.getByLabel("Token").fill(GUEST_TOKEN);
    const wasDrawn = await watch(page);
    await page.keyboard.press("Enter");
    await showsGuest(page);
    expect(await wasDrawn()).toBe(false);
  });

  test("follows a link in the open tab, and so do the other tabs", async () => {
    const other = await context.newPage();
    await other.goto(`${server.origin}/services`);
    await other.getByText(earlier).first().waitFor();
    await page.goto(linkOf(GUEST_TOKEN));
    await showsGuest(page);
    await showsGuest(other);
    expect(page.url()).toBe(`${server.origin}/services`);
  });

  test("asks for a token at the link of a removed one, also after a reload", async () => {
    await page.goto(`${server.origin}/icon.svg`);
    const wasDrawn = await watch(page);
    await page.goto(linkOf("removed"));
    await page.getByText("token: wrong, used or expired").waitFor();
    await page.reload();
    await page.getByLabel("Token").waitFor();
    expect(await wasDrawn()).toBe(false);
  });

  test("keeps the session when its own link, which works once, is opened again", async () => {
    const again = await context.newPage();
    await again.route("**/login", (route) => route.fulfill({ status: 401, body: "used" }));
    await again.goto(link);
    await again.getByText(earlier).first().waitFor();
    expect(await again.getByLabel("Token").count()).toBe(0);
  });
});
