/** `skep status` while a site's requests fail: frozen tasks, firewalls, and an edge's own faults. */
import { setTimeout as delay } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { on, proxiesOf } from "../features/sites/world.ts";
import { closeFirewall, openFirewall } from "../lib/hosts/firewall.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { loadSiteImage, SITE_IMAGE } from "../lib/site/image.ts";
import { Visitor } from "../lib/site/visitor.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 20_000;

describe.skipIf(unavailable(...HOSTS_NEED))("failing sites", { ...LONG, timeout: 240_000 }, () => {
  let hosts: Hosts;
  let manager: Host;
  let edge: Host;
  let visitor: Visitor;
  let ca: string;
  const visits = new AbortController();

  const get = () => visitor.request({ url: "https://shop.test", via: edge.address, ca });
  const create = (name, ...flags) =>
    manager.dockerOk(
      "service",
      "create",
      "-d",
      "--no-resolve-image",
      "--name",
      name,
      ...on(manager),
      ...flags,
      SITE_IMAGE,
    );
  const containerOf = async (name) =>
    (await manager.engine("ps", "-q", "-f", `name=${name}.1`)).trim();

  /** Waits until the problems match these patterns, one each. */
  const shows = async (...patterns: RegExp[]) => {
    const startMs = Date.now();
    const texts = await eventually(`the problems are [${patterns}]`, WAIT_MS, async () => {
      const { problems } = await manager.api("/skep/v1/problems");
      const found = problems
        .map(({ title, cause, consequences }) =>
          [title, cause, ...consequences.map(({ text }) => text)].join(" | "),
        )
        .sort();
      expect(found, found.join("\n")).toEqual(patterns.map((one) => expect.stringMatching(one)));
      return found;
    });
    console.log(`after ${Math.round((Date.now() - startMs) / 1_000)} s:`, texts);
  };

  async function keepVisiting() {
    while (!visits.signal.aborted) {
      get().catch(String);
      await delay(1_000);
    }
  }

  beforeAll(async () => {
    hosts = await startHosts({ count: 2, engine: "docker-20", disks: "one" });
    [manager, edge] = hosts.nodes;
    await Promise.all([loadSiteImage([manager]), hosts.init()]);
    await manager.dockerOk("node", "update", "--label-add", "skep.edge=on", edge.name);
    await manager.dockerOk("node", "update", "--label-add", "skep.edge=off", manager.name);
    await create("shop", "--replicas", "3", "--label", "skep.http=shop.test:8080");
    await create("db");
    visitor = new Visitor(hosts.outsider);
    const tasks = new Set();
    await eventually("all replicas answer", WAIT_MS, async () => {
      ca ??= await manager.skepOk("http", "ca");
      return tasks.add(JSON.parse((await get()).body).task).size === 3;
    });
    await eventually("the database runs", WAIT_MS, async () => {
      const { services } = await manager.api("/skep/v1/problems");
      return services.every(({ state }) => state === "well");
    });
    void keepVisiting();
    await shows();
  }, 240_000);

  afterAll(() => {
    visits.abort();
    visitor?.stop();
    hosts?.stop();
  });

  test("names a paused replica and a stopped database, and replaces neither", async () => {
    const [shop, db] = [await containerOf("shop"), await containerOf("db")];
    await manager.engine("pause", shop);
    await manager.engine("kill", "--signal", "STOP", db);
    try {
      await shows(
        /^db has 1 frozen task on host-1.*SIGSTOP/,
        /^shop has 1 frozen task.*Requests for shop.test fail at the edge host-2/,
      );
      expect(await manager.dockerOk("top", db, "-o", "pid,stat,comm")).toMatch(/\d\s+T/);
    } finally {
      await manager.engine("kill", "--signal", "CONT", db);
      await manager.dockerOk("unpause", shop);
    }
    await shows();
    expect([await containerOf("shop"), await containerOf("db")]).toEqual([shop, db]);
  });

  test("names an edge that may not connect to the tasks", async () => {
    const rule = ["OUTPUT", "-p", "tcp", "--dport", "8080", "-j", "DROP"];
    await edge.runOk("iptables", "-I", ...rule);
    await shows(/shop.test fail at the edge host-2.*3 tasks of shop on host-1/).finally(() =>
      edge.runOk("iptables", "-D", ...rule),
    );
    await shows();
  });

  test("names an edge whose firewall begins to keep the visitors out", async () => {
    await closeFirewall(edge, "policy");
    try {
      await shows(/host-2 is broken.*firewall has closed port 443/);
    } finally {
      await openFirewall(edge, "policy");
    }
    await shows();
  });

  test("names an edge whose proxy is stopped, and replaces the proxy", async () => {
    await edge.runOk("kill", "-STOP", ...(await proxiesOf(edge)));
    await shows(/host-2 is broken.*HAProxy/);
    await shows();
    expect((await get()).status).toBe(200);
  });

  test.each(["freeze", "fail"])(
    "follows a deploy while the edge's disk is made to %s",
    async (fault) => {
      edge.disk("skepd")[fault]();
      try {
        await manager.dockerOk(
          "service",
          "update",
          "-d",
          "--no-resolve-image",
          "--update-parallelism",
          "0",
          "--env-add",
          `VERSION=${fault}`,
          "shop",
        );
        await eventually("only the new version answers", WAIT_MS, async () => {
          const answers = await Promise.all(Array.from({ length: 6 }, get));
          return answers.every(({ body }) => JSON.parse(body).version === fault);
        });
      } finally {
        if (fault === "freeze") edge.disk("skepd").thaw();
      }
    },
  );

  test("calls the site down when its only edge is off, but not when only skepd is dead", async () => {
    const stateOfShop = async () =>
      (await manager.api("/skep/v1/problems")).services.find(({ name }) => name === "shop").state;
    await shows();
    await edge.crash();
    const first = await eventually("a problem begins", 2 * WAIT_MS, async () =>
      (await manager.api("/skep/v1/problems")).problems.at(0),
    );
    expect(first).toMatchObject({ title: "skepd on host-2 does not answer", severity: "warning" });
    expect([(await get()).status, await stateOfShop()]).toEqual([200, "well"]);
    await edge.powerOff();
    await shows(/^The node host-2 is down.*No edge is left/);
    expect(await stateOfShop()).toBe("down");
  });
});
