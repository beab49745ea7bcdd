import { expect, test } from "vitest";
import { withReboot } from "../../../../shared/domain/nodes/node-reboot.ts";
import { programFor } from "../../../program/program.ts";

function clusterInReboot() {
  const run = { named: [], upgrade: false, ifNeeded: false, runMs: 1, untilMs: 2 };
  const at = (step, Availability, availability) =>
    withReboot(
      { Availability, Labels: { zone: "z" } },
      { ...run, step, availability, waits: [], keeps: [], enough: {} },
    );
  const specs = {
    a: at("stopping", "drain", "active"),
    b: at("queued", "pause", "active"),
    c: { Availability: "drain" },
  };
  const nodeOf = (ID) => ({ ID, Version: {}, Spec: specs[ID], Description: { Hostname: ID } });
  const call = async (path, { body } = {}) => {
    const [, , id, action] = path.split("/");
    if (action === "update") specs[id] = body;
    return id === undefined ? Object.keys(specs).map(nodeOf) : nodeOf(id);
  };
  const cancel = async (...names) => {
    const said = [];
    const program = programFor({ api: () => ({ call }), write: (text) => said.push(text) });
    await program.parseAsync(["node", "reboot", "--cancel", ...names], { from: "user" });
    return said.join("");
  };
  return { specs, cancel };
}

test("--cancel gives each node of the run its own availability back, and no other", async () => {
  const { specs, cancel } = clusterInReboot();
  expect(await cancel()).toContain("The reboot of a is cancelled. Its availability is active.");
  expect(specs).toEqual({
    a: { Availability: "active", Labels: { zone: "z" } },
    b: { Availability: "pause", Labels: { zone: "z" } },
    c: { Availability: "drain" },
  });
  expect(await cancel()).toContain("Nothing to change");
});

test("--cancel with a name leaves the other nodes in the run", async () => {
  const { specs, cancel } = clusterInReboot();
  await cancel("b");
  expect([specs.a, specs.b].map(({ Labels }) => "skep.reboot" in Labels)).toEqual([true, false]);
});
