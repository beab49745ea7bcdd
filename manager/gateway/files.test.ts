/** Tests /secrets and /configs over HTTP. */
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { task } from "../../test/lib/objects.ts";
import { type GatewayForTest, gatewayForTest } from "./testing/gateway.ts";
import { listen, type TestClient } from "./testing/http-client.ts";

let client: TestClient;
let gateway: GatewayForTest;

beforeEach(async () => {
  gateway = await gatewayForTest();
  client = await listen(gateway.listener);
});
afterEach(() => client.close());

describe("secrets and configs", () => {
  const spec = { Name: "s", Data: Buffer.from("x").toString("base64"), Labels: { a: "1" } };

  it("show a config's content and never a secret's", async () => {
    for (const kind of ["secrets", "configs"]) {
      expect((await client.ask("POST", `/${kind}/create`, spec)).status).toBe(201);
    }
    expect((await client.ask("GET", "/secrets/s")).json.Spec.Data).toBeUndefined();
    expect((await client.ask("GET", "/configs/s")).json.Spec.Data).toBe(spec.Data);
    const names = `filters=${encodeURIComponent('{"names":["s"]}')}`;
    expect((await client.ask("GET", `/secrets?${names}`)).json).toHaveLength(1);
    expect((await client.ask("GET", `/configs?${names}`)).status).toBe(400);
  });

  it("keep their name, and cannot be removed while in use", async () => {
    const { ID } = (await client.ask("POST", "/configs/create", spec)).json;
    const { Version } = (await client.ask("GET", "/configs/s")).json;
    const to = `/configs/${ID}/update?version=${Version.Index}`;
    const other = await client.ask("POST", to, { ...spec, Name: "other" });
    expect(other.json.message).toContain("only updates to Labels are allowed");
    expect((await client.ask("POST", to, { ...spec, Labels: {} })).status).toBe(200);
    const templated = { ...spec, Name: "t", Templating: { Name: "golang" } };
    await client.ask("POST", "/configs/create", templated);
    const { Version: first } = (await client.ask("GET", "/configs/t")).json;
    const relabel = { Name: "t", Labels: { a: "2" } };
    const toTemplated = `/configs/t/update?version=${first.Index}`;
    expect((await client.ask("POST", toTemplated, relabel)).status).toBe(200);
    const Configs = [{ ConfigID: ID, ConfigName: "s", File: { Name: "/s" } }];
    const TaskTemplate = { ContainerSpec: { Image: "nginx", Configs } };
    await client.ask("POST", "/services/create", { Name: "web", TaskTemplate });
    const used = await client.ask("DELETE", "/configs/s");
    expect(used.status).toBe(400);
    expect(used.json.message).toContain("config 's' is in use by the following service: web");
    await client.ask("DELETE", "/services/web");
    expect((await client.ask("DELETE", "/configs/s")).status).toBe(204);
  });

  it.each(["secret", "config"])("refuse a %s's new data as Docker does", async (kind) => {
    const { ID } = (await client.ask("POST", `/${kind}s/create`, spec)).json;
    const { Version } = (await client.ask("GET", `/${kind}s/s`)).json;
    const to = `/${kind}s/${ID}/update?version=${Version.Index}`;
    const { status, json } = await client.ask("POST", to, { ...spec, Data: "eQ==" });
    expect(status).toBe(400);
    expect(json.message).toContain(`only updates to Labels are allowed: use \`skep ${kind} set\``);
    expect((await client.ask("GET", `/${kind}s/s`)).json).toMatchObject({ ID, Version });
  });

  it.each([
    ["in a stack", "", { "com.docker.stack.namespace": "shop" }],
    ["at Skep's route", "/skep/v1", {}],
  ])("get another id with new data %s, and list their versions", async (_where, prefix, Labels) => {
    const { ID } = (await client.ask("POST", "/configs/create", { ...spec, Labels })).json;
    const { Version } = (await client.ask("GET", "/configs/s")).json;
    const to = `${prefix}/configs/${ID}/update?version=${Version.Index}`;
    expect((await client.ask("POST", to, { ...spec, Labels, Data: "eQ==" })).status).toBe(200);
    const [newest, ...others] = (await client.ask("GET", "/configs")).json;
    expect([newest.Spec.Data, others]).toEqual(["eQ==", []]);
    expect((await client.ask("GET", "/skep/v1/configs/s/history")).json).toMatchObject([
      { ID: newest.ID, Version: 2, Newest: true, Services: [] },
      { ID, Version: 1, Newest: false, Services: [] },
    ]);
  });

  it.each(["Secret", "Config"])("count the tasks that read each %s's version", async (Kind) => {
    const path = `/${Kind.toLowerCase()}s`;
    const web = (id: string) => {
      const files = [{ [`${Kind}ID`]: id, [`${Kind}Name`]: "s", File: { Name: "s" } }];
      const ContainerSpec = { Image: "nginx", [`${Kind}s`]: files };
      return { Name: "web", TaskTemplate: { ContainerSpec } };
    };
    const update = async (at: string, prefix: string, body: object) => {
      const { Version } = (await client.ask("GET", at)).json;
      await client.ask("POST", `${prefix}${at}/update?version=${Version.Index}`, body);
      return (await client.ask("GET", at)).json;
    };
    const { ID: old } = (await client.ask("POST", `${path}/create`, spec)).json;
    const { ID: id } = (await client.ask("POST", "/services/create", web(old))).json;
    const { ID: newest } = await update(`${path}/s`, "/skep/v1", { ...spec, Data: "eQ==" });
    await update("/services/web", "", web(newest));
    const tasks = [
      [1, 1, "shutdown"],
      [1, 2, "running"],
      [2, 1, "running"],
      [3, 1, "running"],
      [4, 2, "pending"],
    ] as const;
    await gateway.store.update((tx) => {
      for (const [slot, specVersion, state] of tasks) {
        const one = task(`t${slot}${specVersion}`, id, { slot, state });
        tx.create("task", { ...one, specVersion, serviceName: "web" });
      }
    });
    expect((await client.ask("GET", `/skep/v1${path}/s/history`)).json).toMatchObject([
      { ID: newest, Services: ["web"], Tasks: ["web.1"] },
      { ID: old, Services: ["web"], Tasks: ["web.2", "web.3"] },
    ]);
  });

  it.each([
    ["too much data", "secrets", { ...spec, Data: Buffer.alloc(512_000).toString("base64") }, 400],
    ["maximum data", "secrets", { ...spec, Data: Buffer.alloc(511_999).toString("base64") }, 201],
    ["no data", "secrets", { Name: "s" }, 400],
    ["invalid base64", "configs", { ...spec, Data: "???" }, 400],
    ["a bad name", "configs", { ...spec, Name: ".s" }, 400],
    ["a driver", "secrets", { ...spec, Driver: { Name: "vault" } }, 501],
    ["an unknown template", "configs", { ...spec, Templating: { Name: "jinja" } }, 400],
  ])("accept or refuse %s", async (_name, kind, body, status) => {
    expect((await client.ask("POST", `/${kind}/create`, body)).status).toBe(status);
  });
});
