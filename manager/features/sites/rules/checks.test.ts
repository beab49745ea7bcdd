/** The refusals around a site's rules and the trusted proxies, through the API. */
import { describe, expect, test } from "vitest";
import { app, file, replicas, shopForTest } from "../../stacks/testing.ts";
import { passwordsIn, usersSecretOf } from "./in-force.ts";

const [ALLOW, AUTH, RATE] = ["skep.http.allow", "skep.http.auth", "skep.http.rate"];
const [EXCEPT, COOKIE, ORIGINS] = ["except", "cookie", "origins"].map((one) => `${AUTH}.${one}`);
const site = (Labels: object, rest = {}) =>
  app("web", {}, { ...rest, Labels: { "skep.http": "shop.test:80", ...Labels } });
const publishing = (TargetPort: number, PublishMode = "ingress") => ({
  EndpointSpec: { Ports: [{ PublishedPort: 8080, TargetPort, PublishMode }] },
});

async function shop() {
  const all = await shopForTest();
  const setIngress = async (access: string) => {
    const { Version, Spec } = await all.ok("GET", "/swarm");
    const Labels = { "skep.ingress": access };
    await all.ok("POST", `/swarm/update?version=${Version.Index}`, { ...Spec, Labels });
  };
  return { ...all, setIngress, list: () => all.ok("GET", "/skep/v1/http") };
}

test("labels are stored in one spelling, and a bad value changes nothing", async () => {
  const { stockDeploy, list, index } = await shop();
  const spellings = [
    [
      ALLOW,
      ' ["192.0.2.7", 10.1.2.3/8;\n2001:DB8:0::/32,] ',
      "192.0.2.7/32,10.0.0.0/8,2001:db8::/32",
    ],
    [RATE, "100 per minute", "100/1m"],
    [RATE, "10r/s", "10/1s"],
    [RATE, "5 / 10 seconds", "5/10s"],
  ];
  for (const [name, typed, stored] of spellings) {
    await stockDeploy(site({ [ALLOW]: "off", [name]: typed }));
    expect(Object.values((await list()).Routes[0].Rules)).toEqual([stored]);
  }
  const before = index();
  const bad = {
    [ALLOW]: [
      "",
      ",",
      "office",
      "10.0.0.0/33",
      "10.0.0.1-10.0.0.9",
      "010.0.0.1",
      "10.0.0.0/8\nshow info",
    ],
    [AUTH]: ["", "on", "ada:x", "secret:", "secret:a b"],
    [RATE]: ["", "100", "0/1s", "100/10", "100/0.5s", "100/2h", "1000001/1s", "-1/1s"],
  };
  for (const [name, values] of Object.entries(bad)) {
    for (const value of values) {
      await expect(stockDeploy(site({ [name]: value })), value).rejects.toThrow(name);
    }
  }
  await expect(stockDeploy(site({ "skep.http.alow": "10.0.0.0/8" }))).rejects.toThrow(ALLOW);
  const noRoutes = app("db", {}, { Labels: { [ALLOW]: "10.0.0.0/8" } });
  await expect(stockDeploy(noRoutes)).rejects.toThrow("expected the label skep.http too");
  expect(index()).toBe(before);
});

test("a rule and a published routed port refuse each other", async () => {
  const { stockDeploy } = await shop();
  const rule = { [RATE]: "5/1s" };
  const refusal = /skep.http.rate.*the routed port 80 is published/;
  await stockDeploy(site({}, publishing(80)));
  await expect(stockDeploy(site(rule, publishing(80)))).rejects.toThrow(refusal);
  await stockDeploy(site(rule, publishing(22)));
  for (const mode of ["ingress", "host"]) {
    await expect(stockDeploy(site(rule, publishing(80, mode)))).rejects.toThrow(refusal);
  }
  const moved = site({ ...rule, "skep.http": "shop.test:22" }, publishing(22));
  await expect(stockDeploy(moved)).rejects.toThrow("the routed port 22 is published");
});

