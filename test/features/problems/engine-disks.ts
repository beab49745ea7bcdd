/** Logs, full disks and Docker's clean-up commands, on three engines with small disks. */
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { LONG } from "../../lib/later.ts";
import { unavailable } from "../../lib/machine.ts";
import { eventually } from "../../lib/wait.ts";

const WAIT_MS = 90_000;
const TEST_MS = 300_000;
const LINE = "x".repeat(1_000);

let hosts: Hosts;
const docker = (...args: string[]) => hosts.first.dockerOk(...args);
const skep = (...args: string[]) => hosts.first.skepOk(...args);
const onAll = (trial: (host: Host) => Promise<unknown>) => Promise.all(hosts.nodes.map(trial));

function create(name: string, host: Host, script: string, ...flags: string[]) {
  const place = ["--constraint", `node.hostname==${host.name}`, "--stop-grace-period", "1s"];
  const command = [BUSYBOX_IMAGE, "sh", "-c", script];
  return docker("service", "create", "-d", "--name", name, ...place, ...flags, ...command);
}

/** Newest first, as "ID STATE … ERROR". */
async function tasksOf(name: string): Promise<string[]> {
  const format = ["--no-trunc", "--format", "{{.ID}} {{.CurrentState}} {{.Error}}"];
  return (await docker("service", "ps", ...format, name)).split("\n");
}

function taskIn(state: string, name: string, id = ""): Promise<string> {
  return eventually(`${name} ${id} is ${state}`, WAIT_MS, async () => {
    const tasks = await tasksOf(name);
    const found = tasks.find((task) => task.startsWith(id) && task.split(" ")[1] === state);
    if (found === undefined) throw new Error(tasks.join("\n"));
    return found.split(" ")[0];
  });
}

async function removeServices(): Promise<void> {
  const ids = (await docker("service", "ls", "-q")).split("\n").filter(Boolean);
  if (ids.length > 0) await docker("service", "rm", ...ids);
  await onAll((host) =>
    eventually("no container is left", WAIT_MS, async () => !(await host.engine("ps", "-aq"))),
  );
}

/** A reader of logs holds rotated files open for a while, so their space comes back later. */
function hasRoom(host: Host, waitMs = 20_000): Promise<boolean> {
  const script = 'df -m --output=avail "$0" | tail -n 1; find "$0" -type f -size +5M -ls';
  return eventually(`${host.name} has room`, waitMs, async () => {
    const report = await host.runOk("sh", "-c", script, dataOf(host));
    expect(Number.parseInt(report, 10), report).toBeGreaterThan(60);
    return true;
  });
}

/** Podman has no build cache, so `docker system prune` ends with an error there. */
async function systemPrune(host: Host, ...flags: string[]): Promise<void> {
  if (host !== hosts.node(2)) return void (await host.engine("system", "prune", "-f", ...flags));
  for (const kind of ["container", "network"]) await host.engine(kind, "prune", "-f");
  await host.engine("image", "prune", "-f", ...flags);
}

