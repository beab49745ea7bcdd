import { describe, expect, test } from "vitest";
import { NODE_ID } from "../../../../gateway/testing/gateway.ts";
import { DAY_MS } from "../testing/bundles.ts";
import { type Call, mostWithin } from "../testing/model-ca.ts";
import { ACCOUNT, virtualWorld } from "../testing/virtual-world.ts";
import { ACME_PATH } from "../testing/world.ts";
import { AcmeError } from "./acme-ports.ts";
import { errorOfReply } from "./replies.ts";

const HOST = "shop.example.com";
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const WEEK_MS = 7 * DAY_MS;

async function shop(settings: object = {}) {
  const world = await virtualWorld();
  await world.nameAccount({ ...ACCOUNT, ...settings });
  await world.createSite("shop", `${HOST}:80`);
  const redeploy = async (): Promise<void> => {
    await world.removeSite("shop");
    await world.pass(1_000, 1_000);
    await world.createSite("shop", `${HOST}:80`);
  };
  const served = (): string | undefined => world.certificateRow(HOST)?.chainPem;
  return { ...world, redeploy, served };
}

async function certifiedShop() {
  const world = await shop();
  world.elect();
  await world.until(world.served);
  return world;
}

test("contacts no CA and stores nothing until an account is named", async () => {
  const world = await virtualWorld();
  world.elect();
  const { Warnings } = await world.createSite("shop", `${HOST}:80`);
  expect(Warnings.join()).toContain(
    `no certificate can be ordered for ${HOST}: the cluster has no`,
  );
  const index = world.index();
  await world.pass(HOUR_MS, MINUTE_MS);
  expect([world.index(), world.ca.requests, world.checked]).toEqual([index, [], []]);
  expect(world.status(HOST)).toMatchObject({ State: "failed" });
  expect(world.status(HOST)?.Problem).toMatch(/skep http acme/);
  await world.nameAccount(ACCOUNT);
  await world.until(() => world.certificateRow(HOST));
  expect(world.status(HOST)).toMatchObject({ State: "valid", Issuer: "Test CA R1" });
});

const STEPS: readonly Call[] = [
  "register",
  "placeOrder",
  "readOrder",
  "readAuthorization",
  "validate",
  "finalize",
  "download",
];

describe.each(["before", "after"] as const)("a leader that dies %s the CA acts", (when) => {
  test.each(STEPS)("on %s leaves one account and one certificate", async (fatal) => {
    const world = await shop();
    const { ca } = world;
    let deaths = 0;
    ca[when] = (call) => {
      if (call !== fatal || deaths++ > 0) return;
      world.elect();
      throw new Error("the leader is gone");
    };
    world.elect();
    await world.until(world.served);
    await world.pass(DAY_MS, HOUR_MS);
    expect(deaths).toBeGreaterThan(0);
    expect([ca.accountKeys.size, ca.issuedMs.length]).toEqual([1, 1]);
    // Nobody knows the order whose answer was lost.
    expect(ca.orders).toHaveLength(when === "after" && fatal === "placeOrder" ? 2 : 1);
    expect(world.served()).toBe(ca.orders.at(-1)?.chain);
  });
});

test("continues an order that the last leader has finalized at the last moment", async () => {
  const world = await shop();
  world.ca.after = (call) => {
    if (call === "finalize") throw new AcmeError("refused", "the order is not ready");
  };
  world.elect();
  await world.until(world.served);
  expect(world.ca.orders).toHaveLength(1);
});

test("continues its order after the CA was unreachable", async () => {
  const world = await shop();
  let isDown = true;
  world.ca.before = (call) => {
    if (isDown && call === "download") throw new AcmeError("unreachable", "no answer");
  };
  world.elect();
  await world.pass(3 * HOUR_MS, MINUTE_MS);
  expect(world.status(HOST)).toMatchObject({ State: "failed", Problem: "no answer" });
  isDown = false;
  await world.until(world.served);
  expect(world.ca.orders).toHaveLength(1);
});

