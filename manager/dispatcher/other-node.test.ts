import { expect, test } from "vitest";
import { EXTERNAL } from "../../shared/domain/volumes/volume-identity.ts";
import { specRevisionId } from "../../shared/util/ids.ts";
import { homeAt } from "../volumes/home.ts";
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

const USED_ON_B = { ...homeAt("data", "b", () => undefined, undefined), used: true };
const failedOver = (before) => homeAt("data", "a", () => undefined, before);
const [LEFT, MOVED] = [failedOver(USED_ON_B), { ...failedOver(undefined), used: true }];
const [DATA, PER_SLOT] = [{ Source: "data" }, { Source: "data-{{.Task.Slot}}" }];
const SHARE = { Source: "nas", Target: "/nas", VolumeOptions: NFS };
const EARLIER = on("a", 1, "shutdown", 2);

test.each([
  ["without its volume", [DATA], { data: LEFT }, [EARLIER], false],
  ["without its slot's volume", [PER_SLOT], { "data-1": MOVED, "data-2": LEFT }, [EARLIER], false],
  ["with its volume", [DATA], { data: MOVED }, [EARLIER], true],
  ["with one of two volumes", [DATA, PER_SLOT], { data: LEFT, "data-2": MOVED }, [EARLIER], true],
  ["with a share", [DATA, SHARE], { data: LEFT }, [EARLIER], true],
  [
    "with a volume that has turned out to be a share",
    [DATA],
    { data: failedOver({ ...USED_ON_B, identity: EXTERNAL }) },
    [EARLIER],
    true,
  ],
  ["after an update", [DATA], { data: LEFT }, [{ ...EARLIER, specVersion: 1 }], true],
  ["after its task here has left the history", [DATA], { data: LEFT }, [], true],
])("decides whether a replica that comes back %s follows", (_, mounts, homes, here, expected) => {
  const ContainerSpec = { Image: "db:1", Mounts: mounts.map((one) => ({ ...Mounts[0], ...one })) };
  const spec = { Labels: { "skep.volume": "anywhere" }, TaskTemplate: { ContainerSpec } };
  const next = on("a", 3, "assigned", 2);
  const tx = {
    by: () => [...here, on("b", 2, "shutdown", 2), next],
    get: (table, id) => (table === "volumeHome" ? homes[id] : get(table, id)),
  };
  expect(lastRunElsewhereIn(tx)(next, spec) !== undefined).toBe(expected);
});
