import { expect, test } from "vitest";
import { TaskRejected } from "../runtime/runtime.ts";
import { Assignment } from "./assignment.ts";
import { withOwnedVolumes } from "./volumes-driver.ts";

/** Resolves with the marks of the task's two mounts. */
async function prepare(found, identities) {
  const Mounts = ["shop_given", "shop_{{.Task.Slot}}"].map((Source) => ({
    Type: "volume",
    Source,
  }));
  const Labels = { "com.docker.stack.namespace": "shop" };
  const spec = { Name: "shop_db", Labels, TaskTemplate: { ContainerSpec: { Mounts } } };
  const assignment = new Assignment();
  const volumeOwners = { 1: { stack: "shop", owner: "own", identities } };
  assignment.specs.set("s@1", { id: "s@1", spec });
  assignment.tasks.set("t", { task: { id: "t", slot: 2 }, specRevision: "s@1", volumeOwners });
  const volumeIdentity = async (name) => (name === "shop_2" ? found : "created:1");
  const runnable = assignment.runnable("t", "n", {});
  const signal = AbortSignal.timeout(5_000);
  const marked = await withOwnedVolumes({ name: "docker", volumeIdentity }, runnable, signal);
  return marked.spec.TaskTemplate.ContainerSpec.Mounts.map(
    (one) => one.VolumeOptions?.Labels["skep.created-for"],
  );
}

async function expectRejected(prepared) {
  await expect(prepared).rejects.toThrow(TaskRejected);
  await expect(prepared).rejects.toThrow("skep access hand-over shop --volume shop_2");
}

test.each([
  ["", ["task:none"]],
  ["task:earlier.own", ["task:none"]],
  ["task:earlier", ["task:*", "created:5"]],
  ["created:5", ["task:*", "created:5"]],
  ["external", [""]],
])("gives a task the volume %j if its team has %j, and marks a new one", async (found, its) => {
  expect(await prepare(found, its)).toEqual([undefined, "t.own"]);
});

test.each([
  ["task:earlier", ["task:none"]],
  ["task:earlier.other", ["task:none"]],
  ["unmarked", ["task:none"]],
  ["created:6", ["task:*", "created:5"]],
  ["external", ["task:*", "created:5"]],
])("rejects a task for the volume %j if its team has %j", async (found, its) => {
  await expectRejected(prepare(found, its));
});
