/** How an edge starts, replaces and ends HAProxy, and what it keeps on its disk. */
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { BOOKWORM, FORKY } from "../../lib/hosts/engines.ts";
import { LONG, longIf, needing } from "../../lib/later.ts";
import { keptConnection, underPosts, visit, webSocket } from "./clients.ts";
import { certificate, TestEdge, VERSIONS } from "./test-edge.ts";

function filesWithKeys({ folder }: TestEdge): string[] {
  return readdirSync(folder, { recursive: true }).filter((name) => {
    const file = join(folder, name);
    const isFile = statSync(file, { throwIfNoEntry: false })?.isFile();
    return isFile && readFileSync(file, "utf8").includes("PRIVATE KEY");
  });
}

async function shopWithCertificate(release) {
  const edge = await TestEdge.start(release);
  const row = await certificate(["shop.test"]);
  edge.certificates.set("shop", row);
  const task = await edge.serve("shop", "shop.test");
  const answers = () =>
    edge.until("the shop answers", async () => {
      const answer = await visit(edge, "shop.test");
      return answer.status === 200 && answer.certificate === row.chainPem && answer.task;
    });
  await edge.until("the key is saved", () => String(filesWithKeys(edge)).endsWith("keys.json"));
  return { edge, task, answers };
}

// CI keeps the oldest. The tests on hosts use the newest.
describe("HAProxy", needing("root"), () => {
  for (const [at, [version, release]] of VERSIONS.entries()) {
    describe(version, longIf(at > 0), () => life(version, release));
  }
});

function life(version, release): void {
  test("runs without root from the first route to the last", async () => {
    const { edge, task } = await shopWithCertificate(release);
    expect(edge.state).toMatchObject({ state: "running", problem: "" });
    expect(edge.state.version.startsWith(version)).toBe(true);
    expect(readFileSync(`/proc/${edge.pids}/status`, "utf8")).toMatch(/^Uid:(\s+[1-9]\d*){4}$/m);
    expect(statSync(join(edge.folder, filesWithKeys(edge)[0])).mode & 0o777).toBe(0o600);
    const slow = visit(edge, "shop.test/slow");
    await edge.until("the request has arrived", () => task.waiting.length === 1);
    edge.sites.clear();
    edge.order();
    await edge.until("the edge has no reports", () => edge.reports.sites.size === 0);
    await expect(visit(edge, "shop.test")).rejects.toThrow("ECONNREFUSED");
    task.finish();
    expect((await slow).status).toBe(200);
    await edge.until("nothing is left", () => edge.pids.length + filesWithKeys(edge).length === 0);
  });

  test("outlives skepd, and returns after a kill and after a reboot without managers", async () => {
    const { edge, task, answers } = await shopWithCertificate(release);
    const { pids } = edge;
    const say = await webSocket(edge, "shop.test");
    await edge.stopSkepd();
    const next = await edge.addTask("shop");
    expect(await answers()).toBe(task.id);
    await edge.startSkepd();
    await edge.uses("shop", [task, next]);
    expect([await say("alive"), edge.pids]).toEqual(["alive", pids]);
    say.close();
    process.kill(pids[0], "SIGKILL");
    await answers();
    await edge.reboot();
    await answers();
  });

  test("reloads for more backends and for a new program, and fails no request", LONG, async () => {
    const { edge, task } = await shopWithCertificate(release);
    const chat = await edge.serve("chat", "chat.test");
    const say = await webSocket(edge, "chat.test");
    const idle = keptConnection();
    await visit(edge, "shop.test", { agent: idle });
    const slow = visit(edge, "chat.test/slow");
    await edge.until("the request has arrived", () => chat.waiting.length === 1);
    let next = task;
    const failures = await underPosts(edge, "shop.test", async () => {
      for (let at = 0; at < 1_000; at++) edge.site(`s${at}`, `s${at}.test`);
      await edge.serve("last", "last.test");
      next = await edge.addTask("shop");
      await edge.removeTask("shop", task);
      await edge.install(release === FORKY ? BOOKWORM : FORKY);
      await edge.until("the other version runs", () => !edge.state.version.startsWith(version));
    });
    expect([failures, await say("alive")]).toEqual([[], "alive"]);
    // The first process has never heard of this task.
    const late = await visit(edge, "shop.test", { agent: idle, method: "POST", body: "x" });
    expect([late.task, late.seen.headers["x-forwarded-for"]]).toEqual([next.id, "127.0.0.1"]);
    edge.member("chat", chat, false);
    await edge.uses("chat", []);
    say.close();
    await edge.until("it is reported", () => edge.reports.sites.get("load/chat").open === 1);
    expect([...edge.held]).toEqual([chat.id]);
    chat.finish();
    expect((await slow).status).toBe(200);
    await edge.until("one process is left", () => edge.pids.length + edge.held.size === 1);
  });

  test("counts requests across a reload", LONG, async () => {
    const edge = await TestEdge.start(release);
    await edge.serve("shop", "shop.test");
    for (let at = 0; at < 3; at++) await visit(edge, "shop.test");
    const [old] = edge.pids;
    await edge.install(release);
    await edge.until("HAProxy is replaced", () => edge.pids.length === 1 && edge.pids[0] !== old);
    await visit(edge, "shop.test");
    const lines = [
      'skep_http_requests_total{service="shop",code="2xx"} 4',
      'skep_http_response_seconds_count{service="shop"} 4',
      'skep_http_open_requests{service="shop"} 0',
    ];
    await edge.until("all are counted", async () => {
      const text = await edge.metrics();
      return lines.every((line) => text.includes(line));
    });
    expect(edge.reports.sites.get("load/shop")).toEqual({
      kind: "load",
      open: 0,
      total: 4,
      errors: 0,
      held: 0,
    });
  });

  test("counts the requests of all sites, and the open ones of a scaled site among many", async () => {
    const edge = await TestEdge.start(release);
    for (let at = 0; at < 20; at++) edge.site(`idle${at}`, `idle${at}.test`);
    await edge.serve("chat", "chat.test", { scales: true });
    await webSocket(edge, "chat.test");
    await visit(edge, "idle7.test");
    await edge.until("it is open", () => edge.reports.sites.get("load/chat")?.open === 1);
    await edge.until("it is counted", () => edge.reports.sites.get("load/idle7")?.total === 1);
  });

  test("starts without a certificate that it refuses", async () => {
    const edge = await TestEdge.start(release);
    const good = await certificate(["shop.test"]);
    edge.certificates.set("good", good);
    edge.certificates.set("bad", { ...(await certificate(["bad.test"])), keyPem: good.keyPem });
    await edge.serve("shop", "shop.test");
    expect((await visit(edge, "shop.test")).certificate).toBe(good.chainPem);
    await edge.until("it says why", () => edge.reports.certificates.get("bad")?.error);
  });

  test("serves on the free port, and takes the other when it is given up", async () => {
    const edge = await TestEdge.start(release);
    const other = createServer().listen(edge.ports.https, "127.0.0.1");
    await once(other, "listening");
    await edge.serve("shop", "shop.test");
    const problem = `port ${edge.ports.https} is taken by another program`;
    await edge.until("it says why", () => edge.state?.problem === problem);
    expect([edge.state.state, (await visit(edge, "http://shop.test")).status]).toEqual([
      "port-taken",
      308,
    ]);
    other.close();
    await edge.until("it has both ports", () => edge.state.state === "running");
    expect((await visit(edge, "shop.test")).status).toBe(200);
  });
}

