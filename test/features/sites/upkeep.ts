/** What an operator does to the edges over the years. Only the long form has these trials. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { addressFlags, wipe } from "../../lib/cluster.ts";
import type { Host } from "../../lib/hosts.ts";
import { LONG } from "../../lib/later.ts";
import { SITE_IMAGE } from "../../lib/site/image.ts";
import { eventually } from "../../lib/wait.ts";
import { keysOn } from "./refusals.ts";
import { BYSTANDER, on, proxiesOf, WAIT_MS, type World } from "./world.ts";

const PROGRAM = "/usr/sbin/haproxy";

export function upkeep(use: () => World): void {
  afterEach(() => use().removeServices());

  const serialAt = async (edge: Host): Promise<string | undefined> =>
    (await use().served(BYSTANDER, [edge]))[0]?.certificate?.serial;

  /** The WebSockets keep the old processes, which end with them. */
  async function expectReload(world: World, cause: () => Promise<unknown>): Promise<void> {
    const counts = async (count: number): Promise<void> => {
      for (const edge of world.edges) {
        await eventually(`${edge.name} has ${count} proxies`, 2 * WAIT_MS, async () => {
          return (await proxiesOf(edge)).length === count;
        });
      }
    };
    await world.expectNoFailure([...world.posts(BYSTANDER), ...world.webSockets()], async () => {
      await cause();
      await counts(2);
      await world.create("next", "next.example.com:8080");
      await world.served("next.example.com");
    });
    await counts(1);
  }

  test("a reload for more backends fails no request and closes no WebSocket", LONG, async () => {
    const world = use();
    await expectReload(world, async () => {
      for (let service = 0; service < 6; service++) {
        const routes = Array.from({ length: 100 }, (_, i) => `many-${service}.test:${i + 1}/${i}`);
        await world.create(`many-${service}`, routes.join(), "--replicas=0");
      }
    });
  });

  test("a new HAProxy binary fails no request and closes no WebSocket", LONG, async () => {
    const world = use();
    const replace = `cp ${PROGRAM} ${PROGRAM}.new && mv ${PROGRAM}.new ${PROGRAM}`;
    await expectReload(world, () =>
      Promise.all(world.edges.map((edge) => edge.runOk("sh", "-c", replace))),
    );
  });

  test("a missing HAProxy is named, and the edge serves when it is installed", LONG, async () => {
    const world = use();
    const { worker } = world;
    await worker.runOk("mv", PROGRAM, `${PROGRAM}.away`);
    await world.docker("node", "update", "--label-add", "skep.edge=on", worker.name);
    onTestFinished(async () => {
      await world.docker("node", "update", "--label-rm", "skep.edge", worker.name);
    });
    try {
      await world.listed(/host-3: HAProxy is not installed/);
      const { stdout, stderr } = await world.tryCreate("late", "late.test:8080", "--replicas=0");
      expect(stdout + stderr).toMatch(/host-3: HAProxy is not installed/);
      const doctor = await worker.skep("network", "doctor");
      expect(doctor.stdout).toMatch(/edge.*HAProxy is not installed: install the package/);
    } finally {
      await worker.runOk("mv", `${PROGRAM}.away`, PROGRAM);
    }
    await world.served(BYSTANDER, [worker]);
  });

  test("the access log has a line for a request, without its query", LONG, async () => {
    const world = use();
    await world.manager.skepOk("settings", "set", "http-access-log", "on");
    for (const edge of world.edges) {
      const line = await eventually("the request is logged", WAIT_MS, async () => {
        await world.get(`${BYSTANDER}/logged?status=418&token=hunter2`, edge);
        return /.*\/logged.*/.exec(edge.log())?.[0];
      });
      for (const word of [world.hosts.outsider.address, BYSTANDER, "418", '"service":"chat"']) {
        expect(line).toContain(word);
      }
      expect(edge.log()).not.toContain("hunter2");
    }
    await world.manager.skepOk("settings", "set", "http-access-log", "off");
  });

  test(
    "a plan of a stack file orders nothing, and its deploy takes odd spellings",
    LONG,
    async () => {
      const world = use();
      const file = join(world.hosts.folder, "odd.yaml");
      const lines = [
        ...["services:", "  web:", `    image: ${SITE_IMAGE}`, "    deploy:", "      labels:"],
        '        - "skep.http= HTTPS://Bücher.Example.COM.:8080/ , odd.example.com/api/ "',
        "        - skep.http.redirect=https://WWW.odd.example.com/ -> odd.example.com",
      ];
      writeFileSync(file, `${lines.join("\r\n")}\r\n`);
      const { orders } = world.internet.pebble.counts();
      const deploy = ["stack", "deploy", "--detach", "--resolve-image=never", "-c", file, "odd"];
      expect(await world.manager.skepOk("plan", "docker", ...deploy)).toContain("odd_web");
      // This site's order would come after one of the plan.
      await world.create("after", "after.example.com:8080", "--replicas=0");
      await world.served("after.example.com", world.edges, 503);
      expect(world.internet.pebble.counts().orders).toBe(orders + 1);
      await world.docker(...deploy);
      await world.served("xn--bcher-kva.example.com");
      await world.served("odd.example.com/api/books");
      await world.served("www.odd.example.com", world.edges, 308);
      // The CLI would round `0s` down to a whole second.
      const window = ["--since=10m", `--until=${Date.now() / 1000}`, "--filter=type=certificate"];
      expect(await world.docker("events", ...window)).toMatch(/create odd\.example\.com/);
    },
  );

  test(
    "under autolock an edge has no key on its disk, and waits for the managers",
    LONG,
    async () => {
      const world = use();
      const { edge, manager } = world;
      const serial = await serialAt(edge);
      await world.docker("swarm", "update", "--autolock=true");
      await eventually("only the node's key is left", WAIT_MS, async () => {
        return (await keysOn(edge)).length === 1;
      });
      manager.cut();
      try {
        await edge.reboot();
        await eventually("the doctor says why", WAIT_MS, async () => {
          return (await edge.skep("network", "doctor")).stdout.includes("waits for the managers");
        });
        expect(await proxiesOf(edge)).toEqual([]);
      } finally {
        manager.heal();
      }
      expect(await serialAt(edge)).toBe(serial);
      await world.docker("swarm", "update", "--autolock=false");
      await eventually("the keys are back", WAIT_MS, async () => (await keysOn(edge)).length === 2);
    },
  );

  test("a restored cluster has its certificates, its account and its local CA", LONG, async () => {
    const world = use();
    const { manager, internet } = world;
    const file = join(world.hosts.folder, "cluster.backup");
    const [serial, ca] = [await serialAt(manager), await manager.skepOk("http", "ca")];
    await manager.skepOk("backup", "create", file);
    const before = internet.pebble.counts();
    manager.powerOff();
    wipe(manager);
    await manager.powerOn();
    await manager.skepOk("backup", "restore", file, ...addressFlags(manager));
    await world.create("heir", "heir.example.com:8080", ...on(manager));
    await world.served("heir.example.com", [manager]);
    expect(await serialAt(manager)).toBe(serial);
    await world.served("heir.example.com");
    expect(await manager.skepOk("http", "ca")).toBe(ca);
    const { accounts, orders } = internet.pebble.counts();
    expect([accounts, orders]).toEqual([before.accounts, before.orders + 1]);
  });
}
