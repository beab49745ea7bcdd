/** Deploys that fail: the cause must be readable, and the advice must fit it. */
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { deploy, FILES, on } from "./shortfalls.ts";
import { runTrial, type Trials } from "./trial.ts";
import { IDLE, IMAGE, type Trouble } from "./troubles.ts";
import type { TroubleWorld } from "./world.ts";

const DENIED = "Access denied for user app";
const LONG_LINE = `PHP Fatal error: Uncaught PDOException in ${"/var/www/vendor/doctrine/dbal/src/Driver".repeat(6)}/Connection.php:42: SQLSTATE[HY000] [1045] ${DENIED}`;

/** With the wrong password, it exits after `seconds`. */
function app(password: string, seconds: number, then: string): object {
  const login = `[ "$$PASSWORD" = right ] || { sleep ${seconds}; echo '${LONG_LINE}'; exit 1; }`;
  return {
    image: IMAGE,
    command: ["sh", "-c", `${login}; ${then}`],
    environment: { PASSWORD: password },
  };
}

async function failToDeploy(world: TroubleWorld, stack: string, services: object): Promise<string> {
  const { code, output } = await world.up(stack, services);
  expect(code, output).not.toBe(0);
  expect(output).toContain(DENIED);
  return output;
}

/** False if the text's end is cut off, covered, or outside the screen. */
function isReadable(page: Page, text: string): Promise<boolean> {
  return page.locator("[data-problem]").evaluate((card, wanted) => {
    const walker = document.createTreeWalker(card, NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) {
      const node = walker.currentNode;
      const at = node.textContent?.indexOf(wanted) ?? -1;
      if (at === -1) continue;
      const range = document.createRange();
      range.setStart(node, at + wanted.length - 1);
      range.setEnd(node, at + wanted.length);
      const { x, y, width, height } = range.getBoundingClientRect();
      if (document.elementFromPoint(x + width / 2, y + height / 2) === node.parentElement)
        return true;
    }
    return false;
  }, text);
}

const BROKEN_UPDATE: Trouble = {
  name: "a stack's update that fails",
  kind: "update",
  says: ["crm_app", "skep stack rollback crm --to", DENIED],
  async cause(world) {
    await deploy(world, "crm", { app: app("right", 0, IDLE) });
    // Each restart is a version of the service, but not of the stack.
    await world.manager.skepOk("service", "restart", "crm_app");
    await world.manager.skepOk("service", "restart", "crm_app");
    await failToDeploy(world, "crm", { app: app("wrong", 0, IDLE) });
  },
  async check(world, { cause }) {
    const history = await world.manager.skepOk("stack", "history", "crm");
    const newest = Math.max(...(history.match(/^\d+/gm) ?? []).map(Number));
    expect(newest, history).toBe(2);
    expect(cause).toMatch(/^Version 2 of the stack crm /);
    expect((await world.manager.skep("status")).stdout).not.toMatch(/version 4/i);
    expect(await world.page.locator("[data-problem]").textContent()).not.toMatch(/version 4/i);
    expect(await isReadable(world.page, DENIED)).toBe(true);
  },
  async heal(world, paste) {
    await paste();
    await world.manager.skepOk("status");
  },
};

function wrongPassword(): Trouble {
  const site = (password: string) => ({
    ...app(password, 6, "exec httpd -f -p 8080"),
    stop_signal: "SIGKILL",
    deploy: { labels: { "skep.http": "forum.test:8080" } },
  });
  return {
    name: "a site with a wrong password",
    kind: "crash-loop",
    says: ["forum_site", DENIED],
    async cause(world) {
      const output = await failToDeploy(world, "forum", { site: site("wrong") });
      expect(output).not.toContain("0.0.0.0");
    },
    async check(world) {
      expect((await world.manager.skep("status")).stdout).not.toContain("0.0.0.0");
      expect(await world.page.locator("body").textContent()).not.toContain("0.0.0.0");
    },
    async heal(world) {
      await deploy(world, "forum", { site: site("right") });
      await world.manager.skepOk("status");
    },
  };
}

async function updateDatabase(world: TroubleWorld): Promise<void> {
  const db = (VERSION: string) => ({
    ...FILES,
    // The new task waits for some seconds, and says why.
    command: ["sh", "-c", "trap 'sleep 5; exit' TERM; sleep 9999 & wait"],
    environment: { VERSION },
    deploy: on(world.hosts.first),
  });
  for (const version of ["1", "2"]) {
    const output = await deploy(world, "stock", { db: db(version) });
    expect(output).not.toContain("skep.volume");
    await world.manager.skepOk("status");
  }
}

export const FAILED_DEPLOYS: Trials = {
  "H3, H5: names a site's wrong password, and is well right after the good deploy": (world) =>
    runTrial(world, wrongPassword()),
  "H4, H6: names the stack's version and rollback, and shows the end of a long line": (world) =>
    runTrial(world, BROKEN_UPDATE),
  "H5: advises nothing risky while a database is updated": updateDatabase,
};
