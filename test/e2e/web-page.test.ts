/** The web page on a real cluster, in a real browser. */
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { TestCluster } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";
import { openBrowser } from "../lib/page/browser.ts";

const PORT = 8443;
const LOOP = ["host", "sh", "-c", 'while :; do echo "round $V"; sleep 0.3; done'];

describe.skipIf(unavailable("docker", "chromium"))("the web page", () => {
  let cluster: TestCluster;
  let browser: Browser;
  let page: Page;
  let origin = "";

  beforeAll(async () => {
    cluster = await TestCluster.start({
      managers: 1,
      workers: 2,
      flags: ({ address }) => ["--ui-addr", `${address}:${PORT}`],
    });
    const create = ["ui", "token", "create", "--json", "--role", "operator"];
    const { Token, Address } = JSON.parse(await cluster.first.skepOk(...create));
    origin = new URL(Address).origin;
    browser = await openBrowser();
    page = await browser.newPage({ ignoreHTTPSErrors: true });
    await page.goto(`${origin}/#login=${Token}`);
    await page.getByText("worker-2").first().waitFor();
  });
  afterAll(async () => {
    await browser?.close();
    await cluster?.stop();
  });

  const docker = (...args: readonly string[]): Promise<string> => cluster.first.dockerOk(...args);
  const createService = (name: string, ...flags: readonly string[]): Promise<string> =>
    docker("service", "create", "--detach", "--name", name, ...flags, ...LOOP);
  const press = (name: string) => page.getByRole("button", { name, exact: true }).first().click();

  test("shows a service that the docker CLI creates, without a reload", async () => {
    await page.goto(`${origin}/services`);
    await page.getByText("No services yet").waitFor();
    await page.evaluate("window.isFirstLoad = true");
    await createService("first", "--env", "V=1");
    await page.getByRole("link", { name: "first", exact: true }).waitFor();
    expect(await page.evaluate("window.isFirstLoad")).toBe(true);
  });

  test("pauses, resumes and promotes an update with a canary", async () => {
    const flags = ["--label", "skep.update.canary=1", "--update-delay", "1s", "--env", "V=1"];
    await createService("app", "--replicas", "3", "--update-monitor", "100ms", ...flags);
    await page.goto(`${origin}/services/app`);
    await expect.poll(() => page.getByRole("cell", { name: /^Running/ }).count()).toBe(3);
    await press("Update");
    await page.getByLabel("Value of V").fill("2");
    await page.getByText("One task gets it first, as a canary").waitFor();
    await page.locator("form").getByRole("button", { name: "Update" }).click();
    await page.getByText("The canary waits for your decision").waitFor();
    await page.getByText("1 of 3 tasks are updated").waitFor();
    await press("Promote");
    await page.locator("form").getByRole("button", { name: "Promote" }).click();
    await press("Pause");
    await page.locator("form").getByRole("button", { name: "Pause" }).click();
    await page.getByRole("heading", { name: "The update is paused" }).waitFor();
    await press("Resume");
    await page.locator("form").getByRole("button", { name: "Resume" }).click();
    await page.getByRole("heading", { name: "Updated" }).waitFor();
    const state = await docker("service", "inspect", "-f", "{{.UpdateStatus.State}}", "app");
    expect(state.trim()).toBe("completed");
  });

  test("shows a service's spec and charts from the managers", async () => {
    await page.getByRole("region", { name: "Spec" }).getByText("skep.update.canary").waitFor();
    await page.getByRole("region", { name: "Activity" }).getByText("Lowest").waitFor();
  });

  test("shows the logs of all tasks, ended ones included", async () => {
    await page.goto(`${origin}/logs/app`);
    const log = page.getByRole("log");
    await log.getByText("round 2").first().waitFor();
    await page.getByRole("searchbox").fill("round 1");
    await log.locator("mark", { hasText: "round 1" }).first().waitFor();
  });

  test("searches the logs of a removed service, and shows those of a past moment", async () => {
    const script = "echo order 1234 paid; seq 6000; sleep 2; echo afterwards; exec sleep 100000";
    await docker("service", "create", "--detach", "--name", "gone", "host", "sh", "-c", script);
    const lastLine = async () => cluster.first.skepOk("logs", "gone", "-n1", "--json");
    await expect.poll(lastLine).toContain("afterwards");
    const before = Date.parse(JSON.parse(await lastLine()).time) - 1;
    await docker("service", "rm", "gone");
    const log = page.getByRole("log");
    await page.goto(`${origin}/logs/gone`);
    await page.getByText("Not deployed").waitFor();
    await log.getByText("afterwards").waitFor();
    // The line is older than the page that is loaded.
    await page.getByRole("searchbox").fill("ORDER 1234");
    await log.locator(".log-rows .log-row", { hasText: "gone.1" }).getByText("paid").click();
    await page.getByText(/^v1 \w{12}$/).waitFor();
    await page.goto(`${origin}/logs/gone?at=${before}`);
    await expect.poll(() => log.locator(".log-rows .log-text").last().textContent()).toBe("6000");
    await page.goto(`${origin}/logs/never`);
    await page.getByText("There is no service or task never").waitFor();
  });

  test("opens a terminal in a task on another host", async () => {
    await createService("far", "--constraint", "node.hostname==worker-2", "--env", "V=far");
    await page.goto(`${origin}/services/far`);
    await page.getByRole("link", { name: "worker-2", exact: true }).first().waitFor();
    await page.getByRole("link", { name: "Console of far.1" }).click();
    await page.locator(".xterm-helper-textarea").waitFor({ state: "attached" });
    await page.keyboard.type("echo $V $((6 * 7)); exit 3\r");
    await page.getByText("The command has ended with exit code 3.").waitFor();
    expect(await page.locator(".xterm-rows").textContent()).toContain("far 42");
  });

  test("a read-only link shows a variable's name, and a removed token's link nothing", async () => {
    const create = async () =>
      JSON.parse(await cluster.first.skepOk("ui", "token", "create", "--json"));
    const [reader, removed] = [await create(), await create()];
    await cluster.first.skepOk("ui", "token", "rm", removed.Name);
    const tab = await browser.newPage({ ignoreHTTPSErrors: true });
    await tab.goto(`${origin}/services/far#login=${reader.Token}`);
    await tab.getByText("[hidden]").first().waitFor({ state: "attached" });
    expect(await tab.locator("main").textContent()).not.toContain("sleep 0.3");
    await tab.goto(`${origin}/services/far#login=${removed.Token}`);
    await tab.getByText("this login is unknown or has ended").waitFor();
    await tab.close();
  });

  test("shows how a killed worker's tasks move, live and replayed", async () => {
    const tasksOn = (name: string) =>
      page.locator("li.node", { hasText: name }).getByText(/^app\.\d$/);
    await page.goto(`${origin}/nodes`);
    await tasksOn("worker-2").waitFor();
    const before = Date.now();
    await cluster.named("worker-2").crash();
    await expect.poll(() => tasksOn("worker-2").count()).toBe(0);
    const elsewhere = async () =>
      (await tasksOn("manager-1").count()) + (await tasksOn("worker-1").count());
    await expect.poll(elsewhere).toBe(3);
    await page.goto(`${origin}/nodes?at=${before}`);
    await page.getByText("the cluster as it was then").waitFor();
    await tasksOn("worker-2").waitFor();
  });

  test("a drain asks again if another service would stop since its question", async () => {
    const createOnNode = async (name: string) => {
      await createService(name, "--constraint", "node.hostname==worker-1");
      const state = () => docker("service", "ps", "--format", "{{.CurrentState}}", name);
      await expect.poll(state).toMatch(/^Running/);
    };
    const availability = async () =>
      (await docker("node", "inspect", "-f", "{{.Spec.Availability}}", "worker-1")).trim();
    const alerts = () => page.getByRole("dialog").getByRole("alert").allInnerTexts();
    await createOnNode("mine");
    await page.goto(`${origin}/services/mine`);
    await page.getByRole("link", { name: "worker-1", exact: true }).first().click();
    await press("Drain");
    await page.locator("form").getByRole("button", { name: "Drain" }).click();
    await expect.poll(alerts).toEqual([expect.stringMatching(/^mine stops/)]);
    await createOnNode("theirs");
    await press("Drain anyway");
    const both = [/^New since you confirmed:\s+theirs stops/, /^mine stops/];
    await expect.poll(alerts).toEqual(both.map((text) => expect.stringMatching(text)));
    expect(await availability()).toBe("active");
    // The page's server and skepd must also pass the yes to a question with many findings.
    const more = Array.from({ length: 800 }, (_, at) => String(at).padStart(12, "0"));
    await page.route(/accept=/, (route) =>
      route.continue({ url: route.request().url().replace("accept=", `accept=${more},`) }),
    );
    await press("Drain anyway");
    await page.getByRole("dialog").waitFor({ state: "detached" });
    expect(await availability()).toBe("drain");
  });
});
