import { MessageChannel } from "node:worker_threads";
import { expect, onTestFinished, test } from "vitest";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { CallJoin } from "../peers/adapters/join-client.ts";
import { answerJoin, joinThrough } from "./join-relay-driver.ts";

const CALL = {
  address: "10.0.0.1:2377",
  request: { nodeId: "late", addr: "10.0.0.2:2377", raftPort: 7946, raftId: 0 },
  tls: { certPem: "cert", keyPem: "key", caPem: "root" },
};

function relayed(callJoin: CallJoin): CallJoin {
  const { port1: main, port2: raft } = new MessageChannel();
  main.on("message", (message) => void answerJoin(message, callJoin));
  onTestFinished(() => main.close());
  return joinThrough(raft);
}

test("gives each call its own response", async () => {
  const join = relayed(async ({ address }) => ({ raftId: 7, clusterId: address, members: [] }));
  const responses = await Promise.all([join(CALL), join({ ...CALL, address: "other:2377" })]);
  expect(responses.map(({ clusterId }) => clusterId)).toEqual([CALL.address, "other:2377"]);
});

test("keeps a refusal's code and its hint at the leader", async () => {
  const leaderAddr = "10.0.0.3:2377";
  const refusal = new ClusterError("UNAVAILABLE", "this manager does not lead", { leaderAddr });
  const error = await relayed(() => Promise.reject(refusal))(CALL).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(ClusterError);
  expect(error).toMatchObject({ code: "UNAVAILABLE", message: refusal.message, leaderAddr });
});
