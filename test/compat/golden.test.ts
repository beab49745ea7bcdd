/** Reads the log, the snapshot and the backup that each release wrote (main.ts makes them). */

import { createReadStream } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { SERVICE_LABELS } from "../../manager/process/features.ts";
import {
  decodeStoreObject,
  encodeStoreObject,
  KINDS,
  TABLE_NAMES,
} from "../../manager/store/schema.ts";
import type { ReadTx } from "../../manager/store/types.ts";
import { skep } from "../../proto/messages.ts";
import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { backupChunks, verifyBackup } from "../../shared/node/backup-file.ts";
import type { LogIndex, NodeId } from "../../shared/util/ids.ts";
import { levelOfRelease, RELEASES } from "../lib/release.ts";
import { releasedObjects } from "./every-field.ts";
import { CHECKOUT } from "./level-5-objects.ts";
import { SOURCE } from "./level-8-objects.ts";
import { apply, contentOf, emptyStore, readRaft, unpack } from "./stored-files.ts";

function expectCluster(tx: ReadTx, version: string): void {
  const [cluster] = tx.all("cluster");
  expect(cluster?.rootCa.certPem).toContain("BEGIN CERTIFICATE");
  expect(cluster?.rootCa.joinTokenWorker).toMatch(/^SWMTKN-1-/);
  for (const role of ["manager", "worker"]) {
    const description = { hostname: `${role}-1`, runtime: "process", skepVersion: version };
    expect(tx.by("node", "role", role)).toMatchObject([{ spec: { Role: role }, description }]);
  }
}

/** The objects of `createObjects` in main.ts. */
function expectObjects(tx: ReadTx, name: string): void {
  const [network] = tx.by("network", "name", name);
  const [secret] = tx.by("secret", "name", name);
  const [config] = tx.by("config", "name", name);
  expect(network).toMatchObject({
    spec: { Driver: "overlay", Attachable: true },
    ipam: { pools: [expect.anything()] },
  });
  expect(new TextDecoder().decode(secret?.data)).toBe(`secret ${name}`);
  expect(new TextDecoder().decode(config?.data)).toBe(`config ${name}`);

  const step = (n: number): object => ({ TaskTemplate: { ContainerSpec: { Env: [`STEP=${n}`] } } });
  const [service] = tx.by("service", "name", name);
  expect(service).toMatchObject({ specVersion: 2, spec: step(2), previousSpec: step(1) });
  const revisions = tx.by("specRevision", "service", service?.id ?? "");
  expect(revisions.toSorted((a, b) => a.specVersion - b.specVersion)).toMatchObject([
    { specVersion: 1, spec: step(1) },
    { specVersion: 2, spec: step(2) },
  ]);
  const tasks = tx.by("task", "service", service?.id ?? "");
  const rows = tasks.map((task) => `${task.slot} v${task.specVersion} ${task.status.state}`);
  expect(rows.sort()).toEqual(["1 v1 shutdown", "1 v2 running", "2 v1 shutdown", "2 v2 running"]);
  for (const task of tasks) expect(tx.get("node", task.nodeId as NodeId)).toBeDefined();

  const [pending] = tx.by("service", "name", `${name}-pending`);
  expect(pending?.spec.TaskTemplate?.ContainerSpec).toMatchObject({
    Secrets: [{ SecretID: secret?.id }],
    Configs: [{ ConfigID: config?.id }],
  });
  expect(pending?.endpoint?.ports).toMatchObject([{ targetPort: 80, publishMode: "ingress" }]);
  expect(pending?.endpoint?.virtualIps.map((vip) => vip.networkId)).toContain(network?.id);
  const [task] = tx.by("task", "service", pending?.id ?? "");
  expect(task?.status.state).toBe("pending");
  expect(task?.networks.map((one) => one.networkId)).toContain(network?.id);
}

/** The objects of `createVolume` in main.ts. */
function expectVolume(tx: ReadTx, name: string): void {
  const [manager] = tx.by("node", "role", "manager");
  expect(tx.get("volumeHome", name)).toMatchObject({ nodeId: manager?.id, used: true });
  expect(tx.by("volumeMove", "volume", name)).toMatchObject([
    {
      sourceHostname: "worker-1",
      targetHostname: "manager-1",
      volumes: [{ name, oldCopy: expect.stringContaining(`${name}.old.`) }],
    },
  ]);
  expect(tx.get("volumeBackup", name)?.last?.snapshot).toMatch(/^[0-9a-f]{8,}$/);
  expect(tx.by("stackVersion", "stack", name)).toMatchObject([
    { version: 1, services: [{ spec: { Name: `${name}_db` } }] },
  ]);
}

