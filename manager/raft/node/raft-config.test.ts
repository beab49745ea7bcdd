import {
  ConfChangeType,
  EMPTY_CONF_STATE,
  encodeConfChange,
  LOCAL_APPEND_THREAD,
  MemoryStorage,
  MessageType,
  newMessage,
  RawNode,
  type TraceLevel,
} from "raft-ts";
import { expect, test } from "vitest";

/** Returns the log levels of what `act` traces, on a node with an unapplied membership change. */
function levelsDuring(act: (node: RawNode) => void): readonly TraceLevel[] {
  const storage = new MemoryStorage();
  const confState = { ...EMPTY_CONF_STATE, voters: [1, 2] };
  storage.applySnapshot({ meta: { index: 1, term: 1, confState }, data: new Uint8Array() });
  const change = encodeConfChange({ type: ConfChangeType.AddNode, nodeId: 3 });
  storage.append([{ ...change, index: 2, term: 1 }]);
  storage.setHardState({ term: 1, vote: 0, commit: 2 });
  const levels: TraceLevel[] = [];
  const node = new RawNode({
    id: 1,
    electionTick: 10,
    heartbeatTick: 1,
    storage,
    random: () => 0,
    trace: (level) => levels.push(level),
  });
  levels.length = 0;
  act(node);
  return levels;
}

test("logs a second confirmation of a written entry at the level debug", () => {
  const confirmation = newMessage({
    type: MessageType.StorageAppendResp,
    from: LOCAL_APPEND_THREAD,
    to: 1,
    term: 1,
    index: 2,
    logTerm: 1,
  });
  expect(levelsDuring((node) => node.step(confirmation))).toEqual(["debug"]);
});

test("logs a campaign that waits for the log's replay at the level debug", () => {
  expect(levelsDuring((node) => node.campaign())).toEqual(["debug"]);
});

test("logs a new term at the level info", () => {
  const heartbeat = newMessage({ type: MessageType.Heartbeat, from: 2, to: 1, term: 2 });
  expect(levelsDuring((node) => node.step(heartbeat))).toEqual(["info", "info"]);
});
