import { expect, test } from "vitest";
import { nodeState } from "./node-state.ts";
import { liveNode, liveProblem } from "./testing.ts";

const about = { nodes: [{ id: "n1", name: "worker-1" }] };

test.each([
  ["Ready", "good", {}, []],
  ["Drained", "idle", { availability: "drain" }, []],
  ["Paused", "idle", { availability: "pause" }, []],
  ["Down", "critical", { state: "down", availability: "drain" }, []],
  ["Disconnected", "warning", { state: "disconnected" }, []],
  ["Unreachable", "critical", { reachability: "unreachable" }, []],
  ["Unreachable", "critical", {}, [liveProblem({ kind: "quorum", ...about })]],
  ["Ready", "good", { id: "n2" }, [liveProblem({ kind: "quorum", ...about })]],
  ["Ready", "good", {}, [liveProblem({ kind: "crash-loop", ...about })]],
  ["Low on disk", "warning", {}, [liveProblem({ kind: "disk", severity: "warning", ...about })]],
] as const)("a node is %s (%s): %j", (word, tone, fields, problems) => {
  expect(nodeState(liveNode(fields), problems)).toMatchObject({ word, tone });
});
