/** The exceptions to a site's password, with the oldest and the newest HAProxy, and with Chromium. */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { describe, expect, onTestFinished, test } from "vitest";
import {
  cookiesOf,
  passwordsOf,
  userDigestsOf,
} from "../../../manager/features/sites/rules/password-file.ts";
import { LONG, longIf, needing } from "../../lib/later.ts";
import { openBrowser } from "../../lib/page/browser.ts";
import { h2Session, visit } from "./clients.ts";
import { TestEdge, VERSIONS } from "./test-edge.ts";

// CI keeps the oldest.
describe("HAProxy", needing("root"), () => {
  for (const [at, [version, release]] of VERSIONS.entries()) {
    describe(version, longIf(at > 0), () => exceptions(release));
  }
});

const FILE = "ada:x\nzoë:y";
const BEARER = { authorization: "Bearer token" };
const basic = (pair: string) => ({
  authorization: `Basic ${Buffer.from(pair).toString("base64")}`,
});

function locked(site: string, { file = FILE, cookies = false, ...more } = {}) {
  const passwords = passwordsOf(Buffer.from(file));
  const rules = {
    users: userDigestsOf(passwords, site),
    ...(cookies && { cookies: cookiesOf(passwords, site, "the cluster's key") }),
    ...more,
  };
  return { kind: "protected", rules };
}

const statusOf = async (edge: TestEdge, address: string, headers = {}, more = {}) =>
  (await visit(edge, address, { headers, ...more })).status;

async function logIn(edge: TestEdge, address: string, pair = "ada:x"): Promise<string> {
  const { headers } = await visit(edge, address, { headers: basic(pair) });
  return headers["set-cookie"][0].split(";")[0];
}

