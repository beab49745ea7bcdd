/** Trials with a real Redis and a real Prometheus on overlays, and of the count that they hold at 8. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { IS_LONG, LONG } from "../../lib/later.ts";
import { eventually } from "../../lib/wait.ts";
import { IDLE, type ScaleWorld, scaling, WAIT_MS, WINDOW_S } from "./world.ts";

const PASSWORD = "open sesame";
const PASSWORD_BCRYPT = "$2b$04$abcdefghijklmnopqrstuu/LVz6MZlItEy42I2juLihZ66HnQx/cy";

async function createSecret(world: ScaleWorld, name: string): Promise<void> {
  const file = join(world.hosts.folder, "password");
  writeFileSync(file, `${PASSWORD}\n`);
  await world.docker("secret", "create", name, file);
}

function stackFile(world: ScaleWorld, version: number, replicas?: number): string {
  const [image, ...command] = IDLE;
  const labels = {
    "skep.scale": "0..10",
    "skep.scale.window": `${WINDOW_S}s`,
    "skep.scale.redis": "jobs",
    "skep.scale.redis.url": "redis://queue",
    "skep.scale.redis.target": "1",
    "skep.scale.redis.secret": "queue-password",
  };
  const deploy = { labels, replicas, update_config: { parallelism: 0, monitor: "1s" } };
  const worker = { image, command, environment: { VERSION: String(version) }, deploy };
  const file = join(world.hosts.folder, "autoscale.yml");
  writeFileSync(file, JSON.stringify({ version: "3.8", services: { worker } }));
  return file;
}

const redis = (world: ScaleWorld, ...words: readonly string[]): Promise<string> =>
  world.exec("queue.1", "redis-cli", "--no-auth-warning", "-a", PASSWORD, ...words);

const deploy = (world: ScaleWorld, version: number, replicas?: number): Promise<string> =>
  world.docker(
    "stack",
    "deploy",
    "-d",
    "--resolve-image=never",
    "-c",
    stackFile(world, version, replicas),
    "shop",
  );

export function servers(getWorld: () => ScaleWorld): void {
  test("a list in Redis wakes workers, whose count outlasts a deploy and a rollback", async () => {
    const world = getWorld();
    const count = IS_LONG ? 8 : 2;
    await createSecret(world, "queue-password");
    const server = ["redis-server", "--requirepass", PASSWORD, "--save", ""];
    await world.createServer("queue", ["redis-server", "redis-cli"], ...server);
    await deploy(world, 1, 0);
    await world.reports("shop_worker", { State: "asleep" });
    await redis(world, "RPUSH", "jobs", ...Array<string>(count).fill("job"));
    await world.settles("shop_worker", count);
    await deploy(world, 2);
    await world.docker("service", "rollback", "-d", "shop_worker");
    const { stdout, stderr } = await world.manager.docker(
      "service",
      "scale",
      "-d",
      "shop_worker=5",
    );
    expect(stdout + stderr).toContain("skep autoscale pin shop_worker 5");
    await world.runs("shop_worker", count);
    const listed = ["service", "ls", "--filter=name=shop_worker", "--format={{.Replicas}}"];
    expect(await world.docker(...listed)).toMatch(new RegExp(`/${count}$`));
    expect(await world.steps("shop_worker")).toEqual([1, count]);
    if (!IS_LONG) await world.docker("service", "rm", "shop_worker", "queue");
  });

  test("8 replicas outlast skep up, a stack's rollback and the leader's death", LONG, async () => {
    const world = getWorld();
    const [first, ...others] = world.hosts.nodes;
    const file = stackFile(world, 3, 2);
    expect(
      await world.manager.skepOk("plan", "--", "docker", "stack", "deploy", "-c", file, "shop"),
    ).toContain("The count is 8, and follows the load within 0..10");
    await world.manager.skepOk("up", "-f", file, "-p", "shop");
    await world.manager.skepOk("stack", "rollback", "shop");
    expect(await world.steps("shop_worker")).toEqual([1, 8]);
    await world.docker("node", "promote", ...others.map(({ name }) => name));
    await eventually("all managers vote", WAIT_MS, async () => {
      const states = await world.docker("node", "ls", "--format={{.ManagerStatus}}");
      return states.split("\n").filter((state) => state === "Reachable").length === 2;
    });
    const leader = await world.hosts.leader();
    world.manager = world.hosts.nodes.find((host) => host !== leader);
    // A promoted manager may lack the events before its promotion.
    const steps = await world.steps("shop_worker");
    await leader.crash();
    await world.reports("shop_worker", { Replicas: 8, Wish: 8 });
    await leader.start();
    await world.settles("shop_worker", 8);
    await sleep(2_000 * WINDOW_S);
    expect(await world.steps("shop_worker")).toEqual(steps);
    expect((await world.report("shop_worker")).Replicas).toBe(8);
    world.manager = first;
  });

  test("a pin overrides, and a stream's pending entry keeps the last worker", LONG, async () => {
    const world = getWorld();
    await world.manager.skepOk("autoscale", "pin", "shop_worker", "1");
    expect(await world.manager.skepOk("autoscale", "ls")).toMatch(
      /shop_worker +1\/1 +0\.\.10 +pinned/,
    );
    await redis(world, "DEL", "jobs");
    await redis(world, "XGROUP", "CREATE", "jobs", "workers", "0", "MKSTREAM");
    for (const id of ["1-0", "2-0"]) await redis(world, "XADD", "jobs", id, "job", "1");
    await world.manager.skepOk("autoscale", "unpin", "-d", "shop_worker");
    await world.settles("shop_worker", 2);
    await redis(world, "XREADGROUP", "GROUP", "workers", "one", "STREAMS", "jobs", ">");
    await redis(world, "XACK", "jobs", "workers", "1-0");
    await world.reports("shop_worker", { Replicas: 1, Wish: 1, State: "steady" });
    await redis(world, "XACK", "jobs", "workers", "2-0");
    await world.settles("shop_worker", 0);
    await world.docker("service", "rm", "shop_worker", "queue");
  });

  test(
    "a query scales up and down, but not while it is empty or Prometheus is gone",
    LONG,
    async () => {
      const world = getWorld();
      const targets = [{ targets: ["127.0.0.1:8000"] }];
      const job = { job_name: "shop", metrics_path: "/metrics.txt", static_configs: targets };
      const config = JSON.stringify({ global: { scrape_interval: "1s" }, scrape_configs: [job] });
      const web = JSON.stringify({ basic_auth_users: { ops: PASSWORD_BCRYPT } });
      const script = [
        "mkdir /www; httpd -p 8000 -h /www",
        `echo '${config}' > /p.yml; echo '${web}' > /web.yml`,
        "exec prometheus --config.file=/p.yml --web.config.file=/web.yml --storage.tsdb.path=/data",
      ].join("; ");
      await createSecret(world, "prometheus-password");
      await world.createServer("prometheus", ["prometheus"], "sh", "-c", script);
      const expose = (line: string) =>
        world.exec("prometheus.1", "sh", "-c", `echo '${line}' > /www/metrics.txt`);
      const query = {
        promql: "sum(orders)",
        "promql.url": "http://ops@prometheus:9090",
        "promql.secret": "prometheus-password",
        "promql.target": "10",
      };
      await world.create("orders", ...scaling({ "": "1..5", ...query }), ...IDLE);
      await expose("orders 40");
      await world.settles("orders", 4);
      await expose("other 1");
      await world.reports("orders", { Decision: "the result is empty" });
      await sleep(2_000 * WINDOW_S);
      expect(await world.steps("orders")).toEqual([4]);
      await expose("orders 20");
      await world.settles("orders", 2);
      await world.docker("service", "rm", "prometheus");
      await world.reports("orders", { Decision: "prometheus does not exist" });
      await sleep(2_000 * WINDOW_S);
      expect((await world.steps("orders")).at(-1)).toBe(2);
      await world.docker("service", "rm", "orders");
    },
  );
}