describe("a wrong DNS record", () => {
  test("costs no order, and the certificate follows its correction", async () => {
    const world = await shop();
    world.ca.astray.add(HOST);
    world.elect();
    await world.pass(2 * HOUR_MS, 30_000);
    expect(world.ca.orders).toEqual([]);
    expect(world.checked.length).toBeLessThan(35);
    expect(world.status(HOST)).toMatchObject({ State: "failed", Problem: `${HOST} leads astray` });
    world.ca.astray.clear();
    const correctedMs = world.clock.now();
    await world.until(() => world.ca.orders.length > 0);
    expect(world.clock.now() - correctedMs).toBeLessThan(6 * MINUTE_MS);
  });

  test("without the self-check, fails four validations an hour whatever else happens", async () => {
    const world = await shop({ SelfCheck: false });
    const { ca } = world;
    ca.astray.add(HOST);
    world.elect();
    const upsets = [
      world.elect,
      world.redeploy,
      () => world.nameAccount({}),
      () =>
        world
          .ok("DELETE", ACME_PATH)
          .then(() => world.nameAccount({ ...ACCOUNT, SelfCheck: false })),
    ];
    for (let round = 0; round < 100; round++) {
      await world.pass(2 * MINUTE_MS, 20_000);
      await upsets[round % upsets.length]?.();
    }
    expect(world.checked).toEqual([]);
    expect(ca.failedValidationsMs.length).toBeGreaterThanOrEqual(12);
    expect(mostWithin(ca.failedValidationsMs, HOUR_MS)).toBe(4);
  });

  test("without the self-check, is tried four times a day in the end", async () => {
    const world = await shop({ SelfCheck: false });
    world.ca.astray.add(HOST);
    world.elect();
    await world.pass(5 * DAY_MS, 10 * MINUTE_MS);
    const late = world.ca.failedValidationsMs.filter((ms) => ms > world.clock.now() - 3 * DAY_MS);
    expect(mostWithin(late, DAY_MS)).toBe(4);
    expect(world.status(HOST)?.Problem).toBe("the CA has declined the order: connection refused");
  });
});

describe("after a 429", () => {
  async function limitedShop(retryAfterMs: number) {
    const world = await shop();
    world.ca.before = (call) => {
      if (call !== "placeOrder") return;
      world.ca.before = () => {};
      throw new AcmeError("limited", "too many", { retryAfterMs });
    };
    world.elect();
    await world.until(() => world.recordOf(HOST)?.failure);
    return { ...world, limitedMs: world.clock.now(), asked: world.ca.requests.length };
  }

  test("nothing shortens the CA's Retry-After", async () => {
    const world = await limitedShop(2 * DAY_MS);
    for (const upset of [world.elect, world.redeploy, () => world.nameAccount({})]) {
      await upset();
      await world.pass(15 * HOUR_MS, 10 * MINUTE_MS);
    }
    expect(world.ca.requests).toHaveLength(world.asked);
    expect(Date.parse(world.status(HOST)?.NextTry ?? "") - world.limitedMs).toBeCloseTo(
      2 * DAY_MS,
      -4,
    );
    await world.pass(3 * HOUR_MS, 10 * MINUTE_MS);
    await world.until(world.served);
  });

  test("other hosts wait for an hour at most", async () => {
    const world = await limitedShop(2 * DAY_MS);
    await world.createSite("blog", "blog.example.com:80");
    await world.pass(55 * MINUTE_MS, MINUTE_MS);
    expect(world.ca.requests).toHaveLength(world.asked);
    expect(world.status("blog.example.com")?.Problem).toBe("all orders pause, because too many");
    await world.until(() => world.certificateRow("blog.example.com"));
    expect(world.served()).toBeUndefined();
  });
});

const hostsBelow = (domain: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `h${at}.${domain}`);

test("ten hosts get their certificates in minutes from a CA that takes five calls a second", async () => {
  const world = await virtualWorld();
  await world.nameAccount(ACCOUNT);
  const hosts = hostsBelow("example.com", 10);
  await world.createSite("many", `${hosts.join(",")}:80`);
  const { ca, clock } = world;
  ca.before = () => {
    const recent = ca.requests.filter(({ atMs }) => atMs > clock.now() - 1_000);
    if (recent.length > 5) throw errorOfReply(429, "<html>");
  };
  world.elect();
  await world.pass(3 * MINUTE_MS, 500);
  expect(hosts.filter((host) => !world.certificateRow(host))).toEqual([]);
  expect(ca.orders).toHaveLength(10);
});

