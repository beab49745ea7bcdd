/** The pictures in docs/images. `UPDATE=1` takes them again. */
import { mkdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { unavailable } from "../lib/machine.ts";
import { openBrowser } from "../lib/page/browser.ts";
import { FakePage } from "../lib/page/fake-cluster-server.ts";

const SIZE = { width: 1280, height: 720 } as const;
const DOCS = fileURLToPath(new URL("../../docs/", import.meta.url));

describe.skipIf(unavailable("chromium"))("docs/page.md shows the view", () => {
  const server = new FakePage({ nodes: 12, tasks: 120 });
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    browser = await openBrowser();
    page = await browser.newPage({ viewport: SIZE });
    await page.goto(await server.start());
    await page.locator("[data-verdict]").waitFor();
  });
  afterAll(async () => {
    await browser?.close();
    await server.stop();
  });

  test.each([
    ["map", "/nodes", "text=worker-9"],
    ["service", "/services/shop_api", "text=Promote"],
    ["sites", "/sites", "text=to the canary"],
    ["timeline", "/timeline", "text=is updated"],
    ["logs", "/logs/shop_web", ".log-rows .log-row"],
    ["console", "/console/shop_web.1", ".xterm-rows span"],
    ["usage", "/usage?by=services", "text=shop_web"],
  ])("%s", async (view, path, expected) => {
    await page.goto(`${server.origin}${path}`);
    await page.locator(expected).first().waitFor();
    const file = `images/page-${view}.png`;
    if (process.env["UPDATE"] === "1") {
      mkdirSync(`${DOCS}images`, { recursive: true });
      // Usage comes every few seconds.
      await page.waitForTimeout(4_000);
      await page.screenshot({ path: DOCS + file });
    }
    expect(sizeOf(readFileSync(DOCS + file))).toEqual(SIZE);
    expect(readFileSync(`${DOCS}page.md`, "utf8")).toContain(`(${file})`);
  });
});

function sizeOf(png: Buffer): { readonly width: number; readonly height: number } {
  return { width: png.readUInt32BE(16), height: png.readUInt32BE(20) };
}