/** What `storeSettings` of level-4-objects.ts has set. */
function expectSettings(tx: ReadTx): void {
  expect([...tx.all("cluster")]).toMatchObject([
    {
      spec: {
        NetworkDefaults: { Encrypted: true },
        TaskDefaults: { LogLimit: { MaxSize: "7m", MaxFiles: 3 } },
      },
      auditKeepMs: 90 * 86_400_000,
      accessCa: { keyPem: expect.stringContaining("PRIVATE KEY") },
      accessPort: { port: 2399, names: ["swarm.example.test"] },
      httpTrust: { networks: ["198.51.100.0/24"], header: "X-Real-IP" },
      floatingAddresses: [{ address: "192.0.2.50", prefix: 24 }],
    },
  ]);
  expect([...tx.all("clusterBackup")]).toMatchObject([
    {
      keep: "last=9",
      secrets: { repository: "cluster-repository", password: "cluster-password" },
      last: { snapshot: expect.stringMatching(/^[0-9a-f]{8,}$/) },
    },
  ]);
  expect([...tx.all("backupDrill")]).toMatchObject([
    { schedule: "0 3 29 2 *", timezone: "Europe/Paris" },
  ]);
}

/** What `storeTeam` has made. */
function expectTeam(tx: ReadTx, name: string): void {
  const stack = `${name}-team`;
  const { owner } = tx.get("ownedStack", stack) ?? expect.unreachable();
  const login = (suffix: string): unknown =>
    [...tx.all("access")].find((one) => one.name === `${name}-${suffix}`);
  const [rights, digest] = [{ role: "deploy", stacks: [stack] }, /^[0-9a-f]{64}$/];
  expect(login("login")).toMatchObject({
    ...rights,
    grants: [expect.stringContaining("8080")],
    keyDigest: expect.stringMatching(digest),
  });
  expect(login("page")).toMatchObject({ ...rights, tokenDigest: expect.stringMatching(digest) });
  expect(login("ci")).toMatchObject({
    ...rights,
    trust: { claims: expect.arrayContaining(["repository_id=7"]) },
  });
  expect(tx.by("service", "name", `${stack}_db`)).toMatchObject([{ owner }]);
  expect(tx.get("ownedVolume", `${stack}_data`)).toMatchObject({ owner });
  expect(tx.by("uploadedImage", "owner", owner)).toMatchObject([{ name: "app:1", number: 1 }]);
  expect([...tx.all("auditRecord")].flatMap(({ changes }) => changes)).toContainEqual(
    expect.objectContaining({ name: `${stack}_db` }),
  );
}

/** What `storeServices` has made, and what `createVolume` leaves from level 4 on. */
function expectLevel4(tx: ReadTx, name: string): void {
  expectSettings(tx);
  expectTeam(tx, name);
  expect(tx.by("service", "name", `${name}-site`)[0]?.stoppedMs).toBeGreaterThan(0);
  expect([...tx.all("lastingVolume")].map((one) => one.name)).toContain(`${name}-renewed`);
  expect([...tx.all("volumeCopy")].filter(({ volume }) => volume === name)).toMatchObject([
    { role: "old", hostname: "worker-1", holder: expect.anything() },
  ]);
  expect([...tx.all("backupRepository")].map(({ volume }) => volume)).toContain(name);
}

/** What `storeLevel5` has made. */
function expectLevel5(tx: ReadTx, name: string): void {
  const stack = `${name}-git`;
  const { Commit: commit, Root: root, Remotes: remotes } = CHECKOUT;
  expect(tx.get("stackOrigin", stack)?.repository).toEqual({ commit, root, remotes });
  expect(tx.by("stackVersion", "stack", stack)).toMatchObject([{ commit, isDirty: true }]);
  expect([...tx.all("stackCommand")].map((command) => command.stack)).toContain(stack);
  const [service] = tx.by("service", "name", `${stack}_db`);
  expect(service).toMatchObject({ hasAuthExceptions: true, files: ["shop/compose.yaml"] });
  expect(service.spec.TaskTemplate.ContainerSpec.FromLabels.Check).toEqual({
    Port: 8008,
    Path: "/primary",
    IntervalMs: 5_000,
    Standby: { Port: 8008, Path: "/replica" },
  });
  expect([...tx.all("mountRecord")]).toContainEqual(
    expect.objectContaining({
      writer: `${name}-left_db`,
      name: `${name}-left_data`,
      target: "/data",
    }),
  );
}