test.each([
  ["names the domain", 'too many certificates already issued for "example.com"', MINUTE_MS],
  ["does not name it", "too many", 2 * HOUR_MS],
])("a domain at its limit soon delays no other, if the CA %s", async (_how, message, afterMs) => {
  const world = await virtualWorld();
  await world.nameAccount(ACCOUNT);
  await world.createSite("many", `${hostsBelow("example.com", 30).join(",")}:80`);
  world.ca.before = (call, host) => {
    if (call !== "placeOrder" || !String(host).endsWith("example.com")) return;
    throw new AcmeError("limited", message, { retryAfterMs: 202 * MINUTE_MS });
  };
  world.elect();
  await world.pass(afterMs, afterMs / 30);
  await world.createSite("blog", "blog.example.org:80");
  await world.pass(MINUTE_MS, 1_000);
  expect(world.certificateRow("blog.example.org")).toBeDefined();
});

test("a failed validation names the address that was silent in the self-check", async () => {
  const world = await shop();
  world.ca.halfDead.add(HOST);
  world.elect();
  await world.until(() => world.recordOf(HOST)?.failure);
  expect(world.status(HOST)?.Problem).toBe(
    `the CA has declined the order: connection refused. ${HOST} has a silent address`,
  );
});

describe("renewal", () => {
  test("comes after two thirds of the life, names the old certificate, and has a new key", async () => {
    const world = await certifiedShop();
    const first = world.certificateRow(HOST);
    await world.pass(59 * DAY_MS, DAY_MS / 2, world.elect);
    expect(world.ca.orders).toHaveLength(1);
    await world.pass(DAY_MS, DAY_MS / 2);
    await world.until(() => world.served() !== first?.chainPem);
    expect(world.ca.orders.map(({ replaces }) => replaces)).toEqual([undefined, first?.chainPem]);
    expect(world.certificateRow(HOST)?.keyPem).not.toBe(first?.keyPem);
  });

  test("follows the CA's window when that moves", async () => {
    const world = await certifiedShop();
    const startMs = world.clock.now() + 10 * DAY_MS;
    const moved = { startMs, endMs: startMs + DAY_MS, retryAfterMs: 6 * HOUR_MS };
    world.ca.suggest = () => (world.ca.issuedMs.length > 1 ? undefined : moved);
    await world.pass(12 * DAY_MS, HOUR_MS);
    expect(world.ca.issuedMs).toHaveLength(2);
    expect(world.ca.issuedMs[1]).toBeGreaterThanOrEqual(startMs);
    const questions = world.ca.requests.filter(({ call }) => call === "readRenewal");
    expect(questions.length).toBeLessThan(12 * 4 + 3);
  });

  test("leaves a tenth of the life if the CA's window is too late", async () => {
    const world = await shop();
    const startMs = world.clock.now() + 200 * DAY_MS;
    world.ca.suggest = () => ({ startMs, endMs: startMs + DAY_MS });
    world.elect();
    await world.until(() => world.ca.requests.some(({ call }) => call === "readRenewal"));
    await world.pass(MINUTE_MS, MINUTE_MS);
    const { renewAtMs, notAfterMs } = world.recordOf(HOST)?.issued ?? {};
    expect(notAfterMs - renewAtMs).toBe(9 * DAY_MS);
  });

  test("takes five certificates a week from a CA that always says now", async () => {
    const world = await shop();
    world.ca.suggest = () => ({ startMs: 0, endMs: 1_000 });
    world.elect();
    // Well into the third week.
    await world.pass(20 * DAY_MS, HOUR_MS);
    expect(world.ca.issuedMs.length).toBeGreaterThan(10);
    expect(mostWithin(world.ca.issuedMs, WEEK_MS)).toBe(5);
  });

  test("keeps up with a CA whose certificates last for a day", async () => {
    const world = await shop();
    world.ca.lifeMs = DAY_MS;
    world.elect();
    await world.until(world.served);
    await world.pass(6 * DAY_MS, 10 * MINUTE_MS, () =>
      expect(world.status(HOST)?.State).toBe("valid"),
    );
    expect(world.ca.issuedMs.length).toBeGreaterThan(7);
  });

  test("that fails leaves the certificate in force, and says why", async () => {
    const world = await certifiedShop();
    const first = world.served();
    world.ca.astray.add(HOST);
    await world.pass(70 * DAY_MS, DAY_MS);
    expect(world.status(HOST)).toMatchObject({ State: "valid", Problem: `${HOST} leads astray` });
    await world.pass(21 * DAY_MS, DAY_MS);
    expect([world.status(HOST)?.State, world.served()]).toEqual(["expired", first]);
  });
});

