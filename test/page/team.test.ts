/** The page under a login that has only some stacks. */
import { expect, onTestFinished, test } from "vitest";
import { unavailable } from "../lib/machine.ts";
import { openBrowser } from "../lib/page/browser.ts";
import { FakePage } from "../lib/page/fake-cluster-server.ts";

test.skipIf(unavailable("chromium"))(
  "a team's page speaks of its stacks, and drains no node",
  async () => {
    const server = new FakePage({ nodes: 3, tasks: 10, healthy: true, stacks: ["shop"] });
    const address = await server.start();
    onTestFinished(() => server.stop());
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    await page.goto(address);
    await page.getByRole("heading", { name: /^All is well in / }).waitFor();
    await page.getByRole("link", { name: "manager-1" }).click();
    await page.getByRole("heading", { name: "manager-1" }).waitFor();
    expect(await page.getByRole("button", { name: "Drain" }).count()).toBe(0);
    await page.route(/live\/at/, async (route) => {
      const line = await (await route.fetch()).json();
      await route.fulfill({ json: { ...line, state: { ...line.state, services: [], tasks: [] } } });
    });
    await page.goto(`${server.origin}/services?at=${Date.now() - 1000}`);
    await page.getByText("No services that you may see at that time").waitFor();
  },
);
