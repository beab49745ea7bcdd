import { expect, test } from "vitest";
import { AGENT_HEADER } from "../../shared/domain/api/docker-api.ts";
import { gatewayForTest } from "./testing/gateway.ts";
import { listen } from "./testing/http-client.ts";

test("a service's credentials are for skepd alone", async () => {
  const client = await listen((await gatewayForTest()).listener);
  const login = Buffer.from('{"username":"ci"}').toString("base64");
  const spec = { Name: "web", TaskTemplate: { ContainerSpec: { Image: "nginx:1" } } };
  await client.ask("POST", "/services/create", spec, { "x-registry-auth": login });
  const path = "/agent/services/web/registry-auth";
  const own = await client.ask("GET", path, undefined, { [AGENT_HEADER]: "1" });
  const other = await client.ask("GET", path);
  await client.close();
  expect([own.json, other.status]).toEqual([{ RegistryAuth: login }, 404]);
});
