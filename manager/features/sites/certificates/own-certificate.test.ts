import { generateKeyPairSync } from "node:crypto";
import { describe, expect, test } from "vitest";
import { app, file } from "../../stacks/testing.ts";
import { bundleFor, DAY_MS, newKey, pemOf, START_MS } from "./testing/bundles.ts";
import { ACCOUNT, virtualWorld } from "./testing/virtual-world.ts";

const HOST = "shop.example.com";
const TLS = { "skep.http.tls": "secret:site" };
const base64 = (text: string): string => Buffer.from(text).toString("base64");

const good = await bundleFor(["*.example.com"]);
const other = await bundleFor(["example.org"]);
const rsa = (modulusLength: number) => generateKeyPairSync("rsa", { modulusLength }).privateKey;
const locked = newKey().export({
  type: "pkcs8",
  format: "pem",
  cipher: "aes-128-cbc",
  passphrase: "x",
});

const BAD: readonly (readonly [string, string, string])[] = [
  ["a password", "hunter2", "has no certificate"],
  ["only a key", good.key, "has no certificate"],
  ["only a chain", good.chain, "has no private key"],
  [
    "another key",
    good.chain + pemOf(newKey()),
    "has a key that does not belong to its certificate",
  ],
  ["two keys", good.text + other.key, "has several private keys"],
  ["an encrypted key", good.chain + locked, "has an encrypted key"],
  ["a cut chain", good.text + other.chain.slice(0, 200), "has a damaged certificate"],
  ["a damaged key", good.chain + good.key.replace(/\n.{20}/, "\n"), "has a damaged private key"],
  [
    "a weak key",
    (await bundleFor([HOST], { key: rsa(1_024) })).text,
    "has a key of RSA with 1024 bits",
  ],
  [
    "another host",
    other.text,
    `has a certificate for example.org: expected one that covers ${HOST}`,
  ],
  ["a wildcard too high", (await bundleFor(["*.com"])).text, "has a certificate for *.com"],
];

async function worldWith(text: string) {
  const world = await virtualWorld();
  world.elect();
  await world.ok("POST", "/secrets/create", { Name: "site", Data: base64(text) });
  const setSecret = async (data: string): Promise<void> => {
    const { ID, Version } = await world.ok("GET", "/secrets/site");
    const path = `/skep/v1/secrets/${ID}/update?version=${Version.Index}`;
    await world.ok("POST", path, { Name: "site", Data: base64(data) });
  };
  return { ...world, setSecret, served: (host = HOST) => world.certificateRow(host)?.chainPem };
}

describe.each(BAD)("a secret with %s", (_what, text, problem) => {
  test("is refused for a service, with the field and without its data", async () => {
    const world = await worldWith(text);
    const error = await world.createSite("shop", `${HOST}:80`, TLS).catch((thrown) => thrown);
    expect(error.message).toContain(`Labels.skep.http.tls: the secret site ${problem}`);
    expect(error.message).not.toMatch(/hunter2|[\w+/]{40}/);
    expect(world.service("shop")).toBeUndefined();
  });

  test("is refused as the next version of a certificate in use", async () => {
    const world = await worldWith(good.text);
    await world.createSite("shop", `${HOST}:80`, TLS);
    await expect(world.setSecret(text)).rejects.toThrow(`Data: the new version ${problem}`);
    await world.pass(10_000, 1_000);
    expect(world.served()).toBe(good.chain);
  });
});

test.each([
  ["the key first", good.key + good.chain + other.chain],
  ["the issuer first", other.chain + good.chain + good.key],
  ["Windows' line ends", (good.chain + other.chain + good.key).replaceAll("\n", "\r\n")],
  [
    "text between the blocks",
    `Bag Attributes\n\n${good.chain}\n\n; x\n${other.chain}${good.key}\n`,
  ],
  ["a repeated certificate", good.chain + good.chain + other.chain + good.key],
])("serves a secret with %s as plain PEM, the leaf first", async (_what, text) => {
  const world = await worldWith(text);
  await world.createSite("shop", `${HOST}:80`, TLS);
  await world.until(world.served);
  expect(world.certificateRow(HOST)).toMatchObject({
    chainPem: good.chain + other.chain,
    keyPem: good.key,
  });
});

test("one row serves all hosts of a secret, follows its versions, and orders nothing", async () => {
  const world = await worldWith(good.text);
  await world.nameAccount(ACCOUNT);
  await world.createSite("shop", `${HOST}:80,*.example.com:80`, TLS);
  await world.createSite("api", `${HOST}:80/api`);
  await world.createSite("blog", "blog.example.com:80", TLS);
  const { specVersion } = world.service("shop") ?? {};
  const next = await bundleFor(["*.example.com"], { key: rsa(2_048) });
  await world.setSecret(next.text);
  await world.pass(60_000, 2_000);
  expect([...world.rows.values()].flatMap((rows) => [...rows])).toMatchObject([
    ["secret:site", { hosts: ["*.example.com", "blog.example.com", HOST], chainPem: next.chain }],
  ]);
  expect([world.service("shop")?.specVersion, world.ca.orders]).toEqual([specVersion, []]);
});

