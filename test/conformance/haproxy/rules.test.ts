/** Who may enter a site, with the oldest and the newest HAProxy. */
import { once } from "node:events";
import { existsSync } from "node:fs";
import { text } from "node:stream/consumers";
import { connect } from "node:tls";
import { describe, expect, test } from "vitest";
import { passwordsOf, userDigestsOf } from "../../../manager/features/sites/rules/password-file.ts";
import { LONG, longIf, needing } from "../../lib/later.ts";
import { h2Session, keptConnection, visit, webSocket } from "./clients.ts";
import { certificate, TestEdge, VERSIONS } from "./test-edge.ts";

// CI keeps the oldest.
describe("HAProxy", needing("root"), () => {
  for (const [at, [version, release]] of VERSIONS.entries()) {
    describe(version, longIf(at > 0), () => rules(release));
  }
});

const guarded = (rules: object) => ({ kind: "protected", rules });
const users = (site: string, file: string) => userDigestsOf(passwordsOf(Buffer.from(file)), site);
const basic = (pair: string) => ({
  authorization: `Basic ${Buffer.from(pair).toString("base64")}`,
});
const statusOf = async (...asked) => (await visit(...asked)).status;

/** Sends a request's first lines as they are, and returns the whole answer. */
async function raw({ ports }: TestEdge, ...lines: string[]): Promise<string> {
  const socket = connect({ host: "127.0.0.1", port: ports.https, rejectUnauthorized: false });
  socket.write([...lines, "Connection: close", "", ""].join("\r\n"));
  return await text(socket);
}

/** Asks without pause while `work` runs, and returns the different outcomes. */
async function outcomesDuring(ask: () => Promise<unknown>, work: () => Promise<void>) {
  const outcomes = new Set();
  let isOver = false;
  const clients = [1, 2].map(async () => {
    while (!isOver) outcomes.add(await ask().catch(String));
  });
  try {
    await work();
  } finally {
    isOver = true;
    await Promise.all(clients);
  }
  return [...outcomes].sort();
}

