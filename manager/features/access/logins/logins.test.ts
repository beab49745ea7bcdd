import { X509Certificate } from "node:crypto";
import { SignJWT, UnsecuredJWT } from "jose";
import { describe, expect, onTestFinished, test } from "vitest";
import { callerHeaders } from "../../../../shared/domain/api/api-caller.ts";
import {
  CONFIRM_PATH,
  LOGINS_PATH,
  OIDC_PATH,
  PORT_PATH,
} from "../../../../shared/features/access/api.ts";
import { DEFAULT_AUDIT_KEEP_MS } from "../../../../shared/features/audit/api.ts";
import { fingerprintOfCa } from "../../../../shared/node/fingerprint.ts";
import { createSigningRequest } from "../../../../shared/node/pki.ts";
import { silentLogger } from "../../../../shared/util/logger.ts";
import {
  GITHUB_CLAIMS,
  GITLAB_CLAIMS,
  startOidcServer,
} from "../../../../test/features/access/oidc-server.ts";
import { inProd } from "../../../../test/lib/addressed.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { recordForcedCluster } from "../../../ca/succession.ts";
import { gatewayForTest, NODE_ID } from "../../../gateway/testing/gateway.ts";
import { listen } from "../../../gateway/testing/http-client.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import { removeExpiredLogins } from "./expiry-loop.ts";
import { waitingLoginFindings } from "./problems.ts";

const DAY_MS = 86_400_000;
const { csrPem: CSR } = await createSigningRequest();
const RIGHTS = { Role: "deploy", Stacks: ["shop"], LifetimeSeconds: 3_600 };

async function start() {
  const { listener, store, ports } = await gatewayForTest();
  const { ask, close } = await listen(listener);
  onTestFinished(close);
  const create = (given) => ask("POST", LOGINS_PATH, { Name: "jane", ...RIGHTS, ...given });
  const update = (given) => ask("POST", `${LOGINS_PATH}/jane/update`, given);
  return { ask, create, update, store, now: ports.now };
}

test("the first login brings a CA of its own and the audit, and its certificate names only its id", async () => {
  const { ask, create, store } = await start();
  const { Login, Certificate, CA } = (await create({ CSR })).json;
  const certificate = new X509Certificate(Certificate);
  expect(certificate.subject).toBe(`CN=${Login.ID}`);
  expect(certificate.verify(new X509Certificate(CA).publicKey)).toBe(true);
  expect(store.view(onlyCluster)).toMatchObject({
    accessCa: { certPem: CA },
    auditKeepMs: DEFAULT_AUDIT_KEEP_MS,
  });
  expect((await create({ CSR, Name: "JANE" })).status).toBe(409);
  await ask("DELETE", `${LOGINS_PATH}/jane`);
  const again = (await create({ CSR })).json;
  expect(again.Login.ID).not.toBe(Login.ID);
  expect(again.CA).toBe(CA);
  await ask("POST", PORT_PATH, { NewCA: true });
  expect(store.view(onlyCluster).accessCa.certPem).not.toBe(CA);
});

const GITHUB = "https://token.actions.githubusercontent.com";
test.each([
  [{ CSR, Name: "a/b" }, /^Name/],
  [{ CSR, Stacks: [] }, /at least one stack/],
  [{ CSR, Stacks: ["*"] }, /for the role read/],
  [{ CSR, Role: "admin" }, /an admin has all stacks/],
  [{ CSR, Role: "read", Grants: ["port=80"] }, /expected the role deploy/],
  [{ CSR, Stack: "shop" }, /"Stack": expected one of/],
  [{ CSR: "text" }, /CERTIFICATE REQUEST/],
  [{}, /expected one of CSR/],
  [{ Trust: { Issuer: "http://ci.example", Claims: ["sub=a"] } }, /https/],
  [{ Trust: { Issuer: "https://ci.example", Claims: ["ref=main"] } }, /nothing pins/],
  [{ Trust: { Issuer: "https://ci.example", Claims: ["sub=a", "sub=*"] } }, /nothing pins/],
  [{ Trust: { Issuer: GITHUB, Claims: ["sub=repo:acme/shop"] } }, /repository_id/],
])("refuses the login %#, and stores nothing", async (given, message) => {
  const { create, store } = await start();
  expect((await create(given)).json.message.replace(/^rpc.*desc = /, "")).toMatch(message);
  expect(store.view((tx) => [tx.count("access"), onlyCluster(tx).accessCa])).toEqual([
    0,
    undefined,
  ]);
});

