/** A reset or a removal deletes what a preview has made, and nothing else. */
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { DAY_MS } from "../../../shared/util/time-units.ts";
import { SNAPSHOT_WRITES } from "../../lib/model-disk.ts";
import { app, mounting, PreviewCluster, STACK, shopIn } from "./preview-cluster.ts";

let cluster: PreviewCluster;
let admin: ReturnType<PreviewCluster["client"]>;

beforeEach(async () => {
  cluster = await PreviewCluster.withStaging();
  admin = cluster.client();
});
afterEach(() => cluster.stop());

const contentOf = (volume) => cluster.disk(cluster.homes()[volume]).contentOf(volume);
const otherNodes = (volume) => ["a", "b", "c"].filter((id) => id !== cluster.homes()[volume]);
const enable = (change) => admin.act("enable-previews", "staging", change);
const remove = async (stack = STACK) => {
  await admin.act("remove-preview", stack);
  await cluster.run(10);
};

describe("the reset of a preview", () => {
  const DATA = `${STACK}_data`;
  const reset = (rest = {}) => admin.open("pr-42", { ResetID: cluster.previews()[0].ID, ...rest });
  const variables = () => cluster.store.view((tx) => tx.get("stackVariables", STACK)?.values);

  beforeEach(async () => {
    await admin.act("change-variables", "staging", { IsImport: true });
    await cluster.up();
    await admin.act("change-variables", STACK, { Set: [{ Name: "OWN", Value: "only copy" }] });
    await cluster.run(60);
  });

  test("keeps its own values, its place and no data, also if its client leaves", async () => {
    await enable({ Max: 1 });
    const [before, written] = [variables(), contentOf(DATA)];
    expect(await reset()).toMatchObject({
      State: "resetting",
      Notes: [expect.stringContaining("5c1f09ab")],
    });
    await expect(admin.open("pr-43")).rejects.toThrow("at most 1 preview");
    cluster.failOver();
    await cluster.run(15);
    expect(cluster.previews()).toMatchObject([{ State: "new" }]);
    await expect(admin.deploy(STACK, shopIn(STACK), cluster.variablesOf(STACK))).rejects.toThrow(
      "does not have the data",
    );
    await cluster.up();
    expect(contentOf(DATA)).toBeGreaterThan(SNAPSHOT_WRITES);
    expect(contentOf(DATA)).toBeLessThan(written);
    expect(variables()).toEqual(before);
  });

  test("with --empty leaves it without data", async () => {
    await reset({ Empty: true });
    await cluster.run(15);
    await cluster.up();
    expect(contentOf(DATA)).toBeLessThan(SNAPSHOT_WRITES);
  });

  test("waits for no node that has none of its data", async () => {
    await cluster.setState(otherNodes(DATA)[0], "down");
    await reset();
    await cluster.run(15);
    expect(cluster.previews()).toMatchObject([{ State: "new" }]);
  });

  const reader = {
    Name: "reader",
    TaskTemplate: app("x", "x", { container: mounting(DATA) }).TaskTemplate,
  };
  test.each([
    [
      "no paused snapshot",
      () => cluster.store.update((tx) => tx.remove("volumeBackup", "staging_data")),
    ],
    ["which may have its data", () => cluster.setState(cluster.homes()[DATA], "down")],
    ["the service reader", () => admin.create("service", reader)],
    [
      "password",
      () =>
        cluster.store.update((tx) => tx.remove("secret", cluster.named("secret", "password").id)),
    ],
  ])("is refused before it removes anything: %s", async (why, spoil) => {
    await spoil();
    await expect(admin.open("pr-42", { Resets: true })).rejects.toThrow(why);
    await expect(reset()).rejects.toThrow(why);
    await cluster.run(5);
    expect(cluster.previews()).toMatchObject([{ State: "deployed" }]);
  });

  test("yields to a removal, and brings no removed preview back", async () => {
    const { ID } = await reset();
    await remove();
    await expect(admin.open("pr-42", { ResetID: ID })).rejects.toThrow("was removed meanwhile");
    expect(cluster.tracesOf(STACK)).toEqual([]);
  });
});

