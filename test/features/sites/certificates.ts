/** Orders survive the leader, and stay within a CA's limits. These trials leave three managers. */
import { X509Certificate } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { runCommand } from "../../lib/cluster.ts";
import { outputOf, ROUTER_ADDRESS } from "../../lib/hosts/lan.ts";
import { LONG } from "../../lib/later.ts";
import { SITE_IMAGE } from "../../lib/site/image.ts";
import { eventually } from "../../lib/wait.ts";
import { BYSTANDER, on, WAIT_MS, type World } from "./world.ts";

export function certificates(use: () => World): void {
  beforeAll(async () => {
    const world = use();
    await world.docker("node", "promote", world.edge.name, world.worker.name);
    await allReachable(world);
    await world.served(BYSTANDER, world.hosts.nodes);
  });

  test("an order outlasts its leader: one certificate, on all edges", async () => {
    const world = use();
    const { pebble, names } = world.internet;
    const leader = await world.hosts.leader();
    const others = world.hosts.nodes.filter((host) => host !== leader);
    const [other = leader] = others;
    await names.point("order.example.com", other.address);
    const before = pebble.counts();
    const validations = (): number => pebble.log().split("Pulled a task").length;
    const validated = validations();
    // The CA's validation hangs until the leader is dead.
    const rule = ["INPUT", "-s", ROUTER_ADDRESS, "-p", "tcp", "--dport", "80", "-j", "DROP"];
    await other.runOk("iptables", "-I", ...rule);
    await world.create("order", "order.example.com:8080", ...on(other));
    await eventually("the CA validates", WAIT_MS, () => validations() > validated);
    await leader.crash();
    expect(pebble.counts().certificates).toBe(before.certificates);
    await other.runOk("iptables", "-D", ...rule);
    await world.served("order.example.com", others);
    await leader.start();
    const answers = await world.served("order.example.com", world.hosts.nodes);
    expect(new Set(answers.map(({ certificate }) => certificate?.serial)).size).toBe(1);
    const { orders, certificates } = pebble.counts();
    expect([orders, certificates]).toEqual([before.orders + 1, before.certificates + 1]);
    await allReachable(world);
  });

  test("a wrong DNS record costs nothing, across elections and stack rm", LONG, async () => {
    const world = use();
    const { pebble, names } = world.internet;
    const file = join(world.hosts.folder, "blog.yaml");
    const labels = { "skep.http": "blog.example.com:8080" };
    const web = { image: SITE_IMAGE, deploy: { labels } };
    writeFileSync(file, JSON.stringify({ services: { web } }));
    const deploy = ["stack", "deploy", "--detach", "--resolve-image=never", "-c", file, "blog"];
    const again = async (): Promise<void> => {
      await world.docker("stack", "rm", "blog");
      await eventually("the stack is deployed", WAIT_MS, () => world.docker(...deploy));
    };
    await names.point("blog.example.com", world.hosts.client.address);
    const before = pebble.counts();
    await world.docker(...deploy);
    await world.listed(/blog\.example\.com.*203\.0\.113\.100/);
    for (let round = 0; round < 2; round++) {
      const leader = await world.hosts.leader();
      await leader.crash();
      await leader.start();
      await allReachable(world);
      await again();
      await world.listed(/blog\.example\.com.*203\.0\.113\.100/);
    }
    expect(pebble.counts()).toMatchObject({ orders: before.orders, failedValidations: 0 });

    await names.point("blog.example.com", ...world.hosts.nodes.map(({ address }) => address));
    const [first] = await world.served("blog.example.com");
    await again();
    const [second] = await world.served("blog.example.com");
    expect(second?.certificate).toEqual(first?.certificate);
    expect(pebble.counts().orders).toBe(before.orders + 1);
  });

  test("a wildcard from a secret is replaced under load", LONG, async () => {
    const world = use();
    const [first, second] = [await wildcard(world, "first"), await wildcard(world, "second")];
    world.roots += first.certificate + second.certificate;
    const before = world.internet.pebble.counts().orders;
    await world.manager.skepOk("secret", "set", "wildcard", first.file);
    const label = ["--label", "skep.http.tls=secret:wildcard"];
    await world.create("tenants", "*.tenants.example.com:8080", ...label);
    const host = "one.tenants.example.com";
    await world.served(host);
    await world.expectNoFailure([...world.posts(host), ...world.webSockets()], async () => {
      await world.manager.skepOk("secret", "set", "wildcard", second.file);
      const { serialNumber } = new X509Certificate(second.certificate);
      await eventually("all edges have the new certificate", WAIT_MS, async () => {
        const answers = await world.served(host, world.hosts.nodes);
        return answers.every(({ certificate }) => certificate?.serial === serialNumber);
      });
    });
    expect(world.internet.pebble.counts().orders).toBe(before);
  });

  // pebble has no limits, so the bystander plays the CA.
  test("a CA that answers 429 is not asked again after an election", LONG, async () => {
    const world = use();
    const { nodes } = world.hosts;
    const [serial] = (await world.served(BYSTANDER)).map(({ certificate }) => certificate?.serial);
    const asked = (): number =>
      nodes.flatMap((host) => host.log().match(/\/limited/g) ?? []).length;
    await world.manager.skepOk("settings", "set", "http-access-log", "on");
    for (const host of nodes) {
      await eventually("requests are logged", WAIT_MS, async () => {
        await world.get(`${BYSTANDER}/before`, host);
        return host.log().includes("/before");
      });
    }
    const directory = `--directory=https://${BYSTANDER}/limited?status=429&retry-after=3600`;
    const ca = `--ca=${world.internet.pebble.rootFile}`;
    const named = await world.manager.skep("http", "acme", directory, ca);
    expect(named.code, named.stdout).not.toBe(0);
    await world.listed(/chat\.example\.com.*429/);
    const before = await eventually("the request is logged", WAIT_MS, () => asked() || undefined);
    const leader = await world.hosts.leader();
    await leader.crash();
    await leader.start();
    await allReachable(world);
    await world.create("limited", "waits.example.com:8080,waits.test:8080", "--replicas=0");
    // The new leader has done its certificates' work when the local name has one.
    await world.listed(/waits\.test.*local, until/);
    await world.listed(/waits\.example\.com.*429/);
    expect(asked()).toBe(before);
    expect((await world.served(BYSTANDER))[0]?.certificate?.serial).toBe(serial);
  });
}

function allReachable(world: World): Promise<boolean> {
  return eventually("there are three managers", WAIT_MS, async () => {
    const states = await world.docker("node", "ls", "--format", "{{.Status}} {{.ManagerStatus}}");
    return states.match(/Ready (Leader|Reachable)/g)?.length === 3;
  });
}

/** Makes a self-signed certificate as an operator would. The file has the key too. */
async function wildcard(world: World, name: string) {
  const file = join(world.hosts.folder, `${name}.pem`);
  const request = [
    ...["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", file, "-days", "30"],
    ...["-subj", `/CN=${name}`, "-addext", "subjectAltName=DNS:*.tenants.example.com"],
  ];
  const certificate = `${outputOf("openssl", request, await runCommand("openssl", request))}\n`;
  writeFileSync(file, certificate + readFileSync(file, "utf8"));
  return { file, certificate };
}
