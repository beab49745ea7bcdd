import { expect, onTestFinished, test } from "vitest";
import { nodeLocalEngineName, nodeLocalId } from "../../shared/domain/network/node-local.ts";
import { ask, proxyForTest } from "./testing/fakes.ts";

const NETWORKS = [
  { Name: "bridge" },
  { Name: "kept", Labels: { keep: "" } },
  { Name: "old", Created: "1969-01-01T00:00:00.000000001Z" },
  { Name: "new", Created: "1970-01-01T00:00:00Z" },
  { Name: "used" },
  { Name: "parts", ConfigOnly: true },
  { Name: "ingress", Scope: "swarm" },
  { Name: "skep-idle", Labels: { "skep.network.id": "n" } },
  { Name: nodeLocalEngineName({ id: nodeLocalId("a".repeat(25)), name: "lan" }) },
].map((network) => ({ Id: network.Name, ...network }));

/** Returns the answer and the networks that the engine deleted. */
async function prune(filters: object): Promise<{ answer: unknown; deleted: string[] }> {
  const deleted: string[] = [];
  const proxy = await proxyForTest({
    engine: ({ method, url = "" }, response) => {
      response.setHeader("Api-Version", "1.51");
      const id = url.split("/").at(-1) ?? "";
      if (method === "GET") response.end(JSON.stringify(NETWORKS));
      else if (id === "used") response.writeHead(403).end('{"message":"has active endpoints"}');
      else {
        deleted.push(id);
        response.writeHead(204).end();
      }
    },
  });
  onTestFinished(() => proxy.close());
  const query = encodeURIComponent(JSON.stringify(filters));
  const { body } = await ask(proxy.socket, "POST", `/v1.51/networks/prune?filters=${query}`);
  return { answer: JSON.parse(body), deleted };
}

test.each([
  [{ "label!": { keep: true } }, ["old", "new"]],
  [{ "label!": ["keep"], until: ["1h"] }, ["old"]],
  [{ "label!": ["keep", "other"] }, ["kept", "old", "new"]],
  [{}, ["kept", "old", "new"]],
])("the filters %j delete %j, and nothing of the swarm's", async (filters, names) => {
  expect(await prune(filters)).toEqual({ answer: { NetworksDeleted: names }, deleted: names });
});

test.each([{ name: ["old"] }, { until: ["soon"] }])("%j deletes nothing", async (filters) => {
  const reason = { kind: "bad-field", field: "filters" };
  const answer = { message: expect.stringMatching(/^filters: /), reason };
  expect(await prune(filters)).toEqual({ answer, deleted: [] });
});
