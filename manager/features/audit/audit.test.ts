import { afterEach, beforeEach, expect, test } from "vitest";
import { CALLER_HEADER, formatApiCaller } from "../../../shared/domain/api/api-caller.ts";
import { AGENT_HEADER } from "../../../shared/domain/api/docker-api.ts";
import { detailsOf, headlineOf } from "../../../shared/features/audit/words.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { createGateway } from "../../gateway/gateway-server.ts";
import { type GatewayForTest, gatewayForTest } from "../../gateway/testing/gateway.ts";
import { listen, type TestClient } from "../../gateway/testing/http-client.ts";
import { newMeta } from "../../store/new-meta.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import { DutyViews } from "../../topics/duty-views.ts";
import { bytesOf, MAX_AUDIT_BYTES, planCuts } from "./expiry.ts";
import { expireRecords } from "./expiry-loop.ts";
import { NOTES, NOTES_PER_WINDOW, Notes, WINDOW_MS } from "./notes-loop.ts";
import { fullAuditFindings } from "./problems.ts";
import { storeRecord } from "./records.ts";

const DAY_MS = 86_400_000;
const ROOT = { kind: "admin", name: "ops", from: "192.0.2.9" };
const JANE = { kind: "login", name: "jane", from: "198.51.100.7", accessId: "jane-id" };
const IN_SHOP = { "com.docker.stack.namespace": "shop" };

let gateway: GatewayForTest;
let client: TestClient;
let clock: HandClock;
let life: AbortController;
/** What happens to the notes on their way to the leader. */
let link: "up" | "down" | "loses answers";

beforeEach(async () => {
  gateway = await gatewayForTest();
  [clock, life, link] = [new HandClock(gateway.ports.now()), new AbortController(), "up"];
  const control = {
    async actOnCluster(request, signal) {
      const answer =
        link === "down" ? undefined : await gateway.control.actOnCluster(request, signal);
      if (link !== "up") throw new ClusterError("UNAVAILABLE", "no leader");
      return answer;
    },
  };
  const views = new DutyViews();
  const ports = { clock, control, logger: silentLogger, rng: seededRng(2) };
  views.publish(NOTES, new Notes(ports, life.signal), life.signal);
  client = await listen(createGateway({ ...gateway.ports, views }));
});
afterEach(async () => {
  life.abort();
  await client.close();
});

const ask = (caller, method, path, body?, more = {}) =>
  client.ask(method, path, body, { [CALLER_HEADER]: formatApiCaller(caller), ...more });
const records = async (query = "", caller = ROOT) =>
  (await ask(caller, "GET", `/skep/v1/audit?${query}`)).json.Records;
const turnOn = () => ask(ROOT, "POST", "/skep/v1/audit", { KeepSeconds: 90 * 86_400 });
const exec = (Container) =>
  ask(ROOT, "POST", "/agent/audit", { Action: "exec", Container }, { [AGENT_HEADER]: "1" });
const specOf = (Name, Env, Labels = {}) => ({
  Name,
  Labels,
  TaskTemplate: { ContainerSpec: { Image: "busybox", Env } },
});

async function update(name, spec) {
  const { Version } = (await ask(ROOT, "GET", `/services/${name}`)).json;
  return ask(ROOT, "POST", `/services/${name}/update?version=${Version.Index}`, spec);
}

const passes = (ms) => clock.advance(ms);

function addJane() {
  return gateway.store.update((tx) => {
    tx.create("ownedStack", { id: "shop", meta: newMeta(), owner: "shop-owner" });
    const rights = { role: "deploy", stacks: ["shop"], grants: [], expiresMs: 2e12 };
    tx.create("access", { id: JANE.accessId, meta: newMeta(), name: "jane", ...rights });
  });
}

test("stores nothing until it is turned on", async () => {
  await ask(ROOT, "POST", "/services/create", specOf("web", []));
  await exec("web.1");
  expect((await ask(ROOT, "GET", "/skep/v1/audit")).json).toEqual({ Records: [], Older: 0 });
});

test("writes a change and its record in one entry, with the fields and without their values", async () => {
  await turnOn();
  const hook = (value) => ({ "skep.post-start": `[{"Cmd":["true"],"Env":["KEY=${value}"]}]` });
  await ask(ROOT, "POST", "/services/create", specOf("web", ["KEY=hidden1"], hook("hidden2")));
  const entries = [];
  gateway.store.watch(
    () => {},
    ({ changes }) => entries.push(changes.map(({ table }) => table)),
  );
  expect((await update("web", specOf("web", ["KEY=hidden3"], hook("hidden4")))).status).toBe(200);
  expect(entries).toEqual([expect.arrayContaining(["service", "auditRecord"])]);
  const all = await records();
  expect(all.map(({ Action }) => Action)).toEqual([
    "set-audit",
    "create service",
    "update service",
  ]);
  expect(all[2]).toMatchObject({ Who: "ops", From: "192.0.2.9", Subject: "web" });
  expect(all[2].Changes[0].Fields).toEqual(
    expect.arrayContaining(["Env.KEY", "Labels.skep.post-start"]),
  );
  expect(JSON.stringify(all)).not.toContain("hidden");
});