test("keeps the certificate of a removed service until its end, without renewing it", async () => {
  const world = await certifiedShop();
  const first = world.served();
  for (let round = 0; round < 10; round++) await world.redeploy();
  await world.until(world.served);
  expect(world.served()).toBe(first);
  await world.removeSite("shop");
  await world.pass(89 * DAY_MS, DAY_MS);
  expect(world.rows.get(NODE_ID)?.size).toBe(0);
  expect(world.recordOf(HOST)?.issued?.chainPem).toBe(first);
  await world.pass(2 * DAY_MS, DAY_MS);
  expect([world.recordOf(HOST), world.ca.orders.length]).toEqual([undefined, 1]);
});

test("another directory replaces the certificate, which is served until then", async () => {
  const world = await certifiedShop();
  const Directory = "https://other.invalid/directory";
  const other = world.caAt(Directory);
  const { Warnings } = await world.nameAccount({ Directory });
  expect(Warnings).toEqual(["this CA will replace the certificate of another CA"]);
  await world.until(() => {
    expect(world.served()).toBeDefined();
    return world.served() === other.orders[0]?.chain;
  });
  expect(other.orders).toMatchObject([{ replaces: undefined }]);
});

test("changing the directory back and forth takes five certificates a week from each", async () => {
  const world = await certifiedShop();
  for (let round = 0; round < 16; round++) {
    const Directory = round % 2 === 0 ? "https://other.invalid/" : ACCOUNT.Directory;
    await world.nameAccount({ Directory });
    await world.pass(MINUTE_MS, 2_000);
  }
  expect(world.ca.issuedMs.length).toBeLessThanOrEqual(5);
  expect(world.caAt("https://other.invalid/").issuedMs.length).toBeLessThanOrEqual(5);
  expect(world.status(HOST)?.Problem).toBe("the host has used up its certificates of this week");
});

test("without an account the certificate stays in force, and the CA hears nothing", async () => {
  const world = await certifiedShop();
  const { Warnings } = await world.ok("DELETE", ACME_PATH);
  expect(Warnings).toEqual(["nothing renews the certificate in use any more"]);
  const asked = world.ca.requests.length;
  await world.pass(80 * DAY_MS, DAY_MS);
  expect(world.ca.requests).toHaveLength(asked);
  expect([...(world.rows.get(NODE_ID)?.keys() ?? [])]).toEqual([`host:${HOST}`]);
});

test("registers again at a CA that has lost the account", async () => {
  const world = await shop();
  world.ca.before = (call) => {
    if (call !== "placeOrder") return;
    world.ca.before = () => {};
    throw new AcmeError("refused", "no such account", { type: "accountDoesNotExist" });
  };
  world.elect();
  await world.until(world.served);
  expect(world.ca.requests.filter(({ call }) => call === "register")).toHaveLength(2);
});

test("orders nothing while no edge answers challenges, and does not wait for a broken one", async () => {
  const world = await shop({ SelfCheck: false });
  world.broken.add(NODE_ID);
  world.elect();
  await world.pass(HOUR_MS, MINUTE_MS);
  expect(world.ca.orders).toEqual([]);
  expect(world.status(HOST)).toMatchObject({
    State: "waiting",
    Problem: expect.stringMatching(/waits for an edge/),
  });
  const edge = await world.addNode("edge", { spec: { Labels: { "skep.edge": "on" } } });
  world.elect();
  await world.until(() => world.certificateRow(HOST, edge));
  expect(world.status(HOST)?.Problem).toMatch(/does not serve the certificate: no HAProxy$/);
});

test("gives an edge without a session some time before the CA may ask it", async () => {
  const world = await shop();
  const edge = await world.addNode("edge", { spec: { Labels: { "skep.edge": "on" } } });
  world.rows.delete(edge);
  world.elect();
  await world.pass(14_000, 1_000);
  expect(world.checked).toEqual([]);
  await world.until(world.served);
});

test("never orders a wildcard", async () => {
  const world = await certifiedShop();
  const { Warnings } = await world.createSite("all", "*.example.org:80");
  expect(Warnings.join()).toContain("a wildcard needs a certificate of your own");
  await world.pass(HOUR_MS, MINUTE_MS);
  expect(world.ca.orders).toHaveLength(1);
});
