import { beforeEach, describe, expect, test } from "vitest";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { newReview } from "../../../test/lib/review.ts";
import { updateRequest } from "../../api/requests.ts";
import { createFile, parseFile, removeFile, updateFile } from "../../control/file-writes.ts";
import { createService, updateService } from "../../control/service-writes.ts";
import { FEATURES } from "../../process/features.ts";
import { versionsOf } from "../../store/data-versions.ts";
import { storeForTest } from "../../store/testing.ts";
import type { Store, WriteTx } from "../../store/types.ts";
import { NO_VIEWS } from "../../topics/duty-views.ts";
import { rollOut } from "./roll-out.ts";

const NO_AUTH = new Uint8Array(0);
const CONTEXT = { now: 0, features: FEATURES, views: NO_VIEWS, review: newReview() };
const LATER = 1_000_000;
let store: Store;

const file = (text: string, labels = {}) =>
  parseFile({ Name: "key", Labels: labels, Data: Buffer.from(text).toString("base64") });

const using = (id: string, more: Partial<ServiceSpec> = {}): ServiceSpec => ({
  Name: "web",
  TaskTemplate: { ContainerSpec: { Image: "a", Secrets: [{ SecretID: id, SecretName: "key" }] } },
  ...more,
});

/** @returns the id of the newest version */
async function set(id: string, text: string, now = 0): Promise<string> {
  await store.update((tx) => {
    const [current] = tx.by("secret", "name", "key");
    if (current === undefined) createFile(tx, "secret", file(text), { id, now }, []);
    else {
      const { versionIndex } = current.meta;
      const request = { id: current.id, versionIndex, replaceData: true };
      updateFile(tx, "secret", request, file(text), { id, now }, []);
    }
  });
  return store.view((tx) => tx.by("secret", "name", "key")[0]?.id ?? "");
}

const view = () => store.view((tx) => tx.get("service", "web" as ServiceId));
const usedSecret = () => view()?.spec.TaskTemplate?.ContainerSpec?.Secrets?.[0]?.SecretID;
const create = (spec: ServiceSpec) =>
  store.update((tx) =>
    createService(tx, "web" as ServiceId, spec, { registryAuth: NO_AUTH }, CONTEXT),
  );
const update = (spec: ServiceSpec, versionIndex: number, rollback: "" | "previous" = "") =>
  store.update((tx) =>
    updateService(
      tx,
      updateRequest({ kind: "service", id: "web", versionIndex, specJson: NO_AUTH, rollback }),
      spec,
      CONTEXT,
    ),
  );

beforeEach(async () => {
  ({ store } = storeForTest());
  await set("v1", "one");
});

