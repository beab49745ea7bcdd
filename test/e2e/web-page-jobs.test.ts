/** The page as its users work with it, beside a colleague with the CLI: on a real cluster, in a real browser. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { headingOf } from "../../shared/domain/verdict/problem.ts";
import { runCommand, SKEP, TestCluster } from "../lib/cluster.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { openBrowser, seriousProblems } from "../lib/page/browser.ts";
import { eventually } from "../lib/wait.ts";

const PORT = 8443;
const IDLE = "exec sleep 100000";
const PEM = "-----BEGIN KEY-----\r\nbWFueQ==\n\n-----END KEY-----\n";
const DESK = { width: 1280, height: 800 };
const PHONE = { width: 375, height: 740 };

describe.skipIf(unavailable("docker", "chromium"))("working with the web page", LONG, () => {
  let cluster: TestCluster;
  let browser: Browser;
  let page: Page;
  let origin = "";

  beforeAll(async () => {
    cluster = await TestCluster.start({
      managers: 1,
      workers: 1,
      flags: ({ address }) => ["--ui-addr", `${address}:${PORT}`],
    });
    await skep("audit", "--keep", "1d");
    const create = ["ui", "token", "create", "--json", "--name", "jane", "--role", "operator"];
    const { Token, Address } = JSON.parse(await skep(...create));
    origin = new URL(Address).origin;
    browser = await openBrowser();
    page = await browser.newPage({ ignoreHTTPSErrors: true, viewport: DESK });
    page.setDefaultTimeout(20_000);
    await page.goto(`${origin}/#login=${Token}`);
    await page.getByText("worker-1").first().waitFor();
  });
  afterEach(async ({ task }) => {
    await shoot(`after ${task.name}`);
    await page.setViewportSize(DESK);
  });
  afterAll(async () => {
    await browser?.close();
    await cluster?.stop();
  });

  const docker = (...args: string[]) => cluster.first.dockerOk(...args);
  const skep = (...args: string[]) => cluster.first.skepOk(...args);
  const create = (name: string, script: string, ...flags: string[]) =>
    docker("service", "create", "-d", "--name", name, ...flags, "host", "sh", "-c", script);
  const update = (name: string, ...flags: string[]) =>
    docker("service", "update", "-d", ...flags, name);
  const inspect = async (name: string) => JSON.parse(await docker("service", "inspect", name))[0];
  const envOf = async (name: string) => (await inspect(name)).Spec.TaskTemplate.ContainerSpec.Env;
  const open = (path: string) => page.goto(origin + path);
  const dialog = () => page.getByRole("dialog");
  const press = (name: string) => page.getByRole("button", { name, exact: true }).first().click();
  const submit = () => dialog().locator("[type=submit]").click();
  const closed = () => dialog().waitFor({ state: "hidden" });
  const verdict = () => page.locator("[data-verdict]").getAttribute("data-verdict");

  /** With `SCREENSHOTS=FOLDER`, a person can look at what the test has seen. */
  async function shoot(name: string): Promise<void> {
    const { SCREENSHOTS: folder } = process.env;
    if (folder === undefined) return;
    mkdirSync(folder, { recursive: true });
    await page.screenshot({ path: join(folder, `${name.replace(/\W+/g, "-").slice(0, 50)}.png`) });
  }

  async function expectConflict(...texts: string[]): Promise<void> {
    await dialog()
      .getByRole("heading", { name: /nothing was changed/ })
      .waitFor();
    for (const text of texts) expect(await dialog().textContent()).toContain(text);
  }

  test("an update keeps a colleague's variable, and every byte of a key", async () => {
    await create("shop", IDLE, "-e", "MODE=a", "-e", `KEY=${PEM}`);
    await open("/services/shop");
    await press("Update");
    await page.getByLabel("Value of MODE").fill("b");
    expect(await seriousProblems(page)).toEqual([]);
    await shoot("update");
    await update("shop", "--env-add", "FEATURE=on");
    const theirs = await envOf("shop");
    await submit();
    await expectConflict("Version 2", "FEATURE");
    await shoot("conflict");
    expect(await envOf("shop")).toEqual(theirs);
    await press("Review with these changes");
    await page.setViewportSize(PHONE);
    await shoot("update on a phone");
    await page.getByLabel("Value of MODE").press("Enter");
    await closed();
    expect((await envOf("shop")).sort()).toEqual(["FEATURE=on", `KEY=${PEM}`, "MODE=b"]);
  });

  test("an update hides passwords, and has one row for a name that a colleague adds too", async () => {
    await create("vault", IDLE, "-e", "DB_PASSWORD=hunter2");
    await open("/services/vault");
    await press("Update");
    expect(await page.getByLabel("Value of DB_PASSWORD").inputValue()).not.toContain("hunter");
    await dialog().getByLabel("Show passwords").check();
    expect(await page.getByLabel("Value of DB_PASSWORD").inputValue()).toBe("hunter2");
    await dialog().getByLabel("Show passwords").uncheck();
    await press("Add a variable");
    await page.keyboard.type("MODE");
    await page.getByLabel("Value of MODE").fill("mine");
    await update("vault", "--env-add", "MODE=theirs");
    await submit();
    await press("Review with these changes");
    await expect.poll(() => page.getByLabel("Value of MODE").count()).toBe(1);
    await shoot("update with a password");
    await submit();
    await closed();
    expect(await envOf("vault")).toEqual(["DB_PASSWORD=hunter2", "MODE=mine"]);
    await press("Roll back");
    await dialog().locator("del", { hasText: "mine" }).waitFor();
    await shoot("rollback of a service");
    await docker("service", "rm", "vault");
  });

  test("a stack's rollback keeps its target through a colleague's change", async () => {
    const file = join(cluster.folder, "wiki.json");
    for (const version of [1, 2]) {
      const web = { image: "host", command: ["sh", "-c", IDLE], environment: [`V=${version}`] };
      const deploy = { update_config: { monitor: "100ms" } };
      writeFileSync(
        file,
        JSON.stringify({ version: "3.8", services: { web: { ...web, deploy } } }),
      );
      await skep("stack", "deploy", "-c", file, "wiki");
    }
    await open("/stacks/wiki");
    await press("Roll back");
    await page.getByRole("button", { name: "Roll back to version 1" }).waitFor();
    await update("wiki_web", "--env-add", "V=3");
    await submit();
    await press("Review with these changes");
    expect(await dialog().locator("[type=submit]").isDisabled()).toBe(true);
    await dialog().locator("del", { hasText: "3" }).waitFor();
    await press("Roll back to version 1");
    await expect.poll(() => envOf("wiki_web")).toEqual(["V=1"]);
    await docker("stack", "rm", "wiki");
  });

  test("a typed number replaces the replicas, and an empty field scales nothing", async () => {
    await open("/services/shop");
    await press("Scale");
    await page.getByRole("spinbutton").waitFor();
    await page.keyboard.type("5");
    await page.getByRole("button", { name: "Scale to 5" }).waitFor();
    await page.keyboard.press("Backspace");
    expect(await dialog().locator("[type=submit]").isDisabled()).toBe(true);
    await page.keyboard.type("3\n");
    await closed();
    expect((await inspect("shop")).Spec.Mode.Replicated.Replicas).toBe(3);
  });

  test("the audit and the history say what was scaled, and by whom", async () => {
    const asAda = ["USER=ada", "SUDO_USER=", process.execPath, SKEP, "-H", cluster.first.host];
    const scaled = await runCommand("env", [...asAda, "service", "scale", "--detach", "shop=2"]);
    expect(scaled).toMatchObject({ code: 0 });
    await open("/audit");
    await page.getByRole("row", { name: /jane.*scaled shop from 1 to 3$/ }).waitFor();
    await page.getByRole("row", { name: /ada .*scaled shop from 3 to 2$/ }).waitFor();
    await shoot("audit");
    await open("/services/shop");
    await page.getByRole("row", { name: /replicas 3 → 2.*ada/ }).waitFor();
  });

  test("promotes and rolls back only the version that it has shown", async () => {
    const flags = ["--label", "skep.update.canary=1", "--update-monitor", "100ms", "-e", "V=1"];
    await create("app", IDLE, "--replicas", "2", ...flags);
    await open("/services/app");
    await expect.poll(() => page.getByRole("cell", { name: /^Running/ }).count()).toBe(2);
    await update("app", "--env-add", "V=2");
    await page.getByText("The canary waits for your decision").waitFor();
    await press("Promote");
    await dialog().getByText("to version 2").waitFor();
    await update("app", "--env-add", "V=3");
    await submit();
    await expectConflict("Version 3");
    await press("Close");
    await page.getByText("The canary waits for your decision").waitFor();
    await press("Roll back");
    await dialog().getByRole("combobox").waitFor();
    await update("app", "--env-add", "V=4");
    await submit();
    await expectConflict("Version 4");
    expect(await envOf("app")).toEqual(["V=4"]);
    await press("Review with these changes");
    await submit();
    await closed();
    expect(await envOf("app")).toEqual(["V=1"]);
  });

  test("drains no node that a colleague has changed meanwhile", async () => {
    await open("/nodes/worker-1");
    await press("Drain");
    await dialog().locator("[type=submit]").waitFor();
    await docker("node", "update", "--label-add", "keep=me", "worker-1");
    await submit();
    await expectConflict("Label keep: none → me");
    expect(await docker("node", "inspect", "-f", "{{.Spec.Availability}}", "worker-1")).toBe(
      "active",
    );
  });

  test("rolls a stack of the docker CLI back only to what was deployed", async () => {
    const deploy = (version: number, ...names: string[]) => {
      const file = join(cluster.folder, "blog.json");
      const service = { image: "host", command: ["sh", "-c", IDLE], environment: [`V=${version}`] };
      const services = Object.fromEntries(names.map((name) => [name, service]));
      writeFileSync(file, JSON.stringify({ version: "3.8", services }));
      return docker("stack", "deploy", "--prune", "--resolve-image=never", "-c", file, "blog");
    };
    const versions = page.locator(".stack-versions li");
    await deploy(1, "web", "old");
    await deploy(2, "web", "new");
    await open("/stacks/blog");
    await expect.poll(() => versions.count()).toBe(1);
    expect(await page.getByRole("button", { name: "Roll back" }).count()).toBe(0);
    await page.getByText("stores no versions").waitFor();
    await deploy(3, "web", "new");
    await page.reload();
    await press("Roll back");
    await dialog().getByText("What will change").waitFor();
    await deploy(4, "web", "new");
    await submit();
    await expectConflict();
    await shoot("conflict of a stack");
    expect(await envOf("blog_web")).toEqual(["V=4"]);
    await press("Review with these changes");
    await dialog().locator("del", { hasText: "4" }).first().waitFor();
    await submit();
    await expect.poll(() => envOf("blog_web")).toEqual(["V=3"]);
    await docker("stack", "rm", "blog");
  });

  describe("a long log", () => {
    const rows = () => page.getByRole("log").locator(".log-rows .log-text");
    const row = (text: string) => rows().getByText(text, { exact: true }).first();

    beforeAll(async () => {
      const script = [
        "echo 'ERROR early'; echo 'no errors here'; seq -f 'a%g' 40; echo needle; seq -f 'b%g' 9000",
        String.raw`echo '{"id":9007199254740993123}'; printf '\033[1mbold\033(B\033[m\n1%%\r99%%\n'`,
        IDLE,
      ];
      await create("talk", script.join("; "), "--replicas", "2");
      const ends = async () => (await skep("logs", "talk", "-n1")).match(/99%/g)?.length;
      await eventually("both logs are written", 60_000, async () => (await ends()) === 2);
    });

    test("shows numbers and terminal codes as they were meant", async () => {
      await open("/logs/talk.1");
      await row("bold").waitFor();
      await row("99%").waitFor();
      await rows().getByText('{"id"').click();
      expect(await page.locator(".log-details pre").textContent()).toContain("9007199254740993123");
    });

    test("finds errors beyond the loaded lines", async () => {
      await open("/logs/talk");
      await page.getByLabel("Levels").selectOption("error");
      await expect.poll(() => rows().allTextContents()).toEqual(["ERROR early", "ERROR early"]);
    });

    test("keeps the search for a task, and shows the lines around an old match", async () => {
      await open("/logs/talk");
      await page.getByRole("searchbox").fill("needle");
      await page.getByText("2 found").waitFor();
      await page.getByLabel("Task").selectOption("talk.1");
      await page.getByText("1 found").waitFor();
      await page.getByLabel("Show the lines between").check();
      await row("a40").waitFor();
      await row("b1").waitFor();
      await page.getByText("1 found").waitFor();
    });

    test("has every line before a chosen one, also those of its millisecond", async () => {
      await open("/logs/talk.1?q=needle");
      await row("needle").click();
      await page.getByRole("link", { name: "Lines before" }).click();
      await page.getByText("The log ends at").waitFor();
      const older = page.getByRole("button", { name: "Load older lines" });
      await expect
        .poll(async () => {
          if (await older.isVisible()) await older.click();
          return page.getByText("from the beginning").count();
        })
        .toBe(1);
      const saved = page.waitForEvent("download");
      await press("Download");
      const text = Buffer.concat(
        await (await (await saved).createReadStream()).toArray(),
      ).toString();
      const lines = text
        .trim()
        .split("\n")
        .map((line) => line.split(" ").at(-1));
      const numbered = (letter: string, length: number) =>
        Array.from({ length }, (_, at) => `${letter}${at + 1}`);
      const all = ["early", "here", ...numbered("a", 40), "needle", ...numbered("b", 9000)];
      expect(lines.slice(0, all.length)).toEqual(all.slice(0, Math.max(43, lines.length)));
    });
  });

  test("the key / finds a service from the overview, and Esc ends the filter", async () => {
    await open("/");
    await page.getByText("Healthy services").waitFor();
    await page.keyboard.press("/");
    await page.locator("input[type=search]:focus").waitFor();
    await page.keyboard.type("sho");
    const app = page.getByRole("link", { name: "app", exact: true });
    await app.waitFor({ state: "detached" });
    await page.keyboard.press("Escape");
    await app.waitFor();
  });

  test("a phone shows a task's node and a service's memory, and breaks no short name", async () => {
    await page.setViewportSize(PHONE);
    await open("/services/shop");
    const node = page
      .getByRole("table", { name: "Tasks" })
      .getByRole("link", { name: /^(manager|worker)-1$/ });
    await node.first().scrollIntoViewIfNeeded();
    expect(await node.first().evaluate((link) => link.getClientRects().length)).toBe(1);
    await shoot("service on a phone");
    await open("/services");
    await page.getByRole("row", { name: /^shop.* \d[\d.]* ?[kKM]i?B memory$/ }).waitFor();
    await shoot("services on a phone");
    await open("/usage");
    const memory = await page.getByRole("button", { name: "Memory used" }).boundingBox();
    expect(memory.x + memory.width).toBeLessThan(PHONE.width);
  });

  test("skep top has a node's own numbers, as the page has", async () => {
    const rows = JSON.parse(await skep("top", "node", "--json"));
    const { Resources } = JSON.parse(await docker("node", "inspect", "worker-1"))[0].Description;
    const worker = rows.find(({ Name }) => Name === "worker-1");
    expect(worker).toMatchObject({
      Cpus: Resources.NanoCPUs / 1e9,
      MemoryLimitBytes: Resources.MemoryBytes,
    });
    expect(worker.MemoryBytes).toBeGreaterThan(100e6);
  });

  test("shows no green while its manager is silent", async () => {
    await open("/");
    await expect.poll(verdict).toBe("ok");
    cluster.first.kill("SIGSTOP");
    try {
      // Without the check for silence, the page would wait 25 s for the connection's end.
      await expect.poll(verdict, { timeout: 10_000 }).toBe("unknown");
      await shoot("silent");
    } finally {
      cluster.first.kill("SIGCONT");
    }
    await expect.poll(verdict, { timeout: 60_000 }).toBe("ok");
  });

  test("shows each moment of an outage as skep status has told it", async () => {
    const folder = join(cluster.folder, "faults");
    const fault = join(folder, "code");
    mkdirSync(folder);
    const script =
      "until code=$(cat /run/faults/code 2>/dev/null); do sleep 0.2; done; echo broken: $code; exit $code";
    const mount = `type=bind,src=${folder},dst=/run/faults,readonly`;
    await create("site", script, "--replicas", "2", "--restart-delay", "2s", "--mount", mount);
    const status = async () => {
      const { problems } = JSON.parse((await cluster.first.skep("status", "--json")).stdout);
      return problems.map((one) => `${one.severity}: ${headingOf(one)}`);
    };
    const moments: { atMs: number; said: string[] }[] = [];
    /** Keeps a moment only if the answers before and after it agree. */
    const recordUntil = async (isEnough: (said: string[]) => boolean) => {
      const record = async () => {
        const said = await status();
        await sleep(500);
        const atMs = Date.now();
        await sleep(500);
        if (String(await status()) !== String(said)) return false;
        moments.push({ atMs, said });
        return isEnough(said);
      };
      await expect.poll(record, { timeout: 100_000 }).toBe(true);
    };
    const isDown = (said: string[]) => said.some((line) => line.startsWith("critical"));
    await expect.poll(() => docker("service", "ls", "-f", "name=site")).toContain("2/2");
    await recordUntil((said) => said.length === 0);
    writeFileSync(fault, "11");
    await recordUntil(isDown);
    writeFileSync(fault, "22");
    await expect.poll(() => skep("logs", "site"), { timeout: 60_000 }).toContain("broken: 22");
    const [first] = moments.filter(({ said }) => isDown(said));
    await recordUntil(isDown);
    rmSync(fault);
    await recordUntil((said) => !isDown(said));

    const different = moments.filter(
      ({ said }, at) => String(said) !== String(moments[at - 1]?.said),
    );
    for (const { atMs, said } of new Set([...different, first, ...moments.slice(-2)])) {
      await open(`/?at=${atMs}`);
      await page.getByText("the cluster as it was then").waitFor();
      const shown = () =>
        page
          .locator(".problem-card")
          .evaluateAll((cards) =>
            cards.map((one) => `${one.dataset.tone}: ${one.querySelector("h2").textContent}`),
          );
      await expect.poll(shown, { timeout: 3_000 }).toEqual(said);
    }
    await open(`/?at=${first.atMs}`);
    await page.locator(".problem-card").waitFor();
    expect(await page.locator("main").textContent()).not.toContain("broken: 22");
    await shoot("past");
  });

  test("opens a row of several events, each with its time and its exit code", async () => {
    await open("/timeline?q=site");
    await page.locator(".events summary").first().waitFor();
    await page
      .locator(".events details")
      .evaluateAll((all) => all.map((one) => one.setAttribute("open", "")));
    for (const code of [11, 22])
      await page
        .locator(".events")
        .getByText(new RegExp(`exit\\D*${code}`))
        .first()
        .waitFor();
  });

  test.each([
    ["before the history", -86_400_000],
    ["in the future", 3_600_000],
  ])("a time %s says so, and shows nothing else", async (_name, offsetMs) => {
    for (const path of ["/", "/services/shop"]) {
      await open(`${path}?at=${Date.now() + offsetMs}`);
      await page.locator("main").getByText("Nothing is recorded").waitFor();
      const text = await page.locator("body").textContent();
      expect(text).not.toMatch(/as it was then|shop|All is well|\d{13}/);
    }
  });
});