async function logsAreLimited(): Promise<void> {
  expect(await skep("settings", "get", "log-limit")).toBe("5x20m");
  await onAll(async (host) => {
    const name = `loud-${host.name}`;
    // After such a flood, Docker 28's own `docker logs` may lack the last lines of its file.
    const end = "while :; do echo done; sleep 0.1; done";
    await create(name, host, `yes ${LINE} | head -n 220000; ${end}`);
    await eventually(`${name} has printed more than its disk takes`, WAIT_MS, async () => {
      expect(await skep("logs", "--tail", "1", name)).toMatch(/done$/);
      return true;
    });
    // After a tail, Docker 28 closes them only when it collects its garbage: every two minutes.
    await hasRoom(host, host === hosts.first ? 35_000 : undefined);
    expect(await docker("service", "inspect", name)).not.toContain("max-size");
  });
  const before = await tasksOf("loud-host-1");
  await skep("settings", "set", "log-limit", "3x20k");
  await docker("swarm", "update", "--task-history-limit", "5");
  expect(await skep("settings", "get", "log-limit")).toBe("3x20k");
  const refused = await hosts.first.skep("settings", "set", "log-limit", "0x20k");
  expect(refused.stderr).toContain("1 to 100");
  await onAll(async (host) => {
    const name = `count-${host.name}`;
    const script = `until [ -e /go ]; do sleep 0.2; echo; done; for i in $(seq 200); do echo $i ${LINE}; sleep 0.05; done; sleep 1d`;
    await create(name, host, script);
    const id = await taskIn("Running", name);
    const logs = ["docker", "-H", hosts.first.host, "service", "logs", "--raw"];
    const container = await host.engine("ps", "-q", "--filter", `label=skep.task.id=${id}`);
    const follow = async (on: Host, command: string) => {
      const script = `timeout 40 ${command} | cut -d' ' -f1 | grep .`;
      return (await on.runLong(WAIT_MS, "sh", "-c", script)).trim().split("\n").map(Number);
    };
    const [followed, ofEngine] = await Promise.all([
      follow(hosts.first, `${logs.join(" ")} -f ${name}`),
      follow(host, `docker -H ${host.engineAddress} logs -f ${container}`),
      host.engine("exec", container, "sh", "-c", "sleep 10; touch /go"),
    ]);
    const countOf = (lines: number[]) => `${lines.length} lines, ${new Set(lines).size} different`;
    console.log(`${host.name}: ${countOf(followed)}; from the engine ${countOf(ofEngine)}`);
    // At a rotation, the other engines themselves may repeat or drop lines.
    if (host === hosts.first) expect(followed).toEqual([...Array(200).keys()].map((i) => i + 1));
    expect([followed[0], followed.at(-1)]).toEqual([1, 200]);
    const kept = (await docker(...logs.slice(3), name)).split("\n");
    expect(kept.length).toBeLessThan(70);
    expect(kept.at(-1)).toMatch(/^200 /);
  });
  expect((await tasksOf("loud-host-1"))[0]).toContain(`${before[0].split(" ")[0]} Running`);
}

