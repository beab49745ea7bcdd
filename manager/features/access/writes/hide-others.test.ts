import { expect, test } from "vitest";
import { app, denied, file, inStack, ok, teamsForTest, volume } from "./testing.ts";

const GRANTS = [
  "port=80",
  "port=8080",
  "host=*.example.com",
  "network=billing_net",
  "allow=shared-names",
];
/** A name that could be any word of a message. */
const OTHER = "ledger";

const port = (PublishedPort) => ({ EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort }] } });
const labels = (Labels) => ({ Labels });
const SITE = labels({ "skep.http": "a.example.com:80" });
const AT_ADDRESS = {
  Labels: { "skep.address": "billing_net=10.0.1.77" },
  TaskTemplate: { Networks: [{ Target: "billing_net" }] },
};
const MOUNTS = { Mounts: [volume("shop_data")] };
const replicas = (Replicas) => ({ Mode: { Replicated: { Replicas } } });
const subnet = (Name) => ({
  Name,
  Driver: "overlay",
  IPAM: { Config: [{ Subnet: "10.77.0.0/24" }] },
});

const service =
  (rest, container = {}) =>
  ({ admin }) =>
    ok(admin.create({ ...app("", container, rest, "billing"), Name: OTHER }));
const network = ({ admin }) => ok(admin.post("/networks/create", subnet(OTHER)));

/** Each has what another stack gets first, the team's next spec, and a part of the answer. */
const CONFLICTS = {
  "a port": [service(port(8080)), port(8080), "in use by service '[hidden]' ([hidden]) as"],
  "a host": [service(SITE), SITE, "belongs to the service [hidden]"],
  "a port of the edges": [service(SITE), port(80), "the edges serve [hidden] on port 80"],
  "a site behind a port": [service(port(80)), SITE, "the service [hidden] publishes port 80"],
  "an address": [service(AT_ADDRESS), AT_ADDRESS, "in use by service [hidden]"],
  "a network that a site allows": [
    network,
    labels({ ...SITE.Labels, "skep.http.allow": "10.77.0.0/24" }),
    "addresses of the network [hidden]",
  ],
  "the task limit": [
    async (teams) => {
      await service(replicas(5))(teams);
      await ok(teams.admin.post("/skep/v1/task-limit", { MaxTasks: 9 }));
    },
    replicas(8),
    "([hidden]: 5)",
  ],
};

const ROUTES = {
  create: (client, spec) => client.create(spec),
  update: async (client, spec) => {
    await ok(client.create(app("web")));
    return client.update(spec);
  },
  deploy: (client, spec) => client.deploy({ Services: [spec] }),
  check: (client, spec) => client.deploy({ Services: [spec] }, { Check: true }),
};

/** Returns the whole answer as text. */
async function hiddenIn(teams, asked): Promise<string> {
  const text = JSON.stringify((await asked).json);
  const { id } = teams.named("service", OTHER) ?? teams.named("network", OTHER);
  expect(text).not.toMatch(new RegExp(`${OTHER}|${id}`));
  return text;
}

test.each(Object.keys(CONFLICTS).flatMap((what) => Object.keys(ROUTES).map((how) => [what, how])))(
  "a conflict over %s names no other stack's object in the answer to %s",
  async (what, how) => {
    const teams = await teamsForTest(GRANTS);
    const [prepare, rest, said] = CONFLICTS[what];
    await prepare(teams);
    expect(await hiddenIn(teams, ROUTES[how](teams.jane, app("web", {}, rest)))).toContain(said);
  },
);

test("a plan and a rollback hide the service that has taken a port", async () => {
  const teams = await teamsForTest(GRANTS);
  const { jane } = teams;
  await ok(jane.deploy({ Services: [app("web", {}, port(8080))] }));
  await teams.finishUpdate("shop_web");
  await ok(jane.deploy({ Services: [app("web")] }));
  await teams.finishUpdate("shop_web");
  await service(port(8080))(teams);
  const plan = `/skep/v1/plans/${(await ok(jane.post("/skep/v1/plans"))).ID}/docker`;
  for (const ask of [
    () => jane.post(`${plan}/services/create`, app("api", {}, port(8080))),
    () => jane.update(app("web"), "&rollback=previous"),
    () => jane.send("GET", "/skep/v1/stacks/shop/rollback?to=1"),
    () => jane.post("/skep/v1/stacks/shop/rollback", { To: 1 }),
  ]) {
    expect(await hiddenIn(teams, ask())).toContain("in use by service '[hidden]'");
  }
});

