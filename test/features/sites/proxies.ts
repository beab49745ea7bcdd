/** Runs the recipes for proxies in docs/guides/https.md. A second HAProxy is the stand-in. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { LONG } from "../../lib/later.ts";
import { selfSigned } from "../../lib/self-signed.ts";
import { eventually } from "../../lib/wait.ts";
import { BYSTANDER, on, proxiesOf, WAIT_MS, type World } from "./world.ts";

const CHECK = `option httpchk GET /.skep/health
  default-server check inter 2s fall 3 rise 1`;

export function proxies(use: () => World): void {
  let pidFile: string | undefined;

  afterEach(async () => {
    const { worker, manager } = use();
    if (pidFile) await worker.runOk("pkill", "--pidfile", pidFile);
    pidFile = undefined;
    await manager.skepOk("http", "trust", "--none");
    await eventually(
      "the stand-in has ended",
      WAIT_MS,
      async () => (await proxiesOf(worker)).length === 0,
    );
  });

  async function startStandIn(sections: (pem: string) => string): Promise<void> {
    const { hosts, worker } = use();
    const [config, pem, pid] = ["cfg", "pem", "pid"].map((end) =>
      join(hosts.folder, `stand-in.${end}`),
    );
    const { certificatePem, keyPem } = await selfSigned(BYSTANDER, { names: [BYSTANDER] });
    writeFileSync(pem, `${certificatePem}\n${keyPem}`);
    // Without retries, the stand-in hides no failure of an edge.
    const defaults = "retries 0\n timeout connect 5s\n timeout client 1m\n timeout server 1m";
    // An edge gives notice only to a balancer that has checked it, so it checks at once.
    const settings = "maxconn 200\n max-spread-checks 1";
    writeFileSync(config, `global\n ${settings}\ndefaults\n ${defaults}\n${sections(pem)}\n`);
    await worker.runOk("haproxy", "-D", "-f", config, "-p", pid);
    pidFile = pid;
  }

  const servers = (port: number, options = ""): string =>
    use()
      .edges.map(({ name, address }) => `  server ${name} ${address}:${port} ${options}`)
      .join("\n");

  /** Visits through the stand-in, claims another address, and waits until the task sees its own. */
  async function expectVisitorIsSeen(): Promise<void> {
    const world = use();
    const claims = { "x-forwarded-for": "192.0.2.1", "cf-connecting-ip": "192.0.2.1" };
    for (const via of [world.worker, world.worker, ...world.edges]) {
      await eventually(`the task sees the visitor via ${via.name}`, WAIT_MS, async () => {
        const { headers } = await world.echo(BYSTANDER, via, { ca: undefined, headers: claims });
        expect(headers["x-forwarded-for"]).toEqual([world.hosts.outsider.address]);
        return true;
      });
    }
    const url = `http://${BYSTANDER}/a`;
    const headers = { "x-forwarded-proto": "https" };
    const plain = await world.visitor.request({ url, via: world.worker.address, headers });
    expect([plain.status, plain.headers.location]).toEqual([308, `https://${BYSTANDER}/a`]);
  }

  const endsTls = (pem: string): string => `frontend front
  mode http
  bind :80
  bind :443 ssl crt ${pem}
  option forwardfor
  http-request set-header x-forwarded-proto %[ssl_fc,iif(https,http)]`;

  test.for([
    ["Flexible", "plain"],
    ["Full", "tls"],
  ])("the recipe for Cloudflare works in the mode %s", LONG, async ([mode, backend]) => {
    const world = use();
    await startStandIn(
      (pem) => `${endsTls(pem)}
  http-request set-header cf-connecting-ip %[src]
  use_backend ${backend} if { ssl_fc }
  default_backend plain
backend plain
  mode http
${servers(80)}
backend tls
  mode http
${servers(443, "ssl verify none sni req.hdr(host)")}`,
    );
    const before = await world.get(BYSTANDER, world.worker, { ca: undefined });
    expect(before.status).toBe(mode === "Flexible" ? 308 : 200);
    await world.expectNoFailure(world.webSockets(), async () => {
      const lists = [`192.0.2.128/25\n${world.worker.address}/32`, "2001:db8:9::/48"];
      await world.manager.skepOk("http", "trust", "--header", "CF-Connecting-IP", ...lists);
      await expectVisitorIsSeen();
    });
  });

  test("behind two proxies, all rules and the log see one visitor, on IPv6 too", LONG, async () => {
    const world = use();
    const { manager, worker, edges } = world;
    const { address, address6 } = world.hosts.outsider;
    const site = "two-hops.example.com";
    onTestFinished(async () => {
      await manager.skepOk("settings", "set", "http-access-log", "off");
      await world.removeServices();
    });
    await startStandIn(
      (pem) => `frontend far
  mode http
  bind :443,[::]:443 v6only ssl crt ${pem}
  option forwardfor
  http-request set-header x-forwarded-proto https
  default_backend far
backend far
  mode http
  server near ${worker.address}:81
listen near
  mode http
  bind :81
  option forwardfor
${edges.map((edge) => `  server ${edge.name} [${edge.address6}]:80`).join("\n")}`,
    );
    await manager.skepOk("http", "trust", worker.address, worker.address6);
    await manager.skepOk("settings", "set", "http-access-log", "on");
    await world.create("hops", `${site}:8080`, "--label=skep.http.allow=192.0.2.1", ...on(manager));
    const headers = { "x-forwarded-for": "192.0.2.1" };
    const ask = (via: string, path = "") =>
      world.visitor.request({ url: `https://${site}/${path}`, via, headers });
    /** The near proxy takes turns, so two answers come from both edges. */
    const comes = (status: number, via: string) =>
      eventually(`${via} answers ${status}`, 2 * WAIT_MS, async () =>
        [await ask(via), await ask(via)].every((answer) => answer.status === status),
      );
    await world.listed(/two-hops\.example\.com.*1\/1/);
    for (const via of [worker.address, worker.address6, manager.address]) await comes(403, via);
    for (const [visitor, via, other] of [
      [address, worker.address, worker.address6],
      [address6, worker.address6, worker.address],
    ]) {
      await world.update("hops", `--label-add=skep.http.allow=${visitor}`);
      await comes(200, via);
      await comes(403, other);
      const { body } = await ask(via, "logged-once");
      expect(JSON.parse(body).headers["x-forwarded-for"]).toEqual([visitor]);
      const isLogged = (line: string) => line.includes("/logged-once") && line.includes(visitor);
      await eventually("the log names the visitor", WAIT_MS, () =>
        edges.some((edge) => edge.log().split("\n").some(isLogged)),
      );
    }
    const both = `--label-add=skep.http.allow=${address},${address6}`;
    await world.update("hops", both, "--label-add=skep.http.rate=3/1h");
    await comes(429, worker.address6);
    expect((await ask(worker.address)).status).toBe(200);
  });

  test("the recipe for a load balancer that ends TLS works", LONG, async () => {
    const world = use();
    await startStandIn(
      (pem) =>
        `${endsTls(pem)}\n  default_backend edges\nbackend edges\n  mode http\n  ${CHECK}\n${servers(80)}`,
    );
    await world.manager.skepOk("http", "trust", world.worker.address);
    await expectVisitorIsSeen();
  });

  test(
    "the recipe for a TCP load balancer works, and an edge leaves it without a failed request",
    LONG,
    async () => {
      const world = use();
      await world.manager.skepOk("http", "trust", world.worker.address, "--proxy-protocol");
      const listen = (port: number): string =>
        `listen port${port}\n  bind :${port}\n  ${CHECK}\n${servers(port, "send-proxy-v2 check-send-proxy port 80")}`;
      await startStandIn(() => `${listen(80)}\n${listen(443)}`);
      await expectVisitorIsSeen();
      const load = { ...world.visit(BYSTANDER, world.worker), kind: "new", pauseMs: 100 } as const;
      const label = (value: string) =>
        world.docker("node", "update", `--label-add=skep.edge=${value}`, world.edge.name);
      try {
        await world.expectNoFailure([load], async () => {
          await label("off");
          await eventually(
            "the former edge's HAProxy has ended",
            4 * WAIT_MS,
            async () => (await proxiesOf(world.edge)).length === 0,
          );
        });
      } finally {
        await label("on");
      }
      await world.served(BYSTANDER);
    },
  );
}