/** What `storeLevel6` has made. */
function expectLevel6(tx: ReadTx, name: string): void {
  expect([...tx.all("cluster")]).toMatchObject([
    { spec: { ClientDefaults: { Careful: true }, ImageCopies: { Off: true } } },
  ]);
  expect([...tx.all("clusterBackup")]).toMatchObject([{ servesStacks: true }]);
  expect(tx.by("service", "name", `${name}-restored`)).toMatchObject([
    { spec: { Labels: { "skep.backup.restore": "15m", "skep.backup.dump-only": "on" } } },
  ]);
}

/** What `storeLevel7` has made. */
function expectLevel7(tx: ReadTx, name: string): void {
  const stack = `${name}-env`;
  expect(tx.get("stackVariables", stack)).toMatchObject({
    values: [{ name: "KEY", value: name }],
    forPreviews: [{ name: "KEY", value: "of previews" }],
  });
  expect(tx.by("stackVersion", "stack", stack)).toMatchObject([
    { variables: { values: [{ name: "KEY" }] } },
  ]);
  expect(tx.get("previewSettings", stack)).toMatchObject({ domain: `${name}.preview.test` });
  expect(tx.get("ownedStack", `${stack}-pr-1`)?.preview).toMatchObject({ parent: stack });
  expect(tx.by("service", "name", `${stack}_web`)).toMatchObject([
    { spec: { Labels: { "skep.api": "monitor", "skep.volume": "shared,follow" } } },
  ]);
  const records = tx.by("mountRecord", "storage", `${name}-left_data`);
  expect(records).toMatchObject([{ writers: "one" }]);
  expect(records[0]).not.toHaveProperty("otherNames");
}

/** What `storeLevel8` has made. */
function expectLevel8(tx: ReadTx, name: string): void {
  const stack = `${name}-shop`;
  const service = (short: string) => tx.by("service", "name", `${stack}_${short}`)[0];
  expect(service("worker").spec.Labels).toMatchObject({
    "skep.scale.queue": "bullmq:mail",
    "skep.scale.queue.prefix": "shop",
  });
  expect(service("report").spec.Labels).toMatchObject({ "skep.cron.timeout": "10m" });
  expect(service("db").privatePorts).toEqual([expect.stringMatching(/^\d+:5432\/tcp$/)]);
  expect(service("app")).toMatchObject({ fileReplicas: 2, spec: { SharesHome: true } });
  expect(tx.by("stackCommand", "stack", stack)).toContainEqual(
    expect.objectContaining({ source: SOURCE }),
  );
  expect(tx.get("serviceMemory", service("app").id)?.sizes[0].bytes).toBeGreaterThan(0);
  for (const { id } of tx.all("node"))
    expect(tx.get("nodeMemory", id)?.totalBytes).toBeGreaterThan(0);

  const [{ claims }] = tx.all("cluster");
  const ofAdmin = (claim: { service: string }): boolean => claim.service === `${stack}_admin`;
  expect(claims.routes.filter(ofAdmin)).toMatchObject([
    { place: `${stack}.example.test`, rules: ["skep.http.auth"] },
  ]);
  expect(claims.ports.filter(ofAdmin)).toMatchObject([{ addresses: ["127.0.0.1"], stack }]);

  const rotated = [...tx.all("secret")].filter(({ isRotated }) => isRotated);
  expect(rotated.map(({ spec }) => spec.Name)).toContain(`${name}-rotated`);
  const openHosts = ["mail.example.test"];
  expect(tx.get("previewSettings", `${name}-env`)).toMatchObject({ openHosts });
  expect(tx.get("ownedStack", `${name}-env-pr-2`)?.preview).toMatchObject({
    isConfined: true,
    openHosts,
  });
}