test("names a secret's new data, and holds none of them", async () => {
  await turnOn();
  const withData = (text) => ({ Name: "key", Data: Buffer.from(text).toString("base64") });
  await ask(ROOT, "POST", "/secrets/create", withData("hidden1"));
  const { Version } = (await ask(ROOT, "GET", "/secrets/key")).json;
  await ask(
    ROOT,
    "POST",
    `/skep/v1/secrets/key/update?version=${Version.Index}`,
    withData("hidden2"),
  );
  const all = await records();
  expect(all.at(-1).Changes).toEqual([
    { Verb: "update", Kind: "secret", Name: "key", Fields: ["Data"] },
  ]);
  expect(JSON.stringify(all)).not.toMatch(/hidden|aGlkZGVu/);
});

test("has one record for a stack's deploy, and none for its check, a repeat or a bad request", async () => {
  await turnOn();
  const Spec = { Services: ["a", "b"].map((name) => specOf(`shop_${name}`, [], IN_SHOP)) };
  const deploy = (more) => ask(ROOT, "POST", "/skep/v1/stacks/shop/deploy", { Spec, ...more });
  expect((await deploy({ Check: true })).json.Changes).toHaveLength(2);
  expect(await records("stack=shop")).toEqual([]);
  await deploy({});
  await deploy({});
  expect((await ask(ROOT, "POST", "/services/create", specOf("shop_a", [], IN_SHOP))).status).toBe(
    409,
  );
  expect(await records("stack=shop")).toMatchObject([
    { Action: "deploy-stack", Subject: "shop", Changes: [{ Name: "shop_a" }, { Name: "shop_b" }] },
  ]);
});

test("records a refusal, and shows a team only what is its own", async () => {
  await turnOn();
  await addJane();
  await ask(ROOT, "POST", "/services/create", specOf("shop_web", [], IN_SHOP));
  await ask(ROOT, "POST", "/services/create", specOf("blog", []));
  await ask(ROOT, "POST", "/skep/v1/stop", { Services: ["shop_web", "blog"] });
  expect((await ask(JANE, "GET", "/v1.47/swarm?token=hidden")).status).toBe(403);
  await passes(0);
  expect(await records("refused=1")).toMatchObject([
    { Who: "jane", Action: "GET", Subject: "/swarm", Stacks: ["shop"], Refusal: /expected admin/ },
  ]);
  expect(await records("stack=shop")).toHaveLength(3);
  expect((await records("", JANE)).map(({ Subject }) => Subject)).toEqual(["shop_web", "/swarm"]);
});

test("says who has scaled what, although the client sends the API's defaults back", async () => {
  await turnOn();
  await ask(ROOT, "POST", "/services/create", specOf("web", []));
  const { ID, Version, Spec } = (await ask(ROOT, "GET", "/services/web")).json;
  const socket = { kind: "admin", name: "the unix socket", from: "host-1" };
  const scaled = { ...Spec, Mode: { Replicated: { Replicas: 3 } } };
  const headers = { "skep-client": "host-1", "skep-user": "ada" };
  await ask(socket, "POST", `/services/${ID}/update?version=${Version.Index}`, scaled, headers);
  const last = (await records()).at(-1);
  expect([last.Who, headlineOf(last), detailsOf(last)]).toEqual([
    "ada (unverified) via host-1",
    "scaled web from 1 to 3",
    [],
  ]);
});

test("names the service of a refused request, but not that of another stack", async () => {
  await turnOn();
  await addJane();
  await gateway.store.update((tx) =>
    tx.update("access", { ...tx.get("access", JANE.accessId), role: "read" }),
  );
  const ids = [];
  for (const spec of [specOf("shop_web", [], IN_SHOP), specOf("blog", [])]) {
    const { ID } = (await ask(ROOT, "POST", "/services/create", spec)).json;
    await ask(JANE, "POST", `/services/${ID}/update?version=1`, spec);
    ids.push(ID);
  }
  await passes(0);
  expect((await records("refused=1")).map(headlineOf).sort()).toEqual(
    ["update service shop_web", `update service ${ids[1]}`].sort(),
  );
});

test("records the denials of a deploy, and not its other refusals, which may quote a value", async () => {
  await turnOn();
  await addJane();
  const Services = [specOf("shop_a", ["=hidden"], IN_SHOP), specOf("shop_b", [], IN_SHOP)];
  const { status, json } = await ask(JANE, "POST", "/skep/v1/stacks/shop/deploy", {
    Spec: { Services },
  });
  expect([status, json.message]).toEqual([403, expect.stringContaining("hidden")]);
  await passes(0);
  const refused = await records("refused=1");
  expect(refused.map(({ Refusal }) => Refusal)).toEqual([expect.stringContaining("shop_b")]);
  expect(JSON.stringify(refused)).not.toContain("hidden");
});

