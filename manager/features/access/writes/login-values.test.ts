import { expect, test } from "vitest";
import { app, bind, denied, ok, teamsForTest } from "./testing.ts";

const PATH = "/skep/v1/stacks/shop/variables";
const setting = (Value: string, rest = {}) => ({ Set: [{ Name: "MODE", Value }], ...rest });

async function shopWithVariables() {
  const teams = await teamsForTest();
  const { admin } = teams;
  await ok(admin.post(PATH, setting("a", { IsImport: true })));
  const up = async (container = {}, who = admin, more = []) => {
    const { Revision, Variables } = await ok(admin.send("GET", `${PATH}/values`));
    const Services = [app("web", { Env: [`MODE=${Variables[0].Value}`], ...container })];
    const Uses = { Services: [{ Name: "shop_web", Environment: [{ Name: "MODE" }, ...more] }] };
    return who.deploy({ Services }, { Variables: { Revision, Uses } });
  };
  return { ...teams, up };
}

test("a login's value reaches a sealed service neither at once nor through an admin's deploy", async () => {
  const { admin, jane, up, named } = await shopWithVariables();
  const sealed = { Mounts: [bind("/etc", { ReadOnly: true })] };
  await ok(up(sealed));
  expect(await denied(jane.post(PATH, setting("b")))).toContain("jane has no grant");
  await ok(jane.post(PATH, setting("b", { NoDeploy: true })));
  expect((await up(sealed)).message).toContain("the login jane has set MODE");
  expect(named("service", "shop_web").spec.TaskTemplate.ContainerSpec.Env).toEqual(["MODE=a"]);
  await ok(admin.post(PATH, setting("b", { NoDeploy: true })));
  await ok(up(sealed));
});

test("an admin's set expands no template of a login's for a sealed service", async () => {
  const { admin, jane, up, finishUpdate } = await shopWithVariables();
  const sealed = { Mounts: [bind("/etc", { ReadOnly: true })] };
  await ok(up(sealed));
  await ok(up(sealed, jane));
  await ok(admin.post(PATH, setting("b")));
  await finishUpdate("shop_web");
  await ok(up(sealed, jane, [{ Name: "EXTRA", Template: "$MODE" }]));
  expect((await admin.post(PATH, setting("c"))).message).toContain("has deployed another file");
  await ok(up(sealed));
  await ok(admin.post(PATH, setting("c")));
});

test("an admin deploys a login's value into a service that the login may change", async () => {
  const { jane, up } = await shopWithVariables();
  await ok(up());
  expect((await ok(jane.post(PATH, setting("b")))).Changes).toHaveLength(1);
  await ok(up({ Image: "app:2" }));
});

test("a login neither reads nor changes another stack's variables, nor gets them with its name", async () => {
  const { admin, jane, login } = await teamsForTest();
  const path = "/skep/v1/stacks/gone/variables";
  await ok(admin.post(path, setting("private", { IsImport: true })));
  const ann = await login("ann", "deploy", ["gone"]);
  expect(ann.warnings).toEqual([expect.stringContaining("hand-over")]);
  for (const other of [jane, ann]) {
    expect(await ok(other.send("GET", `${path}/values`))).toMatchObject({ Revision: 0 });
    await denied(other.post(path, setting("x")));
    await denied(other.send("DELETE", path));
  }
});
