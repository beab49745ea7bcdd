/** An edge behind proxies, with the oldest and the newest HAProxy. A second HAProxy plays those. */
import { describe, expect, test } from "vitest";
import { NOTICE_MS } from "../../../agent/features/sites/leaving.ts";
import { LOCAL_CHECK_ADDRESS } from "../../../shared/features/sites/route.ts";
import { ADDRESS_HEADERS } from "../../../shared/features/sites/trust.ts";
import { freePort } from "../../lib/free-port.ts";
import { LONG, longIf, needing } from "../../lib/later.ts";
import { eventually } from "../../lib/wait.ts";
import { keptConnection, visit } from "./clients.ts";
import { certificate, TestEdge, VERSIONS } from "./test-edge.ts";

// CI keeps the oldest.
describe("HAProxy", needing("root"), () => {
  for (const [at, [version, release]] of VERSIONS.entries()) {
    describe(version, longIf(at > 0), () => proxies(release));
  }
});

/** The proxies connect from these addresses, and everybody else from 127.0.0.1. */
const [NEAR, FAR] = ["127.0.9.1", "127.0.9.2"];
const TRUST = { networks: ["127.0.9.0/24", "2001:db8:9::/48"] };
const HEALTH = "/.skep/health";

function trust(edge: TestEdge, more = {}): void {
  edge.sites.set("settings", { kind: "settings", accessLog: true, trust: { ...TRUST, ...more } });
}

const from = (localAddress: string, headers = {}) => ({ localAddress, headers });

