/** Runs the leader's duty and its adapter against pebble, which rejects a third of all nonces. */
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { AcmeAuthority } from "../../../manager/features/sites/certificates/adapters/acme-authority.ts";
import { accountOf } from "../../../manager/features/sites/certificates/records.ts";
import { worldForTest } from "../../../manager/features/sites/certificates/testing/world.ts";
import { NODE_ID } from "../../../manager/gateway/testing/gateway.ts";
import { CHALLENGE_KEY } from "../../../shared/features/sites/certificates-topic.ts";
import { systemClock as clock } from "../../../shared/node/clock.ts";
import { startNameServer } from "../../lib/acme/name-server.ts";
import { type PebbleOptions, startPebble } from "../../lib/acme/pebble.ts";
import { LOOPBACK } from "../../lib/acme/server.ts";
import { LONG } from "../../lib/later.ts";
import { unavailable } from "../../lib/machine.ts";
import { eventually } from "../../lib/wait.ts";

const HOST = "shop.example.com";

async function worldWithPebble(options: Partial<PebbleOptions> = {}) {
  const world = await worldForTest(clock, {
    connect: (account, signal) => new AcmeAuthority(account, clock, signal),
    selfCheck: () => Promise.reject(new Error("the self-check is off")),
  });
  const edge = createServer(({ url = "" }, response) => {
    const { thumbprint } = world.rows.get(NODE_ID)?.get(CHALLENGE_KEY) ?? {};
    response.end(`${url.split("/").at(-1)}.${thumbprint}`);
  }).listen(0, "127.0.0.1");
  await once(edge, "listening");
  const folder = mkdtempSync(join(tmpdir(), "skep-acme-"));
  const names = await startNameServer(LOOPBACK);
  onTestFinished(async () => {
    edge.close();
    await names.stop();
    rmSync(folder, { recursive: true });
  });
  const httpPort = edge.address().port;
  const pebble = await startPebble(LOOPBACK, {
    folder,
    names,
    httpPort,
    rejectedNonces: 33,
    ...options,
  });
  onTestFinished(pebble.stop);
  await names.point(HOST, "127.0.0.1");
  world.elect();
  const settings = {
    Email: "ops@example.com",
    Directory: pebble.directory,
    CA: readFileSync(pebble.directoryCaFile, "utf8"),
    SelfCheck: false,
  };
  const account = () => world.store.view(accountOf);
  const served = (): string | undefined => world.certificateRow(HOST)?.chainPem;
  return { ...world, pebble, settings, account, served };
}

describe.skipIf(unavailable("pebble", "curl"))("with pebble", LONG, () => {
  test("an order outlasts a leader at each step, and ARI brings its renewal forward", async () => {
    const world = await worldWithPebble();
    const { pebble } = world;
    let step: string | undefined;
    world.store.watch(
      () => {},
      () => {
        const reached = world.recordOf(HOST)?.order?.step;
        if (reached !== undefined && reached !== step) setImmediate(world.elect);
        step = reached;
      },
    );
    await world.createSite("shop", `${HOST}:80`);
    expect(pebble.counts().requests).toBe(0);
    await world.nameAccount(world.settings);
    const first = await eventually("the edge has a certificate", 20_000, world.served);
    expect(new X509Certificate(first).checkHost(HOST)).toBe(HOST);
    expect(pebble.counts()).toMatchObject({ accounts: 1, orders: 1, certificates: 1 });
    expect(world.account()?.termsUrl).toContain("data:text/plain");

    await pebble.suggestRenewal(first, Date.now() - 60_000, Date.now());
    world.elect();
    await eventually("the certificate is renewed", 20_000, () => world.served() !== first);
    expect(pebble.counts()).toMatchObject({ orders: 2, replacements: 1, certificates: 2 });
  });

  test("each refusal has the CA's reason, and holds back no other host", async () => {
    const hmacKey = Buffer.alloc(32, 7).toString("base64url");
    const world = await worldWithPebble({
      bindings: { shop: hmacKey },
      blocked: ["bad.example.com"],
    });
    const refusalAfter = async (settings: object): Promise<string> => {
      await world.nameAccount(settings);
      return eventually("the registration fails", 10_000, () => {
        const { failure, namedMs } = world.account() ?? {};
        return failure?.namedMs === namedMs && failure?.message;
      });
    };
    const { CA, ...untrusted } = world.settings;
    expect(await refusalAfter(untrusted)).toContain(
      "A private CA needs `skep http acme --ca FILE`",
    );
    expect(await refusalAfter({ CA })).toContain("the CA needs an external account binding");
    const wrong = { BindingKeyID: "shop", BindingKey: Buffer.alloc(32).toString("base64url") };
    expect(await refusalAfter(wrong)).toMatch(/^the CA refuses: .*external account binding/i);
    await world.nameAccount({ BindingKeyID: "shop", BindingKey: hmacKey });

    await world.createSite("shop", `${HOST}:80,lost.example.com:80,bad.example.com:80`);
    const problemOf = (host: string): Promise<string> =>
      eventually(`${host} fails`, 20_000, () => world.recordOf(host)?.failure?.message);
    expect(await problemOf("lost.example.com")).toMatch(/^the CA has declined .*lost.example.com/);
    expect(await problemOf("bad.example.com")).toMatch(/^the CA refuses: .*forbidden by policy/);
    await eventually("the edge has a certificate", 20_000, world.served);

    const url = world.account()?.url;
    await world.nameAccount({ Email: "new@example.com" });
    expect(await eventually("it is registered", 10_000, () => world.account()?.url)).toBe(url);
    expect(world.pebble.counts()).toMatchObject({ accounts: 1, certificates: 1 });
  });
});