async function fullDisksAreExplained(): Promise<void> {
  await skep("settings", "set", "log-limit", "off");
  await onAll(async (host) => {
    const [db, loud] = [`db-${host.name}`, `loud-${host.name}`];
    const mount = ["--mount", `source=data-${host.name},target=/data`];
    await create(db, host, "head -c 30000000 /dev/zero > /data/table; sleep 1d", ...mount);
    await taskIn("Running", db);
    await create(loud, host, `sleep 2; yes ${LINE} | head -n 220000; sleep 1d`);
    const { cause, next } = await eventually(`${host.name} is explained`, WAIT_MS, async () => {
      const { problems } = await hosts.first.api("/skep/v1/problems");
      const problem = problems.find(({ title }) => title.startsWith(`The disk of ${host.name}`));
      expect(problem.cause).toContain(`goes to logs of ${loud} (`);
      expect(problem.cause).toContain(`volume data-${host.name} of ${db} (28.6 MiB)`);
      return problem;
    });
    expect(cause).not.toMatch(/outside its volumes \(\d{3} MiB/);
    await skep(...next.command.split(" ").slice(1));
    await host.runOk("sh", "-c", /`(truncate .*)`/.exec(next.text)[1]);
    await hasRoom(host);
  });
  await skep("settings", "set", "log-limit", "default");
}

const CLEAN_UPS: readonly ((host: Host) => Promise<unknown>)[] = [
  systemPrune,
  (host) => host.engine("network", "prune", "-f"),
  async (host) => {
    await host.stop();
    await systemPrune(host, "--all");
    await host.start();
  },
];

async function cleanUpsFailNoTask(): Promise<void> {
  const names = hosts.nodes.map(({ name }) => `tick-${name}`);
  await onAll(async (host) => {
    const i = hosts.nodes.indexOf(host);
    await docker("network", "create", "-d", "overlay", host.name);
    const network = ["--network", host.name];
    await create(`peer-${i}`, hosts.node((i + 1) % 3), "httpd -f -h /etc", ...network);
    await taskIn("Running", `peer-${i}`);
    const flags = [...network, "--publish", `800${i}:80`, "--restart-delay", "20s"];
    await create(names[i], host, `wget -q -T 20 -O - http://peer-${i}/hostname`, ...flags);
  });
  for (const cleanUp of CLEAN_UPS) {
    const waiting = await Promise.all(names.map((name) => taskIn("Ready", name)));
    await onAll((host) => cleanUp(host));
    await Promise.all(names.map((name, i) => taskIn("Complete", name, waiting[i])));
  }
  for (const name of names) expect((await tasksOf(name)).join()).not.toMatch(/Failed|Rejected/);
}

async function volumesAreNotMadeAgain(): Promise<void> {
  await onAll(async (host) => {
    const name = `keep-${host.name}`;
    const flags = ["--mount", `source=${name},target=/data`, "--restart-delay", "20s"];
    await create(name, host, "echo row >> /data/table; sleep 2", ...flags);
    await taskIn("Complete", name);
    await taskIn("Ready", name);
    await host.stop();
    await host.engine("container", "prune", "-f");
    await host.engine("volume", "rm", name);
    await host.start();
  });
  await onAll(async (host) => {
    const name = `keep-${host.name}`;
    await taskIn("Rejected", name);
    await eventually("the next task waits for the volume", WAIT_MS, async () =>
      /Preparing.* is gone from/.test((await tasksOf(name))[0]),
    );
    expect(await host.engine("volume", "ls", "-q")).not.toContain(name);
  });
}

/** A skepd that is only slow reads the exit code in the engine's event. A stopped one never sees it. */
async function prunedJobsRunOnce(): Promise<void> {
  async function endAndPrune(host: Host, name: string): Promise<void> {
    const id = await host.engine("ps", "-q", "--filter", `name=${name}`);
    await host.engine("exec", "-d", id, "touch", "/done");
    await host.engine("wait", id);
    await host.engine("container", "prune", "-f");
  }
  for (const host of hosts.nodes.toReversed()) {
    const [slow, away] = [`slow-${host.name}`, `away-${host.name}`];
    const job = ["--mode", "replicated-job", "--label", "skep.failover=never"];
    for (const name of [slow, away]) {
      await create(name, host, "until [ -e /done ]; do sleep 0.2; done", ...job);
      await taskIn("Running", name);
    }
    host.kill("SIGSTOP");
    await endAndPrune(host, slow).finally(() => host.kill("SIGCONT"));
    await taskIn("Complete", slow);
    await host.stop();
    await endAndPrune(host, away);
    await host.start();
    await eventually(`${away} is a problem`, WAIT_MS, async () =>
      (await hosts.first.skep("status")).stdout.includes(`skep service restart ${away}`),
    );
    expect(await tasksOf(slow)).toHaveLength(1);
    expect(await tasksOf(away)).toEqual([expect.stringMatching(/Failed.*No such container/)]);
    await skep("service", "restart", "--detach", away);
    await taskIn("Running", away);
  }
}

const dataOf = (host: Host): string => join(host.folder, "engine", "data");

export function describeEngineDisks(): void {
  describe.skipIf(unavailable(...HOSTS_NEED))("H8, H9, engines' disks:", LONG, () => {
    beforeAll(async () => {
      hosts = await startHosts({ count: 3, engine: ["docker-28", "docker-20", "podman"] });
      await onAll(async (host) => {
        await host.stopEngine();
        await host.runOk("mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", dataOf(host));
        await host.startEngine();
      });
      hosts.image();
      await hosts.init();
    }, TEST_MS);
    afterEach(async ({ task }) => {
      if (task.result?.state === "fail") console.error(hosts.words());
      await removeServices();
    }, TEST_MS);
    afterAll(() => hosts?.stop());

    test("logs are limited, and can be followed across rotations", logsAreLimited, TEST_MS);
    test("a full disk names who uses it", fullDisksAreExplained, TEST_MS);
    test("a volume that is gone is not made again", volumesAreNotMadeAgain, TEST_MS);
    test("clean-up commands fail no task that waits", cleanUpsFailNoTask, TEST_MS);
    test("a job whose container is pruned runs once", prunedJobsRunOnce, TEST_MS);
  });
}
