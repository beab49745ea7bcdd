import { expect, test } from "vitest";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { LABELS_WITH_NEWEST } from "../../test/lib/newest-label.ts";
import { node, service } from "../../test/lib/objects.ts";
import { State } from "../store/state.ts";
import { checkLeaderKnows, explainRefusal } from "./older-leader.ts";

const LEADER = "a" as NodeId;
const UNKNOWN_CALL = new ClusterError(
  "UNIMPLEMENTED",
  "/skep.v1.Control/ActOnCluster is not known here",
  { reason: { kind: "unknown-call" } },
);

function ledBy(skepVersion: string): State {
  const state = new State();
  const { description = expect.unreachable(), ...rest } = node(LEADER);
  state.put("node", { ...rest, role: "manager", description: { ...description, skepVersion } });
  state.put("service", service("db", { Labels: { "skep.newest": "off" } }));
  return state;
}

function forward(state: State, document: object, id?: string): () => void {
  const specJson = new TextEncoder().encode(JSON.stringify(document));
  const request = { kind: "service", specJson, ...(id !== undefined && { id }) };
  return () => checkLeaderKnows(state, LEADER, request, LABELS_WITH_NEWEST);
}

test("a label that the leader does not know is not forwarded, however the spec is spelt", () => {
  const document = { labels: { "skep.newest": "on" } };
  expect(forward(ledBy("0.7.0"), document)).toThrow(
    "the label skep.newest needs feature level 8, which this swarm gets when all nodes have run",
  );
  const typed = { Labels: { "Skep.Newest": "on" } };
  expect(forward(ledBy("0.7.0"), typed)).toThrow("the label skep.newest needs feature level 8");
  expect(forward(ledBy(SKEP_VERSION), document)).not.toThrow();
});

test("a stack with such a label is not forwarded either", () => {
  const deploy = (Labels: object) => () => {
    const body = { Spec: { Services: [{ Name: "shop_db" }, { Name: "shop_web", Labels }] } };
    const request = { action: "deploy-stack", argumentsJson: Buffer.from(JSON.stringify(body)) };
    checkLeaderKnows(ledBy("0.7.0"), LEADER, request, LABELS_WITH_NEWEST);
  };
  expect(deploy({ "skep.newest": "on" })).toThrow("skep.newest needs feature level 8");
  expect(deploy({ "skep.http": "shop.test:80" })).not.toThrow();
});

test("other labels, and those that the service has already, are left to the leader", () => {
  expect(forward(ledBy("0.7.0"), { Labels: { "skep.cron": "* * * * *" } })).not.toThrow();
  expect(forward(ledBy("0.7.0"), { Labels: { "skep.newest": "off" } }, "db")).not.toThrow();
});

test("an unknown call names the older leader, and other errors stay as they are", () => {
  expect(explainRefusal(ledBy("0.7.0"), LEADER, UNKNOWN_CALL)).toMatchObject({
    code: "FAILED_PRECONDITION",
    message: expect.stringContaining("manager host-a runs Skep 0.7.0 (level 7) and does not know"),
  });
  expect(explainRefusal(ledBy(SKEP_VERSION), LEADER, UNKNOWN_CALL)).toBe(UNKNOWN_CALL);
  const other = new ClusterError("UNIMPLEMENTED", "cluster volumes are not supported");
  expect(explainRefusal(ledBy("0.7.0"), LEADER, other)).toBe(other);
});

test("an unknown action names the older leader", () => {
  const unknown = new ClusterError("NOT_FOUND", "action: use-copies: expected one of move-volume", {
    reason: { kind: "unknown-call" },
  });
  expect(explainRefusal(ledBy("0.7.0"), LEADER, unknown).message).toContain(
    "host-a runs Skep 0.7.0 (level 7) and does not know this command",
  );
  expect(explainRefusal(ledBy(SKEP_VERSION), LEADER, unknown)).toBe(unknown);
});
