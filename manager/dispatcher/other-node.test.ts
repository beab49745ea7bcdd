import { expect, test } from "vitest";
import { specRevisionId } from "../../shared/util/ids.ts";
import { lastRunElsewhereIn } from "./other-node.ts";

const Mounts = [{ Type: "volume", Source: "data", Target: "/data" }];
const db = (Image: string) => ({ TaskTemplate: { ContainerSpec: { Image, Mounts } } });
const on = (nodeId: string, createdMs: number, state = "shutdown", slot = 1) => ({
  serviceId: "s",
  slot,
  nodeId,
  meta: { createdMs },
  status: { state },
  milestonesMs: ["assigned", "rejected"].includes(state) ? [0] : [0, 1, 2, 3, 4, 5, 6],
});
const OUTDATED = { ...on("a", 1), specVersion: 1 };
const get = (_table, id) => (id === specRevisionId("s", 1) ? { spec: db("db:0") } : undefined);

test.each([
  ["has come back from another node", [on("b", 2), on("a", 1)], "db:1", true],
  ["has crashed here since", [on("b", 1), on("a", 2, "failed")], "db:1", false],
  ["has failed on another node", [on("a", 1), on("b", 2, "failed")], "db:1", false],
  ["has only failed, and on another node", [on("b", 2, "failed")], "db:1", true],
  ["has failed elsewhere after an update", [OUTDATED, on("b", 2, "failed")], "db:1", true],
  ["was updated here", [on("b", 0), OUTDATED], "db:1", false],
  ["was rejected by another node", [on("a", 1), on("b", 2, "rejected")], "db:1", false],
  ["has a sibling elsewhere", [on("a", 1), on("b", 2, "running", 2)], "db:1", false],
  ["is pinned", [on("b", 2)], "db:1@sha256:1", false],
])("decides whether a replica that %s follows another node", (_, earlier, image, expected) => {
  const next = on("a", 3, "assigned");
  const tx = { by: () => [...earlier, next], get };
  expect(lastRunElsewhereIn(tx)(next, db(image)) !== undefined).toBe(expected);
});

const NFS = { DriverConfig: { Options: { type: "nfs", o: "addr=nas", device: ":/data" } } };
const SIBLING = on("a", 1, "running", 2);

test.each([
  ["a volume on each node", { Source: "data" }, [], false],
  ["a share", { Source: "data", VolumeOptions: NFS }, [], true],
  ["a share that a sibling here writes", { Source: "data", VolumeOptions: NFS }, [SIBLING], false],
  ["its own volume, beside a sibling", { Source: "data-{{.Task.Slot}}" }, [SIBLING], true],
])("decides whether one of two replicas with %s follows", (_, mount, others, expected) => {
  const ContainerSpec = { Image: "db:1", Mounts: [{ ...Mounts[0], ...mount }] };
  const spec = { Mode: { Replicated: { Replicas: 2 } }, TaskTemplate: { ContainerSpec } };
  const next = on("a", 3, "assigned");
  const tx = { by: () => [on("b", 2), ...others, next], get };
  expect(lastRunElsewhereIn(tx)(next, spec) !== undefined).toBe(expected);
});