test("an update adds and removes rights, and a new role drops what it can't use", async () => {
  const { create, update } = await start();
  await create({ CSR, Grants: ["host=Shop.example.com"] });
  const moved = await update({ Stacks: ["blog"], RemoveStacks: ["shop"], Grants: ["port=80"] });
  expect(moved.json.Login).toMatchObject({
    Stacks: ["blog"],
    Grants: ["host=shop.example.com", "port=80"],
  });
  expect((await update({ RemoveStacks: ["shop"] })).json.message).toMatch(/the login has blog/);
  expect((await update({ Role: "read" })).json.Login.Grants).toEqual([]);
});

test("a warning and a refusal advise a command for the cluster", async () => {
  const { ask, create } = await start();
  const Labels = { "com.docker.stack.namespace": "shop" };
  await ask("POST", "/secrets/create", { Name: "shop_key", Data: "YQ==", Labels });
  const created = await create({ CSR });
  expect(inProd(created.json.Warnings.join("\n"))).toContain(
    "skep --context prod access hand-over shop",
  );
  const accessId = created.json.Login.ID;
  const jane = callerHeaders({ kind: "login", name: "jane", from: "", accessId });
  const refused = await ask("POST", "/secrets/create", { Name: "shop_b", Data: "YQ==" }, jane);
  expect(refused.status).toBe(403);
  expect(inProd(refused.json.message)).toContain("skep --context prod access hand-over shop");
});

test("an expired login is removed after 30 days", async () => {
  const { create, store } = await start();
  const { ExpiresAt } = (await create({ CSR })).json.Login;
  const countAt = async (days) => {
    const [clock, end] = [new HandClock(), new AbortController()];
    await clock.advance(Date.parse(ExpiresAt) + days * DAY_MS - clock.now());
    removeExpiredLogins({ store, clock, logger: silentLogger }, end.signal);
    await clock.advance(1);
    await store.update(() => {});
    end.abort();
    return store.view((tx) => tx.count("access"));
  };
  expect([await countAt(29), await countAt(31)]).toEqual([1, 0]);
});

describe("after --force-new-cluster", () => {
  const force = (store) => store.update((tx) => recordForcedCluster(tx, NODE_ID, 1));

  test("logins and tokens wait until root confirms them", async () => {
    const { ask, create, update, store, now } = await start();
    const { ID } = (await create({ CSR, Role: "admin", Stacks: [] })).json.Login;
    const token = { Name: "ops", Role: "operator", LifetimeSeconds: 60, Digest: "0".repeat(64) };
    await ask("POST", "/skep/v1/ui/tokens", token);
    await force(store);
    const fresh = (await create({ CSR, Name: "new", Role: "admin", Stacks: [] })).json.Login.ID;
    const as = (accessId) => callerHeaders({ kind: "login", name: "x", from: "", accessId });
    const problems = () => store.view((tx) => waitingLoginFindings({ tx, now: now() }));
    const read = () => ask("GET", "/services", undefined, as(ID));
    expect(await read()).toMatchObject({
      status: 401,
      text: expect.stringContaining("skep access confirm"),
    });
    expect((await ask("GET", `${LOGINS_PATH}/jane`)).json.Waits).toBe(true);
    expect((await ask("GET", "/skep/v1/ui/tokens")).json.Tokens).toMatchObject([{ Waits: true }]);
    expect((await update({ LifetimeSeconds: 600 })).json.Login.Waits).toBe(true);
    expect((await ask("POST", CONFIRM_PATH, {}, as(ID))).status).toBe(401);
    expect((await ask("POST", CONFIRM_PATH, {}, as(fresh))).status).toBe(403);
    expect(problems()).toMatchObject([{ cause: expect.stringContaining("jane and ops") }]);

    await ask("POST", CONFIRM_PATH);
    expect((await read()).status).toBe(200);
    expect(problems()).toEqual([]);
  });
});

test("a caller that has proved nothing reaches only the public routes", async () => {
  const { ask } = await start();
  const nobody = callerHeaders({ kind: "nobody", name: "a CI job", from: "" });
  expect((await ask("GET", "/services", undefined, nobody)).status).toBe(401);
  expect((await ask("POST", OIDC_PATH, { CSR: 5 }, nobody)).status).toBe(400);
});

