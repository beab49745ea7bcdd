import { expect, test } from "vitest";
import { LOGINS_PATH, SELF_PATH } from "../../../../shared/features/access/api.ts";
import { rootWarning } from "../../../../shared/features/access/grants.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import { app, bind, denied, ok, teamsForTest } from "../writes/testing.ts";

const pathOf = (stack) => `/skep/v1/access/stacks/${stack}/grants`;
const binding = (stack, path = "/srv/shop") => app("web", { Mounts: [bind(path)] }, {}, stack);
const run = (login) => login.post("/skep/v1/runs?service=shop_web", { End: "day" });

async function start(Grants = ["path=/srv/shop/"]) {
  const teams = await teamsForTest();
  await teams.store.update((tx) => tx.update("cluster", { ...onlyCluster(tx), auditKeepMs: 1e9 }));
  const grant = (change, stack = "shop") => teams.admin.post(pathOf(stack), change);
  await ok(grant({ Grants }));
  return { ...teams, grant };
}

test("a stack's grant holds for all its deploy logins, until it is taken away", async () => {
  const { admin, jane, login, grant, store } = await start();
  await ok(jane.create(binding("shop")));
  const max = await login("max", "deploy", ["shop"]);
  await ok(run(max));
  const listed = { Stack: "shop", Grants: ["path=/srv/shop"] };
  expect(await ok(grant({}))).toEqual(listed);
  expect(await ok(grant({ RemoveGrants: ["path=/srv/shop"] }))).toEqual({ ...listed, Grants: [] });
  expect(await denied(run(max))).toContain("`skep access grant shop --path /srv/shop`");
  expect(store.view((tx) => tx.get("ownedStack", "shop"))).not.toHaveProperty("grants");
  const { Records } = await ok(admin.send("GET", "/skep/v1/audit?stack=shop"));
  expect(JSON.stringify(Records)).toMatch(/"\+path=\/srv\/shop".*"-path=|"-path=.*"\+path=/);
});

test("a stack's grant holds in no other stack of a login, whose own grants hold in both", async () => {
  const { login } = await start();
  const both = await login("max", "deploy", ["blog", "shop"], ["path=/srv/max"]);
  expect(await denied(both.create(binding("blog")))).toContain("skep access grant blog --path");
  await denied(both.create({ ...binding("blog"), Labels: {} }));
  await ok(both.create(binding("blog", "/srv/max")));
  const relabelled = { ...binding("shop"), Name: "blog_web" };
  await denied(both.update(relabelled));
  await ok(
    both.create(app("web", { Mounts: [bind("/srv/max"), bind("/srv/shop", { Target: "/b" })] })),
  );
});

test("only a deploy login has its stack's grants, and sees what they name", async () => {
  const { admin, jane, login } = await start(["secret=billing_key"]);
  const StackGrants = { shop: ["secret=billing_key"] };
  expect(await ok(jane.send("GET", SELF_PATH))).toMatchObject({ Grants: [], StackGrants });
  expect(await ok(admin.send("GET", `${LOGINS_PATH}/jane`))).toMatchObject({ StackGrants });
  await ok(jane.send("GET", "/secrets/billing_key"));
  const reader = await login("bob", "read", ["shop"]);
  expect(await ok(reader.send("GET", SELF_PATH))).not.toHaveProperty("StackGrants");
  expect((await reader.send("GET", "/secrets/billing_key")).status).toBe(404);
  await denied(jane.post(pathOf("shop"), { Grants: ["socket=full"] }));
});

test("the hand-over asks for no grant that the stack has", async () => {
  const { admin } = await start();
  const Mounts = [bind("/srv/shop"), bind("/srv/more", { Target: "/more" })];
  await ok(admin.create(app("web", { Mounts })));
  const Lacks = ["path=/srv/more"];
  const report = await ok(admin.post("/skep/v1/stacks/shop/hand-over", {}));
  expect(report).toMatchObject({ Lacks, Logins: [{ Name: "jane", Lacks }] });
});

test.each([
  ["billing", { Grants: ["port=80"] }, 'no team has the stack "billing"'],
  ["*", { Grants: ["port=80"] }, "no team has"],
  ["shop", { Grants: ["port=80", "port=x"] }, '--port: "x": expected a port'],
  ["shop", { Grants: ["port=80"], RemoveGrants: ["port=81"] }, "the stack has path=/srv/shop"],
  ["shop", { Remove: ["path=/srv/shop"] }, "expected one of Grants, RemoveGrants"],
])("refuses for %s: %j", async (stack, change, message) => {
  const { grant } = await start();
  expect((await grant(change, stack)).message).toContain(message);
  expect((await ok(grant({}))).Grants).toEqual(["path=/srv/shop"]);
});

test("a refusal names those of its grants that are root", async () => {
  const { jane } = await teamsForTest();
  const Mounts = [bind("/srv/shop"), bind("/etc", { Target: "/b" })];
  expect(await denied(jane.create(app("web", { Mounts })))).toContain(
    "jane has no grant for that. Whoever has --path /etc can become root on the nodes. An admin",
  );
  expect(await denied(jane.create(binding("shop")))).not.toContain("root");
});

test.each([
  ["socket", "full", "read"],
  ["backup", "own", "owner"],
  ["label", "ofelia", "traefik"],
  ["allow", "privileged process unconfined namespaces volume-options", "kernel shared-names"],
  ["capability", "ALL SYS_ADMIN SYS_MODULE DAC_READ_SEARCH", "NET_ADMIN IPC_LOCK"],
  ["device", "/dev /dev/sda1 /dev/nvme0n1 /dev/mapper/root /dev/mem", "gpu /dev/dri /dev/ttyUSB0"],
  [
    "path",
    "/ /:ro /etc:ro /etc/cron.d /usr/bin",
    "/srv/shop /etc/localtime:ro /etcd /usr/share:ro",
  ],
  ["path", "/root/.ssh:ro /var/lib/skep:ro /var/lib/docker/volumes", "/var/www /var/lib/shop"],
])("--%s is root with %s, and not with %s", (kind, roots, others) => {
  const values = `${roots} ${others}`.split(" ");
  expect(values.filter((value) => rootWarning([`${kind}=${value}`])).join(" ")).toBe(roots);
});