test("the reason of a refusal hides what its message hides, and an admin gets both whole", async () => {
  const teams = await teamsForTest(GRANTS);
  await service(port(8080))(teams);
  const spec = app("web", {}, port(8080));
  expect((await teams.jane.create(spec)).json.reason).toEqual({
    kind: "port-taken",
    service: "[hidden]",
  });
  expect((await teams.admin.create(spec)).json).toEqual({
    message: expect.stringContaining(`'${OTHER}' (${teams.named("service", OTHER).id})`),
    reason: { kind: "port-taken", service: OTHER },
  });
});

test("a circle of waits names the granted service, and hides the one behind it", async () => {
  const teams = await teamsForTest(["service=gate"]);
  const waiting = (Name, other) => ({
    ...app(""),
    Name,
    Labels: { "skep.after": `${other}:started` },
  });
  await ok(teams.admin.create(waiting(OTHER, "shop_web")));
  await ok(teams.admin.create(waiting("gate", OTHER)));
  expect(await hiddenIn(teams, teams.jane.create(waiting("shop_web", "gate")))).toContain(
    "shop_web → gate → [hidden] → shop_web",
  );
});

test("a subnet's overlap hides the other network", async () => {
  const teams = await teamsForTest([...GRANTS, "allow=network-options"]);
  await network(teams);
  const own = inStack("shop", "net", subnet("shop_net"));
  for (const asked of [
    teams.jane.post("/networks/create", own),
    teams.jane.deploy({ Networks: [own] }),
  ]) {
    expect(await hiddenIn(teams, asked)).toContain("10.77.0.0/24 of network [hidden]");
  }
});

test("a volume's second writer and its removal hide the other service", async () => {
  const teams = await teamsForTest();
  const { jane } = teams;
  await ok(jane.create(app("old", MOUNTS)));
  await ok(jane.send("DELETE", "/services/shop_old"));
  await service({}, MOUNTS)(teams);
  expect(await hiddenIn(teams, jane.post("/skep/v1/volumes/shop_data/remove", {}))).toContain(
    "in use by service [hidden];",
  );
  const guarded = jane.post("/services/create?guard=refuse", app("web", MOUNTS));
  expect(await hiddenIn(teams, guarded)).toContain("the service [hidden] writes the volume");
});

test("a refused removal names only the team's own users of a secret or a network", async () => {
  const teams = await teamsForTest();
  const { jane } = teams;
  await ok(jane.deploy({ Secrets: [file("key", "x")], Networks: [inStack("shop", "net")] }));
  await service(
    { TaskTemplate: { Networks: [{ Target: "shop_net" }] } },
    teams.secret("shop_key"),
  )(teams);
  await ok(jane.create(app("web", teams.secret("shop_key"))));
  expect(await hiddenIn(teams, jane.send("DELETE", "/secrets/shop_key"))).toMatch(
    /services: (\[hidden\], shop_web|shop_web, \[hidden\])"/,
  );
  expect(await hiddenIn(teams, jane.send("DELETE", "/networks/shop_net"))).toContain(
    "in use by service [hidden]",
  );
});

test("a denial names another stack's network only to a caller who has typed that name", async () => {
  const { admin, jane, login, named } = await teamsForTest();
  const onNetwork = (Target) => app("web", {}, { TaskTemplate: { Networks: [{ Target }] } });
  const { id } = named("network", "billing_net");
  const ways = (spec) => [() => jane.create(spec), () => jane.deploy({ Services: [spec] })];
  for (const call of ways(onNetwork("billing_net")))
    expect(await denied(call())).toContain("skep access update jane --network billing_net");
  const byId = [];
  for (const call of ways(onNetwork(id))) byId.push(await denied(call()));
  await ok(admin.create(onNetwork("billing_net")));
  await ok(jane.update({ ...onNetwork(id), Mode: { Replicated: { Replicas: 2 } } }));
  const changed = { ...onNetwork(id), Labels: { team: "a" } };
  const run = () => jane.post("/skep/v1/runs?service=shop_web", { End: "day" });
  byId.push(await denied(jane.update(changed)), await denied(run()));
  await ok(admin.update(app("web")));
  byId.push(await denied(jane.update(app("web"), "&rollback=previous")));
  for (const message of byId) {
    expect(message).toContain(`skep access update jane --network ${id}`);
    expect(message).not.toContain("billing");
  }
  for (const grant of [id, "billing_net"]) {
    await login("jane", "deploy", ["shop"], [`network=${grant}`]);
    await ok(jane.update(changed));
  }
});
