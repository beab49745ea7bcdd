/** The page's services: what runs, what waits, and actions that say what they will do. */
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { unavailable } from "../lib/machine.ts";
import { openBrowser, seriousProblems } from "../lib/page/browser.ts";
import { FakePage } from "../lib/page/fake-cluster-server.ts";

describe.skipIf(unavailable("chromium"))("the page's services", () => {
  const server = new FakePage({ nodes: 5, tasks: 50 });
  const readOnly = new FakePage({ nodes: 5, tasks: 50, role: "read-only" });
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    browser = await openBrowser();
    page = await browser.newPage();
    await page.goto(await server.start());
    await page.locator("[data-verdict]").waitFor();
  });
  beforeEach(async () => {
    server.calls.splice(0);
    await page.goto(`${server.origin}/services/mail_queue`);
    await page.getByRole("heading", { name: "mail_queue" }).waitFor();
  });
  afterAll(async () => {
    await browser?.close();
    await server.stop();
    await readOnly.stop();
  });

  const press = (name: string) => page.getByRole("button", { name, exact: true }).click();

  test("scales a service, and says before what will happen", async () => {
    await press("Scale");
    await page.getByRole("spinbutton", { name: "Replicas" }).fill("8");
    await page.getByText("Starts 3 more tasks.").waitFor();
    expect(await seriousProblems(page)).toEqual([]);
    await press("Scale to 8");
    await page.getByRole("dialog").waitFor({ state: "detached" });
    const [call] = server.calls;
    expect(call?.path).toMatch(/^\/services\/\w+\/update\?version=\d+&guard=refuse$/);
    expect(call?.body).toMatchObject({ Name: "mail_queue", Mode: { Replicated: { Replicas: 8 } } });
  });

  test("shows a refusal in the API's words, and keeps what was typed", async () => {
    server.refusal = "rpc error: code = Unknown desc = the disk is full";
    await press("Update");
    await page.getByLabel("Image").fill("redis:9");
    await page.getByText("Replaces 5 tasks, 1 at a time.").waitFor();
    await page.getByLabel("Image").press("Enter");
    await page.getByRole("alert").getByText("the disk is full").waitFor();
    expect(await page.getByLabel("Image").inputValue()).toBe("redis:9");
  });

  const finding = (ID: string, Harm: string, more = {}) => ({
    ID,
    Rule: "split-data",
    Verdict: "asks",
    Kind: "service",
    Name: "mail_queue",
    Harm,
    WayAhead: "Add the label `skep.volume=anywhere`",
    ...more,
  });
  const refusal = (findings: readonly object[], kind = "guarded") => ({
    status: 400,
    json: { message: "--accept split-data", reason: { kind, doubts: ["--accept"], findings } },
  });
  /** Answers the updates in this order, and returns their queries' `guard` and `accept`. */
  const scaleWith = async (...answers: readonly object[]): Promise<readonly string[]> => {
    const sent: string[] = [];
    await page.route(
      /\/update\?/,
      (route) => {
        const query = new URL(route.request().url()).searchParams;
        return route.fulfill(
          answers[sent.push(`${query.get("guard")} ${query.get("accept")}`) - 1],
        );
      },
      { times: answers.length },
    );
    await press("Scale");
    await page.getByRole("spinbutton", { name: "Replicas" }).fill("8");
    await press("Scale to 8");
    return sent;
  };
  const alerts = () => page.getByRole("dialog").getByRole("alert").allInnerTexts();

  test("a yes names the findings that were shown, and one that has appeared since is asked", async () => {
    const [split, second] = [finding("a1", "queue is split"), finding("b2", "spool is split")];
    const kept = finding("c3", "port 25 keeps its address", { Verdict: "alters", WayAhead: "" });
    const sent = await scaleWith(
      refusal([kept, split]),
      refusal([{ ...split, IsAccepted: true }, second, kept]),
      { json: { Warnings: [split.Harm, second.Harm, kept.Harm, "m2 did not answer"] } },
    );
    const ahead = "Add the label skep.volume=anywhere";
    await expect.poll(alerts).toEqual([`queue is split. ${ahead}`, kept.Harm]);
    await press("Scale to 8 anyway");
    await expect
      .poll(alerts)
      .toEqual([
        expect.stringMatching(/^New since you confirmed:\s+spool is split/),
        `queue is split. ${ahead}`,
        kept.Harm,
      ]);
    expect(await seriousProblems(page)).toEqual([]);
    await press("Scale to 8 anyway");
    await expect.poll(alerts).toEqual(["m2 did not answer"]);
    expect(sent).toEqual(["refuse null", "refuse a1", "refuse a1,b2"]);
  });

  test("shows all findings of a change that no yes passes, and keeps the fields", async () => {
    const second = finding("b2", "8 tasks write spool", { Verdict: "refuses", WayAhead: "" });
    await scaleWith(refusal([second, finding("a1", "queue is split")], "refused"));
    await expect.poll(alerts).toEqual([second.Harm, expect.stringMatching(/^queue is split/)]);
    expect(await page.getByRole("dialog").innerText()).not.toMatch(/anyway|--accept/);
    expect(await page.getByRole("spinbutton", { name: "Replicas" }).inputValue()).toBe("8");
  });

  test("shows the doubts of a 0.7.0 manager, and accepts all once they are confirmed", async () => {
    const doubts = ["mail_queue: its tasks would not all see the same data"];
    const json = { message: "nothing was changed", reason: { kind: "guarded", doubts } };
    await page.route(/guard=refuse$/, (route) => route.fulfill({ status: 400, json }), {
      times: 1,
    });
    await press("Scale");
    await page.getByRole("spinbutton", { name: "Replicas" }).fill("8");
    await press("Scale to 8");
    await page.getByRole("alert").getByText("not all see the same data").waitFor();
    expect([server.calls, await seriousProblems(page)]).toEqual([[], []]);
    await press("Scale to 8 anyway");
    await page.getByRole("dialog").waitFor({ state: "detached" });
    expect(server.calls).toMatchObject([
      {
        path: expect.stringMatching(/guard=accept$/),
        body: { Mode: { Replicated: { Replicas: 8 } } },
      },
    ]);
  });

  test("has a new image pinned, and shows its progress, then the API's warnings", async () => {
    const warning = "shop:7: no answer from m2";
    const json = [{ Name: "shop:7", Step: "packing", Node: "m1", Bytes: 45e6, Size: 120e6 }];
    await page.route(/images\/progress$/, (route) => route.fulfill({ json }));
    await page.route(
      /resolveImage=always$/,
      async (route) => {
        await page.getByRole("status").getByText("Packing shop:7 on m1: 45 of 120 MB").waitFor();
        await route.fulfill({ json: { Warnings: [warning] } });
      },
      { times: 1 },
    );
    await press("Update");
    await page.getByLabel("Image").fill("shop:7");
    await page.getByLabel("Image").press("Enter");
    await page.getByRole("alert").getByText(warning).waitFor();
    expect(await seriousProblems(page)).toEqual([]);
    await press("Close");
    await page.getByText(warning).waitFor({ state: "detached" });
  });

  test("rolls back to a chosen version", async () => {
    await press("Roll back");
    await page.getByRole("combobox").selectOption({ index: 1 });
    await page.getByRole("dialog").locator("ins", { hasText: "info" }).waitFor();
    await press("Roll back to version 1");
    await expect.poll(() => server.calls.length).toBe(1);
    expect(server.calls[0]?.path).toMatch(
      /^\/skep\/v1\/services\/\w+\/rollback\?warnings=1&guard=refuse$/,
    );
    expect(server.calls[0]?.body).toEqual({ To: 1, Seen: expect.any(Number) });
  });

  test("offers to try again when a dialog's answer breaks off", async () => {
    await page.route(/services\/\w+\/history$/, (route) => route.abort());
    await press("Scale");
    await page.getByRole("dialog").getByText("the page's server does not answer").waitFor();
    await page.unrouteAll();
    await press("Try again");
    await page.getByRole("spinbutton", { name: "Replicas" }).waitFor();
  });

  test("says so if its script does not load, and loads again", async () => {
    await page.route(/page\.js$/, (route) => route.abort(), { times: 1 });
    await page.reload();
    await page.getByRole("link", { name: "Try again" }).click();
    await page.getByRole("heading", { name: "mail_queue" }).waitFor();
    expect(await page.getByText("The page has not loaded").count()).toBe(0);
  });

  test("explains node by node why a task waits", async () => {
    await page.goto(`${server.origin}/services/shop_search`);
    const waits = page.getByRole("region", { name: "What tasks wait for" });
    await waits.getByRole("cell", { name: "1 GB needed, 212 MB free" }).first().waitFor();
    expect(await seriousProblems(page)).toEqual([]);
  });

  test("offers no actions to a read-only login, nor in the past", async () => {
    const actions = page.getByRole("group", { name: "Actions" });
    await actions.waitFor();
    await page.goto(`${server.origin}/services/mail_queue?at=${Date.now() - 60_000}`);
    await page.getByText("the cluster as it was then").waitFor();
    expect(await actions.count()).toBe(0);
    await page.goto(await readOnly.start());
    await page.locator("[data-verdict]").waitFor();
    await page.goto(`${readOnly.origin}/services/mail_queue`);
    await page.getByRole("heading", { name: "mail_queue" }).waitFor();
    expect(await actions.count()).toBe(0);
  });
});