test("a held update that would leave the routed port published can't add a rule", async () => {
  const { stockDeploy } = await shop();
  const after = { "skep.after": "db:healthy", "skep.after.updates": "on" };
  await stockDeploy(site(after, publishing(80)));
  await stockDeploy(site({}, publishing(80)));
  const next = site({ ...after, [RATE]: "5/1s" });
  const TaskTemplate = { ...next.TaskTemplate, ForceUpdate: 1 };
  await expect(stockDeploy({ ...next, TaskTemplate })).rejects.toThrow("stays published");
});

test("a trusted network that tasks are on is named", async () => {
  const { ok } = await shop();
  const IPAM = { Config: [{ Subnet: "172.30.1.0/24" }] };
  await ok("POST", "/networks/create", { Name: "back", Driver: "overlay", IPAM });
  const { Warnings } = await ok("POST", "/skep/v1/http/trust", { Networks: ["172.30.0.0/16"] });
  expect(Warnings.join()).toContain("includes addresses of the network back");
});

test("a rule and an open ingress network refuse each other", async () => {
  const { stockDeploy, setIngress } = await shop();
  const guarded = site({ [ALLOW]: "10.0.0.0/8" });
  await setIngress("open");
  await expect(stockDeploy(guarded)).rejects.toThrow(/skep.http.allow.*ingress network is open/);
  await setIngress("closed");
  await stockDeploy(guarded);
  await expect(setIngress("open")).rejects.toThrow("the rules of the service: shop_web");
});

test("the users' secret must exist, stay, and stay valid", async () => {
  const { stockDeploy, deploy, ok, list } = await shop();
  const Services = [site({ [AUTH]: "secret:users" })];
  await expect(stockDeploy(Services[0])).rejects.toThrow("the secret users does not exist");
  const withUsers = (text: string) => deploy({ Services, Secrets: [file("users", text)] });
  await expect(withUsers("ada:$apr1$x$y")).rejects.toThrow("shop_users has a hash that");
  await withUsers("ada:x");
  await expect(withUsers("\n")).rejects.toThrow("the new version has no user");
  await expect(ok("DELETE", "/secrets/shop_users")).rejects.toThrow("in use by the following");
  expect((await list()).Routes[0].Rules).toEqual({ auth: "secret:users" });
});

test("exceptions are stored in one spelling, and need a password and a clear value", async () => {
  const { stockDeploy, ok, list } = await shop();
  await ok("POST", "/secrets/create", { Name: "users", Data: btoa("ada:x") });
  const locked = (Labels: object) => site({ [AUTH]: "secret:users", ...Labels });
  await stockDeploy(
    locked({
      [EXCEPT]: "192.0.2.7; 2001:DB8::/32",
      [COOKIE]: "True",
      [ORIGINS]: "App.test, https://b.test:443/ http://localhost:5173",
    }),
  );
  expect((await list()).Routes[0].Rules).toEqual({
    auth: "secret:users",
    except: "192.0.2.7/32,2001:db8::/32",
    cookie: "on",
    origins: "https://app.test,https://b.test,http://localhost:5173",
  });
  const bad = {
    [EXCEPT]: ["", "github", "0.0.0.0/0", "10.0.0.1/0", "::/0,10.0.0.1", "10.0.0.0/8\nshow info"],
    [COOKIE]: ["", "session"],
    [ORIGINS]: ["", "*", "null", "on", "*.a.test", "a.test/app", "a.test:65536", "ftp://a.test"],
  };
  for (const [name, values] of Object.entries(bad)) {
    for (const value of values) {
      await expect(stockDeploy(locked({ [name]: value })), value).rejects.toThrow(name);
    }
  }
  await expect(stockDeploy(site({ [COOKIE]: "on" }))).rejects.toThrow(`the label ${AUTH} too`);
  await ok("POST", "/skep/v1/http/trust", { Networks: ["198.51.100.0/24"] });
  const [{ Status }] = await ok("GET", "/nodes");
  await stockDeploy(locked({ [EXCEPT]: `198.51.100.7,${Status.Addr}` }));
  expect((await list()).Warnings.join()).toMatch(/includes trusted proxies.*includes the node/);
});