test("refuses an expired version, and says when the one in force has expired", async () => {
  const world = await worldWith(good.text);
  await world.createSite("shop", `${HOST}:80`, TLS);
  const old = await bundleFor([HOST], { fromMs: START_MS - 100 * DAY_MS });
  await expect(world.setSecret(old.text)).rejects.toThrow("has a certificate that expired at");
  await world.pass(90 * DAY_MS, 30 * DAY_MS);
  expect(world.status(HOST)).toMatchObject({ State: "expired", Secret: "site" });
  expect(world.status(HOST)?.Problem).toContain("skep secret set site");
});

test("refuses to give a running site another secret with an expired certificate", async () => {
  const world = await worldWith(good.text);
  await world.createSite("shop", `${HOST}:80`, TLS);
  const old = await bundleFor(["*.example.com"], { fromMs: START_MS - 100 * DAY_MS });
  await world.ok("POST", "/secrets/create", { Name: "old", Data: base64(old.text) });
  const toOld = { "skep.http.tls": "secret:old" };
  await expect(
    world.update("shop", (spec) => ({ ...spec, Labels: { ...spec.Labels, ...toOld } })),
  ).rejects.toThrow(`browsers would refuse ${HOST}`);
  await world.createSite("blog", "blog.example.com:80", toOld);
  await world.createSite("feed", "blog.example.com:80/feed", toOld);
  await world.createSite("docs", "docs.example.com:80");
  await expect(world.createSite("api", "docs.example.com:80/api", toOld)).rejects.toThrow(
    "expired",
  );
});

test("a secret can be removed only when no service uses it", async () => {
  const world = await worldWith(good.text);
  await world.createSite("shop", `${HOST}:80`, TLS);
  await expect(world.ok("DELETE", "/secrets/site")).rejects.toThrow(
    "secret 'site' is in use by the following service: shop",
  );
  await world.removeSite("shop");
  await world.ok("DELETE", "/secrets/site");
  await expect(world.createSite("shop", `${HOST}:80`, TLS)).rejects.toThrow("site does not exist");
});

test("refuses a second secret for a host, and a new host that the secret lacks", async () => {
  const world = await worldWith(good.text);
  await world.ok("POST", "/secrets/create", { Name: "second", Data: base64(good.text) });
  await world.createSite("shop", `${HOST}:80`, TLS);
  await expect(
    world.createSite("api", `${HOST}:80/api`, { "skep.http.tls": "secret:second" }),
  ).rejects.toThrow(`${HOST} has its certificate from the secret site, for shop`);
  const redirect = { "skep.http.redirect": "example.com" };
  await expect(
    world.update("shop", (spec) => ({ ...spec, Labels: { ...spec.Labels, ...redirect } })),
  ).rejects.toThrow("expected one that covers example.com");
});

describe("in a stack", () => {
  const stack = (host: string, text: string) => ({
    Secrets: [file("site", text)],
    Services: [app("web", {}, { Labels: { "skep.http": `${host}:80`, ...TLS } })],
  });

  test("the stack's own secret wins, and changes together with the host and back", async () => {
    const world = await worldWith("not this one");
    await world.deploy(stack(HOST, good.text));
    await world.deploy(stack("example.org", other.text));
    await world.until(() => world.served("example.org") === other.chain);
    await world.rollBack();
    await world.until(() => world.served() === good.chain);
    expect(world.status(HOST)).not.toHaveProperty("Problem");
  });

  test("neither a stale file nor a rollback brings an expired certificate back", async () => {
    const world = await worldWith(good.text);
    const old = await bundleFor([HOST], { fromMs: START_MS - 100 * DAY_MS });
    await world.deploy(stack(HOST, (await bundleFor([HOST])).text));
    const [first] = world.store.view((tx) => tx.by("secret", "name", "shop_site"));
    await world.deploy(stack(HOST, good.text));
    // The API's clock stands still, so the test lets the first version expire.
    await world.store.update((tx) =>
      tx.update("secret", { ...tx.get("secret", first.id), data: Buffer.from(old.text) }),
    );
    await expect(world.deploy(stack(HOST, old.text))).rejects.toThrow("expired");
    expect((await world.rollBack(1)).Warnings[0].Message).toContain("keeps its newest data");
    await world.pass(10_000, 1_000);
    expect(world.served()).toBe(good.chain);
  });

  test("a secret of the stack can't take the place of a certificate unless it is one", async () => {
    const world = await worldWith(good.text);
    await world.deploy({ ...stack(HOST, ""), Secrets: [] });
    await expect(world.deploy(stack(HOST, "hunter2"))).rejects.toThrow("has no certificate");
    await expect(world.ok("POST", "/secrets/create", file("site", other.text))).rejects.toThrow(
      HOST,
    );
    expect(world.status(HOST)).toMatchObject({ State: "valid", Secret: "site" });
  });

  test("a deploy of a broken secret is refused, and one for another host leaves the old", async () => {
    const world = await worldWith(good.text);
    await world.deploy(stack(HOST, good.text));
    await expect(world.deploy(stack(HOST, good.chain))).rejects.toThrow("has no private key");
    await world.deploy(stack(HOST, other.text));
    await world.pass(10_000, 1_000);
    expect(world.served()).toBe(good.chain);
    expect(world.status(HOST)?.Problem).toMatch(/covers shop.example.com. An older version stays/);
  });
});
