import { expect, test } from "vitest";
import { programFor } from "../program/program.ts";

const FAILS = { Passes: false, Detail: "status 503" };

test.each([
  ["one", "ready", { Passes: true }, "serving"],
  ["one", "down", { Passes: true }, "unknown (node down)"],
  ["one", "ready", FAILS, "not serving (status 503), standby"],
  ["one", "ready", { ...FAILS, Unfit: true }, "not serving (status 503), can't take over"],
  ["all", "ready", FAILS, "not serving (status 503)"],
])("with serve=%s, a task on a %s node with %j is: %s", async (serve, State, SkepCheck, text) => {
  const Labels = { "skep.lb.check": "8008/primary", "skep.lb.serve": serve };
  const db = { ID: "db", Spec: { Name: "db", Labels } };
  const Status = { State: "running", SkepCheck };
  const answers = {
    "/tasks": [{ ID: "t", ServiceID: "db", NodeID: "n", DesiredState: "running", Status }],
    "/nodes": [{ ID: "n", Status: { State } }],
    "/services": [db],
    "/services/db": db,
  };
  const said = [];
  const call = async (path) => answers[path];
  const api = () => ({ call, find: call });
  const program = programFor({ api, now: () => 0, write: (line) => said.push(line) });
  await program.parseAsync(["service", "ps", "db"], { from: "user" });
  const inTable = text.endsWith("standby") ? "standby" : text;
  expect(said.splice(0).join("")).toContain(`Running, ${inTable}`);
  await program.parseAsync(["service", "ps", "db", "--format", "{{.CurrentState}}"], {
    from: "user",
  });
  expect(said.join("")).toBe(`Running, ${text}\n`);
});
