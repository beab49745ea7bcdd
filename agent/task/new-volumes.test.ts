import { expect, test } from "vitest";
import { TaskRejected } from "../runtime/runtime.ts";
import { Assignment } from "./assignment.ts";
import { withNewVolumes } from "./volumes-driver.ts";

function prepare(identities) {
  const Mounts = ["shop_given", "shop_{{.Task.Slot}}"].map((Source) => ({
    Type: "volume",
    Source,
  }));
  const Labels = { "com.docker.stack.namespace": "shop" };
  const spec = { Name: "shop_db", Labels, TaskTemplate: { ContainerSpec: { Mounts } } };
  const assignment = new Assignment();
  assignment.specs.set("s@1", { id: "s@1", spec, newVolumeMounts: [1] });
  assignment.tasks.set("t", { task: { id: "t", slot: 2 }, specRevision: "s@1" });
  const runtime = { name: "docker", volumeIdentity: async (name) => identities[name] ?? "" };
  return withNewVolumes(runtime, assignment.runnable("t", "n", {}), AbortSignal.timeout(5_000));
}

test.each(["", "task:earlier"])(
  "marks a team's new volume that is %j, and no other",
  async (found) => {
    const { spec } = await prepare({ shop_2: found, shop_given: "created:1" });
    const labels = spec.TaskTemplate.ContainerSpec.Mounts.map((one) => one.VolumeOptions?.Labels);
    expect(labels).toEqual([undefined, { "skep.created-for": "t" }]);
  },
);

test.each(["created:1", "unmarked", "external"])(
  "rejects a team's task for a volume that is %s",
  async (found) => {
    const prepared = prepare({ shop_2: found });
    await expect(prepared).rejects.toThrow(TaskRejected);
    await expect(prepared).rejects.toThrow("skep access hand-over shop --volume shop_2");
  },
);
