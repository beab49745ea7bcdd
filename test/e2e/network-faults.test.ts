/** Faults of links, firewalls and subnets on three real hosts, as the list of problems shows them. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { EvidenceList } from "../../shared/domain/verdict/evidence.ts";
import type { Problem, ProblemList } from "../../shared/domain/verdict/problem.ts";
import { WEB_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 75_000;
const SLOW = { ...LONG, timeout: 400_000 };
const SERVER = {
  image: WEB_IMAGE,
  command: ["httpd", "-f", "-p", "8080", "-h", "/etc"],
  stop_signal: "SIGKILL",
  deploy: { mode: "global" },
};
const SITE = "skep.http=blog.test:8080";
const SHOP = {
  services: {
    web: { ...SERVER, ports: ["8080:8080"] },
    vault: { ...SERVER, networks: ["secret"] },
  },
  networks: { secret: { driver_opts: { encrypted: "" } } },
};

describe.skipIf(unavailable(...HOSTS_NEED, "wireguard-go", "wg"))("faults of networks", () => {
  let hosts: Hosts;
  let second: Host;
  let third: Host;

  beforeAll(async () => {
    hosts = await startHosts({ count: 3, managers: 1 });
    [second, third] = [hosts.node(1), hosts.node(2)];
    hosts.image();
    await hosts.init();
    await deploy();
  }, 600_000);
  afterEach(async ({ task }) => {
    if (task.result?.state !== "fail") return;
    console.error(JSON.stringify([await list(), await evidence()]), hosts.words());
    for (const host of hosts.nodes) await host.run("nft", "delete table inet fault");
  });
  afterAll(() => hosts?.stop());

  async function deploy(): Promise<void> {
    const file = join(hosts.folder, "shop.yaml");
    writeFileSync(file, JSON.stringify(SHOP));
    await hosts.first.skepOk("up", "-c", file, "shop");
  }

  const list = () => hosts.first.api<ProblemList>("/skep/v1/problems");
  const evidence = async () =>
    (await hosts.first.api<EvidenceList>("/skep/v1/evidence")).evidence.filter(
      ({ kind }) => kind === "path" || kind === "network",
    );

  /** Waits until the cluster has exactly these problems. */
  function shows(...titles: readonly string[]): Promise<readonly Problem[]> {
    return eventually(`the problems are [${titles}]`, WAIT_MS, async () => {
      const { problems } = await list();
      expect(problems.map(({ title }) => title).sort()).toEqual(titles.toSorted());
      return problems;
    });
  }

  const drop = (host: Host, hook: string, match: string) =>
    host.runOk(
      "nft",
      `add table inet fault; add chain inet fault c { type filter hook ${hook} priority -20; }; add rule inet fault c ${match} drop`,
    );
  const repair = (host: Host) => host.runOk("nft", "delete table inet fault");
  const containerOf = (host: Host, service: string) =>
    host.engine("ps", "-q", `--filter=label=com.docker.swarm.service.name=${service}`);
  const visit = (host: Host) => hosts.client.curl(`http://${host.address}:8080/hostname`);

  test("each node has seen its networks and its paths to both others work", async () => {
    await eventually("all evidence is good", WAIT_MS, async () => {
      expect((await evidence()).map(({ state }) => state)).toEqual(Array(9).fill("ok"));
      return true;
    });
    await shows();
  }, 120_000);

  test("the status, its JSON and the leader's metrics show that evidence", async () => {
    await eventually("the evidence is shown", WAIT_MS, async () => {
      const { stdout } = await hosts.first.skep("status", "--verbose");
      expect(stdout).toMatch(/^host-1 +paths: host-2, host-3 +ok +\d+ seconds? ago/m);
      const json = await hosts.first.skep("status", "--verbose", "--json");
      expect(JSON.parse(json.stdout).evidence[0]).toMatchObject({ kind: "commit", state: "ok" });
      const scrapes = hosts.nodes.map(({ plan }) =>
        hosts.client.curl(`http://${plan.metricsAddr}/metrics`),
      );
      const metrics = (await Promise.all(scrapes)).join("");
      expect(metrics).toMatch(/^skep_evidence_ok\{kind="disk",checked_by="host-2".*\} 1$/m);
      return true;
    });
  }, 120_000);

  test.for([
    ["a closed VXLAN port", "udp dport 4789", "All", "shop_web", "4789/udp"],
    [
      "a small MTU under WireGuard",
      "udp dport 7946 meta length > 1300",
      "Large",
      "shop_vault",
      "MTU",
    ],
    ["a loss of 30 %", "udp dport 4789 numgen random mod 10 < 3", "Many", "shop_web", "link"],
  ])("%s is one problem of that node", SLOW, async ([, match, lost, name, advice]) => {
    await drop(third, "input", match);
    const [problem] = await shows(
      `${lost} packets of tasks are lost between host-3 and other nodes`,
    );
    expect(problem).toMatchObject({ nodes: [{ name: "host-3" }], services: [{ name }] });
    expect(problem.next.text).toContain(advice);
    await repair(third);
    await shows();
  });

  test("faults within three hosts are three problems", SLOW, async () => {
    const pid = await second.engine(
      "inspect",
      "-f",
      "{{.State.Pid}}",
      await containerOf(second, "shop_vault"),
    );
    await hosts.first.runOk("sysctl", "-w", "net.ipv4.conf.eth0.forwarding=0");
    await second.runOk("nsenter", `--net=/proc/${pid}/ns/net`, "ip", "link", "set", "eth0", "down");
    await third.runOk("iptables", "-I", "DOCKER-USER", "-p", "tcp", "-j", "DROP");
    try {
      await expect(visit(hosts.first)).rejects.toThrow();
      await shows(
        "Forwarding of packets is switched off on host-1",
        "Tasks of shop_vault on host-2 are cut off from their network",
        "A firewall drops the packets of tasks on host-3",
      );
    } finally {
      await hosts.first.runOk("sysctl", "-w", "net.ipv4.conf.eth0.forwarding=1");
      await third.runOk("iptables", "-D", "DOCKER-USER", "-p", "tcp", "-j", "DROP");
      await hosts.first.skepOk("service", "restart", "shop_vault");
    }
    await shows();
  });

  test("a filter of all forwarded UDP is a problem, and one of DNS is none", SLOW, async () => {
    const filter = (...words: string[]) => third.runOk("iptables", ...words, "-j", "DROP");
    onTestFinished(() => filter("-D", "DOCKER-USER", "-p", "udp", "--dport", "53"));
    await filter("-I", "DOCKER-USER", "-p", "udp", "--dport", "53");
    await filter("-I", "DOCKER-USER", "-p", "udp");
    await shows("A firewall drops the packets of tasks on host-3").finally(() =>
      filter("-D", "DOCKER-USER", "-p", "udp"),
    );
    await shows();
  });

  test("a stopped name server is replaced, and dropped queries are a problem", SLOW, async () => {
    const [, pid] = /skn(\d+)/.exec(await second.runOk("ip", "link", "show")) ?? [];
    const container = await containerOf(second, "shop_web");
    const fetchByName = () =>
      second.engine("exec", container, "timeout", "3", "wget", "-qO-", "web:8080/hostname");
    await second.runOk("kill", "-STOP", pid);
    await drop(third, "prerouting", "udp dport 53");
    await expect(fetchByName()).rejects.toThrow();
    await eventually("names work again", WAIT_MS, fetchByName);
    await shows("Tasks on host-3 cannot resolve the names of services");
    await repair(third);
    await shows();
  });

  test("the steps against a private network in the ingress subnet work", SLOW, async () => {
    const service = (...words) => hosts.first.dockerOk("service", ...words, "--no-resolve-image");
    await hosts.first.dockerOk(
      ...["service", "create", "--no-resolve-image", "--name=blog", "--stop-signal=SIGKILL"],
      ...["--label", SITE, WEB_IMAGE, ...SERVER.command],
    );
    for (const [at, host] of hosts.nodes.entries()) {
      await host.runOk("ip", "addr", "add", `10.0.0.${200 + at}/24`, "dev", "eth0");
      await host.runOk("ip", "route", "add", "10.9.0.0/16", "via", "10.0.0.254", "dev", "eth0");
    }
    const title = "The subnet of ingress collides with a network of";
    const [problem] = await shows(`${title} host-1, host-2 and host-3`);
    expect(problem).toMatchObject({
      severity: "critical",
      services: [{ name: "blog" }, { name: "shop_web" }],
    });
    await expect(visit(third)).rejects.toThrow();

    await third.runOk("ip", "route", "del", "10.9.0.0/16");
    await third.runOk("ip", "addr", "del", "10.0.0.202/24", "dev", "eth0");
    await shows(`${title} host-1 and host-2`);
    await eventually("host-3 serves again", WAIT_MS, () => visit(third));

    await Promise.all([
      service("update", "--label-rm=skep.http", "blog"),
      service("update", "--publish-rm=8080", "shop_web"),
    ]);
    await hosts.first.runOk(
      "sh",
      "-c",
      `export DOCKER_HOST=${hosts.first.host}; echo y | ${problem.next.command}`,
    );
    await deploy();
    await service("update", "--label-add", SITE, "blog");
    await eventually("the site answers", WAIT_MS, () =>
      hosts.client.curl(
        "https://blog.test/hostname",
        "-k",
        "--resolve",
        `blog.test:443:${hosts.first.address}`,
      ),
    );
    for (const host of hosts.nodes)
      await eventually("the port answers", WAIT_MS, () => visit(host));
    await shows();
  });

  test("a device whose MTU is lowered under running tasks is a problem", SLOW, async () => {
    await third.runOk("ip", "link", "set", "eth0", "mtu", "1400");
    await shows("Large packets of tasks are lost on host-3");
    await third.runOk("ip", "link", "set", "eth0", "mtu", "1500");
    await shows();
  });
});
