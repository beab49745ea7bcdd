/** A cookie keeps a visitor with its task or its version, with the oldest and the newest HAProxy. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { longIf, needing } from "../../lib/later.ts";
import { visit } from "./clients.ts";
import { TestEdge, VERSIONS } from "./test-edge.ts";

describe("HAProxy", needing("root"), () => {
  for (const [at, [version, release]] of VERSIONS.entries()) {
    describe(version, longIf(at > 0), () => sticky(release));
  }
});

/** Keeps cookies as a browser does, beside some of the application's own. */
class Browser {
  readonly cookies = new Map([
    ["empty", ""],
    ["session", "a.b.c"],
  ]);

  async visit(edge: TestEdge, address = "shop.test") {
    const pairs = [...this.cookies].map((pair) => pair.join("="));
    const answer = await visit(edge, address, { headers: { cookie: `${pairs.join("; ")}; z=1` } });
    for (const line of answer.headers["set-cookie"] ?? []) {
      this.cookies.set(...line.split(";")[0].split("="));
    }
    return answer;
  }

  async tasks(edge: TestEdge, address?: string, count = 4): Promise<string[]> {
    const tasks = new Set<string>();
    for (let at = 0; at < count; at++) tasks.add((await this.visit(edge, address)).task);
    return [...tasks];
  }
}

async function browserAt(edge: TestEdge, { id }): Promise<Browser> {
  return edge.until(`a new visitor gets ${id}`, async () => {
    const browser = new Browser();
    return (await browser.visit(edge)).task === id && browser;
  });
}

async function serveMany(edge: TestEdge, id: string, routes: string, count: number) {
  const tasks = [];
  while (tasks.length < count) tasks.push(await edge.addTask(id));
  edge.site(id, routes, { sticky: true });
  edge.order();
  await edge.uses(id, tasks);
  return tasks;
}

