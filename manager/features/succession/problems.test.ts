import { expect, test } from "vitest";
import { newNode } from "../../ca/issuance.ts";
import { State } from "../../store/state.ts";
import { adviceFor } from "./problems.ts";

test("nobody is told to wipe the machine on which the cluster was restored", () => {
  const state = new State();
  const named = (id: string, hostname: string, role = "worker") => ({
    ...newNode(id, role, "active", { addr: "" }),
    description: { hostname, skepVersion: "0.4.0" },
  });
  state.put("node", { ...named("new", "a", "manager"), manager: { raftId: 1, addr: "a:2377" } });
  const text = adviceFor(state, [named("old", "a"), named("other", "b")]);
  expect(text).toMatch(/^Keep b off, or wipe it /);
  expect(text).toMatch(/called a too: don't wipe that one.* `skep node rm old`\.$/);
});
