/** What one label gives a site. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { chromium } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Host } from "../../lib/hosts.ts";
import { IS_LONG } from "../../lib/later.ts";
import { eventually } from "../../lib/wait.ts";
import { on, WAIT_MS, type World } from "./world.ts";

const SHOP = "shop.example.com";
const WORDS = ["one", "two", "three"];

export function routes(use: () => World): void {
  beforeAll(async () => {
    const world = use();
    const redirect = ["--label", `skep.http.redirect=www.${SHOP}`];
    const hosts = `${SHOP}:8080,shop.test:8080,grpc://${SHOP}:9090/shop.Orders`;
    await world.create("shop", hosts, ...redirect, ...on(world.worker));
    await world.create("api", `${SHOP}:8080/api`, ...on(world.edge));
    world.roots += `${await world.manager.skepOk("http", "ca")}\n`;
    await world.served("shop.test");
    await world.served(`www.${SHOP}`, world.edges, 308);
    await world.served(SHOP);
    await world.served(`${SHOP}/api`);
  });
  afterAll(() => use().removeServices());

  const onEachEdge = (name: string, trial: (world: World, edge: Host) => Promise<void>): void =>
    test(name, async () => {
      for (const edge of use().edges) await trial(use(), edge);
    });

  onEachEdge("the longest path of whole segments wins", async (world, edge) => {
    const paths = ["/", "/api", "/api/", "/api/x?y=1", "/api?y=1", "/apis", "/x/api"];
    const echoes = await Promise.all(paths.map((path) => world.echo(SHOP + path, edge)));
    expect(echoes.map(({ url }) => url)).toEqual(paths);
    const services = echoes.map(({ task }) => task.split(".")[0]);
    expect(services).toEqual(["shop", "api", "api", "api", "api", "shop", "shop"]);
  });

  onEachEdge("a host matches in any case, with a port or a last dot", async (world, edge) => {
    for (const host of ["SHOP.Example.com", `${SHOP}:443`, `${SHOP}.`]) {
      const { task } = await world.echo(SHOP, edge, { headers: { host } });
      expect(task, host).toBe("shop.1.host-3");
    }
  });

  onEachEdge("HTTP and www lead to the site, with the path and the query", async (world, edge) => {
    for (const from of [`http://${SHOP}`, `https://www.${SHOP}`, `http://www.${SHOP}`]) {
      let url = `${from}/a%20b?c=d&e`;
      for (let hops = 0; hops < 2 && !url.startsWith(`https://${SHOP}`); hops++) {
        const { status, headers } = await world.get(SHOP, edge, { url, method: "POST" });
        expect(status, url).toBe(308);
        url = String(headers["location"]);
      }
      expect(url).toBe(`https://${SHOP}/a%20b?c=d&e`);
    }
  });

  onEachEdge("an unknown host gets 404", async (world, edge) => {
    const url = "https://other.example.com/";
    expect((await world.visitor.request({ url, via: edge.address })).status).toBe(404);
  });

  onEachEdge("large bodies go up and down over HTTP/1.1 and HTTP/2", async (world, edge) => {
    const bytes = IS_LONG ? 20_000_000 : 2_000_000;
    for (const http2 of [false, true]) {
      expect((await world.echo(SHOP, edge, { method: "PUT", bytes, http2 })).bytes).toBe(bytes);
      expect((await world.get(`${SHOP}/?bytes=${bytes}`, edge, { http2 })).body.length).toBe(bytes);
    }
  });

  onEachEdge("bodies and gRPC calls stream in both directions", async (world, edge) => {
    const { visitor } = world;
    expect(await visitor.call("duplex", world.visit(`${SHOP}/?duplex`, edge), WORDS)).toEqual(
      WORDS,
    );
    const method = world.visit(`${SHOP}/shop.Orders/Watch`, edge);
    expect(await visitor.call("grpc", method, WORDS)).toEqual(WORDS);
  });

  onEachEdge("the task learns the client's address, never its claim", async (world, edge) => {
    const { address, address6 } = world.hosts.outsider;
    const headers = {
      "x-forwarded-for": ["192.0.2.1", "192.0.2.2"],
      "x-forwarded-proto": "192.0.2.3",
      "x-forwarded-host": "192.0.2.4",
      "x-real-ip": "192.0.2.5",
      forwarded: "for=192.0.2.6",
    };
    for (const [via, client] of [
      [edge.address, address],
      [edge.address6, address6],
    ] as const) {
      const echo = await world.echo(SHOP, edge, { headers, via });
      expect(echo.headers["x-forwarded-for"]).toEqual([client]);
      expect(echo.headers["x-forwarded-proto"]).toEqual(["https"]);
      expect(JSON.stringify(echo.headers)).not.toContain("192.0.2.");
    }
  });

  onEachEdge("the metrics count a service's answers by class", async (world, edge) => {
    expect((await world.get(`${SHOP}/api?status=409`, edge)).status).toBe(409);
    await eventually("the error is counted", WAIT_MS, async () => {
      const text = await edge.curl(`http://${edge.plan.metricsAddr}/metrics`, "-m", "20");
      expect(text).toMatch(/^skep_http_requests_total\{.*"api".*code="4xx".*\} 1$/m);
      return true;
    });
  });

  test("skep http ls lists each route", async () => {
    await use().listed(/shop\.example\.com\/api +api +port 8080 +1\/1 +acme, until /);
  });

  test("Chromium opens the site over HTTP/2, and trusts its certificate", async () => {
    const world = use();
    const browser = await chromium.launch({
      executablePath: chromiumOn(world.worker, world.roots),
      args: ["--no-sandbox"],
    });
    try {
      const page = await browser.newPage();
      for (const [typed, host] of [
        [`www.${SHOP}`, SHOP],
        ["shop.test", "shop.test"],
      ].slice(0, IS_LONG ? 2 : 1)) {
        await page.goto(`http://${typed}/cart`, { timeout: 4 * WAIT_MS });
        expect(page.url()).toBe(`https://${host}/cart`);
        expect(await page.content()).toContain("shop.1.host-3");
        const protocol = 'performance.getEntriesByType("navigation")[0].nextHopProtocol';
        expect(await page.evaluate(protocol)).toBe("h2");
        const greeting = `new Promise((resolve, reject) => {
          const socket = new WebSocket("wss://${host}/");
          socket.onopen = () => socket.send("hello");
          socket.onmessage = ({ data }) => resolve(data);
          socket.onclose = ({ code }) => reject(new Error("closed with " + code));
        })`;
        expect(await page.evaluate(greeting)).toBe("shop.1.host-3 hello");
      }
    } finally {
      await browser.close();
    }
  });
}

/** Returns a script that starts the host's Chromium, which trusts these roots by a policy. */
function chromiumOn(host: Host, roots: string): string {
  const CACertificates = [...roots.matchAll(/BEGIN CERTIFICATE-+([^-]+)/g)].map(([, base64 = ""]) =>
    base64.replaceAll(/\s/g, ""),
  );
  const policies = host.file("/etc/chromium/policies/managed");
  mkdirSync(policies, { recursive: true });
  writeFileSync(join(policies, "roots.json"), JSON.stringify({ CACertificates }));
  const script = join(host.folder, "chromium");
  writeFileSync(script, `#!/bin/sh\nexec ${host.enter.join(" ")} chromium "$@"\n`, { mode: 0o755 });
  return script;
}