function sticky(release): void {
  test("keeps a visitor with one task of each site on a host, on another edge too", async () => {
    const [edge, other] = [await TestEdge.start(release), await TestEdge.start(release)];
    const shop = await serveMany(edge, "shop", "shop.test", 3);
    await serveMany(edge, "api", "shop.test/api", 2);
    // The other edge gives the site another backend, and knows the tasks in another order.
    await other.serve("first", "first.test");
    other.taskPort = edge.taskPort;
    for (const task of shop.toReversed()) other.member("shop", task, true);
    other.site("shop", "shop.test", { sticky: true });
    other.order();
    await other.uses("shop", shop);
    const firsts = new Set();
    for (let round = 0; round < 3; round++) {
      const browser = new Browser();
      const { task, headers } = await browser.visit(edge);
      expect(headers["set-cookie"]).toEqual([
        expect.stringMatching(/^skep-\w+=[\w.]+; Path=\/; Secure; HttpOnly; SameSite=None$/),
      ]);
      expect(headers["cache-control"]).toBe("private");
      expect(await browser.tasks(edge, "shop.test/api")).toHaveLength(1);
      expect([await browser.tasks(edge), await browser.tasks(other)]).toEqual([[task], [task]]);
      expect((await browser.visit(other)).headers).not.toHaveProperty("set-cookie");
      firsts.add(task);
    }
    expect(firsts.size).toBe(3);
  });

  test("is switched on and off without a reload, and outlasts skepd and a reboot", async () => {
    const edge = await TestEdge.start(release);
    const tasks = [await edge.serve("shop", "shop.test"), await edge.addTask("shop")];
    await edge.uses("shop", tasks);
    const { pids } = edge;
    const browser = new Browser();
    const until = (count: number) =>
      edge.until(`it meets ${count}`, async () => (await browser.tasks(edge)).length === count);
    expect((await browser.visit(edge)).headers).not.toHaveProperty("set-cookie");
    edge.site("shop", "shop.test", { sticky: true });
    edge.order();
    await until(1);
    const own = await browser.tasks(edge);
    await edge.stopSkepd();
    await edge.startSkepd();
    await edge.uses("shop", tasks);
    expect([await browser.tasks(edge), edge.pids]).toEqual([own, pids]);
    await edge.reboot();
    await edge.uses("shop", tasks);
    expect(await browser.tasks(edge)).toEqual(own);
    edge.site("shop", "shop.test");
    edge.order();
    await until(2);
  });

  test("goes on routing in a process of an older Skep, which knows no cookie", async () => {
    const edge = await TestEdge.start(release);
    const asBefore = "/pins.map/d; s/use_backend .*txn.route.*/use_backend %[var(txn.route)]/";
    const script = readFileSync(join(edge.folder, "haproxy"), "utf8");
    edge.installScript(`[ "$1" = -v ] || sed -i '${asBefore}' haproxy.cfg\n${script}`);
    const task = await edge.serve("shop", "shop.test");
    edge.site("shop", "shop.test", { sticky: true });
    await edge.serve("later", "later.test");
    expect([(await visit(edge, "shop.test")).task, edge.state.problem]).toEqual([task.id, ""]);
  });

  test("gives no cookie a task that is leaving, dead or another site's", async () => {
    const edge = await TestEdge.start(release);
    const [leaving, dead, good] = await serveMany(edge, "shop", "shop.test", 3);
    const [bank] = await serveMany(edge, "bank", "bank.test", 1);
    const browsers = [await browserAt(edge, leaving), await browserAt(edge, dead)];
    const slow = browsers[0].visit(edge, "shop.test/slow");
    await edge.until("the request has arrived", () => leaving.waiting.length === 1);
    edge.member("shop", leaving, false);
    await edge.uses("shop", [dead, good]);
    dead.kill();
    const cookieOf = async (host) =>
      (await visit(edge, host)).headers["set-cookie"][0].split(";")[0];
    const [own, foreign] = [await cookieOf("shop.test"), await cookieOf("bank.test")];
    for (const browser of browsers) expect(await browser.tasks(edge)).toEqual([good.id]);
    const serverOf = ({ id, address }) => `${id}:${address}:${edge.taskPort}`;
    const tails = [
      foreign.split(".")[2],
      serverOf(bank),
      serverOf(leaving),
      "backup",
      "%[src]",
      "",
    ];
    const forged = tails.flatMap((tail) => [tail, `0.${tail}`, `0.${tail}/b1`, `${tail}.${tail}`]);
    for (const cookie of [foreign, ...forged.map((rest) => `${own.split(".")[0]}.${rest}`)]) {
      const { task, headers } = await visit(edge, "shop.test", { headers: { cookie } });
      expect([task, headers["set-cookie"]?.[0].split(";")[0]], cookie).toEqual([good.id, own]);
    }
    leaving.finish();
    expect((await slow).task).toBe(leaving.id);
  });

  test("honours a cookie for a new task before it gives that task new visitors", async () => {
    const [edge, early] = [await TestEdge.start(release), await TestEdge.start(release)];
    const [old] = await serveMany(edge, "shop", "shop.test", 1);
    early.taskPort = edge.taskPort;
    const [added] = await serveMany(early, "shop", "shop.test", 1);
    const { cookies } = await browserAt(early, added);
    const cookie = [...cookies].at(-1).join("=");
    edge.member("shop", added, true);
    const ask = async () => (await visit(edge, "shop.test", { headers: { cookie } })).task;
    await edge.until("the cookie is honoured", async () => (await ask()) === added.id);
    await edge.uses("shop", [old, added]);
  });

  test("keeps a visitor with its version during a canary, also when its task goes", async () => {
    const edge = await TestEdge.start(release);
    const all = await serveMany(edge, "shop", "shop.test", 5);
    const [olds, news] = [all.slice(0, 3), all.slice(3)];
    const tasks = news.map(({ id }) => id);
    const order = (percent: number) => {
      const canary = { sticky: true, newVersion: { after: 7, tasks }, canary: { tasks, percent } };
      edge.site("shop", "shop.test", canary);
      edge.order();
    };
    const before = await browserAt(edge, olds[0]);
    order(20);
    await edge.until("its cookie names the version", async () => {
      return (await before.visit(edge)).headers["set-cookie"];
    });
    const visitors = Array.from({ length: 30 }, () => new Browser());
    const versions = async (): Promise<string[]> => {
      const found = [];
      for (const browser of [before, ...visitors]) {
        found.push(
          String((await browser.tasks(edge, undefined, 2)).map((id) => tasks.includes(id))),
        );
      }
      return found;
    };
    const first = await versions();
    expect(Math.abs(first.filter((isNew) => isNew === "true").length - 6)).toBeLessThanOrEqual(2);
    await edge.removeTask("shop", olds[0]);
    await edge.removeTask("shop", news[0]);
    expect(await versions()).toEqual(first);
    order(0);
    await edge.uses("shop", olds.slice(1));
    expect(new Set(await versions())).toEqual(new Set(["false"]));
  });
}
