/** The overview in a browser: what the first screen says about a cluster in trouble. */
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { unavailable } from "../lib/machine.ts";
import { openBrowser, seriousProblems } from "../lib/page/browser.ts";
import { FakePage } from "../lib/page/fake-cluster-server.ts";

describe.skipIf(unavailable("chromium"))("the overview", () => {
  let server: FakePage;
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    browser = await openBrowser();
    page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  });
  beforeEach(async () => {
    server = new FakePage({ nodes: 4, tasks: 30, healthy: true });
    await page.goto(await server.start());
    await page.locator('[data-verdict="ok"]').waitFor();
  });
  afterEach(() => server.stop());
  afterAll(() => browser?.close());

  const region = (name: string) => page.getByRole("region", { name, exact: true });
  const open = (name: string) => page.getByRole("navigation").getByRole("link", { name }).click();

  test("names the nodes that the cluster can't lose, and stays green", async () => {
    await page.getByText("Failover: the cluster can't lose w1 (needed by shop_db).").waitFor();
    expect(await page.locator('[data-verdict="ok"]').count()).toBeGreaterThan(0);
  });

  test("shows the cause and the next step of four problems on the first screen", async () => {
    await region("Stacks").getByRole("link", { name: "grafana.internal" }).waitFor();
    await region("Latest deploys").getByText("Version 3 by jane").first().waitFor();
    const kinds = ["crash-loop", "lost-node", "waiting-tasks", "disk"] as const;
    const problems = kinds.map((kind) => server.stage(kind));
    await page.getByRole("heading", { name: "4 problems" }).waitFor();
    await expect.poll(() => page.title()).toBe("(4) Overview · production · Skep");
    const strip = await region("Timeline").boundingBox();
    for (const { kind, title, cause, next } of problems) {
      for (const text of [title, cause, next.text, next.command ?? ""]) {
        const box = await page.locator(`[data-problem="${kind}"]`).getByText(text).boundingBox();
        expect((box?.y ?? Number.NaN) + (box?.height ?? 0), text).toBeLessThan(strip?.y ?? 0);
      }
    }
    const crash = await page.locator('[data-problem="crash-loop"]').textContent();
    expect(crash).toContain("<b>exiting</b>");
    expect(crash).toContain("@sha256:9f2c41d07be3, environment");
    for (const colorScheme of ["dark", "light"] as const) {
      await page.emulateMedia({ colorScheme });
      expect(await seriousProblems(page)).toEqual([]);
    }
  });

  test("while a service starts, the headline says so and the first screen says why", async () => {
    const [{ id }] = server.cluster.tasks.values();
    server.tell(server.cluster.change(id, { state: "starting" }));
    await page.getByRole("heading", { name: "shop_web is starting" }).waitFor();
    await region("Services to watch")
      .getByText(/^shop_web is starting \(2 of 3 replicas\): its task starts on /)
      .waitFor();
    expect(await page.locator("[data-verdict]").getAttribute("data-verdict")).toBe("busy");
    await expect.poll(() => page.title()).toMatch(/^shop_web is starting · Overview/);
    expect(await seriousProblems(page)).toEqual([]);
    server.tell(server.cluster.change(id, { state: "running" }));
    await page.locator('[data-verdict="ok"]').waitFor();
  });

  test("the end of a long log line is in sight, also beside other problems", async () => {
    const line = `FATAL ${"cannot create the pool; nested exception is ".repeat(12)}Access denied`;
    server.stage("crash-loop", { evidence: { exitCode: 1, logLines: ["starting", line] } });
    await page.getByText(line).waitFor();
    server.stage("disk");
    server.stage("waiting-tasks");
    await page.getByRole("heading", { name: "3 problems" }).waitFor();
    const hidden = await page.getByText(line).evaluate((e) => e.scrollHeight - e.clientHeight);
    expect(hidden).toBe(0);
  });

  test("of many problems it shows the first ten in short, and all on demand", async () => {
    for (let i = 0; i < 12; i++) server.stage("crash-loop");
    await page.getByRole("heading", { name: "12 problems" }).waitFor();
    const counts = () =>
      Promise.all(["[data-problem]", "[data-problem] pre"].map((one) => page.locator(one).count()));
    expect(await counts()).toEqual([10, 2]);
    await page.getByRole("button", { name: "Show all 12 problems" }).click();
    await expect.poll(counts).toEqual([12, 12]);
  });

  test("a solved problem leaves the list, and stays in the timeline and in the past", async () => {
    const { title } = server.stage("waiting-tasks");
    await page.locator('[data-verdict="warning"]').waitFor();
    server.solve();
    await page.getByRole("heading", { name: "metrics_loki is degraded" }).waitFor();
    const { id } = [...server.cluster.tasks.values()].find(({ node }) => node === "");
    const [node] = server.cluster.nodes.keys();
    server.tell(server.cluster.change(id, { node, state: "running" }));
    await page.locator('[data-verdict="ok"]').waitFor();
    expect(await page.locator("[data-problem]").count()).toBe(0);
    await region("Solved problems").getByText(title).waitFor();
    await open("Timeline");
    await region("Problems").getByText("Lasted 26 min").waitFor();
    await region("Problems").getByRole("link", { name: title }).click();
    await page.getByText("the cluster as it was then").waitFor();
    await page.locator('[data-problem="waiting-tasks"]').waitFor();
  });

  test("without a quorum the silent managers look dead and nothing looks healthy", async () => {
    const colour = () =>
      page.evaluate<string>(`getComputedStyle(document.querySelector(".chip .icon")).color`);
    await page.locator(".chip").first().waitFor();
    const healthy = await colour();
    server.stage("quorum");
    await page.getByText("The managers have no leader.").waitFor();
    await expect.poll(() => region("Nodes").getByText("Unreachable").count()).toBe(2);
    expect(await colour()).not.toBe(healthy);
    await open("Nodes");
    await expect.poll(() => page.locator(".node.absent").count()).toBe(2);
  });

  test("without a connection the verdict is no longer that all is well", async () => {
    server.refuses = true;
    server.dropReaders();
    await page.getByRole("heading", { name: "No connection" }).waitFor();
    expect(await page.locator("[data-verdict]").getAttribute("data-verdict")).toBe("unknown");
  });

  test("a crashing task is red on the map while it runs, also at the map's other address", async () => {
    const { evidence } = server.stage("crash-loop");
    await page.goto(`${server.origin}/?q=is:failed`);
    await page.locator(`[data-task="${evidence.task}"] .mark.failed`).waitFor();
    await expect.poll(() => page.locator("[data-task]").count()).toBe(1);
    await page.getByRole("searchbox").fill("");
    await expect.poll(() => page.locator("[data-task]").count()).toBe(30);
  });

  test("a node's view shows its problem and its machine, and drains it after a question", async () => {
    server.stage("disk");
    await region("Nodes").getByRole("link", { name: "manager-2" }).click();
    await region("Evidence").getByText("disks: engine, skepd").waitFor();
    expect(await region("Evidence").textContent()).toMatch(/worked 4 s ago.*not checked/s);
    await region("Machine").getByText("Docker 28.5.2").waitFor();
    await page.getByText("138 GiB free").waitFor();
    await region("Network").getByText("3.3 GiB received").waitFor();
    await page.locator('[data-problem="disk"]').waitFor();
    expect(await seriousProblems(page)).toEqual([]);
    await page.getByRole("button", { name: "Drain" }).click();
    await page.getByText(/^Stops \d+ tasks on this node/).waitFor();
    expect(server.calls).toEqual([]);
    await page.getByRole("dialog").getByRole("button", { name: "Drain" }).click();
    await expect
      .poll(() => server.calls)
      .toMatchObject([{ body: { Availability: "drain", Role: "manager" } }]);
  });

  test("a phone shows the verdict, and no view is wider than its screen", async () => {
    server.stage("crash-loop");
    await page.setViewportSize({ width: 360, height: 740 });
    for (const view of ["Overview", "Nodes", "Timeline", "Logs", "Usage"]) {
      await open(view);
      await page.locator("main h1").waitFor();
      const excess = `[document.body, document.querySelector("main")].map((e) => e.scrollWidth - e.clientWidth)`;
      await expect.poll(() => page.evaluate(excess), { message: view }).toEqual([0, 0]);
    }
    expect(await page.locator('[data-verdict="critical"]').isVisible()).toBe(true);
  });
});
