/** The page's stacks, volumes and schedules, and what a service says about its trouble. */
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { unavailable } from "../lib/machine.ts";
import { openBrowser, seriousProblems } from "../lib/page/browser.ts";
import { FakePage } from "../lib/page/fake-cluster-server.ts";
import { addJobs } from "../lib/page/fake-views-api.ts";

describe.skipIf(unavailable("chromium"))("the page", () => {
  const server = new FakePage({ nodes: 5, tasks: 20 });
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    browser = await openBrowser();
    page = await browser.newPage();
    addJobs(server.cluster);
    await page.goto(await server.start());
    await page.locator("[data-verdict]").waitFor();
    server.stage("crash-loop");
  });
  beforeEach(() => {
    server.calls.splice(0);
  });
  afterAll(async () => {
    await browser?.close();
    await server.stop();
  });

  const open = (path: string) => page.goto(server.origin + path);
  const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
  const region = (name: string) => page.getByRole("region", { name, exact: true });
  const row = (text: string) => page.getByRole("row").filter({ hasText: text }).first();

  test("shows a crashing service in red although its task runs, and charts its requests", async () => {
    await open("/services/shop_web");
    await page.locator("[data-service-state=critical]").getByText("Down").waitFor();
    await region("Problems").getByText("FATAL cannot serve").waitFor();
    await region("Activity").getByText("Errors (5xx)").waitFor();
  });

  test("shows a failed task's log, and hides the passwords of the spec until asked", async () => {
    await open("/services/mail_spam");
    await region("Last failure").getByText("exit code 137").waitFor();
    await region("Last failure").getByText("payment provider").waitFor();
    await region("Activity").getByText("Replicas").waitFor();
    expect(await region("Activity").textContent()).not.toContain("Requests");
    await region("Spec").getByText("postgres://mail:••••••••@db").waitFor();
    expect(await region("Spec").textContent()).not.toMatch(/hunter2|[0-9a-f]{13}/);
    await page.getByLabel("Show passwords").check();
    await region("Spec").getByText("hunter2").waitFor();
  });

  test("compares any two versions of a stack, and keeps them in the address", async () => {
    await open("/stacks");
    await row("degraded").getByRole("link", { name: "shop", exact: true }).click();
    await region("Difference").locator("ins", { hasText: "debug" }).waitFor();
    await page.getByLabel("Compare").selectOption("1");
    await region("Difference").getByText("shop_export added").waitFor();
    await expect.poll(() => page.url()).toMatch(/\/stacks\/shop\?from=1$/);
    expect(await seriousProblems(page)).toEqual([]);
  });

  test("says what a stack's rollback will do before it does it", async () => {
    await open("/stacks/shop");
    await press("Roll back");
    const dialog = page.getByRole("dialog");
    await dialog.getByText("This updates 1 service.").waitFor();
    await dialog.getByRole("combobox").selectOption("1");
    await dialog.getByText("This updates 1 service and removes 1 service.").waitFor();
    expect(server.calls).toEqual([]);
    const warning = { Name: "shop_web", Message: "the image had no digest" };
    await page.route(
      /stacks\/shop\/rollback\?guard=refuse$/,
      (route) => route.fulfill({ json: { Warnings: [warning] } }),
      { times: 1 },
    );
    const sent = page.waitForRequest((request) => request.method() === "POST");
    await press("Roll back to version 1");
    expect((await sent).postDataJSON()).toEqual({ To: 1, Basis: "4" });
    await dialog.getByText("shop_web: the image had no digest").waitFor();
  });

  test("lists a stack's variables, shows values when asked, and says when a new one waits", async () => {
    await open("/stacks/shop");
    await row("DB_PASSWORD").getByText("waits for a deploy").waitFor();
    expect(await region("Variables").textContent()).not.toContain("sk-1");
    await page.getByLabel("Show values").check();
    await region("Variables").getByText("<b>sk-1</b>").waitFor();
    expect(await seriousProblems(page)).toEqual([]);
    const json = { Warnings: [], Waits: "shop_db has it in its command" };
    await page.route(/variables\?guard=refuse$/, (route) => route.fulfill({ json }), { times: 1 });
    await press("Change: DB_PASSWORD");
    await page.getByRole("dialog").getByRole("textbox").fill("a$b\n'c'");
    const sent = page.waitForRequest((request) => request.method() === "POST");
    await press("Save");
    const Value = "a$b\n'c'";
    expect((await sent).postDataJSON()).toEqual({
      Set: [{ Name: "DB_PASSWORD", Value }],
      Revision: 7,
    });
    await page.getByRole("dialog").getByText("waits for the next deploy").waitFor();
  });

  test("shows a colleague's change of a variable before it removes that variable", async () => {
    await open("/stacks/shop");
    await press("Remove: DB_PASSWORD");
    const Variables = [{ Name: "DB_PASSWORD", Value: "a colleague's" }];
    await page.route(/variables\/values$/, (route) =>
      route.fulfill({ json: { Revision: 8, Variables, ForPreviews: [] } }),
    );
    const revisions: number[] = [];
    await page.route(/variables\?guard=refuse$/, (route) => {
      revisions.push(route.request().postDataJSON().Revision);
      const stale = { message: "have changed", reason: { kind: "out-of-sequence" } };
      return route.fulfill(
        revisions.at(-1) === 8 ? { json: { Warnings: [] } } : { status: 400, json: stale },
      );
    });
    const dialog = page.getByRole("dialog");
    const remove = () => dialog.getByRole("button", { name: "Remove", exact: true }).click();
    await remove();
    await dialog.getByText("Changed: DB_PASSWORD, API_KEY").waitFor();
    await press("Review with these changes");
    await remove();
    await dialog.waitFor({ state: "hidden" });
    expect(revisions).toEqual([7, 8]);
    await page.unrouteAll();
  });

  test("shows the logs of a stack's services together", async () => {
    await open("/logs/stack:mail");
    for (const name of ["mail_smtp.1", "mail_queue.1"])
      await page.getByRole("log").getByText(name).first().waitFor();
  });

  test("lists volumes with the one in trouble first, their moves, and measures one", async () => {
    await open("/volumes");
    await region("Moves and restores").getByText("26 GiB of 41 GiB").waitFor();
    await press("Measure metrics_dashboards");
    await row("metrics_dashboards").getByText("256 MiB").waitFor();
    const first = page.locator(".volumes tbody tr").first();
    expect(await first.textContent()).toMatch(/^mail_spool.*Backup failed/);
    expect(await seriousProblems(page)).toEqual([]);
  });

  test("lists schedules, runs a job, and gives the focus back", async () => {
    await open("/schedules");
    await row("shop_invoices").getByText("Every day at 03:00").waitFor();
    expect(await seriousProblems(page)).toEqual([]);
    await press("Run now: shop_export");
    await press("Run now");
    await page.locator("[aria-label='Run now: shop_export']:focus").waitFor();
    expect(server.calls).toEqual([
      {
        path: "/skep/v1/services/job-export/run?warnings=1&guard=refuse",
        body: { Seen: expect.any(Number) },
      },
    ]);
    await page.getByRole("link", { name: "shop_export", exact: true }).click();
    await region("Runs").getByText("exit code 2").waitFor();
  });

  test("lists the audit's records, the newest first, and finds one by a field", async () => {
    await open("/audit");
    await page.getByText("Records stay for 90 days").waitFor();
    const rows = page.locator("tbody tr");
    expect(await rows.first().textContent()).toMatch(/jane.*<b>swarm<\/b>.*expected admin/);
    expect(await seriousProblems(page)).toEqual([]);
    await page.getByLabel("Find records").fill("env.mode");
    await expect.poll(() => rows.count()).toBe(1);
    expect(await rows.textContent()).toContain("update service shop_web: Env.MODE");
  });

  test("changes nothing in the past, and says where it shows the present", async () => {
    await open(`/schedules?at=${Date.now() - 3 * 3_600_000}`);
    await page.getByText("so it shows the present").waitFor();
    await row("shop_export").waitFor();
    expect(await page.getByRole("button", { name: /Run now/ }).count()).toBe(0);
    await page.getByRole("navigation").getByRole("link", { name: "Stacks" }).click();
    await page.getByRole("link", { name: "shop", exact: true }).click();
    await region("Difference").getByText("From version 2 to version 3").waitFor();
    expect(await page.getByRole("button", { name: "Roll back" }).count()).toBe(0);
  });

  test("gives a read-only login no rollback and no earlier values of variables", async () => {
    await page.addInitScript(`{
      const session = JSON.parse(localStorage.getItem("skep-session"));
      localStorage.setItem("skep-session", JSON.stringify({ ...session, role: "read-only" }));
    }`);
    await open("/stacks/shop");
    await region("Difference")
      .getByText("changed; only those who may deploy see the value")
      .waitFor();
    expect(await page.getByRole("button", { name: "Roll back" }).count()).toBe(0);
  });
});