describe.each(RELEASES)("the files of version %s", (version) => {
  const level = levelOfRelease(version);
  let folder: string;
  beforeAll(() => {
    folder = unpack(version);
  });

  function expectNamed(tx: ReadTx, name: string): void {
    expectObjects(tx, name);
    if (level >= 3) expect(tx.level).toBe(level);
    if (level >= 3) expectVolume(tx, name);
    if (level >= 4) expectLevel4(tx, name);
    if (level >= 5) expectLevel5(tx, name);
    if (level >= 6) expectLevel6(tx, name);
    if (level >= 7) expectLevel7(tx, name);
    if (level >= 8) expectLevel8(tx, name);
  }

  function expectAll(tx: ReadTx): void {
    expectCluster(tx, version);
    expectNamed(tx, "early");
    expectNamed(tx, "late");
  }

  test("the log holds every object", async () => {
    const { entries } = await readRaft(folder);
    apply(emptyStore(), entries).view(expectAll);
  });

  test("the snapshot holds the early objects, and the log continues from it", async () => {
    const { entries, store } = await readRaft(folder);
    const index = store.view((tx) => {
      expectCluster(tx, version);
      expectNamed(tx, "early");
      expect(tx.by("service", "name", "late")).toEqual([]);
      return tx.index;
    });
    const later = entries.filter((entry) => entry.index > index);
    expect(contentOf(apply(store, later))).toEqual(contentOf(apply(emptyStore(), entries)));
  });

  test("the backup holds every object", async () => {
    const file = join(folder, "backup");
    const facts = await verifyBackup(createReadStream(file));
    expect(facts.skepVersion).toBe(version);
    const store = emptyStore();
    await store.restore(facts.index as LogIndex, backupChunks(createReadStream(file)));
    store.view(expectAll);
  });

  if (level < 4) return;

  test("a restore names another volume only from level 5 on, and keeps that name", () => {
    const { encoded } = releasedObjects(join(folder, "types.proto"));
    const { StoreObject } = skep.v1;
    const { object: move } = decodeStoreObject(StoreObject.decode(encoded.get("volumeMove")));
    const [volume] = move.volumes;
    expect("fromVolume" in volume.snapshot).toBe(level >= 5);
    const volumes = [{ ...volume, snapshot: { ...volume.snapshot, fromVolume: "other" } }];
    const bytes = StoreObject.encode(
      encodeStoreObject("volumeMove", { ...move, volumes }),
    ).finish();
    expect(decodeStoreObject(StoreObject.decode(bytes)).object.volumes).toEqual(volumes);
  });

  test("a stop of that version has left no question open, and a later one's is kept", () => {
    const { encoded } = releasedObjects(join(folder, "types.proto"));
    const { StoreObject } = skep.v1;
    const { object: service } = decodeStoreObject(StoreObject.decode(encoded.get("service")));
    expect(["stoppedMs" in service, "hasUncheckedVolumes" in service]).toEqual([true, level >= 5]);
    const later = { ...service, hasUncheckedVolumes: true };
    const bytes = StoreObject.encode(encodeStoreObject("service", later)).finish();
    expect(decodeStoreObject(StoreObject.decode(bytes)).object).toEqual(later);
  });

  test("every field of every kind is read, and written again as that version reads it", () => {
    const { encoded, read } = releasedObjects(join(folder, "types.proto"));
    expect([...encoded.keys()]).toEqual(expect.arrayContaining(["service", "auditRecord"]));
    const { StoreObject } = skep.v1;
    for (const [kind, bytes] of encoded) {
      if (kind === "volume") continue; // the releases declare this kind, but none stores it
      const { table, object } = decodeStoreObject(StoreObject.decode(bytes));
      const again = StoreObject.encode(encodeStoreObject(table, object)).finish();
      expect(read(again)).toEqual(read(bytes));
    }
  });

  // Only the kinds and labels above the base level say which level brought them.
  if (level < 8) return;

  test("the log has every kind and label that this level brought", async () => {
    apply(emptyStore(), (await readRaft(folder)).entries).view((tx) => {
      const kinds = TABLE_NAMES.filter((table) => KINDS[table].level === level);
      expect(kinds.filter((table) => [...tx.all(table)].length === 0)).toEqual([]);
      const specs = [...tx.all("service")].map(({ spec }) => spec);
      const unread = SERVICE_LABELS.filter(
        (label) => label.level === level && specs.every((one) => labelOf(one, label) === undefined),
      );
      expect(unread.map(({ name }) => name)).toEqual([]);
    });
  });
});