test.each(["down", "loses answers"])(
  "stores an exec once when the link to the leader %s",
  async (fault) => {
    await turnOn();
    link = fault;
    expect((await exec("web.1")).status).toBe(204);
    await passes(1_000);
    await passes(1_000);
    link = "up";
    await passes(1_000);
    expect((await records()).filter(({ Action }) => Action === "exec")).toHaveLength(1);
  },
);

test("counts the calls beyond the rate limit, and records the last of them", async () => {
  await turnOn();
  for (let i = 0; i < NOTES_PER_WINDOW + 10; i++) await exec(`web.${i}`);
  await passes(0);
  expect(await records()).toHaveLength(1 + NOTES_PER_WINDOW);
  await passes(WINDOW_MS);
  expect((await records()).at(-1)).toMatchObject({
    Subject: `web.${NOTES_PER_WINDOW + 9}`,
    Omitted: 9,
  });
});

test("removes the records whose time is over", async () => {
  await turnOn();
  expireRecords({ store: gateway.store, clock, logger: silentLogger }, life.signal);
  await passes(0);
  // The loop's timers for three months would take many seconds.
  clock.freeze(88 * DAY_MS);
  await passes(DAY_MS);
  expect(await records()).toHaveLength(1);
  await passes(2 * DAY_MS);
  expect(await records()).toEqual([]);
});

const LONG_FIELDS = Array.from({ length: 200 }, (_, at) => `Labels.${at}`.padEnd(160, "x"));

function recordsOf(who, count, { first = 0, fields = ["Image"], owner = "shop-owner" } = {}) {
  return Array.from({ length: count }, (_, at) => ({
    id: `${first + at}`.padStart(8, "0") + who,
    who,
    from: "",
    action: "update service",
    atMs: clock.now(),
    stacks: [],
    owners: [owner],
    changes: [{ verb: "update", kind: "service", name: "shop_web", fields }],
  }));
}

test("a flood of long records loses only its details, and that is a problem for a day", async () => {
  await turnOn();
  await addJane();
  const { store } = gateway;
  const earlier = [
    ...recordsOf("jane", 3, { fields: LONG_FIELDS }),
    ...recordsOf("max", 3, { fields: LONG_FIELDS }),
  ];
  const flood = recordsOf("jane", 1_000, { first: 10, fields: LONG_FIELDS });
  await updateInParts(store, [...earlier, ...flood], undefined, storeRecord, 100);
  const problems = (now) => store.view((tx) => fullAuditFindings({ tx, now }));
  expect(problems(clock.now())).toEqual([]);
  expireRecords({ store, clock, logger: silentLogger }, life.signal);
  const stored = () => store.view((tx) => [...tx.all("auditRecord")]);
  const size = () => stored().reduce((sum, record) => sum + bytesOf(record), 0);
  await passes(0);
  await expect.poll(size).toBeLessThan(MAX_AUDIT_BYTES);
  expect(stored().slice(0, earlier.length)).toMatchObject(
    earlier.toSorted((a, b) => (a.id < b.id ? -1 : 1)),
  );
  expect(stored().filter(({ who }) => who === "jane")).toHaveLength(1_003);
  expect((await records("", JANE)).at(-1)).toMatchObject({
    Action: "trim-audit",
    Subject: "jane",
    Changes: [{ Verb: "shorten" }],
  });
  expect(problems(clock.now())).toMatchObject([{ cause: expect.stringContaining("jane") }]);
  expect(problems(clock.now() + DAY_MS)).toEqual([]);
}, 60_000);

test("no number of floods removes what came before, or the records of smaller shares", () => {
  const earlier = [
    ...recordsOf("jane", 1, { fields: LONG_FIELDS.slice(0, 20) }),
    ...recordsOf("max", 2, { fields: LONG_FIELDS.slice(0, 20) }),
  ];
  const others = [];
  let all = earlier;
  for (let round = 1; round <= 20; round++) {
    const first = round * 1_000;
    const fields = LONG_FIELDS.slice(0, round % 2 === 0 ? 50 : 1);
    const later = recordsOf("jane", 1, { first: first + 500, owner: "blog-owner" });
    others.push(...later);
    all = [...all, ...recordsOf("jane", 300, { first, fields }), ...later];
    const cuts = new Map(planCuts(all, 100_000).map(({ record, shorter }) => [record, shorter]));
    all = all.flatMap((record) => (cuts.has(record) ? (cuts.get(record) ?? []) : record));
    expect(all.reduce((sum, record) => sum + bytesOf(record), 0)).toBeLessThanOrEqual(100_000);
  }
  expect(all).toEqual(expect.arrayContaining([...earlier, ...others]));
});

test.each(["limit=0", "limit=x", "since=yesterday", "refused=maybe"])(
  "refuses %s",
  async (query) => {
    expect((await ask(ROOT, "GET", `/skep/v1/audit?${query}`)).status).toBe(400);
  },
);
