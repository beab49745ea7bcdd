import { expect, test } from "vitest";
import { FEATURE_LEVEL } from "../../../shared/domain/feature-level.ts";
import type { Mount, ServiceSpec } from "../../../shared/domain/spec.ts";
import { node } from "../../../test/lib/objects.ts";
import { member, OrderCluster } from "../../../test/lib/order-cluster.ts";
import { listStackVolumes } from "./volumes.ts";

const OWN = { Labels: { "com.docker.stack.namespace": "s" } };
const own = (Source: string, more = {}): Mount => ({
  Type: "volume",
  Source,
  Target: `/${Source}`,
  VolumeOptions: { ...OWN, ...more },
});
const mounting = (name: string, Mounts: readonly Mount[], more: ServiceSpec = {}) =>
  member(name, 1, "serve", { TaskTemplate: { ContainerSpec: { Mounts } }, ...more });

/** @param held the volumes of the node `d`, each with the stack that its label names */
async function verdicts(
  specs: readonly ServiceSpec[],
  held: Record<string, string | undefined>,
  request = {},
  state: "ready" | "down" = "ready",
) {
  const cluster = new OrderCluster();
  const base = node("d");
  const description = { ...base.description, featureLevel: FEATURE_LEVEL, runtime: "docker" };
  await cluster.found([{ ...base, description, status: { ...base.status, state } }]);
  await cluster.send(...specs);
  const holdings = Object.entries(held).map(([name, stack]) => [
    name,
    {
      copies: [
        { name, role: "other", identity: name.endsWith("swarms") ? "created:1" : "task:1", stack },
      ],
    },
  ]);
  const copies = { holdings: new Map([["d", new Map(holdings)]]), isRefreshing: () => false };
  const context = { subject: "s", views: { read: () => copies } };
  const { answer } = await cluster.store.update((tx) => listStackVolumes(request)(tx, 0, context));
  return Object.fromEntries(answer.Volumes.map(({ Name, Kept }) => [Name, Kept ?? "deleted"]));
}

test("only what the stack has created, and nothing else mounts, may be deleted", async () => {
  const nfs = { DriverConfig: { Name: "local", Options: { type: "nfs", device: ":/x" } } };
  const folder = "s_folder-data-0123abcd";
  const mounts = [
    ...["s_db", "s_shared", "s_found", "theirs", folder, "s_unused"].map((name) => own(name)),
    own("s_nfs", nfs),
    { Type: "volume", Source: "s_now-external", Target: "/x" } as const,
  ];
  const guest = { ...mounting("x", [own("s_shared")]), Name: "guest", Labels: {} };
  const held = {
    ...Object.fromEntries(["s_db", "s_shared", "s_now-external", folder].map((one) => [one, "s"])),
    s_found: undefined,
    s_earlier: "s",
    theirs: "t",
    s_x_db: "s_x",
  };
  expect(await verdicts([mounting("db", mounts), guest], held)).toEqual({
    s_db: "deleted",
    s_earlier: "deleted",
    s_shared: "guest mounts it",
    s_found: "the stack did not create it",
    theirs: "the stack did not create it",
    "s_now-external": "it is external",
    s_nfs: "its driver or its options name its place",
    [folder]: "it is a folder",
  });
});

test.each(["skep.lasting", "skep.migrate.kept"])(
  "an anonymous volume that Skep mounts with %s is the stack's",
  async (label) => {
    const Source = "a".repeat(64);
    const VolumeOptions = { Labels: { [label]: "image" } };
    const db = mounting("db", [{ Type: "volume", Source, Target: "/data", VolumeOptions }]);
    expect(await verdicts([db], { [Source]: undefined })).toEqual({ [Source]: "deleted" });
  },
);

test("after the services are gone, the labels and the file tell", async () => {
  const held = { s_db: "s", s_media: "s", s_found: undefined, other: undefined, s_swarms: "s" };
  expect(
    await verdicts([], held, { Declared: ["s_db", "s_found"], External: ["s_media"] }),
  ).toEqual({
    s_db: "deleted",
    s_media: "it is external",
    s_swarms: "the stack did not create it",
    s_found: "the stack did not create it",
  });
});

test("nothing is deleted on a node that is down", async () => {
  const { s_db } = await verdicts([], { s_db: "s" }, {}, "down");
  expect(s_db).toMatch(/is down or removed$/);
});