describe("new data of a secret", () => {
  test("makes a new version, unless it is the same", async () => {
    expect(await set("v2", "one")).toBe("v1");
    expect(await set("v2", "two")).toBe("v2");
    expect(store.view((tx) => versionsOf(tx, "secret", "key")).map(({ id }) => id)).toEqual([
      "v2",
      "v1",
    ]);
  });

  test("rolls out to the services that use it, with their next spec", async () => {
    await create(using("v1"));
    await set("v2", "two");
    const roll = (now: number) => store.update((tx: WriteTx) => rollOut(tx, now));
    expect(await roll(0)).toEqual([]);
    expect(await roll(LATER)).toEqual(["web"]);
    expect(usedSecret()).toBe("v2");
    expect(view()?.specVersion).toBe(2);
    // Only once: a service that was rolled back stays there.
    await update(using("v1"), view()?.meta.versionIndex ?? 0);
    expect(await roll(LATER)).toEqual([]);
    expect(usedSecret()).toBe("v1");
  });

  test("comes with the spec when one deploy changes both", async () => {
    await create(using("v1"));
    const read = view()?.meta.versionIndex ?? 0;
    await set("v2", "two");
    await update(using("v2", { Labels: { changed: "too" } }), read);
    expect(await store.update((tx) => rollOut(tx, LATER))).toEqual([]);
    expect(view()?.specVersion).toBe(2);
  });

  test("causes no `update out of sequence` for a client that read the service before", async () => {
    await create(using("v1"));
    const read = view()?.meta.versionIndex ?? 0;
    await set("v2", "two");
    await store.update((tx) => rollOut(tx, LATER));
    await update(using("v2", { Labels: { changed: "too" } }), read);
    expect(view()?.spec.Labels).toEqual({ changed: "too" });
  });

  test("stays when a client read the service before the rollout and changes something else", async () => {
    await create(using("v1"));
    const read = view()?.meta.versionIndex ?? 0;
    await set("v2", "two");
    await store.update((tx) => rollOut(tx, LATER));
    await update(using("v1", { Labels: { changed: "too" } }), read);
    expect(view()?.spec.Labels).toEqual({ changed: "too" });
    expect(usedSecret()).toBe("v2");
  });

  test("reaches a service that was rolled back to an older version", async () => {
    await create(using("v1"));
    await set("v2", "broken");
    await store.update((tx) => rollOut(tx, LATER));
    await update(using("v2"), view()?.meta.versionIndex ?? 0, "previous");
    await set("v3", "mended");
    expect(await store.update((tx) => rollOut(tx, LATER))).toEqual(["web"]);
    expect(usedSecret()).toBe("v3");
  });

  test("rolls out in several writes when an entry has no room for all services", async () => {
    const names = Array.from({ length: 12 }, (_, at) => `web${at}`);
    for (const Name of names) {
      const spec = using("v1", { Name, Labels: { long: "x".repeat(300_000) } });
      await store.update((tx) =>
        createService(tx, Name as ServiceId, spec, { registryAuth: NO_AUTH }, CONTEXT),
      );
    }
    await set("v2", "two");
    const changed: string[] = [];
    for (let i = 0; i < names.length; i++) {
      changed.push(...(await store.update((tx) => rollOut(tx, LATER))));
    }
    expect(changed.toSorted()).toEqual(names.toSorted());
  });

  test("rolls out after the leader's clock was set back", async () => {
    await create(using("v1"));
    await set("v2", "two");
    expect(await store.update((tx) => rollOut(tx, -LATER))).toEqual(["web"]);
  });

  test("is rolled back together with the spec", async () => {
    await create(using("v1"));
    await set("v2", "two");
    await store.update((tx) => rollOut(tx, LATER));
    await update(using("v2"), view()?.meta.versionIndex ?? 0, "previous");
    expect(usedSecret()).toBe("v1");
  });

  test("leaves a service alone that was rolled back right after two changes", async () => {
    await create(using("v1"));
    await set("v2", "two");
    await update(using("v2"), view()?.meta.versionIndex ?? 0);
    await set("v3", "three", 3_000);
    const roll = (now: number) => store.update((tx) => rollOut(tx, now));
    expect(await roll(5_000)).toEqual(["web"]);
    await update(using("v3"), view()?.meta.versionIndex ?? 0, "previous");
    expect(await roll(8_000)).toEqual([]);
    expect(usedSecret()).toBe("v2");
  });

  test("does not run a job again", async () => {
    await create(using("v1", { Mode: { ReplicatedJob: {} } }));
    await set("v2", "two");
    expect(await store.update((tx) => rollOut(tx, LATER))).toEqual([]);
    expect(usedSecret()).toBe("v1");
  });

  test("reaches a scheduled job without a run", async () => {
    await create(using("v1", { Mode: { ReplicatedJob: {} }, Labels: { "skep.cron": "@daily" } }));
    await set("v2", "two");
    expect(await store.update((tx) => rollOut(tx, LATER))).toEqual(["web"]);
    expect([usedSecret(), view()?.jobIteration]).toEqual(["v2", undefined]);
  });
});

test("keeps the last versions and those in use", async () => {
  await create(using("v1"));
  for (let i = 2; i <= 12; i++) await set(`v${i}`, `text ${i}`);
  const ids = store.view((tx) => versionsOf(tx, "secret", "key")).map(({ id }) => id);
  expect(ids).toEqual(["v12", "v11", "v10", "v9", "v8", "v1"]);
});

test("a secret goes with all its versions, and not while a service uses one", async () => {
  await create(using("v1"));
  await set("v2", "two");
  const remove = () => store.update((tx) => removeFile(tx, "secret", "v2", []));
  await expect(remove()).rejects.toThrow("secret 'key' is in use by the following service: web");
  await store.update((tx) => tx.remove("service", "web" as ServiceId));
  await remove();
  expect(store.view((tx) => tx.count("secret"))).toBe(0);
});