describe("an edge", needing("root"), () => {
  test("keeps no key on its disk under autolock, and waits for the managers after a reboot", async () => {
    const { edge, task, answers } = await shopWithCertificate(FORKY);
    edge.sites.set("settings", { kind: "settings", accessLog: false, autolock: true });
    edge.order();
    await edge.until("the keys are gone", () => filesWithKeys(edge).length === 0);
    await edge.stopSkepd();
    await edge.startSkepd();
    await edge.uses("shop", [task]);
    await answers();
    await edge.reboot();
    await edge.until("it says why", () => edge.state?.problem.includes("waits for the managers"));
    expect(edge.pids).toEqual([]);
    edge.order();
    await answers();
    await edge.until("HAProxy has read its files", () => edge.state.state === "running");
    expect(filesWithKeys(edge)).toEqual([]);
  });

  test("says that HAProxy is missing, too old or broken, and starts when it is there", async () => {
    const edge = await TestEdge.start(undefined);
    const says = (state, text) =>
      edge.until(text, () => edge.state?.state === state && edge.state.problem.includes(text));
    edge.site("shop", "shop.test");
    edge.order();
    await says("missing", "not installed");
    edge.installScript("echo HA-Proxy version 2.2.9-2");
    await says("missing", "2.2.9 is too old");
    const broken = 'echo HAProxy version 3.4.0; [ "$1" = -v ] || ! echo "[ALERT] (1) : no way" >&2';
    edge.installScript(broken);
    await says("failed", "does not start: no way");
    await edge.install(FORKY);
    await says("running", "");
    edge.installScript(broken);
    await says("running", "does not start: no way");
    expect((await visit(edge, "shop.test")).status).toBe(503);
  });

  test("leaves a port to a service that publishes it", async () => {
    const edge = await TestEdge.start(FORKY);
    const ports = [{ publishMode: "ingress", protocol: "tcp", publishedPort: edge.ports.http }];
    edge.update({
      services: [{ id: "t", name: "traefik", ports, boundPorts: [], networkIds: [] }],
    });
    await edge.serve("shop", "shop.test");
    await edge.until("it says why", () => edge.state?.problem.includes("the service traefik"));
    await expect(visit(edge, "http://shop.test")).rejects.toThrow("ECONNREFUSED");
  });

  test("replaces an HAProxy whose socket is gone, and survives damaged files", async () => {
    const { edge, answers } = await shopWithCertificate(FORKY);
    const { pids } = edge;
    await edge.stopSkepd();
    rmSync(join(edge.folder, "it's run/edge/admin.sock"));
    writeFileSync(join(edge.folder, "data/swarm/edge/sites.json"), '{"shop":{"kind":"si');
    await edge.startSkepd();
    edge.order();
    await edge.until(
      "it runs",
      () => edge.state?.state === "running" && !edge.pids.includes(pids[0]),
    );
    await answers();
    await edge.stopSkepd("leave");
    expect([edge.pids, existsSync(join(edge.folder, "data/swarm/edge"))]).toEqual([[], false]);
  });
});
