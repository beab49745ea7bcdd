/** The managers' web page lets people do what their token allows, for as long as it allows it. */

import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { routesOf } from "../../manager/gateway/router.ts";
import { FEATURES } from "../../manager/process/features.ts";
import { runCommand, TestCluster, type TestNode } from "../lib/cluster.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { PageClient } from "../lib/page-client.ts";
import { Quickstart } from "../lib/quickstart.ts";
import { eventually } from "../lib/wait.ts";

const PORT = 8443;
const SOON_MS = 6_000;

describe.skipIf(unavailable("docker"))("the web page of managers", () => {
  let cluster: TestCluster;
  let manager: TestNode;
  let other: TestNode;

  beforeAll(async () => {
    const flags = ({ address }: { readonly address: string }): readonly string[] => [
      ...["--ui-addr", `${address}:${PORT}`],
    ];
    cluster = await TestCluster.start({ managers: 2, workers: 1, flags });
    manager = cluster.first;
    other = cluster.named("manager-2");
    const command = ["host", "sh", "-c", "while :; do date; sleep 0.2; done"];
    const create = ["service", "create", "--name", "web", "--update-monitor", "100ms"];
    await manager.dockerOk(...create, "--constraint", "node.role==worker", ...command);
  });
  afterAll(() => cluster?.stop());

  const pageOf = (node: TestNode): PageClient =>
    new PageClient(`https://${node.plan.address}:${PORT}`);
  async function tokenFor(role: string, ...flags: readonly string[]): Promise<Token> {
    const text = await manager.skepOk("ui", "token", "create", "--json", "--role", role, ...flags);
    return JSON.parse(text) as Token;
  }
  interface Token {
    readonly Name: string;
    readonly Token: string;
    readonly Address: string;
    readonly Fingerprint: string;
  }
  async function loggedIn(node: TestNode, role: string): Promise<PageClient> {
    const page = pageOf(node);
    expect((await page.logIn((await tokenFor(role)).Token)).json.role).toBe(role);
    return page;
  }

  test("takes a token of any manager, and shows a certificate that the token names", async () => {
    const { Token, Address, Fingerprint } = await tokenFor("read-only");
    expect(Address).toBe(`https://${manager.plan.address}:${PORT}/`);
    expect(manager.log()).toContain(Fingerprint);
    for (const node of [manager, other]) {
      const page = pageOf(node);
      expect((await page.call("GET", "/api/services")).status).toBe(401);
      expect((await page.logIn(Token)).status).toBe(200);
      expect((await page.call("GET", "/api/services")).json[0].Spec.Name).toBe("web");
    }
  });

  test("lets a read-only login change nothing", async () => {
    const page = await loggedIn(manager, "read-only");
    const [service] = (await page.call("GET", "/api/services")).json;
    const nodes = (await page.call("GET", "/api/nodes")).json as readonly { readonly ID: string }[];
    const ids = ["web", nodes[0]?.ID ?? ""];
    const writes = routesOf(FEATURES)
      .filter(({ method }) => method !== "GET")
      .flatMap(({ method, path }) =>
        ids.map((id) => [method, path.replace(":id", id).replace(":action", "restart")] as const),
      );
    const more = [
      ...["/swarm/leave?force=1", "/swarm/init", "/containers/web.1/exec", "/containers/create"],
      ...["/images/prune", "/skep/v1/restore", "/services/web/update?version=1&rollback=previous"],
    ].map((path) => ["POST", path] as const);
    const body = { ...service.Spec, Mode: { Replicated: { Replicas: 0 } } };
    const version = `version=${service.Version.Index}`;
    for (const [method, path] of [...writes, ...more]) {
      const target = `${path}${path.includes("?") ? "&" : "?"}${version}`;
      for (const prefix of ["/api", "/api/v1.51", "/api//", "", "/stream"]) {
        const { status } = await page.call(method, `${prefix}${target}`, { body });
        expect([400, 403, 404], `${method} ${prefix}${target}`).toContain(status);
      }
    }
    expect((await page.call("GET", "/api/services")).json).toEqual([service]);
    expect((await page.open("/console?task=web.1").closed).code).toBe(4403);
  });

  test("shows neither secrets nor tokens, even to operators", async () => {
    const page = await loggedIn(manager, "operator");
    const hidden = ["/secrets", "/configs", "/swarm", "/skep/v1/ui/tokens", "/skep/v1/backup"];
    for (const path of [...hidden, "/containers/json", "/containers/web.1/archive?path=/"]) {
      expect((await page.call("GET", `/api${path}`)).status, path).toBe(404);
    }
  });

  test("lets an operator scale a service, whose history names the login", async () => {
    const { Token, Name } = await tokenFor("operator", "--name", "jane");
    const page = pageOf(other);
    await page.logIn(Token);
    const { Spec, Version } = (await page.call("GET", "/api/services/web")).json;
    const body = { ...Spec, Mode: { Replicated: { Replicas: 2 } } };
    const path = `/api/services/web/update?version=${Version.Index}`;
    expect((await page.call("POST", path, { body })).status).toBe(200);
    expect(await manager.skepOk("service", "history", "web")).toContain(Name);
    expect(other.log()).toMatch(/a change from the web page[\s\S]*jane/);
  });

  test.each([
    ["removed", "8h"],
    ["expired", "3s"],
  ])("ends what a login has open on every manager once it is %s", async (how, expires) => {
    const { Token, Name } = await tokenFor("read-only", "--expires", expires);
    const pages = [pageOf(manager), pageOf(other)];
    const streams = await Promise.all(
      pages.map(async (page) => {
        await page.logIn(Token);
        return page.open("/stream/services/web/logs?stdout=1&follow=1");
      }),
    );
    await eventually("both streams run", SOON_MS, () => streams.every(({ bytes }) => bytes !== ""));
    if (how === "removed") await manager.skepOk("ui", "token", "rm", Name);
    const codes: number[] = [];
    for (const { closed } of streams) void closed.then(({ code }) => codes.push(code));
    await eventually("both streams have ended", SOON_MS, () => codes.length === streams.length);
    expect(codes).toEqual([4401, 4401]);
    for (const page of pages) expect((await page.call("GET", "/api/services")).status).toBe(401);
  });

  test("opens a terminal in a task on another node", async () => {
    const page = await loggedIn(manager, "operator");
    const path = "/console?task=web.1&command=sh&cols=100&rows=30";
    const terminal = page.open(path);
    await eventually("there is a prompt", SOON_MS, () => terminal.bytes !== "");
    const sizeIs = (size: string): Promise<unknown> =>
      eventually(`the terminal has ${size}`, SOON_MS, () => {
        terminal.type("stty size\n");
        return terminal.bytes.includes(`${size}\r\n`);
      });
    await sizeIs("30 100");
    terminal.socket.send(JSON.stringify({ resize: [120, 40] }));
    await sizeIs("40 120");
    terminal.type("exit 7\n");
    expect((await terminal.closed).code).toBe(1000);
    expect(terminal.texts).toEqual([{ exit: 7 }]);
  });

  test("leaves no shell behind when its page is closed", async () => {
    const page = await loggedIn(manager, "operator");
    // On the command lines of the shell and of what runs in it.
    const mark = String(process.pid * 1_000);
    const terminal = page.open(`/console?task=web.1&command=sh&command=-s&command=${mark}`);
    await eventually("there is a prompt", SOON_MS, () => terminal.bytes !== "");
    const remain = async (): Promise<boolean> =>
      (await runCommand("pgrep", ["-f", mark])).code === 0;
    terminal.type(`sleep ${mark}\n`);
    await eventually("a command runs in it", SOON_MS, remain);
    terminal.socket.terminate();
    await eventually("both have ended", SOON_MS, async () => !(await remain()));
  });

  test("is refused to pages of other origins", async () => {
    const page = await loggedIn(manager, "operator");
    const origin = "https://evil.example";
    expect((await page.call("POST", "/login", { headers: { origin } })).status).toBe(403);
    await expect(page.open("/stream/services", { origin }).closed).rejects.toThrow("403");
  });

  test("opens with `skep ui` for one browser at a time", async () => {
    const command = ["cli/bin/skep.js", "-H", manager.host, "ui", "--no-open"];
    const ui = new Quickstart(process.execPath, command);
    const addresses = (): readonly string[] => ui.text.match(/http:\S+/g) ?? [];
    const shown = (count: number): Promise<unknown> =>
      eventually(`${count} addresses`, SOON_MS, () => addresses().length === count);
    await shown(1);
    const [address = ""] = addresses();
    const token = address.slice(address.indexOf("=") + 1);
    const page = new PageClient(address);
    expect((await page.logIn(token)).json.role).toBe("operator");
    expect((await page.call("GET", "/api/services")).status).toBe(200);
    const stream = page.open("/stream/services/web/logs?stdout=1&follow=1");
    expect((await new PageClient(address).logIn(token)).status).toBe(401);
    const rebound = await page.call("GET", "/", { headers: { host: "evil.example" } });
    expect(rebound.status).toBe(403);
    await shown(2);
    ui.signal("SIGINT");
    expect(await ui.ends()).toBe(0);
    expect((await stream.closed).code).toBe(4401);
  });

  test("goes on without a quorum, except for terminals", LONG, async () => {
    const { Token } = await tokenFor("operator");
    const page = pageOf(manager);
    await page.logIn(Token);
    const terminal = page.open("/console?task=web.1&command=sh");
    await eventually("there is a prompt", SOON_MS, () => terminal.bytes !== "");
    await other.crash();
    const { code, reason } = await terminal.closed;
    expect([code, reason]).toEqual([4503, expect.stringContaining("until a quorum of managers")]);
    const late = pageOf(manager);
    expect((await late.logIn(Token)).status).toBe(200);
    const live = late.open("/stream/skep/v1/live");
    await eventually("it shows the cluster", SOON_MS, () => live.bytes.includes('"web"'));
    await other.start();
    await eventually("all of it is back", 3 * SOON_MS, async () => {
      return (await late.call("GET", "/api/services")).status === 200;
    });
  });

  test("is on managers: a worker names them, and a demoted one ends its logins", async () => {
    const headers = { accept: "text/html,*/*" };
    const worker = await pageOf(cluster.named("worker-1")).call("GET", "/", { headers });
    expect(worker.status).toBe(503);
    expect(worker.text).toContain("This node is a worker. Managers have the page: https://");
    expect(worker.text).toContain(`https://${manager.plan.address}:${PORT}/`);
    const page = await loggedIn(other, "read-only");
    const stream = page.open("/stream/services/web/logs?stdout=1&follow=1");
    await eventually("the stream runs", SOON_MS, () => stream.bytes !== "");
    await manager.dockerOk("node", "demote", "manager-2");
    expect((await stream.closed).code).toBeGreaterThanOrEqual(4401);
    expect((await page.call("GET", "/api/services")).status).toBe(503);
  });
});