describe("the removal of a preview", () => {
  test("waits for a node with an old copy, and for no other that is down", async () => {
    await cluster.up();
    const first = cluster.homes()[`${STACK}_data`];
    const [second, unrelated] = otherNodes(`${STACK}_data`);
    await cluster.move(`${STACK}_data`, `host-${second}`);
    await cluster.run(20);
    for (const id of [first, unrelated]) await cluster.setState(id, "down");
    await remove();
    expect(cluster.previews()[0].WaitsFor).toEqual([
      `the node host-${first}, which may have its data`,
    ]);
    await cluster.setState(first, "ready");
    await cluster.run(20);
    expect(cluster.tracesOf(STACK)).toEqual([]);
  });

  test("deletes all that it has made, and nothing else", async () => {
    const others = () =>
      ["shop", "staging_", "staging-pr-4_"].map((name) => cluster.tracesOf(name));
    await cluster.up("pr-4");
    await cluster.run(120);
    const before = others();
    await cluster.up();
    await remove();
    expect(cluster.tracesOf(STACK)).toEqual([]);
    expect(others()).toEqual(before);
  });

  test("leaves a node's own volume of the same name", async () => {
    await cluster.up();
    const [other] = otherNodes(`${STACK}_data`);
    cluster.disk(other).volumes.set(`${STACK}_data`, "created:by-hand");
    await remove();
    expect(cluster.tracesOf(STACK)).toEqual([`the disk of ${other}`]);
  });

  test("during a build refuses the deploy, at once and later", async () => {
    const { ID } = await admin.open();
    const deploy = () => admin.deploy(STACK, shopIn(STACK), { Preview: ID });
    await admin.act("remove-preview", STACK);
    await expect(deploy()).rejects.toThrow("was removed meanwhile");
    await expect(
      admin.act("record-upload", STACK, { Name: "web:1", Digest: `sha256:${"1".repeat(64)}` }),
    ).rejects.toThrow("was removed meanwhile");
    await cluster.run(15);
    await expect(deploy()).rejects.toThrow("was removed meanwhile");
    expect(cluster.tracesOf(STACK)).toEqual([]);
    await admin.open();
    await expect(deploy()).rejects.toThrow("was removed meanwhile");
  });

  test("by its expiry outlasts an election, and waits for the node that has its data", async () => {
    await cluster.up();
    await admin.act("record-upload", STACK, { Name: "web:1", Digest: `sha256:${"1".repeat(64)}` });
    const [{ ID }] = cluster.previews();
    const first = cluster.homes()[`${STACK}_data`];
    await cluster.move(`${STACK}_data`, `host-${first === "a" ? "b" : "a"}`);
    await cluster.run(20);
    expect(cluster.disk(first).oldCopies.size).toBe(1);
    const home = cluster.homes()[`${STACK}_data`];
    await cluster.setState(home, "down");
    cluster.stop();
    await cluster.clock.advance(7 * DAY_MS);
    cluster.failOver();
    await cluster.run(10);
    const WaitsFor = [`the node host-${home}, which may have its data`];
    expect(cluster.previews()).toMatchObject([{ State: "removing", URLs: [], WaitsFor }]);
    await expect(admin.open()).rejects.toThrow("is being removed");
    cluster.failOver();
    await cluster.setState(home, "ready");
    await cluster.run(20);
    expect([...cluster.tracesOf(STACK), ...cluster.tracesOf(ID)]).toEqual([]);
  });

  test("is put off by each deploy", async () => {
    await enable({ LifetimeSeconds: 60 });
    await cluster.up();
    await cluster.run(40);
    await cluster.up();
    await cluster.run(40);
    expect(cluster.previews()).toMatchObject([{ State: "deployed" }]);
    await cluster.run(20);
    expect(cluster.previews()).toEqual([]);
  });

  test("waits while another stack uses its volume", async () => {
    await cluster.up();
    await admin.create("service", {
      ...app("x", "x", { container: mounting(`${STACK}_data`) }),
      Name: "reader",
      Labels: {},
    });
    await remove();
    expect(cluster.previews()[0].WaitsFor).toEqual(["the service reader, which uses a part of it"]);
    expect(contentOf(`${STACK}_data`)).toBeGreaterThan(SNAPSHOT_WRITES);
    await cluster.remove("reader");
    await cluster.run(15);
    expect(cluster.tracesOf(STACK)).toEqual([]);
  });

  test("after a refused first deploy spares one that has services", async () => {
    await cluster.up();
    await admin.act("remove-preview", STACK, { Unused: cluster.previews()[0].ID });
    expect(cluster.previews()).toMatchObject([{ State: "deployed" }]);
  });
});
