import { json } from "node:stream/consumers";
import { afterEach, expect, test } from "vitest";
import type { ServiceWrite } from "../images/service-images-driver.ts";
import { ask, MANAGER, type ProxyForTest, proxyForTest } from "./testing/fakes.ts";

let proxy: ProxyForTest;
afterEach(() => proxy.close());

const service = (Name: string) => ({ Name, TaskTemplate: { ContainerSpec: { Image: "app:1" } } });
const DEPLOY = {
  Spec: { Networks: [{ Name: "shop_default" }], Services: [service("old"), service("new")] },
  RegistryAuth: { new: "login" },
};

/** The manager has the service `old`, and answers a deploy with what it has got. */
async function deploy(
  root: string,
  given: object,
  localNetworks: readonly object[] = [],
  found = {},
) {
  const writes: ServiceWrite[] = [];
  const sent: unknown[] = [];
  const lists = {
    [`${root}/services`]: [{ ID: "id1", Spec: { Name: "old" } }],
    [`${root}/networks`]: [],
  };
  proxy = await proxyForTest({
    engine: (_request, response) => {
      response.setHeader("Api-Version", "1.50");
      response.end(JSON.stringify(localNetworks));
    },
    manager: async (request, response) => {
      if (request.method === "POST") sent.push(await json(request));
      const result = { Changes: [], Warnings: [], Refusals: [] };
      response.end(JSON.stringify(lists[request.url] ?? result));
    },
    images: {
      volumes: { look: async () => [] },
      names: {
        answer: () => expect.fail(),
        settle: async (write) => {
          writes.push(write);
          if (JSON.stringify(write.document).includes("@")) return { warnings: [] };
          return { document: { Name: "pinned" }, warnings: ["built here"], ...found };
        },
      },
    },
  });
  proxy.status = MANAGER;
  const { status, body } = await ask(
    proxy.socket,
    "POST",
    `${root}/skep/v1/stacks/shop/deploy`,
    given,
  );
  return { status, answer: JSON.parse(body), writes, sent };
}

test.each(["", "/skep/v1/plans/p1/docker"])(
  "each service of a deploy to '%s' gets its image, with its own login",
  async (root) => {
    const { answer, writes, sent } = await deploy(root, DEPLOY);
    expect(writes).toMatchObject([
      { servicePath: `${root}/services/id1`, registry: { credentials: "" }, sharesAnswer: true },
      { servicePath: undefined, registry: { credentials: "login" }, sharesAnswer: false },
    ]);
    const Services = [{ Name: "pinned" }, { Name: "pinned" }];
    expect(sent).toEqual([{ ...DEPLOY, Spec: { ...DEPLOY.Spec, Services } }]);
    expect(answer.Warnings[1]).toEqual({ Kind: "service", Name: "new", Message: "built here" });
  },
);

test.each([
  [{}, ["default", "default"]],
  [{ GuardedTags: ["new"], PullPolicies: { new: "never" } }, ["newest", "never"]],
])("with %j, the services wish for %j", async (fields, wishes) => {
  const { writes, sent } = await deploy("", { ...DEPLOY, ...fields }, [], { isOutdated: true });
  expect(writes.map(({ pull }) => pull)).toEqual(wishes);
  expect(sent).toMatchObject([{ Outdated: ["old", "new"] }]);
});

test("a leader is asked to guard no service whose digest skepd has settled", async () => {
  const pinned = { Name: "new", TaskTemplate: { ContainerSpec: { Image: "app:1@sha256:1" } } };
  const Spec = { Services: [service("old"), pinned] };
  const { sent } = await deploy("", { Spec, GuardedTags: ["old", "new"] });
  expect(sent).toMatchObject([{ GuardedTags: ["old"] }]);
});

test("a check looks for no image", async () => {
  const { writes, sent } = await deploy("", { ...DEPLOY, Check: true });
  expect([writes, sent]).toEqual([[], [{ ...DEPLOY, Check: true }]]);
});

test("a network whose name the engine uses is refused, and the manager only checks the rest", async () => {
  const { status, answer, sent } = await deploy("", DEPLOY, [{ Name: "shop_default" }]);
  expect([status, sent]).toEqual([400, [{ ...DEPLOY, Check: true }]]);
  expect(answer.message).toMatch(/network shop_default: .*docker network rm shop_default/);
});
