import { expect, test } from "vitest";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { BrokenStream } from "../volume-moves/rsync/record-stream-driver.ts";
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

/** @param answerTo returns the leader's answer, which arrives after `delayMs` */
async function fetchWith({ answerTo, delayMs = 0, connected = true, receive = undefined }) {
  const clock = new HandClock(0);
  const follow = (_topic, onAnswers) => ({
    report: (key, question) =>
      question && clock.after(delayMs, () => onAnswers(new Map([[key, answerTo(question)]]))),
  });
  const node = {
    clock,
    signal: new AbortController().signal,
    logger: silentLogger,
    membership: { nodeId: "b" },
    session: { connected, topics: { follow } },
  };
  const held = Object.assign(new Map(), { inspect: async () => ({ Id: ID }) });
  const outcome = new ImageFetcher(node, held, { receive }).fetch("app:1");
  for (let second = 0; second < 100; second++) {
    await new Promise(setImmediate);
    await clock.advance(1_000);
  }
  return outcome;
}

const held = { id: ID, via: [] };
const fromA = ({ tried }) =>
  tried.length > 0 ? { held } : { held, source: { nodeId: "a", transferId: "t" } };
const failWith = (error) => () => Promise.reject(error);

test.each([
  ["the leader needs 20 s", "found", { delayMs: 20_000, receive: async () => {} }],
  ["the leader is silent", "unanswered", { delayMs: 1e9 }],
  ["the node has no session", "unanswered", { connected: false }],
  ["a node has yet to report", "unanswered", { answerTo: () => ({ isIncomplete: true }) }],
  ["the holder is too slow", "unanswered", { receive: failWith(new BrokenStream("late")) }],
  ["the holder sends another image", "failed", { receive: failWith(new Error("wrong id")) }],
  ["no node has the image", "none", { answerTo: () => ({}) }],
])("%s: %s", async (_, kind, how) => {
  expect(await fetchWith({ answerTo: fromA, ...how })).toMatchObject({ kind });
});

test.each([{}, { held }])("passes on which managers are down, with %j", async (answer) => {
  const down = { downManagers: ["m"] };
  expect(await fetchWith({ answerTo: () => ({ ...answer, ...down }) })).toMatchObject(down);
});
