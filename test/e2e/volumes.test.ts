/** Local volumes on three hosts, with real engines: a task stays with its data, or says why not. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const SOON_MS = 60_000;

/** Like a database's image, it fills an empty folder. It notes each start and each clean stop. */
const SERVER =
  "test -e /d/rows || date +%s%N > /d/rows; echo start >> /d/log; " +
  "trap 'sleep 1; echo stop >> /d/log; exit' TERM; sleep 3600 & wait";

const database = (version: number): object => ({
  services: {
    db: {
      image: "skep-test/busybox",
      command: ["sh", "-c", SERVER],
      environment: { VERSION: String(version) },
      volumes: ["data:/d"],
      deploy: {
        labels: { "skep.failover": "3s" },
        placement: { constraints: ["node.role==worker"] },
        restart_policy: { delay: "100ms" },
        update_config: { order: "start-first", monitor: "100ms" },
      },
    },
  },
  volumes: { data: {} },
});

const sharing = (hostname: string): object => {
  const service = (script: string): object => ({
    image: "skep-test/busybox",
    init: true,
    command: ["sh", "-c", `${script}; sleep 3600`],
    volumes: ["store:/d"],
  });
  const deploy = { placement: { constraints: [`node.hostname==${hostname}`] } };
  return {
    services: {
      writer: { ...service("echo hello > /d/note"), deploy },
      reader: service("until cat /d/note 2>/dev/null; do sleep 1; done"),
    },
    volumes: { store: {} },
  };
};

