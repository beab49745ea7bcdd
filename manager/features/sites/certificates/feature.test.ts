import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { connect, createServer } from "node:tls";
import { describe, expect, onTestFinished, test } from "vitest";
import { renderFamilies } from "../../../../shared/node/metrics/render.ts";
import { NODE_ID } from "../../../gateway/testing/gateway.ts";
import { storeForTest } from "../../../store/testing.ts";
import { NO_VIEWS } from "../../../topics/duty-views.ts";
import { CERTIFICATES } from "./feature.ts";
import { issueLocally, newLocalCa } from "./keys-driver.ts";
import type { ServedCertificate } from "./pem-bundle.ts";
import { certificatesOf } from "./status.ts";
import { bundleFor, DAY_MS } from "./testing/bundles.ts";
import { ACCOUNT, virtualWorld } from "./testing/virtual-world.ts";
import { ACME_PATH } from "./testing/world.ts";

const CA_PATH = "/skep/v1/http/ca";

/** Resolves with "trusted", or with OpenSSL's reason. */
async function verdict(ca: string, { chainPem, keyPem }: ServedCertificate, name: string) {
  const server = createServer({ cert: chainPem, key: keyPem }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  const socket = connect({ host: "127.0.0.1", port, ca, ...(name && { servername: name }) });
  onTestFinished(() => void server.close());
  return once(socket, "secureConnect")
    .then(
      () => "trusted",
      ({ message }) => message,
    )
    .finally(() => socket.destroy());
}

describe("the local CA", () => {
  test.each([
    ["localhost", "localhost", "trusted"],
    ["shop.localhost", "shop.localhost", "trusted"],
    ["db.eu.internal", "db.eu.internal", "trusted"],
    ["nas.home.arpa", "nas.home.arpa", "trusted"],
    ["*.shop.test", "a.shop.test", "trusted"],
    [`${"a".repeat(63)}.test`, `${"a".repeat(63)}.test`, "trusted"],
    ["bank.example.com", "bank.example.com", "permitted subtree violation"],
    ["shop.contest", "shop.contest", "permitted subtree violation"],
    ["127.0.0.1", "", "excluded subtree violation"],
  ])("signs %s, and a client of %s finds: %s", async (host, asked, expected) => {
    const ca = await newLocalCa(Date.now());
    expect(await verdict(ca.certPem, await issueLocally(ca, host, Date.now()), asked)).toBe(
      expected,
    );
  });

  test("is the same before the first site, across elections and at each renewal", async () => {
    const world = await virtualWorld();
    const { Certificate } = await world.ok("POST", CA_PATH);
    world.elect();
    await world.nameAccount(ACCOUNT);
    await world.createSite("shop", "shop.test:80");
    await world.until(() => world.certificateRow("shop.test"));
    const chains = new Set<string>();
    await world.pass(200 * DAY_MS, DAY_MS, () => {
      expect(world.status("shop.test")?.State).toBe("valid");
      chains.add(world.certificateRow("shop.test").chainPem);
      if (world.clock.now() % 3 === 0) world.elect();
    });
    const { publicKey } = new X509Certificate(Certificate);
    const signed = [...chains].map((pem) => new X509Certificate(pem).verify(publicKey));
    expect(signed).toEqual([true, true, true, true]);
    expect(await world.ok("POST", CA_PATH)).toMatchObject({ Certificate });
    expect(world.ca.orders).toEqual([]);
  });

  test("replaces a certificate that a leader with a clock far ahead has issued", async () => {
    const world = await virtualWorld();
    world.clock.set(400 * DAY_MS);
    world.elect();
    await world.createSite("shop", "shop.test:80");
    await world.until(() => world.certificateRow("shop.test"));
    world.clock.set(-400 * DAY_MS);
    await world.until(() => world.recordOf("shop.test").issued.notBeforeMs < world.clock.now());
    expect(world.status("shop.test")?.State).toBe("valid");
  });
});

test("only edges get keys, and a node that stops being one loses them", async () => {
  const world = await virtualWorld();
  const labelled = (value: string) => ({ spec: { Labels: { "skep.edge": value } } });
  const [edge, worker] = [await world.addNode("e", labelled("on")), await world.addNode("w")];
  world.elect();
  await world.createSite("shop", "shop.test:80");
  await world.until(() => world.certificateRow("shop.test", edge));
  expect([NODE_ID, edge, worker].map((id) => world.rows.get(id)?.size)).toEqual([1, 1, 0]);
  await world.store.update((tx) =>
    tx.update("node", { ...tx.get("node", edge), ...labelled("off") }),
  );
  await world.until(() => world.rows.get(edge)?.size === 0);
});

test("a cluster without routes stores nothing", async () => {
  const world = await virtualWorld();
  const index = world.index();
  world.elect();
  await world.pass(DAY_MS, 3_600_000);
  expect(await world.ok("GET", ACME_PATH)).toEqual({ State: "off" });
  await world.ok("DELETE", ACME_PATH);
  expect(world.index()).toBe(index);
});

test.each([
  [{ Directory: ACCOUNT.Directory }, "Email: expected an address"],
  [{ Email: ACCOUNT.Email }, "Directory: expected the URL"],
  [{ ...ACCOUNT, Email: "a@example.com,b@example.com" }, "expected one address"],
  [{ ...ACCOUNT, Email: "ops@example.com\n" }, "expected one address"],
  [{ ...ACCOUNT, Email: 7 }, "Email: 7: expected a string"],
  [{ ...ACCOUNT, Directory: "http://ca.invalid/" }, "expected the https:// URL"],
  [{ ...ACCOUNT, Directory: "https://ca.invalid/a b" }, "expected the https:// URL"],
  [{ ...ACCOUNT, Directory: "https://me:secret@ca.invalid/" }, "Directory: expected a URL without"],
  [{ ...ACCOUNT, CA: "hello" }, "CA: expected the directory's root certificate"],
  [{ ...ACCOUNT, BindingKeyID: "id" }, "expected both the id and the key"],
  [{ ...ACCOUNT, BindingKeyID: "id", BindingKey: "no key!" }, "BindingKey: expected the key"],
  [{ ...ACCOUNT, Mail: "x" }, '"Mail": expected one of Directory, Email'],
])("refuses the settings %j", async (settings, message) => {
  const world = await virtualWorld();
  await expect(world.nameAccount(settings)).rejects.toThrow(message);
  expect(await world.ok("GET", ACME_PATH)).toEqual({ State: "off" });
});

describe("a cluster with all three sources and a failing host", () => {
  const BindingKey = "bindingkeybindingkeybindingkey";

  async function busyWorld() {
    const world = await virtualWorld();
    const metrics = CERTIFICATES.metrics();
    const events: object[] = [];
    world.store.watch(
      () => {},
      ({ changes }) => {
        for (const change of changes) metrics.record(change);
        events.push(...changes.flatMap((change) => CERTIFICATES.event(change) ?? []));
      },
    );
    world.elect();
    world.ca.astray.add("lost.example.com");
    const own = await bundleFor(["own.example.com"]);
    await world.nameAccount({ ...ACCOUNT, CA: own.text, BindingKeyID: "id", BindingKey });
    const Data = Buffer.from(own.text).toString("base64");
    await world.ok("POST", "/secrets/create", { Name: "own", Data });
    await world.createSite("own", "own.example.com:80", { "skep.http.tls": "secret:own" });
    await world.createSite("shop", "shop.example.com:80,shop.test:80,lost.example.com:80");
    await world.until(() => world.certificateRow("shop.example.com"));
    await world.until(() => world.recordOf("lost.example.com")?.failure?.count === 3);
    const scrape = (isLeader: boolean): Promise<string> =>
      renderFamilies(
        world.store.view((tx) => metrics.families(tx, isLeader, world.clock.now(), NO_VIEWS)),
      );
    return { ...world, events, scrape };
  }

  test("tells of each certificate and of the first failure", async () => {
    const { events, scrape } = await busyWorld();
    const said = events.map(({ action, attributes: { name, error } }) => [name, action, error]);
    expect(said.sort()).toEqual([
      ["lost.example.com", "update", "lost.example.com leads astray"],
      ["shop.example.com", "create", undefined],
      ["shop.test", "create", undefined],
    ]);
    const text = await scrape(true);
    expect(text.match(/expiry_timestamp_seconds\{host=".*"\} 1707\d{6}\n/g)).toHaveLength(3);
    expect(text).toContain('skep_http_certificate_failed_attempts{host="lost.example.com"} 3');
    expect(text).toContain('skep_http_certificate_failures_total{cause="self-check"} 3');
    expect(await scrape(false)).not.toContain("skep_http");
  });

  test("shows no key in an answer, an event, a metric or the log", async () => {
    const world = await busyWorld();
    const paths = [
      ACME_PATH,
      "/skep/v1/http",
      "/swarm",
      "/info",
      "/secrets",
      "/services",
      "/nodes",
    ];
    const answers = await Promise.all(
      paths.map(async (path) => (await world.ask("GET", path)).text),
    );
    const shown = JSON.stringify([
      answers,
      await world.ok("POST", CA_PATH),
      world.events,
      world.logged,
      await world.scrape(true),
    ]);
    expect(shown).toContain(ACCOUNT.Email);
    expect(shown).not.toMatch(new RegExp(`PRIVATE|${BindingKey}`));
  });

  test("has it all in its image, from which snapshots and backups are made", async () => {
    const { store, clock, index } = await busyWorld();
    const copy = storeForTest().store;
    await copy.restore(index(), ReadableStream.from(store.image().chunks()));
    const [before, after] = [store, copy].map((one) =>
      one.view((tx) => [
        ...tx.all("cluster"),
        ...tx.all("hostCertificate"),
        certificatesOf(tx, clock.now()),
      ]),
    );
    expect(after).toEqual(before);
    expect(before).toHaveLength(5);
  });
});