test("a stack's rollback gives back no password that was taken away", async () => {
  const { deploy, ok, store } = await shop();
  const Services = [site({ [AUTH]: "secret:users" })];
  await deploy({ Services, Secrets: [file("users", "ada:x\nbob:y")] });
  await deploy({ Services, Secrets: [file("users", "ada:x")] });
  const result = await ok("POST", "/skep/v1/stacks/shop/rollback", { To: 1 });
  expect(JSON.stringify(result)).toContain("keeps its newest data");
  const [{ data }] = store.view((tx) => tx.by("secret", "name", "shop_users"));
  expect(Buffer.from(data).toString()).toBe("ada:x");
});

describe("a stack's rollback gives back no password", () => {
  const locked = (users: string, rest = {}) => site({ [AUTH]: `secret:${users}` }, rest);
  const other = app("other");
  const GLOBAL = { Mode: { Global: {} } };

  async function without(bob: object, ...later: object[]) {
    const all = await shop();
    const Secrets = [file("users", "ada:x\nbob:y")];
    await all.deploy({ Services: [other], Secrets });
    await all.deploy({ Services: [other, locked("users")], Secrets });
    for (const spec of [bob, ...later]) await all.deploy(spec, { Prune: true });
    const users = () =>
      all.store.view((tx) => {
        const secret = usersSecretOf(tx, all.service("shop_web").spec);
        return [...passwordsIn(tx, secret).keys()];
      });
    return { ...all, users };
  }
  const changed = { Services: [other, locked("users")], Secrets: [file("users", "ada:x")] };

  test.for([
    ["was removed", [{ Services: [other] }]],
    ["was open", [{ Services: [other, site({ [AUTH]: "off" })] }]],
    ["had another mode", [{ Services: [other] }, { Services: [other, locked("users", GLOBAL)] }]],
  ])("to a site that %s meanwhile", async ([, later]) => {
    const { rollBack, users } = await without(changed, ...later);
    await rollBack(2);
    expect(users()).toEqual(["ada"]);
  });

  test("by way of a version without the site", async () => {
    const { rollBack, users } = await without(changed);
    await rollBack(1);
    await rollBack(3);
    expect(users()).toEqual(["ada"]);
  });

  test.for([
    ["removed", { Services: [other] }],
    ["opened", { Services: [other, site({ [AUTH]: "off" })] }],
  ])("of a secret that the site had left before it was %s", async ([, later]) => {
    const renamed = { Services: [other, locked("staff")], Secrets: [file("staff", "ada:x")] };
    const { rollBack, users } = await without(renamed, later);
    await rollBack(2);
    expect(users()).toEqual(["ada"]);
  });

  test("of a secret that the site has left", async () => {
    const Services = [other, locked("staff", replicas(2))];
    const { rollBack, users, service } = await without({
      Services,
      Secrets: [file("staff", "ada:x")],
    });
    expect(JSON.stringify(await rollBack(2))).toContain("keeps the users of secret:staff");
    expect(users()).toEqual(["ada"]);
    expect(service("shop_web").spec.Mode).not.toEqual(replicas(2).Mode);
  });
});

test("the trusted proxies are replaced as a whole, and a bad value changes nothing", async () => {
  const { ok, list } = await shop();
  const trust = (body: object) => ok("POST", "/skep/v1/http/trust", body);
  await trust({ Networks: ["10.0.0.0/8"], ProxyProtocol: true });
  const { Warnings } = await trust({ Networks: ["198.51.100.1"], Header: "cf-connecting-ip" });
  expect(Warnings).toEqual(["the edges no longer trust 10.0.0.0/8"]);
  for (const Networks of [undefined, ["lb"], ["0.0.0.0/0"], ["10.0.0.0/8;show info"]]) {
    await expect(trust({ Networks })).rejects.toThrow("Networks: ");
  }
  await expect(trust({ Networks: ["10.0.0.1"], Header: "X) if" })).rejects.toThrow("Header: ");
  expect((await list()).Trust).toEqual({
    Networks: ["198.51.100.1/32"],
    Header: "CF-Connecting-IP",
    ProxyProtocol: false,
  });
  const [{ Status }] = await ok("GET", "/nodes");
  expect((await trust({ Networks: [Status.Addr] })).Warnings.join()).toContain("include the node");
  await trust({ Networks: [] });
  expect((await list()).Trust).toBeUndefined();
});
