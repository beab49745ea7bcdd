/** What applications need of an edge, with the oldest and the newest HAProxy. */
import { once } from "node:events";
import { copyFileSync, readFileSync, realpathSync, renameSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { longIf, needing } from "../../lib/later.ts";
import { h2Session, underPosts, visit, webSocket } from "./clients.ts";
import { TestEdge, VERSIONS } from "./test-edge.ts";

describe("HAProxy", needing("root"), () => {
  for (const [at, [version, release]] of VERSIONS.entries()) {
    describe(version, longIf(at > 0), () => applications(release, version));
  }
});

const headersOf = (count: number, bytes: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`x-${at}`, "~".repeat(bytes)]));

/** Makes the edge find another program, as after an upgrade of its package. */
async function reload(edge: TestEdge, release): Promise<void> {
  const starts = () =>
    edge.logged.filter(({ message }) => message === "HAProxy has started").length;
  const before = starts();
  await edge.install(release);
  await edge.until("it has reloaded", () => starts() > before);
}

function applications(release, version: string): void {
  test("strips the route's path once, also during a reload", async () => {
    const edge = await TestEdge.start(release);
    await edge.serve("docs", "shop.test/api/docs");
    await edge.serve("api", "shop.test/api,*.shop.test/v1.0/api,api.test", { strips: true });
    const expected = {
      "shop.test/api": ["/", "/api"],
      "shop.test/api/": ["/", "/api"],
      "shop.test/api?a=/api/": ["/?a=/api/", "/api"],
      "shop.test/api/api/x=%2F%20\\1?b": ["/api/x=%2F%20\\1?b", "/api"],
      "a.shop.test/v1.0/api/x/": ["/x/", "/v1.0/api"],
      "shop.test/api/docs/x": ["/api/docs/x", undefined],
      "api.test/api/x": ["/api/x", undefined],
    };
    const found = {};
    for (const address of Object.keys(expected)) {
      const { seen } = await visit(edge, address, { headers: { "x-forwarded-prefix": "/mine" } });
      found[address] = [seen.url, seen.headers["x-forwarded-prefix"]];
    }
    expect(found).toEqual(expected);
    const call = h2Session(edge).request({ ":authority": "shop.test", ":path": "/api/x?y" });
    expect(JSON.parse((await call.toArray()).join("")).url).toBe("/x?y");
    expect(await underPosts(edge, "shop.test/api/x", () => reload(edge, release))).toEqual([]);
  });

  test("passes 44 kB of headers and 250 lines, and says why it refuses more", async () => {
    const edge = await TestEdge.start(release);
    const task = await edge.serve("shop", "shop.test", { sticky: true });
    const session = h2Session(edge);
    const overH2 = async (path: string, headers = {}) => {
      const call = session.request({ ":authority": "shop.test", ":path": path, ...headers });
      return (await once(call.resume(), "response"))[0][":status"];
    };
    for (const [count, bytes] of [
      [1, 44_000],
      [245, 170],
    ]) {
      const [headers, path] = [headersOf(count, bytes), `/headers/${count}/${bytes}`];
      expect((await visit(edge, "shop.test", { headers })).seen.headers).toMatchObject(headers);
      expect((await visit(edge, `shop.test${path}`)).headers).toMatchObject(headers);
      expect([await overH2("/", headers), await overH2(path)]).toEqual([200, 200]);
    }
    const request = await visit(edge, "shop.test", { headers: headersOf(300, 1) });
    const response = await visit(edge, "shop.test/headers/13/4000");
    expect([request.status, response.status]).toEqual([400, 502]);
    expect(response.body).toContain("headers are too large");
    const warnings = () => edge.logged.filter(({ message }) => message.includes("has refused"));
    await edge.until("both are logged", () => warnings().length === 2);
    expect(warnings()).toEqual([
      { message: expect.stringMatching(/request .* too many lines/), client: "127.0.0.1" },
      {
        message: expect.stringMatching(/response .* too large: expected at most 44 kB/),
        client: "127.0.0.1",
        service: "shop",
        task: task.id,
      },
    ]);
    // HAProxy keeps no such request of HTTP/2, so only the access log shows it.
    edge.sites.set("settings", { kind: "settings", accessLog: true, autolock: false });
    edge.order();
    await edge.until("the access log has the cause", async () => {
      const own = h2Session(edge).on("error", () => {});
      await expect(once(own.request(headersOf(13, 4_000)), "response")).rejects.toThrow();
      return edge.logged.some(({ refused }) => refused?.includes("headers are too large"));
    });
  });

  test.runIf(version === "2.6")("lets an upload over HTTP/2 send 4 MiB a round trip", async () => {
    const edge = await TestEdge.start(release);
    await edge.serve("shop", "shop.test");
    const [settings] = await once(h2Session(edge), "remoteSettings");
    expect(settings.initialWindowSize).toBe(4 << 20);
  });

  test("lets a request wait as long as its site says", async () => {
    const edge = await TestEdge.start(release);
    edge.site("shop", "shop.test", { wakes: true, waitMs: 1_000 });
    edge.order();
    await edge.uses("shop", []);
    expect((await visit(edge, "shop.test")).status).toBe(503);
    edge.site("shop", "shop.test", { wakes: true, waitMs: 600_000 });
    await edge.serve("later", "later.test");
    const waiting = visit(edge, "shop.test");
    // A request of a site with the short wait shows that the short wait has passed.
    edge.site("quick", "quick.test", { wakes: true, waitMs: 1_500 });
    edge.order();
    await edge.uses("quick", []);
    expect((await visit(edge, "quick.test")).status).toBe(503);
    const task = await edge.addTask("shop");
    expect((await waiting).task).toBe(task.id);
  });

  test("ends the requests at a lost task that it can't reach, wherever they are", async () => {
    const edge = await TestEdge.start(release);
    const outcome = (host: string) =>
      visit(edge, `${host}/slow`).then(
        ({ status }) => (status === 200 ? "answered" : "ended"),
        () => "ended",
      );
    const reachable = await edge.serve("near", "near.test");
    edge.site("shop", "shop.test", { wakes: true });
    edge.order();
    await edge.uses("shop", []);
    const requests = [outcome("shop.test")];
    await edge.until("it waits", () => edge.reports.sites.get("load/shop")?.held === 1);
    const task = await edge.addTask("shop");
    await edge.uses("shop", [task]);
    requests.push(outcome("shop.test"));
    await edge.until("both have arrived", () => task.waiting.length === 2);
    await reload(edge, release);
    requests.push(outcome("shop.test"));
    const spared = outcome("near.test");
    await edge.until(
      "all have arrived",
      () => task.waiting.length + reachable.waiting.length === 4,
    );
    task.cutOff();
    edge.site("near", "near.test", { lost: [reachable.id] });
    edge.site("shop", "shop.test", { wakes: true, lost: [task.id] });
    edge.order();
    expect(await Promise.all(requests)).toEqual(["ended", "ended", "ended"]);
    reachable.finish();
    expect(await spared).toBe("answered");
  });

  test("reloads once when an upgrade has replaced OpenSSL, and closes no WebSocket", async () => {
    const edge = await TestEdge.start(release);
    const script = readFileSync(join(edge.folder, "haproxy"), "utf8").split("\n")[1];
    const libraries = /--library-path (\S+)/.exec(script)[1];
    const library = join(edge.folder, "libssl.so.3");
    const upgrade = (): void => {
      copyFileSync(realpathSync(`${libraries}/libssl.so.3`), `${library}.new`);
      renameSync(`${library}.new`, library);
    };
    upgrade();
    edge.installScript(script.replace("--library-path ", `--library-path ${edge.folder}:`));
    await edge.serve("shop", "shop.test");
    const say = await webSocket(edge, "shop.test");
    const [old] = edge.pids;
    upgrade();
    const starts = () => edge.logged.filter(({ message }) => message === "HAProxy has started");
    await edge.until("it has reloaded", () => starts().length === 2);
    await edge.serve("later", "later.test");
    const [, { pid, replaces }, ...more] = starts();
    expect([replaces, more, await say("alive")]).toEqual([old, [], "alive"]);
    expect(readFileSync(`/proc/${pid}/maps`, "utf8")).not.toMatch(/libssl.*deleted/);
  });
}