function exceptions(release): void {
  test("lets a listed address in without a password, and no claim of that address", async () => {
    const edge = await TestEdge.start(release);
    const trust = { networks: ["127.0.9.0/24"] };
    edge.sites.set("settings", { kind: "settings", accessLog: false, trust });
    const except = ["127.0.2.0/23", "2001:db8::/32"];
    await edge.serve("shop", "shop.test", locked("shop", { except }));
    await edge.serve("both", "both.test", locked("both", { except, allow: ["127.0.3.0/24"] }));
    await edge.serve("other", "other.test", locked("other", { allow: except }));
    const expected = {
      "shop 127.0.2.0": 200,
      "shop 127.0.4.0": 401,
      "shop 127.0.0.1 127.0.2.1": 401,
      "shop 127.0.9.1 127.0.2.1": 200,
      "shop 127.0.9.1 2001:db8::1": 200,
      "shop 127.0.9.1 127.0.2.1,192.0.2.1": 401,
      "shop 127.0.9.1 127.0.2.1,unknown": 401,
      "both 127.0.2.1": 403,
      "both 127.0.3.1": 200,
      "other 127.0.2.1": 401,
    };
    const found = {};
    for (const row of Object.keys(expected)) {
      const [site, localAddress, claim] = row.split(" ");
      const headers = claim && { "x-forwarded-for": claim, "x-real-ip": claim };
      found[row] = await statusOf(edge, `${site}.test`, headers, { localAddress });
    }
    expect(found).toEqual(expected);
    const seenWith = async (sent: object) => {
      const headers = { ...sent, "x-forwarded-user": "root" };
      const { seen } = await visit(edge, "shop.test", { localAddress: "127.0.2.1", headers });
      return [seen.headers["x-forwarded-user"], seen.headers.authorization];
    };
    for (const own of [BEARER, basic("ada:the hook's own")])
      expect(await seenWith(own)).toEqual([undefined, own.authorization]);
    expect(await seenWith(basic("ada:x"))).toEqual(["ada", undefined]);
  });

  test("answers the preflights of listed origins, and gives no task one", async () => {
    const edge = await TestEdge.start(release);
    const origin = "https://app.test:8443";
    await edge.serve("api", "api.test", locked("api", { origins: [origin] }));
    await edge.serve("other", "other.test", locked("other", { origins: ["https://b.test"] }));
    await edge.serve("plain", "plain.test", locked("plain"));
    const asks = {
      origin,
      "access-control-request-method": "PUT",
      "access-control-request-headers": "authorization,content-type",
    };
    const ask = (host: string, headers: object, method = "OPTIONS") =>
      visit(edge, host, { method, headers });
    expect(await ask("api.test", asks)).toMatchObject({
      status: 204,
      body: "",
      headers: {
        "access-control-allow-origin": origin,
        "access-control-allow-credentials": "true",
        "access-control-allow-methods": "PUT",
        "access-control-allow-headers": "authorization,content-type",
      },
    });
    const others = ["https://app.test", `${origin}0`, `${origin},x`, "https://b.test", "null", ""];
    const strangers = [
      ...others.map((one) => ask("api.test", { ...asks, origin: one })),
      ...["other.test", "plain.test"].map((host) => ask(host, asks)),
    ];
    for (const { status, headers } of await Promise.all(strangers)) {
      const allowing = Object.keys(headers).filter((name) => name.startsWith("access-control"));
      expect([status, allowing]).toEqual([401, []]);
    }
    for (const answer of [await ask("api.test", asks, "GET"), await ask("api.test", { origin })])
      expect([answer.status, answer.headers["access-control-allow-origin"]]).toEqual([401, origin]);
  });

  test("gives a cookie for the password, with which a request keeps its own header", async () => {
    const edge = await TestEdge.start(release);
    await edge.serve("shop", "shop.test/app", {
      ...locked("shop", { cookies: true }),
      sticky: true,
    });
    await edge.serve("open", "shop.test");
    const first = await visit(edge, "shop.test/app", { headers: basic("zoë:y") });
    const [set, sticky] = first.headers["set-cookie"];
    expect(set).toMatch(/^__Host-skep-shop=[\w.-]+; Path=\/; Secure; HttpOnly; SameSite=None$/);
    expect(first.seen.headers.authorization).toBeUndefined();
    const [own, pin] = [set, sticky].map((one) => one.split(";")[0]);
    for (const cookie of [`${own}; a=; ${pin}`, `a=; ${own}; ${pin}`, `a=; ${pin}; ${own}`]) {
      const { seen, headers } = await visit(edge, "shop.test/app", {
        headers: { ...BEARER, cookie },
      });
      expect(seen.headers).toMatchObject({ ...BEARER, cookie: `a=; ${pin}` });
      expect(Buffer.from(seen.headers["x-forwarded-user"], "latin1").toString()).toBe("zoë");
      expect([headers["set-cookie"], headers["cache-control"]]).toEqual([undefined, "private"]);
    }
    const asked = { ":authority": "shop.test", ":path": "/app", ...BEARER, cookie: ["a=b", own] };
    expect((await once(h2Session(edge).request(asked), "response"))[0][":status"]).toBe(200);
    const again = (pair: string) =>
      visit(edge, "shop.test/app", { headers: { ...basic(pair), cookie: `${own}; ${pin}` } });
    expect((await again("zoë:y")).headers["set-cookie"]).toBeUndefined();
    expect((await again("ada:x")).headers["set-cookie"][0]).not.toContain(own);
    const wrong = await again("zoë:wrong");
    expect([wrong.status, wrong.headers["set-cookie"]]).toEqual([401, undefined]);
    const neighbour = await visit(edge, "shop.test", { headers: { cookie: own } });
    expect(neighbour.seen.headers.cookie).toBeUndefined();
  });

  test("takes no header alone, no forged cookie, and no cookie of another site", async () => {
    const edge = await TestEdge.start(release);
    const order = locked("shop", { cookies: true });
    await edge.serve("shop", "shop.test", order);
    await edge.serve("admin", "shop.test/admin,admin.test", locked("admin", { cookies: true }));
    await edge.serve("plain", "plain.test", locked("plain"));
    const cookie = await logIn(edge, "shop.test");
    const [name, user, proof] = cookie.split(".");
    const sha1 = createHash("sha1").update("x").digest("base64");
    const forged = [
      "",
      `${name}.${user}.`,
      `${name}.${Buffer.from("zoë").toString("base64url")}.${proof}`,
      cookie.slice(0, -1),
      `__Host-skep-shop=${sha1}:ada:shop`,
      ...[...order.rules.users, ...order.rules.cookies.digests].map(
        (one) => `${name}.${user}.${one}`,
      ),
    ];
    for (const one of forged)
      expect(await statusOf(edge, "shop.test", { ...BEARER, cookie: one }), one).toBe(401);
    for (const address of ["shop.test/admin", "admin.test", "plain.test"]) {
      const renamed = cookie.replaceAll("shop", address.includes("admin") ? "admin" : "plain");
      for (const one of [cookie, renamed])
        expect(await statusOf(edge, address, { ...BEARER, cookie: one }), address).toBe(401);
    }
    const challenges = await Promise.all(
      [{}, basic("ada:y"), BEARER].map((headers) => visit(edge, "shop.test", { headers })),
    );
    expect(challenges.map(({ headers }) => headers["www-authenticate"].split(" ")[0])).toEqual([
      "Basic",
      "Basic",
      "Cookie",
    ]);
    const plain = await visit(edge, "plain.test", { headers: basic("ada:x") });
    expect([plain.status, plain.headers["set-cookie"]]).toEqual([200, undefined]);
  });

  test("takes a cookie on each edge, until its password, its user or the label goes", async () => {
    const [first, edge] = [await TestEdge.start(release), await TestEdge.start(release)];
    const file = `${FILE}\nbob:z`;
    for (const one of [first, edge])
      await one.serve("shop", "shop.test", locked("shop", { cookies: true, file }));
    const cookies = await Promise.all(
      file.split("\n").map((one) => logIn(first, "shop.test", one)),
    );
    const statuses = async () =>
      String(await Promise.all(cookies.map((cookie) => statusOf(edge, "shop.test", { cookie }))));
    expect(await statuses()).toBe("200,200,200");
    for (const [change, expected] of [
      [{ cookies: true, file: "ada:new\nbob:z" }, "401,401,200"],
      [{ file }, "401,401,401"],
    ]) {
      edge.site("shop", "shop.test", locked("shop", change));
      edge.order();
      await edge.until(expected, async () => (await statuses()) === expected);
    }
  });

  test("lets a page in Chromium send its own token, also to another origin", LONG, async () => {
    const edge = await TestEdge.start(release);
    const at = (host: string) => `https://${host}.localhost:${edge.ports.https}`;
    const [app, api, other] = ["app.shop", "api.shop", "other.shop"].map(at);
    await edge.serve("app", "app.shop.localhost", locked("app", { cookies: true }));
    await edge.serve("path", "app.shop.localhost/api", locked("path", { cookies: true }));
    await edge.serve("api", "api.shop.localhost", locked("api", { cookies: true, origins: [app] }));
    await edge.serve("other", "other.shop.localhost");
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ ignoreHTTPSErrors: true });
    // The visitor gives the password in each dialog.
    const dialogs: string[] = [];
    const debug = await page.context().newCDPSession(page);
    // The browser drops a request of its own, such as the icon's, when it leaves the page.
    const unlessDropped = (error: Error) => {
      if (!/Invalid InterceptionId|has been closed/.test(error.message)) throw error;
    };
    debug.on("Fetch.requestPaused", ({ requestId }) =>
      debug.send("Fetch.continueRequest", { requestId }).catch(unlessDropped),
    );
    debug.on("Fetch.authRequired", ({ requestId, authChallenge }) => {
      dialogs.push(authChallenge.realm);
      const given = { response: "ProvideCredentials", username: "ada", password: "x" };
      return debug.send("Fetch.continueWithAuth", { requestId, authChallengeResponse: given });
    });
    await debug.send("Fetch.enable", { handleAuthRequests: true });
    const enter = (origin: string) => page.goto(`${origin}/page`);
    const call = (url: string, headers: object = BEARER) =>
      page.evaluate(
        async ([url, headers]) => {
          const answer = await fetch(url, { method: "PUT", headers, credentials: "include" });
          if (!answer.ok) return answer.status;
          const seen = (await answer.json()).headers;
          return `${seen["x-forwarded-user"]} ${seen.authorization}`;
        },
        [url, headers],
      );
    await enter(app);
    expect(await call("/orders")).toBe("ada Bearer token");
    expect(await page.evaluate("document.cookie")).toBe("");
    expect(await call("/api/orders")).toBe(401);
    expect(await call("/api/login", {})).toBe("ada undefined");
    expect(await call("/api/orders")).toBe("ada Bearer token");
    expect(await call(`${api}/cors`)).toBe(401);
    await enter(api);
    await enter(app);
    expect(await call(`${api}/cors`)).toBe("ada Bearer token");
    await enter(other);
    await expect(call(`${api}/cors`)).rejects.toThrow("Failed to fetch");
    expect(dialogs).toEqual(["app", "path", "api"]);
  });
}