function rules(release): void {
  test("lets only the listed networks in, and each site has its own list", async () => {
    const edge = await TestEdge.start(release);
    await edge.serve("shop", "shop.test", guarded({ allow: ["127.0.2.0/23", "127.0.0.9/32"] }));
    await edge.serve("six", "six.test", guarded({ allow: ["::/0"] }));
    await edge.serve("four", "four.test", guarded({ allow: ["0.0.0.0/0"] }));
    const expected = { "1.255": 403, "2.0": 200, "3.255": 200, "4.0": 403, "0.9": 200, "0.8": 403 };
    const found = {};
    for (const end of Object.keys(expected)) {
      const claim = { "x-forwarded-for": "127.0.0.9" };
      found[end] = await statusOf(edge, "shop.test", {
        localAddress: `127.0.${end}`,
        headers: claim,
      });
    }
    expect(found).toEqual(expected);
    const both = (from) =>
      Promise.all(["four", "six"].map((one) => statusOf(edge, `${one}.test`, from)));
    expect(await both({})).toEqual([200, 403]);
    if (existsSync("/proc/net/if_inet6")) expect(await both({ host: "::1" })).toEqual([403, 200]);
  });

  test("asks for a password in every kind of request, and keeps it from the task", async () => {
    const edge = await TestEdge.start(release);
    const file = "ada:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=\nzoë:pa:ss wörd";
    const task = await edge.serve("shop", "shop.test", guarded({ users: users("shop", file) }));
    await edge.serve("other", "other.test", guarded({ users: [] }));
    const refused = await visit(edge, "shop.test");
    expect([refused.status, refused.headers["www-authenticate"]]).toEqual([
      401,
      'Basic realm="shop", charset="UTF-8"',
    ]);
    const claim = { "x-forwarded-user": "root" };
    const { seen } = await visit(edge, "shop.test", {
      headers: { ...basic("ada:password"), ...claim },
    });
    expect([seen.headers["x-forwarded-user"], seen.headers.authorization]).toEqual([
      "ada",
      undefined,
    ]);
    expect(await statusOf(edge, "shop.test", { headers: basic("zoë:pa:ss wörd") })).toBe(200);
    const wrong = ["ada:Password", "ada:", ":password", "zoë:password", "ada", file.split("\n")[0]];
    for (const headers of [
      ...wrong.map(basic),
      { authorization: "Basic !" },
      { authorization: "Bearer x" },
    ]) {
      expect(await statusOf(edge, "shop.test", { headers }), headers.authorization).toBe(401);
    }
    expect(await statusOf(edge, "other.test", { headers: basic("ada:password") })).toBe(401);
    const answers = [
      raw(edge, "GET / HTTP/1.1", "Host: SHOP.test.:8443"),
      raw(edge, "GET https://shop.test HTTP/1.1", "Host: shop.test"),
      raw(edge, "OPTIONS * HTTP/1.1", "Host: shop.test"),
      raw(edge, "GET / HTTP/1.0", "Host: shop.test"),
      raw(
        edge,
        "GET / HTTP/1.1",
        "Host: shop.test",
        "Connection: upgrade",
        "Upgrade: websocket",
        "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
      ),
    ];
    for (const answer of await Promise.all(answers)) expect(answer).toMatch(/^HTTP\/1.1 401/);
    const session = h2Session(edge);
    for (const [headers, status] of [
      [basic("ada:password"), 200],
      [{}, 401],
    ]) {
      const [answer] = await once(
        session.request({ ":authority": "shop.test", ...headers }),
        "response",
      );
      expect(answer[":status"]).toBe(status);
    }
    const plain = await visit(edge, "http://shop.test/", {
      headers: { "x-forwarded-proto": "https" },
    });
    expect([plain.status, plain.task, task.waiting]).toEqual([308, undefined, []]);
  });

  test("counts each visitor's requests at each site, and lets them in again later", async () => {
    const edge = await TestEdge.start(release);
    const rate = { requests: 3, periodMs: 3_600_000 };
    await edge.serve("slow", "slow.test", guarded({ rate }));
    await edge.serve("login", "login.test", guarded({ rate, users: [] }));
    await edge.serve("fast", "fast.test", guarded({ rate: { requests: 1, periodMs: 1_000 } }));
    const five = async (host: string, from = {}) => {
      const statuses = [];
      while (statuses.length < 5) statuses.push(await statusOf(edge, host, from));
      return statuses;
    };
    expect(await five("slow.test")).toEqual([200, 200, 200, 429, 429]);
    expect(await five("slow.test", { localAddress: "127.0.0.2" })).toEqual([
      200, 200, 200, 429, 429,
    ]);
    expect(await five("login.test")).toEqual([401, 401, 401, 429, 429]);
    const seconds = Number((await visit(edge, "slow.test")).headers["retry-after"]);
    expect(seconds > 3_000 && seconds <= 3_601, `${seconds}`).toBe(true);
    for (const status of [429, 200, 429]) {
      await edge.until(
        `${status} comes`,
        async () => (await statusOf(edge, "fast.test")) === status,
      );
    }
  });

  test("gives no spelling of a protected path to the open site beside it", async () => {
    const edge = await TestEdge.start(release);
    const open = await edge.serve(
      "open",
      "shop.test,closed.test/public,*.any.test,a.all.test/public",
    );
    const places = "shop.test/admin,shop.test/Staff/Area,closed.test,a.any.test/admin,*.all.test";
    await edge.serve("admin", places, guarded({ users: [] }));
    const outcome = async (address: string) => {
      const [, host, path] = /^([^/]+)(.*)$/.exec(address);
      const answer = await raw(edge, `GET ${path} HTTP/1.1`, `Host: ${host}`);
      return answer.includes(`"url":${JSON.stringify(path)}`) ? "open" : answer.slice(9, 12);
    };
    const spellings =
      String.raw`//admin /x/../admin /%61dmin /%2561dmin /./admin /ADMIN /admin;x /;x/admin
      /x/..;/admin /x/%2e%2e/admin /x/..%2fadmin /x\..\admin /\admin /%5cadmin /admin%2fusers /admin%20
      /admin. /admin%00 /admin%3f /admin%09/x /%61dmin/%zz /staff/area /Staff//Area`.split(/\s+/);
    const unclear = [
      ...spellings.map((path) => `shop.test${path}`),
      ...["closed.test/public/../x", "a.any.test//admin", "a.all.test/public/%2e%2e/x"],
    ];
    const ordinary = [
      "/",
      "/admins",
      "/x/admin",
      "/a//b",
      "/a%20b%2Fc;d",
      "/100%25",
      "/.well-known/x",
      "/a..b?x=/../admin",
    ];
    const expected = Object.fromEntries([
      ...unclear.map((address) => [address, "400"]),
      ...["shop.test/admin", "shop.test/admin//x", "closed.test/%70ublic"].map((one) => [
        one,
        "401",
      ]),
      ...ordinary.map((path) => [`shop.test${path}`, "open"]),
      ...["closed.test/public/X", "b.any.test/x/../admin", "a.all.test/public"].map((one) => [
        one,
        "open",
      ]),
    ]);
    const found = {};
    for (const address of Object.keys(expected)) found[address] = await outcome(address);
    expect(found).toEqual(expected);
    const absolute = await raw(edge, "GET https://shop.test//admin HTTP/1.1", "Host: shop.test");
    expect(absolute).not.toContain(open.id);
  });

  test("wakes and counts nothing for a refused request, and answers the CA", LONG, async () => {
    const edge = await TestEdge.start(release);
    const rules = {
      allow: ["127.0.0.1/32"],
      users: users("shop", "ada:x"),
      rate: { requests: 2, periodMs: 3_600_000 },
    };
    edge.site("shop", "shop.test", { ...guarded(rules), wakes: true, scales: true });
    edge.certificates.set("challenge", { kind: "challenge", thumbprint: "t".repeat(43) });
    await edge.serve("open", "open.test", { scales: true });
    const outsider = { localAddress: "127.0.0.2" };
    const statuses = [await statusOf(edge, "shop.test", outsider)];
    for (const _ of [1, 2, 3]) statuses.push(await statusOf(edge, "shop.test"));
    expect(statuses).toEqual([403, 401, 401, 429]);
    const challenge = await visit(edge, "http://shop.test/.well-known/acme-challenge/x", outsider);
    expect(challenge.body).toBe(`x.${"t".repeat(43)}`);
    await visit(edge, "open.test");
    const loadOf = (site: string) => edge.reports.sites.get(`load/${site}`);
    await edge.until("a later request is counted", () => loadOf("open")?.total === 1);
    expect({ total: 0, held: 0, open: 0, ...loadOf("shop") }).toMatchObject({
      total: 0,
      held: 0,
      open: 0,
    });
  });

  test(
    "is never open while rules, users and routes change, and closes no connection",
    LONG,
    async () => {
      const edge = await TestEdge.start(release);
      await edge.serve("chat", "chat.test");
      const say = await webSocket(edge, "chat.test");
      const [open, admin] = [await edge.addTask("open"), await edge.addTask("admin")];
      const [pids, agent] = [edge.pids, keptConnection()];
      const stranger = async () => {
        const { task } = await visit(edge, "shop.test/admin", { agent });
        return task === open.id || task === admin.id ? "open" : "refused";
      };
      const change = async (rules: object | undefined, status: number, headers = {}) => {
        for (const id of ["open", "admin"]) edge.sites.delete(id);
        if (rules) edge.site("open", "shop.test");
        if (rules) edge.site("admin", "shop.test/admin", guarded(rules));
        edge.order();
        const isDone = async () =>
          (await statusOf(edge, "shop.test/admin", { headers })) === status;
        await edge.until(`${status} comes`, isDone);
      };
      const outcomes = await outcomesDuring(stranger, async () => {
        for (let round = 0; round < 5; round++) {
          await change({ allow: ["192.0.2.0/24"] }, 403);
          await change({ users: users("admin", "ada:one") }, 200, basic("ada:one"));
          await change({ users: users("admin", "ada:two") }, 401, basic("ada:one"));
          await change(undefined, 404);
        }
      });
      expect(outcomes).toEqual(["refused"]);
      expect([await say("still here"), edge.pids]).toEqual(["still here", pids]);
    },
  );

  test("keeps its rules across a reload, and a reboot without managers", LONG, async () => {
    const edge = await TestEdge.start(release);
    edge.certificates.set("shop", await certificate(["shop.test"]));
    const rules = { allow: ["127.0.0.1/32"], users: users("shop", "ada:x") };
    await edge.serve("shop", "shop.test", guarded(rules));
    const agents = [keptConnection(), keptConnection(), keptConnection()];
    const askAll = async () =>
      String(
        await Promise.all([
          statusOf(edge, "shop.test", { agent: agents[0] }),
          statusOf(edge, "shop.test", { agent: agents[1], headers: basic("ada:x") }),
          statusOf(edge, "shop.test", {
            agent: agents[2],
            headers: basic("ada:x"),
            localAddress: "127.0.0.2",
          }),
        ]),
      );
    const outcomes = await outcomesDuring(askAll, async () => {
      const [before] = edge.pids;
      await edge.install(release);
      await edge.until("the old process has ended", () => !edge.pids.includes(before));
    });
    expect(outcomes).toEqual(["401,200,403"]);
    await edge.reboot();
    expect(await edge.until("it answers", askAll)).toMatch(/^401,(200|503),403$/);
  });
}
