import { json } from "node:stream/consumers";
import { afterEach, expect, test } from "vitest";
import { ClusterError } from "../../shared/util/errors.ts";
import type { ServiceWrite } from "../images/service-images-driver.ts";
import { ask, MANAGER, type ProxyForTest, proxyForTest } from "./testing/fakes.ts";

let proxy: ProxyForTest;
afterEach(() => proxy.close());

test.each([
  ["/v1.50/services/create", undefined],
  ["/v1.50/services/web/update?version=7", "/services/web"],
  ["/skep/v1/plans/p1/docker/services/create", undefined],
  [
    "/skep/v1/plans/p1/docker/v1.50/services/web/update",
    "/skep/v1/plans/p1/docker/v1.50/services/web",
  ],
])("%s gets its image from one place, with the warnings of both sides", async (path, service) => {
  const writes: ServiceWrite[] = [];
  proxy = await proxyForTest({
    manager: (request, response) => {
      void json(request).then((got) => response.end(JSON.stringify({ got, Warnings: ["first"] })));
    },
    images: {
      volumes: { look: async () => [] },
      names: {
        answer: () => expect.fail(),
        settle: async (write) => {
          writes.push(write);
          return { document: { Name: "pinned" }, warnings: ["built on höst"] };
        },
      },
    },
  });
  proxy.status = MANAGER;
  const { body } = await ask(proxy.socket, "POST", path, { Name: "web" });
  expect(writes).toMatchObject([{ document: { Name: "web" }, servicePath: service }]);
  expect(JSON.parse(body)).toEqual({
    got: { Name: "pinned" },
    Warnings: ["first", "built on höst"],
  });
});

test("a prune that cannot begin says why", async () => {
  proxy = await proxyForTest({
    images: {
      // biome-ignore lint/correctness/useYield: it fails before the first node
      prune: async function* () {
        throw new ClusterError("UNAVAILABLE", "the swarm has no leader");
      },
    },
  });
  proxy.status = MANAGER;
  const { status, body } = await ask(proxy.socket, "POST", "/skep/v1/images/prune");
  expect([status, JSON.parse(body).message]).toEqual([503, "the swarm has no leader"]);
});