describe.skipIf(unavailable(...HOSTS_NEED))("volumes", () => {
  let hosts: Hosts;
  let manager: Host;
  let home: Host;
  let rows: string;

  beforeAll(async () => {
    hosts = await startHosts({ count: 3 });
    hosts.image();
    await hosts.init();
    manager = hosts.first;
  });
  afterAll(() => hosts?.stop());

  const deployment = (name: string, stack: object): readonly string[] => {
    const file = join(hosts.folder, `${name}.json`);
    writeFileSync(file, JSON.stringify(stack));
    return ["stack", "deploy", "--detach", "--resolve-image", "never", "-c", file, name];
  };
  const tasks = (service = "shop_db"): Promise<string> => {
    const format = ["--no-trunc", "--format", "{{.Node}} {{.CurrentState}} {{.Error}}"];
    return manager.dockerOk("service", "ps", ...format, service);
  };
  const says = (text: string): Promise<unknown> =>
    eventually(`shop_db says ${text}`, SOON_MS, async () => (await tasks()).includes(text));
  /** The host of the service's newest task, once that runs. */
  const hostOf = async (service = "shop_db"): Promise<Host> => {
    const name = await eventually(
      `${service} runs`,
      SOON_MS,
      async () => /^(\S+) Running/.exec(await tasks(service))?.[1],
    );
    return hosts.named(name);
  };
  const read = (host: Host, file: string): Promise<string> =>
    eventually(`${host.name} has ${file}`, SOON_MS, async () => {
      const [id] = (await host.engine("ps", "-q", "--filter", "name=shop_db")).split("\n");
      const result = id ? await host.docker("exec", id, "cat", file) : undefined;
      return result?.code === 0 && result.stdout.trim();
    });
  const volumesOf = (host: Host): Promise<string> => host.engine("volume", "ls", "-q");
  const otherWorker = (): Host =>
    hosts.nodes.find((one) => one !== manager && one !== home) as Host;
  const warnings = async (): Promise<string> => {
    const until = String(Date.now() / 1000);
    const filters = ["--filter", "scope=swarm", "--filter", "volume=shop_data"];
    return manager.dockerOk("events", "--since", "1h", "--until", until, ...filters);
  };

  test("an update stops the task first, and starts the next one with its data", async () => {
    const first = await manager.docker(...deployment("shop", database(1)));
    expect(first.code).toBe(0);
    home = await hostOf();
    rows = await read(home, "/d/rows");
    const update = await manager.docker(...deployment("shop", database(2)));
    expect(update.stderr).toContain("shop_db: start-first runs as stop-first");
    await says("Shutdown");
    expect(await hostOf()).toBe(home);
    await expect.poll(() => read(home, "/d/log")).toBe("start\nstop\nstart");
    expect(await read(home, "/d/rows")).toBe(rows);
    expect(await manager.skepOk("volume", "ls")).toMatch(
      new RegExp(`shop_data +${home.name} +ready +shop_db`),
    );
    expect(await manager.skepOk("settings", "get", "volume-policy")).toBe("home");
  });

  test("services that share a volume run where one of them must, as the plan says", async () => {
    // The home of shop_data is the busiest node, so no task goes there by itself.
    const deploy = deployment("notes", sharing(home.name));
    expect(await manager.skepOk("plan", "docker", ...deploy)).toContain("tasks: 2 to start.");
    await manager.dockerOk(...deploy);
    expect([await hostOf("notes_writer"), await hostOf("notes_reader")]).toEqual([home, home]);
    await expect.poll(() => manager.dockerOk("service", "logs", "notes_reader")).toContain("hello");
    await manager.dockerOk("stack", "rm", "notes");
  });

  test("the task waits for a home that reboots, and says so", async () => {
    const plan = await manager.skep(
      "plan",
      "docker",
      "node",
      "update",
      "--availability",
      "drain",
      home.name,
    );
    expect(plan.stdout).toContain(`would not run: waits for volume shop_data on ${home.name}`);
    home.powerOff();
    await says(`waits for volume shop_data on ${home.name} (it is down)`);
    expect(await manager.skepOk("why", "shop_db")).toMatch(/^ +skep volume forget shop_data$/m);
    await home.powerOn();
    await says("Failed");
    expect(await hostOf()).toBe(home);
    expect(await read(home, "/d/rows")).toBe(rows);
    expect(await volumesOf(otherWorker())).toBe("");
  });

  test("the task finds its data on a machine that left and joined again", async () => {
    const oldId = await home.dockerOk("info", "--format", "{{.Swarm.NodeID}}");
    await home.dockerOk("swarm", "leave");
    await says("waits for volume shop_data");
    await manager.dockerOk("node", "rm", "--force", oldId);
    const token = await manager.dockerOk("swarm", "join-token", "-q", "worker");
    await home.dockerOk("swarm", "join", "--token", token, manager.controlAddr);
    expect(await read(home, "/d/rows")).toBe(rows);
    expect(await volumesOf(otherWorker())).toBe("");
    expect(await warnings()).toBe("");
  });

  test("nothing starts on a removed volume until its home is forgotten", async () => {
    await manager.dockerOk("service", "scale", "--detach", "shop_db=0");
    expect((await home.docker("volume", "rm", "shop_data")).stderr).toContain("in use by service");
    await eventually("the volume is removed", SOON_MS, () =>
      home.engine("volume", "rm", "shop_data"),
    );
    await manager.dockerOk("service", "scale", "--detach", "shop_db=1");
    await says(`volume shop_data is gone from ${home.name}`);
    expect(await volumesOf(home)).not.toContain("shop_data");
    await home.dockerOk("volume", "create", "shop_data");
    await says("is not the one that had the data");
    expect(await home.engine("ps", "-aq", "--filter", "name=shop_db")).toBe("");
    await manager.skepOk("volume", "forget", "shop_data");
    expect(await read(await hostOf(), "/d/rows")).not.toBe(rows);
    expect(await warnings()).toContain(`shop_db.1 started on ${home.name} with a new volume`);
  });

  test("with the policy anywhere, the task fails over, and everything says so", async () => {
    await manager.skepOk("settings", "set", "volume-policy", "anywhere");
    const info = await manager.docker("info");
    expect(info.stdout + info.stderr).toContain("`skep settings set volume-policy home`");
    const drain = ["node", "update", "--availability", "drain", home.name];
    expect(await manager.skepOk("plan", "docker", ...drain)).toContain(
      "shop_db.1 would start without the data of volume shop_data",
    );
    await manager.dockerOk(...drain);
    await read(otherWorker(), "/d/rows");
    const warning = `on ${otherWorker().name} with a new volume shop_data; the earlier data are on ${home.name}`;
    await expect.poll(warnings).toContain(warning);
    expect(manager.log()).toContain(warning);
    expect(await manager.skepOk("why", "shop_db")).toContain(warning);
  });
});
