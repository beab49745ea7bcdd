import { expect, test } from "vitest";
import { silentLogger } from "../../../shared/util/logger.ts";
import { ImageFetcher } from "./fetch-driver.ts";

const ID = `sha256:${"1".repeat(64)}`;

test.each([
  ["registry.example/shop/app:2", "found"],
  ["registry.example/bank/app:1", "failed"],
])("a holder that sends nothing names the id of the node's %s: %s", async (name, kind) => {
  const answer = { held: { id: ID, via: ["a"] }, source: { nodeId: "a", transferId: "t" } };
  const follow = (_topic, onAnswers) => {
    onAnswers(new Map());
    return { report: (key) => onAnswers(new Map([[key, answer]])) };
  };
  const node = {
    clock: { after: () => ({ cancel: () => {} }) },
    signal: new AbortController().signal,
    logger: silentLogger,
    membership: { nodeId: "b" },
    session: { connected: true, topics: { follow } },
  };
  const held = Object.assign(new Map(), { inspect: async () => ({ Id: ID, RepoTags: [name] }) });
  const fetcher = new ImageFetcher(node, held, { receive: () => Promise.reject(new Error("no")) });
  expect(await fetcher.fetch("registry.example/shop/app:1")).toMatchObject({ kind });
});