function proxies(release): void {
  test("believes a forwarded address only as far as trusted proxies have written it", async () => {
    const edge = await TestEdge.start(release);
    trust(edge);
    await edge.serve("shop", "shop.test");
    const agent = keptConnection();
    const expected = {
      "192.0.2.1": "192.0.2.1",
      [`198.51.100.1, 192.0.2.1, ${FAR}`]: "192.0.2.1",
      [`${FAR}, 192.0.2.1`]: "192.0.2.1",
      "2001:db8:1::1,2001:db8:9::1": "2001:db8:1::1",
      "::ffff:192.0.2.1": "192.0.2.1",
      "192.0.2.1:4711": "192.0.2.1",
      "": NEAR,
      [`192.0.2.1, ${FAR}, ${FAR}, ${FAR}`]: "192.0.2.1",
      [`192.0.2.1, 127.0.9.4, ${FAR}, ${FAR}, ${FAR}`]: "127.0.9.4",
      [`192.0.2.1, unknown, ${FAR}`]: FAR,
      [`192.0.2.1, ${FAR}, unknown`]: NEAR,
    };
    const found = {};
    for (const chain of Object.keys(expected)) {
      const headers = { "x-forwarded-for": chain };
      const { seen } = await visit(edge, "shop.test", { ...from(NEAR, headers), agent });
      found[chain] = seen.headers["x-forwarded-for"];
    }
    expect(found).toEqual(expected);
    const stranger = await visit(edge, "shop.test", { headers: { "x-forwarded-for": FAR } });
    expect(stranger.seen.headers["x-forwarded-for"]).toBe("127.0.0.1");

    trust(edge, { header: "CF-Connecting-IP" });
    edge.order();
    const claims = { "cf-connecting-ip": "192.0.2.7", "x-forwarded-for": "192.0.2.1" };
    const seenOf = async (address: string, headers: object = claims) => {
      const { seen } = await visit(edge, "shop.test", from(address, headers));
      return [seen.headers["x-forwarded-for"], seen.headers["cf-connecting-ip"]];
    };
    await edge.until("the header counts", async () => (await seenOf(NEAR))[0] === "192.0.2.7");
    expect(await seenOf("127.0.0.1")).toEqual(["127.0.0.1", undefined]);
    expect(await seenOf(NEAR, { "x-forwarded-for": "192.0.2.1" })).toEqual([NEAR, undefined]);
  });

  test("gives a plain site's open connections each new setting and rule", async () => {
    const edge = await TestEdge.start(release);
    await edge.serve("shop", "shop.test");
    const [pids, near, stranger] = [edge.pids, keptConnection(), keptConnection()];
    const claims = ADDRESS_HEADERS.map((name, at) => [name.toLowerCase(), `192.0.2.${at + 1}`]);
    const headers = Object.fromEntries(claims);
    const ask = (path = "") =>
      visit(edge, `shop.test${path}`, { ...from(NEAR, headers), agent: near });
    const becomes = (visitor: string) => {
      edge.order();
      const isSeen = async () => (await ask()).seen.headers["x-forwarded-for"] === visitor;
      return edge.until(`the visitor is ${visitor}`, isSeen);
    };
    await becomes(NEAR);
    for (const [at, header] of ADDRESS_HEADERS.entries()) {
      const [name, address] = claims[at];
      edge.sites.set("settings", { kind: "settings", trust: { ...TRUST, header } });
      await becomes(address);
      const { seen } = await visit(edge, "shop.test", { headers, agent: stranger });
      expect(seen.headers["x-forwarded-for"]).toBe("127.0.0.1");
      expect(seen.headers[name]).not.toBe(address);
    }
    edge.sites.set("settings", { kind: "settings" });
    await becomes(NEAR);
    expect((await ask("//admin")).status).toBe(200);
    const rules = { allow: ["192.0.2.0/24"] };
    await edge.serve("admin", "shop.test/admin", { kind: "protected", rules });
    expect([(await ask("/admin")).status, (await ask("//admin")).status]).toEqual([403, 400]);
    expect(edge.pids).toEqual(pids);
  });

  test("believes only a trusted proxy's scheme, on both ports", LONG, async () => {
    const edge = await TestEdge.start(release);
    trust(edge);
    await edge.serve("shop", "shop.test");
    const statuses = async (address: string, scheme: string) => {
      const asked = ["http://shop.test/", "shop.test/"].map((url) =>
        visit(edge, url, from(address, { "x-forwarded-proto": scheme })),
      );
      return (await Promise.all(asked)).map(({ status }) => status);
    };
    expect(await statuses(NEAR, "https")).toEqual([200, 200]);
    expect(await statuses(NEAR, "HTTPS, http")).toEqual([200, 200]);
    expect(await statuses(NEAR, "http")).toEqual([308, 308]);
    expect(await statuses(NEAR, "")).toEqual([308, 200]);
    expect(await statuses("127.0.0.1", "https")).toEqual([308, 200]);
    expect(await statuses("127.0.0.1", "http")).toEqual([308, 200]);
  });

  test("shows the task, the list, the limit and the log one visitor behind two proxies", async () => {
    const edge = await TestEdge.start(release);
    trust(edge);
    const rules = {
      allow: ["192.0.2.0/25", "2001:db8:1::/48"],
      rate: { requests: 2, periodMs: 3_600_000 },
    };
    await edge.serve("shop", "shop.test", { kind: "protected", rules });
    const ask = (visitor: string) => {
      const headers = {
        "x-forwarded-for": `192.0.2.99, ${visitor}, ${FAR}`,
        "x-forwarded-proto": "https",
      };
      return visit(edge, "http://shop.test/", from(NEAR, headers));
    };
    const logged = () => edge.logged.filter(({ message }) => message === "request");
    await edge.until(
      "the log follows",
      async () => (await ask("198.51.100.1")) && logged().length > 0,
    );
    const { seen, headers } = await ask("2001:db8:1::1");
    expect(seen.headers).toMatchObject({
      "x-forwarded-for": "2001:db8:1::1",
      forwarded: 'for="[2001:db8:1::1]";proto=https',
    });
    expect(headers["cache-control"]).toBe("private");
    const expected = [
      ["2001:db8:1::2", 200],
      ["2001:db8:1::3", 429],
      ["2001:db8:1:1::1", 200],
      ["2001:db8:2::1", 403],
      ["192.0.2.128", 403],
      ["192.0.2.1", 200],
    ];
    for (const [visitor, status] of expected)
      expect((await ask(visitor)).status, visitor).toBe(status);
    // HAProxy logs a request after its answer, so the next request's line may come first.
    const linesOf = (visitor: string) => logged().filter(({ client }) => client === visitor);
    await edge.until("all are logged", () => expected.every(([one]) => linesOf(one).length > 0));
    expect(
      expected.flatMap(([one]) => linesOf(one)).map(({ client, status }) => [client, status]),
    ).toEqual(expected);
  });

  test("takes a PROXY header only from a trusted balancer", async () => {
    const edge = await TestEdge.start(release);
    trust(edge, { proxyProtocol: true });
    await edge.serve("shop", "shop.test");
    const balancer = async (source: string, header: string, extra = "") => {
      const ports = { http: await freePort(), https: await freePort() };
      const listen = (name: string) => `listen ${name}
        bind 127.0.0.1:${ports[name]}
        ${extra}
        server edge 127.0.0.1:${edge.ports[name]} source ${source} ${header}`;
      await edge.startBalancer([listen("http"), listen("https")].join("\n"));
      return { ports };
    };
    const visitor = from("127.0.0.5", {
      "x-forwarded-for": "192.0.2.1",
      "x-forwarded-proto": "https",
    });
    for (const header of ["send-proxy", "send-proxy-v2"]) {
      const front = await balancer(NEAR, header);
      const { seen } = await visit(front, "shop.test", visitor);
      expect(seen.headers["x-forwarded-for"]).toBe("127.0.0.5");
      expect((await visit(front, "http://shop.test/", visitor)).status).toBe(308);
      const behindCdn = await visit(front, "http://shop.test/", { ...visitor, localAddress: FAR });
      expect(behindCdn.seen.headers["x-forwarded-for"]).toBe("192.0.2.1");
    }
    const endsTls = await balancer(
      NEAR,
      "send-proxy-v2",
      "tcp-request connection set-dst-port int(443)",
    );
    expect((await visit(endsTls, "http://shop.test/", from("127.0.0.5"))).status).toBe(200);
    const stranger = await balancer("127.0.0.6", "send-proxy");
    expect((await visit(stranger, "http://shop.test/")).status).toBe(400);
    expect((await visit(edge, "shop.test")).status).toBe(200);
    await expect(visit(edge, "shop.test", from(NEAR))).rejects.toThrow();
    const local = { ...from(NEAR), host: LOCAL_CHECK_ADDRESS };
    expect((await visit(edge, `http://x${HEALTH}`, local)).status).toBe(200);
  });

  const healthOf = (edge: TestEdge) => {
    const asked = [`http://x${HEALTH}`, `x${HEALTH}`].map((url) =>
      visit(edge, url, { setHost: false, headers: { host: "" } }),
    );
    return Promise.all(asked).then(
      (answers) => String(answers.map(({ status }) => status)),
      () => "closed",
    );
  };

  test("fails its health path and goes on serving when it stops being an edge", LONG, async () => {
    const edge = await TestEdge.start(release);
    const own = await certificate(["shop.test"]);
    edge.certificates.set("shop", own);
    const task = await edge.serve("shop", "shop.test", { scales: true });
    expect(await healthOf(edge)).toBe("200,200");
    await edge.noticeWatcher("shop", "shop.test");
    const sites = new Map(edge.sites);
    edge.certificates.clear();
    edge.order();
    edge.sites.clear();
    edge.order();
    await edge.until("the health path fails", async () => (await healthOf(edge)) === "503,503");
    expect(await visit(edge, "shop.test")).toMatchObject({
      task: task.id,
      certificate: own.chainPem,
    });
    for (const [key, row] of sites) edge.sites.set(key, row);
    edge.order();
    await edge.until("it is an edge again", async () => (await healthOf(edge)) === "200,200");
  });

  test(
    "gives notice of a shutdown but not of a restart, and stops after its notice",
    LONG,
    async () => {
      const edge = await TestEdge.start(release);
      await edge.serve("shop", "shop.test", { scales: true });
      await healthOf(edge);
      await edge.noticeWatcher("shop", "shop.test");
      await edge.capability.prepareStop("restart");
      expect(await healthOf(edge)).toBe("200,200");
      await edge.capability.prepareStop("shutdown");
      expect([await healthOf(edge), (await visit(edge, "shop.test")).status]).toEqual([
        "503,503",
        200,
      ]);
      await edge.stopSkepd("shutdown");
      await edge.startSkepd();
      await edge.until("a new skepd serves", async () => (await healthOf(edge)) === "200,200");
      edge.sites.clear();
      edge.order();
      await edge.until("the health path fails", async () => (await healthOf(edge)) === "503,503");
      await eventually("HAProxy has ended", 2 * NOTICE_MS, () => edge.pids.length === 0);
    },
  );
}