describe("a CI job's token", { timeout: 60_000 }, () => {
  async function trusting(Claims, claims) {
    const [{ ask, create, now, store }, issuer] = await Promise.all([start(), startOidcServer()]);
    onTestFinished(issuer.close);
    const Trust = { Issuer: issuer.url, Claims, CA: issuer.caPem };
    const aud = fingerprintOfCa((await create({ Name: "ci", Trust })).json.CA);
    const at = Math.floor(now() / 1000);
    const good = { ...claims, iss: issuer.url, aud, iat: at, nbf: at, exp: at + 300 };
    const send = (Token, Name) => ask("POST", OIDC_PATH, { Token, CSR, Name });
    const logIn = async (changes, Name) => send(await issuer.sign({ ...good, ...changes }), Name);
    return { issuer, good, at, ask, send, logIn, create, Trust, store };
  }
  const ofGitHub = () => trusting(["repository_id=1234", "ref=refs/heads/main"], GITHUB_CLAIMS);

  test("is checked before its signing request is read", async () => {
    const { issuer, good, ask } = await ofGitHub();
    const send = (Token) => ask("POST", OIDC_PATH, { Token, CSR: "text" });
    expect((await send("forged")).status).toBe(401);
    expect(await send(await issuer.sign(good))).toMatchObject({
      status: 400,
      json: { message: expect.stringMatching(/CERTIFICATE REQUEST/) },
    });
  });

  test("gets a certificate of 15 minutes, also after the issuer has changed its key", async () => {
    const { issuer, logIn, at, good, send } = await ofGitHub();
    const { Certificate } = (await logIn({})).json;
    const seconds = Date.parse(new X509Certificate(Certificate).validTo) / 1000 - at;
    expect(seconds).toBeCloseTo(900, -1);
    const old = await issuer.sign(good);
    await issuer.rotate();
    expect((await logIn({})).status).toBe(200);
    expect((await send(old)).status).toBe(401);
  });

  test("is refused while its trust waits", async () => {
    const { logIn, store } = await ofGitHub();
    await store.update((tx) => recordForcedCluster(tx, NODE_ID, 1));
    expect(await logIn({})).toMatchObject({
      status: 401,
      text: expect.stringContaining("ci waits"),
    });
  });

  test("is refused with the command that renews an expired trust", async () => {
    const { logIn, store } = await ofGitHub();
    await store.update((tx) => {
      for (const login of [...tx.all("access")]) tx.update("access", { ...login, expiresMs: 1 });
    });
    const { json } = await logIn({});
    expect(inProd(json.message)).toContain("skep --context prod access update ci --expires 365d");
  });

  test("is refused from any other job", async () => {
    const { logIn, at } = await ofGitHub();
    const others = [
      [{ aud: "https://github.com/acme" }, /its aud is/],
      [{ repository_id: "5678" }, /its repository_id is "5678"/],
      [{ repository_id: undefined }, /its repository_id is missing/],
      [{ ref: "refs/heads/main-2" }, /its ref is/],
      [{ ref: "refs/pull/7/merge", event_name: "pull_request" }, /its event_name is/],
      [{ event_name: "pull_request_target" }, /its event_name is/],
      [{ exp: at - 1 }, /has expired/],
      [{ exp: undefined }, /exp/],
      [{ nbf: at + 200 }, /nbf/],
    ];
    for (const [changes, message] of others) {
      const { status, json } = await logIn(changes);
      expect({ status, ...json }).toEqual({ status: 401, message: expect.stringMatching(message) });
    }
  });

  test("is refused without the issuer's signature, and no other URL is fetched", async () => {
    const { issuer, good, send } = await ofGitHub();
    const other = await startOidcServer();
    onTestFinished(other.close);
    const key = issuer.publicKey();
    const header = { alg: "HS256", kid: key.kid, jku: `${other.url}/keys` };
    const tokens = [
      "text",
      new UnsecuredJWT(good).encode(),
      await new SignJWT(good).setProtectedHeader(header).sign(Buffer.from(key.n)),
      await other.sign(good),
      await other.sign({ ...good, iss: other.url }),
    ];
    for (const token of tokens) expect((await send(token)).status).toBe(401);
    expect(other.requests).toEqual([]);
  });

  test("of GitLab needs a protected ref and no merge request, and chooses among trusts", async () => {
    const claims = ["project_id=20", "ref_path=refs/heads/ma*", "ref_protected=true"];
    const { logIn, create, Trust } = await trusting(claims, GITLAB_CLAIMS);
    expect((await logIn({ ref_protected: "false" })).status).toBe(401);
    expect((await logIn({ pipeline_source: "merge_request_event" })).status).toBe(401);
    expect((await logIn({ project_id: 20 })).status).toBe(200);
    await create({ Name: "blog", Stacks: ["blog"], Trust });
    expect((await logIn({})).json.message).toMatch(/--as NAME/);
    expect((await logIn({}, "blog")).json.Login.Stacks).toEqual(["blog"]);
  });
});
