/** No deploy and no new route fails a request, or closes another site's WebSocket. */
import { afterEach, expect, onTestFinished, test } from "vitest";
import { IS_LONG, LONG } from "../../lib/later.ts";
import { SITE_HEALTH, SITE_IMAGE } from "../../lib/site/image.ts";
import { eventually } from "../../lib/wait.ts";
import { BYSTANDER, on, proxiesOf, WAIT_MS, type World } from "./world.ts";

const CHANGES = IS_LONG ? Number(process.env["HTTPS_CHANGES"] ?? 50) : 4;
const TRIAL_MS = 1_200_000;

/** The deploys go to these services side by side. */
const SERVICES = [
  { name: "single", replicas: 1, flags: ["--env", "LISTEN_AFTER_MS=500"] },
  { name: "alone", replicas: 1, flags: ["--update-order", "stop-first"] },
  { name: "checked", replicas: 2, flags: ["--update-order", "stop-first", ...SITE_HEALTH] },
  { name: "together", replicas: 2, flags: ["--update-parallelism", "0"] },
].slice(0, IS_LONG ? undefined : 2);

export function deploys(use: () => World): void {
  afterEach(() => use().removeServices());

  test(`${CHANGES} deploys fail no POST`, { timeout: TRIAL_MS }, async () => {
    const world = use();
    for (const { name, replicas, flags } of SERVICES) {
      await world.create(name, `${name}.example.com:8080`, `--replicas=${replicas}`, ...flags);
    }
    for (const { name } of SERVICES) await world.served(`${name}.example.com`);
    const proxies = await Promise.all(world.edges.map(proxiesOf));
    const posts = SERVICES.flatMap(({ name }) => world.posts(`${name}.example.com`));
    let started = 0;
    const deployOften = async ({ name, replicas }: (typeof SERVICES)[number]): Promise<void> => {
      while (started < CHANGES) {
        const version = String(++started);
        await world.deploy(name, version, replicas);
        await eventually(`version ${version} answers`, WAIT_MS, async () => {
          return (await world.echo(`${name}.example.com`)).version === version;
        });
      }
    };
    const { answers, slowestMs } = await world.expectNoFailure(
      [...posts, ...world.webSockets()],
      () => Promise.all(SERVICES.map(deployOften)),
    );
    console.log(`${CHANGES} deploys: ${answers} answers, the slowest after ${slowestMs} ms`);
    expect(await Promise.all(world.edges.map(proxiesOf))).toEqual(proxies);
  });

  test(`${CHANGES} new routes and certificates fail no POST`, {
    ...LONG,
    timeout: TRIAL_MS,
  }, async () => {
    const world = use();
    const proxies = await Promise.all(world.edges.map(proxiesOf));
    let started = 0;
    // Fifty copies of the test site would need more memory than busybox's server.
    const addOften = async (): Promise<void> => {
      while (started < CHANGES) {
        const name = `new-${++started}`;
        await world.docker(
          ...["service", "create", "--detach", "--no-resolve-image", "--name", name],
          ...["--label", `skep.http=${name}.example.com:8080`, "--stop-signal", "SIGKILL"],
          ...[SITE_IMAGE, "busybox", "httpd", "-f", "-p", "8080", "-h", "/www"],
        );
        await world.served(`${name}.example.com`);
      }
    };
    const { answers } = await world.expectNoFailure(
      [...world.posts(BYSTANDER), ...world.webSockets()],
      async () => {
        await Promise.all([addOften(), addOften(), addOften(), addOften()]);
        await world.removeServices();
        for (const { address: via } of world.edges) {
          await eventually("the last route is gone", WAIT_MS, async () => {
            const url = `https://new-${CHANGES}.example.com/`;
            return (await world.visitor.request({ url, via })).status === 404;
          });
        }
      },
    );
    console.log(`${CHANGES} new routes: ${answers} answers`);
    expect(await Promise.all(world.edges.map(proxiesOf))).toEqual(proxies);
  });

  test("scaling, a drain, a rollback and a new port fail no POST", LONG, async () => {
    const world = use();
    const notManager = ["--constraint", "node.role==worker"];
    await world.create("busy", "busy.example.com:8080", "--replicas=3", ...notManager);
    const running = (count: number): Promise<boolean> =>
      eventually(`${count} tasks run`, WAIT_MS, async () => {
        return (await world.runningTasks("busy")).length === count;
      });
    await running(3);
    await world.served("busy.example.com");
    const availability = (value: string): Promise<string> =>
      world.docker("node", "update", "--availability", value, world.worker.name);
    onTestFinished(async () => void (await availability("active")));
    await world.expectNoFailure(world.posts("busy.example.com"), async () => {
      await world.update("busy", "--replicas=1");
      await running(1);
      await world.update("busy", "--label-add", "skep.http=busy.example.com:8080,b.test:9090");
      await world.docker(
        "service",
        "update",
        "--constraint-add",
        on(world.worker)[1] ?? "",
        "busy",
      );
      await world.docker("service", "rollback", "busy");
      await availability("drain");
      await eventually("the task has moved", WAIT_MS, async () => {
        return (await world.echo("busy.example.com")).task.endsWith(world.edge.name);
      });
    });
  });

  test("a slow request and a stream outlast their task's replacement", LONG, async () => {
    const world = use();
    await world.create("slow", "slow.example.com:8080", "--update-order", "start-first");
    await world.served("slow.example.com");
    const slow = ["/?wait=15000", "/?parts=15&wait=1000"].flatMap((path) =>
      world.edges.map((edge) => ({
        ...world.visit(`slow.example.com${path}`, edge),
        kind: "kept" as const,
      })),
    );
    const { byVersion } = await world.expectNoFailure(slow, () => world.deploy("slow", "2", 1));
    expect(byVersion[""]).toBeGreaterThanOrEqual(slow.length);
  });

  test("a canary gets its share of the requests", LONG, async () => {
    const world = use();
    const canary = ["--label", "skep.update.canary=1", "--label", "skep.http.canary=10%"];
    await world.create("canary", "canary.example.com:8080", "--replicas=2", ...canary);
    await eventually("both run", WAIT_MS, async () => {
      return (await world.runningTasks("canary")).length === 2;
    });
    await world.served("canary.example.com");
    await world.update("canary", "--env-add", "VERSION=2");
    for (const edge of world.edges) {
      const isNew = async () => (await world.echo("canary.example.com", edge)).version === "2";
      await eventually("the canary answers", WAIT_MS, isNew);
      let count = 0;
      for (let i = 0; i < 200; i++) count += Number(await isNew());
      expect(count).toBeGreaterThanOrEqual(10);
      expect(count).toBeLessThanOrEqual(30);
    }
  });
}
