/** What a client gets from an edge, with the oldest and the newest HAProxy. */

import { once } from "node:events";
import { existsSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { freePort } from "../../lib/free-port.ts";
import { LONG, longIf, needing } from "../../lib/later.ts";
import { h2Session, keptConnection, underPosts, visit, webSocket } from "./clients.ts";
import { certificate, TestEdge, VERSIONS } from "./test-edge.ts";

// CI keeps the oldest. The tests on hosts use the newest.
describe("HAProxy", needing("root"), () => {
  for (const [at, [version, release]] of VERSIONS.entries()) {
    describe(version, longIf(at > 0), () => requests(release));
  }
});

function requests(release): void {
  test("routes by host and by the longest path of whole segments", async () => {
    const edge = await TestEdge.start(release);
    const redirects = "www.shop.test=shop.test,*.old.test=shop.test";
    const shop = await edge.serve("shop", "shop.test", { redirects });
    const v2 = await edge.serve("v2", "shop.test/api/v2");
    const api = await edge.serve("api", "shop.test/api,part.test/api");
    const any = await edge.serve("any", "*.shop.test");
    edge.site("idle", "idle.test");
    edge.order();
    await edge.uses("idle", []);
    const expected = {
      "shop.test/": shop.id,
      "SHOP.test.:443/apis": shop.id,
      "shop.test/API": shop.id,
      "shop.test/api": api.id,
      "shop.test/api?x=/v2/": api.id,
      "shop.test/api/v22": api.id,
      "shop.test/api/v2/x": v2.id,
      "a.shop.test/api": any.id,
      "a.b.shop.test/": 404,
      "part.test/": 404,
      "shop.test.evil.test/": 404,
      "idle.test/": 503,
      "www.shop.test/a?b=c": "https://shop.test/a?b=c",
      "x.old.test/a": "https://shop.test/a",
      "http://shop.test:80/a?b=c": "https://shop.test/a?b=c",
      "http://a.shop.test/": "https://a.shop.test/",
      "http://other.test/": 404,
    };
    const found = {};
    for (const address of Object.keys(expected)) {
      const { task, headers, status } = await visit(edge, address);
      found[address] = task ?? headers.location ?? status;
    }
    expect(found).toEqual(expected);
    const smuggled = await visit(edge, "part.test/x", { headers: { host: "part.test/api" } });
    expect(smuggled.task).toBeUndefined();
    expect((await visit(edge, "idle.test")).body).toMatch(/^503 Service Unavailable\nThis site/);
    const errorsOf = (site: string) => edge.reports.sites.get(`load/${site}`)?.errors;
    await edge.until("both 503s are reported as errors", () => errorsOf("idle") === 2);
    expect(errorsOf("shop")).toBe(0);
  });

  test("replaces what a client claims about its address", async () => {
    const edge = await TestEdge.start(release);
    await edge.serve("shop", "shop.test");
    const claims = ["x-forwarded-for", "X-Forwarded-Proto", "x-forwarded-host", "x_forwarded_for"];
    const names = [...claims, "forwarded", "x-real-ip"];
    const headers = Object.fromEntries(names.map((name) => [name, "192.0.2.1"]));
    expect((await visit(edge, "shop.test", { headers })).seen.headers).toEqual({
      host: "shop.test",
      "x-forwarded-for": "127.0.0.1",
      "x-forwarded-proto": "https",
      forwarded: "for=127.0.0.1;proto=https",
    });
    if (!existsSync("/proc/net/if_inet6")) return;
    expect((await visit(edge, "shop.test", { host: "::1" })).seen.headers).toMatchObject({
      "x-forwarded-for": "::1",
      forwarded: 'for="[::1]";proto=https',
    });
  });

  test("streams both ways over HTTP/2, with trailers from a task that speaks it", async () => {
    const edge = await TestEdge.start(release);
    await edge.serve("shop", "shop.test");
    edge.site("rpc", "grpc://rpc.test");
    edge.order();
    await edge.uses("rpc", [await edge.addTask("rpc", edge.taskPort, "h2c")]);
    const session = h2Session(edge);
    for (const host of ["shop.test", "rpc.test"]) {
      const call = session.request({ ":authority": host, ":path": "/echo", ":method": "POST" });
      const trailers = host === "rpc.test" ? once(call, "trailers") : [{ "grpc-status": "0" }];
      for (const word of ["one", "two"]) {
        call.write(word);
        expect(String(await once(call, "data"))).toBe(word);
      }
      call.end().resume();
      expect((await trailers)[0]["grpc-status"]).toBe("0");
    }
  });

  test("answers ACME's challenge for routed hosts alone", async () => {
    const edge = await TestEdge.start(release);
    await edge.serve("api", "shop.test/api");
    const ask = (host, token) => visit(edge, `http://${host}/.well-known/acme-challenge/${token}`);
    expect((await ask("shop.test", "t-1_")).status).toBe(308);
    const thumbprint = "k".repeat(43);
    edge.certificates.set("challenge", { kind: "challenge", thumbprint });
    edge.order();
    await edge.until(
      "it is in force",
      () => edge.reports.certificates.get("challenge")?.inForce === thumbprint,
    );
    expect((await ask("shop.test", "t-1_")).body).toBe(`t-1_.${thumbprint}`);
    expect((await ask("other.test", "t-1_")).status).toBe(404);
    expect((await ask("shop.test", "<b>")).status).toBe(308);
    // A CDN redirects the CA to HTTPS.
    const securely = (host) => visit(edge, `${host}/.well-known/acme-challenge/t-1_`);
    expect((await securely("shop.test")).body).toBe(`t-1_.${thumbprint}`);
    expect((await securely("other.test")).status).toBe(404);
  });

  test("changes certificates, and keeps the old one if it refuses the new one", async () => {
    const edge = await TestEdge.start(release);
    await edge.serve("shop", "shop.test,*.many.test");
    const { pids } = edge;
    const served = async (host) => (await visit(edge, host)).certificate;
    const order = (key, row, isGood = true) => {
      edge.certificates.set(key, row);
      edge.order();
      const report = () => edge.reports.certificates.get(key);
      return edge.until("HAProxy has decided", () =>
        isGood ? report()?.inForce === row.digest : report()?.error,
      );
    };
    const fallback = await served("shop.test");
    const [first, second] = [await certificate(["shop.test"]), await certificate(["shop.test"])];
    await order("shop", first);
    expect([await served("shop.test"), await served("other.test")]).toEqual([
      first.chainPem,
      fallback,
    ]);
    expect(
      await order("shop", { ...second, digest: "0".repeat(64), keyPem: first.keyPem }, false),
    ).toMatch(/refuses/);
    expect(edge.reports.certificates.get("shop").inForce).toBe(first.digest);
    expect(await served("shop.test")).toBe(first.chainPem);
    await order("shop", second);
    expect(await served("shop.test")).toBe(second.chainPem);
    const hosts = Array.from({ length: 2_000 }, (_, at) => `host-${at}.many.test`);
    const wildcard = await certificate(hosts, ["*.many.test"]);
    await order("many", wildcard);
    expect(await served("host-1999.many.test")).toBe(wildcard.chainPem);
    edge.certificates.delete("shop");
    edge.order();
    await edge.until("it is gone", async () => (await served("shop.test")) === fallback);
    expect(edge.pids).toEqual(pids);
    const long = await certificate(["shop.test"], hosts);
    await order("long", long);
    expect(await served("shop.test")).toBe(long.chainPem);
  });

  test("fails no POST and closes no WebSocket during deploys and new routes", async () => {
    const edge = await TestEdge.start(release);
    await edge.serve("chat", "chat.test");
    let task = await edge.serve("shop", "shop.test");
    const { pids } = edge;
    const say = await webSocket(edge, "chat.test");
    const failures = await underPosts(edge, "shop.test", async () => {
      for (let round = 0; round < 10; round++) {
        const old = task;
        task = await edge.addTask("shop");
        edge.site(`new${round}`, `new${round}.test`);
        edge.order();
        await edge.removeTask("shop", old);
      }
    });
    expect([failures, await say("alive"), edge.pids]).toEqual([[], "alive", pids]);
  });

  test("holds a task's stop until its requests are finished", async () => {
    const edge = await TestEdge.start(release);
    const old = await edge.serve("shop", "shop.test");
    const slow = visit(edge, "shop.test/slow");
    await edge.until("the request has arrived", () => old.waiting.length === 1);
    const next = await edge.addTask("shop");
    edge.member("shop", old, false);
    await edge.uses("shop", [next]);
    await edge.until("it is reported", () => edge.reports.sites.get("load/shop")?.open === 1);
    expect([(await visit(edge, "shop.test")).task, ...edge.held]).toEqual([next.id, old.id]);
    old.finish();
    expect((await slow).task).toBe(old.id);
    await edge.until("the task is released", () => edge.held.size === 0);
  });

  test("sends a request to another task if one is dead, and takes a task back", async () => {
    const edge = await TestEdge.start(release);
    const good = await edge.serve("shop", "shop.test");
    const dead = await edge.addTask("shop");
    await edge.uses("shop", [good, dead]);
    dead.kill();
    expect(await underPosts(edge, "shop.test", () => edge.uses("shop", [good]))).toEqual([]);
    await dead.listen(edge.taskPort);
    await edge.uses("shop", [good, dead]);
  });

  test("moves a route to another port while the old task keeps its own", async () => {
    const edge = await TestEdge.start(release);
    const old = await edge.serve("shop", "shop.test");
    const port = await freePort();
    const instead = { port: edge.taskPort, protocol: "http" };
    const detours = [{ tasks: [old.id], port, protocol: "http", instead }];
    const failures = await underPosts(edge, "shop.test", async () => {
      edge.site("shop", `shop.test:${port}`, { detours });
      await edge.serve("later", "later.test");
      expect((await visit(edge, "shop.test")).task).toBe(old.id);
      const next = await edge.addTask("shop", port);
      await edge.removeTask("shop", old);
      expect((await visit(edge, "shop.test")).task).toBe(next.id);
    });
    expect(failures).toEqual([]);
  });

  test("gives a canary its share of one connection's requests", async () => {
    const edge = await TestEdge.start(release);
    const tasks = [await edge.serve("shop", "shop.test"), await edge.addTask("shop")];
    const canary = await edge.addTask("shop");
    edge.site("shop", "shop.test", { canary: { tasks: [canary.id], percent: 5 } });
    edge.order();
    await edge.uses("shop", [...tasks, canary]);
    const agent = keptConnection();
    let hits = 0;
    for (let at = 0; at < 200; at++) {
      if ((await visit(edge, "shop.test", { agent })).task === canary.id) hits++;
    }
    expect(Math.abs(hits - 10)).toBeLessThanOrEqual(1);
  });

  test("lets a request wait through a stop-first update", async () => {
    const edge = await TestEdge.start(release);
    const old = await edge.serve("shop", "shop.test");
    edge.site("shop", "shop.test", { holds: true });
    edge.order();
    await edge.removeTask("shop", old);
    const waiting = visit(edge, "shop.test", { method: "POST", body: "x" });
    await edge.until("it waits", () => edge.reports.sites.get("load/shop")?.held === 1);
    const next = await edge.addTask("shop");
    expect((await waiting).task).toBe(next.id);
  });

  test("fails no POST if the last task leaves in the middle of a pass", LONG, async () => {
    const edge = await TestEdge.start(release);
    let task = await edge.serve("shop", "shop.test");
    const order = (holds: boolean): void => {
      edge.site("shop", "shop.test", { holds });
      edge.order();
    };
    const failures = await underPosts(edge, "shop.test", async () => {
      for (let round = 0; round < 20; round++) {
        order(false);
        // The pass has begun with that order, and waits for HAProxy.
        await setImmediate();
        order(true);
        await edge.removeTask("shop", task);
        task = await edge.addTask("shop");
        await edge.uses("shop", [task]);
      }
    });
    expect(failures).toEqual([]);
  });

  test("logs requests only when asked to, and without their query", async () => {
    const edge = await TestEdge.start(release);
    const task = await edge.serve("shop", "shop.test");
    await visit(edge, "shop.test/before");
    edge.sites.set("settings", { kind: "settings", accessLog: true, autolock: false });
    edge.order();
    const entry = await edge.until("a request is logged", async () => {
      await visit(edge, 'shop.test/a"b?token=1');
      return edge.logged.find(({ message }) => message === "request");
    });
    const place = { client: "127.0.0.1", host: "shop.test", path: '/a"b' };
    expect(entry).toMatchObject({ ...place, status: 200, service: "shop", task: task.id });
  });
}
