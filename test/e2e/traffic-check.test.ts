/** Only the tasks that pass their traffic check get connections, also through a node of the last release. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { BUSYBOX_IMAGE, buildTestImages } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { startWithOldWorker } from "../lib/mixed-cluster.ts";
import { LAST_RELEASE, releaseUnavailable } from "../lib/release.ts";

const WAIT_MS = 60_000;
const CREATE = ["service", "create", "--detach", "--no-resolve-image", "--stop-signal", "SIGKILL"];
const ON_MANAGER = "--constraint=node.role==manager";
/** Answers `/` with its host name, and `/primary` while that file exists. */
const SERVER = "mkdir /w; hostname > /w/index.html; exec busybox httpd -f -p 80 -h /w";
const isSkipped = unavailable(...HOSTS_NEED) || releaseUnavailable(LAST_RELEASE);

describe.skipIf(isSkipped)("a traffic check", { ...LONG, timeout: 5 * WAIT_MS }, () => {
  let hosts: Hosts;
  let manager: Host;
  let old: Host;

  beforeAll(async () => {
    hosts = await startWithOldWorker({ count: 3, engine: ["docker-28", "docker-28", "none"] });
    [manager, old] = [hosts.first, hosts.node(1)];
    for (const { engineAddress } of [manager, old]) buildTestImages(engineAddress);
    await manager.dockerOk("network", "create", "-d", "overlay", "--internal", "back");
  }, 600_000);
  afterAll(() => hosts?.stop());

  const becomes = (ask: () => Promise<string>, expected: string | RegExp): Promise<void> =>
    expect.poll(ask, { timeout: WAIT_MS, interval: 200 }).toMatch(expected);
  const inTask = async (name: string, script: string): Promise<string> => {
    const id = await manager.engine("ps", "-q", "--filter", `name=^${name}\\.`);
    return (await manager.docker("exec", id, "sh", "-c", script)).stdout.trim();
  };
  const states = async (service: string): Promise<string> => {
    const lines = await manager.skepOk("service", "ps", service, "--format", "{{.CurrentState}}");
    const short = lines.replace(/not serving \(.*\), standby/g, "standby");
    return short.replace(/^Running [^,\n]*, /gm, "").replaceAll("\n", "; ");
  };
  /** Returns who answers six requests by the name, each node's port, and the site. */
  const answers = async (): Promise<string> => {
    const six = (command: string) =>
      `for i in 1 2 3 4 5 6; do ${command} || echo refused:${command.split(" ").at(-1)}; done`;
    const urls = [manager, old].map(({ address }) => `http://${address}:8000/`);
    const site = `-k --resolve db.localhost:443:${manager.address} https://db.localhost/`;
    const outside = [...urls, site]
      .map((url) => six(`curl -sf --noproxy '*' -m 2 ${url}`))
      .join("; ");
    const all = [
      await inTask("client.1", six("wget -qO- http://db/")),
      await hosts.client.runOk("sh", "-c", outside),
    ];
    return [...new Set(all.join("\n").split(/\s+/))].sort().join(" ");
  };

  test("sends new connections to the task that passes, and cuts none", async () => {
    const labels = ["skep.lb.check=80/primary", "skep.lb.serve=one", "skep.http=db.localhost:80"];
    await manager.dockerOk(
      ...[...CREATE, "--name", "db", "--replicas", "3", "--hostname", "db{{.Task.Slot}}"],
      ...["--network", "back", "-p", "8000:80", ...labels.flatMap((one) => ["--label", one])],
      ...[ON_MANAGER, BUSYBOX_IMAGE, "sh", "-c", SERVER],
    );
    const client = ["--name", "client", "--network", "back", ON_MANAGER];
    await manager.dockerOk(...CREATE, ...client, BUSYBOX_IMAGE, "sleep", "1000");
    await becomes(() => states("db"), /^standby; standby; standby$/);
    await inTask("db.2", "touch /w/primary");
    await becomes(answers, /^db2$/);
    expect(await states("db")).toBe("standby; serving; standby");
    expect((await inTask("client.1", "nslookup tasks.db")).match(/^Address: 10\./gm)).toHaveLength(
      3,
    );
    expect(await inTask("client.1", "wget -qO- http://db3/")).toBe("db3");

    const request = "printf 'GET / HTTP/1.0\\r\\n\\r\\n'";
    const go = `${hosts.folder}/go`;
    const open = Promise.all([
      inTask(
        "client.1",
        `(touch /open; until [ -e /go ]; do sleep 1; done; ${request}; sleep 2) | nc db 80`,
      ),
      hosts.client.runOk(
        ...["bash", "-c"],
        `exec 3<>/dev/tcp/${old.address}/8000; until [ -e ${go} ]; do sleep 1; done; ${request} >&3; cat <&3`,
      ),
    ]);
    await becomes(() => inTask("client.1", "ls /open"), "/open");
    await inTask("db.2", "rm /w/primary");
    await becomes(() => inTask("client.1", "wget -qO- http://db/ || echo none"), "none");
    await Promise.all([inTask("client.1", "touch /go"), hosts.client.runOk("touch", go)]);
    for (const answer of await open) expect(answer).toMatch(/db2$/);

    // The loop ends with the first answer through the other node. Its time includes the check's pause.
    const first = `until curl -sf --noproxy '*' -m 0.2 -o /dev/null ${old.address}:8000; do sleep 0.05; done`;
    const answered = hosts.client.runOk("timeout", "60", "sh", "-c", `${first}; date +%s%3N`);
    await inTask("db.3", "touch /w/primary");
    const id = await manager.engine("ps", "-q", "--filter", "name=^db.3\\.");
    const pid = await manager.engine("inspect", "--format", "{{.State.Pid}}", id);
    const touched = await manager.runOk("date", "+%s%3N", "-r", `/proc/${pid}/root/w/primary`);
    console.log(`a check's result took effect after ${(await answered) - touched} ms`);
    await becomes(answers, /^db3$/);
  });

  test("goes on after a restart of skepd, and tells when no task passes", async () => {
    await manager.stop();
    const answer = await hosts.client.run("curl", "-s", "--noproxy", "*", `${old.address}:8000`);
    await manager.start();
    expect(answer.stdout).toMatch("db3");
    await becomes(() => manager.docker("info").then(({ stdout }) => stdout), "Is Manager: true");
    await inTask("db.3", "rm /w/primary");
    const status = async () => (await manager.skep("status")).stdout;
    await becomes(status, "db has no task that passes its check");
    await inTask("db.1", "touch /w/primary");
    await becomes(answers, /^db1$/);
  });

  test("asks a container without a network, and runs a command in one", async () => {
    for (const [name, check] of [
      ["alone", "80/primary"],
      ["asked", "cmd:test -e /w/primary"],
    ]) {
      const flags = ["--name", name, ON_MANAGER, "--label", `skep.lb.check=${check}`];
      await manager.dockerOk(...CREATE, ...flags, BUSYBOX_IMAGE, "sh", "-c", SERVER);
      await becomes(() => states(name), /^not serving \((status|exit code|no connection)/);
      await inTask(`${name}.1`, "touch /w/primary");
      await becomes(() => states(name), /^serving$/);
      await manager.dockerOk("service", "rm", name);
    }
  });

  test("asks a process, and runs a command beside one", async () => {
    const server = "http.createServer((_, answer) => answer.end()).listen(process.env.PORT)";
    for (const [name, check, port] of [
      ["served", "80/", "8001:80"],
      ["beside", "cmd:true", "8002:80"],
    ]) {
      const flags = ["--name", name, "-p", port, "--label", `skep.lb.check=${check}`];
      await manager.dockerOk(...CREATE, ...flags, "host", process.execPath, "-e", server);
      await becomes(() => states(name), /^serving$/);
    }
  });
});
