/** A rule that is newer than a release applies only to the values that a request changes. */
import { beforeEach, describe, expect, test } from "vitest";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ContainerSpec, Labels, ServiceSpec } from "../../shared/domain/spec.ts";
import type { ConfigId, ServiceId } from "../../shared/util/ids.ts";
import { NO_BYTES, type UpdateRequest, updateRequest } from "../api/requests.ts";
import {
  CLUSTER_ID,
  type GatewayForTest,
  gatewayForTest,
  NODE_ID,
} from "../gateway/testing/gateway.ts";
import { newService } from "../orchestrator/next-spec.ts";
import { SERVICE_LABELS } from "../process/features.ts";
import { newMeta } from "../store/new-meta.ts";

const { signal } = new AbortController();
const ID = "web" as ServiceId;
const JOB = { Mode: { ReplicatedJob: {} } };
let gateway: GatewayForTest;

beforeEach(async () => {
  gateway = await gatewayForTest();
});

const specOf = (Labels: Labels, container: ContainerSpec = {}): ServiceSpec => ({
  Name: "web",
  Labels,
  TaskTemplate: { ContainerSpec: { Image: "app:1", ...container } },
});
const withActions = (count: number): ServiceSpec =>
  specOf({}, { Env: [`A=${"{{.Task.Slot}}".repeat(count)}`] });
const withImage = (spec: ServiceSpec, Image: string): ServiceSpec => ({
  ...spec,
  TaskTemplate: { ContainerSpec: { ...spec.TaskTemplate?.ContainerSpec, Image } },
});

/** As version 0.1.0 did: without today's checks, and without a schedule. */
async function store(spec: ServiceSpec, id: ServiceId = ID): Promise<void> {
  const { service, revision } = newService(id, spec, undefined, 0);
  const { schedule, ...plain } = service;
  await gateway.store.update((tx) => {
    tx.create("service", plain);
    tx.create("specRevision", revision);
  });
}

const stored = (): Service | undefined => gateway.store.view((tx) => tx.get("service", ID));

async function create(spec: ServiceSpec): Promise<readonly string[]> {
  const request = { kind: "service", specJson: jsonBytes(spec), registryAuth: NO_BYTES } as const;
  return (await gateway.control.writes.create(request, signal)).warnings;
}

async function update(spec: object, more: Partial<UpdateRequest> = {}): Promise<readonly string[]> {
  const versionIndex = stored()?.meta.versionIndex ?? 0;
  const request = { kind: "service", id: ID, versionIndex, specJson: jsonBytes(spec) } as const;
  return (await gateway.control.writes.update(updateRequest({ ...request, ...more }), signal))
    .warnings;
}

async function act(action: string, given: object = {}): Promise<void> {
  const request = { serviceId: ID, action, argumentsJson: jsonBytes(given), client: "" };
  await gateway.control.writes.actOnService(request, signal);
}

const oldLabels = SERVICE_LABELS.map(({ name }) => name).filter(
  (label) => !/lb|ingress|publish/.test(label),
);
const STORED: readonly (readonly [string, ServiceSpec])[] = [
  ...oldLabels.flatMap((label) => [
    [`${label}=junk`, specOf({ [label]: "junk" })] as const,
    [`an empty ${label} on a job`, { ...specOf({ [label]: "" }), ...JOB }] as const,
  ]),
  ["an unknown label", specOf({ "skep.owner": "x" })],
  ["near misses", specOf({ "skep.volumes": "x", SKEP_CRON: "x" })],
  ["guessed names", specOf({ "skep.http.basicauth": "x" }, { Labels: { "skep.allowlist": "x" } })],
  ["a schedule without a job", specOf({ "skep.cron": "@daily" })],
  ["a schedule without a run", { ...specOf({ "skep.cron": "0 3 30 2 *" }), ...JOB }],
  ["an unknown zone", { ...specOf({ "skep.cron": "@daily", "skep.cron.timezone": "x" }), ...JOB }],
  ["a canary on a job", { ...specOf({ "skep.update.canary": "1" }), ...JOB }],
  ["a wait without a canary", specOf({ "skep.update.canary.wait": "1m" })],
  ["a start after itself", specOf({ "skep.after": "web:started" })],
  ["1,001 template actions", withActions(1_001)],
];

describe.each(STORED)("a stored service with %s", (_name, spec) => {
  beforeEach(() => store(spec));

  test("can be deployed again, updated and restarted", async () => {
    await update(spec);
    await update(withImage(spec, "app:2"));
    await act("restart");
    expect(stored()).toMatchObject({ specVersion: 4, spec: withImage(spec, "app:2") });
    expect(stored()?.canary).toBeUndefined();
  });

  test.each([
    ["to the previous spec", (now: ServiceSpec) => update(now, { rollback: "previous" })],
    ["to a version", () => act("rollback", { To: 1 })],
  ])("can lose that value and go back %s", async (_way, rollBack) => {
    const mended = { ...spec, ...withImage(specOf({}), "app:2") };
    await update(mended);
    await rollBack(mended);
    expect(stored()?.spec).toEqual(spec);
  });
});

describe("a new value", () => {
  test.each<[string, Labels, Labels, string]>([
    [
      "of an invalid label",
      { "skep.rebalance": "x" },
      { "skep.rebalance": "y" },
      '"y": expected auto or off',
    ],
    [
      "beside an invalid label",
      { "skep.rebalance": "x" },
      { "skep.rebalance": "x", "skep.after": "x" },
      'Labels["skep.after"]',
    ],
    [
      "that is a near miss",
      {},
      { "skep.corn": "@daily" },
      'Labels["skep.corn"]: unknown label: did you mean skep.cron?',
    ],
    [
      "that leaves a label alone",
      { "skep.update.canary": "1", "skep.update.canary.wait": "1m" },
      { "skep.update.canary.wait": "1m" },
      "expected the label skep.update.canary too",
    ],
    ["that closes a circle", {}, { "skep.after": "web:started" }, "would wait for each other"],
  ])("%s is refused", async (_name, before, after, message) => {
    await store(specOf(before));
    await expect(update(specOf(after))).rejects.toThrow(message);
    expect(stored()?.specVersion).toBe(1);
  });

  test("may keep or lower the number of template actions, but not raise it", async () => {
    await store(withActions(1_200));
    await expect(update(withActions(1_201))).rejects.toThrow(
      "1201 template actions: expected at most 1200",
    );
    await update(withActions(1_100));
    expect(stored()?.spec).toEqual(withActions(1_100));
  });
});

describe("a guessed name", () => {
  test.each([
    ["skep.http.basicauth", "did you mean skep.http.auth?"],
    ["skep.http.password", "did you mean skep.http.auth?"],
    ["skep.password", "did you mean skep.http.auth?"],
    ["SKEP_HTTP_ALLOWLIST", "did you mean skep.http.allow?"],
    ["skep.bind", "did you mean skep.publish.bind?"],
    ["skep.backup.schedule", "did you mean skep.backup?"],
    ["skep.schedule", "did you mean skep.cron?"],
    ["skep.auth.users", "did you mean skep.http.auth?"],
    ["skep.cron.schedule", "did you mean skep.cron?"],
    ["skep.cronjob.schedule", "did you mean skep.cron?"],
    ["skep.backups.schedule", "expected one of skep.backup,"],
    ["skep.https.password", "expected one of skep.http,"],
    ["SKEP_HTTP_AUTH_USERS", "expected one of skep.http,"],
    ["skep.http.auth.users", "expected one of skep.http,"],
    ["skep.publish.interface", "expected one of skep.publish."],
  ])("%s is refused, on the service and on the container", async (label, advice) => {
    const Labels = { [label]: "x" };
    const message = `Labels["${label}"]: unknown label: ${advice}`;
    await expect(create(specOf(Labels))).rejects.toThrow(message);
    await store(specOf({}));
    await expect(update(specOf({}, { Labels }))).rejects.toThrow(`ContainerSpec.${message}`);
  });

  test.each([
    "skep.url",
    "skep.repository",
    "skep.note",
    "skep.host.role",
    "skep.cron.owner",
    "skeptic.auth.users",
    "basicauth",
    "caddy.http.basicauth",
  ])("%s does no harm, and is accepted", async (label) => {
    await store(specOf({}));
    await update(specOf({ [label]: "x" }, { Labels: { [label]: "x" } }));
    expect(stored()?.spec.Labels).toEqual({ [label]: "x" });
  });

  test("that is stored may get another value, and each update names it", async () => {
    await store(specOf({ "skep.http.basicauth": "x" }));
    for (const value of ["x", "y"]) {
      const warnings = await update(specOf({ "skep.http.basicauth": value }));
      expect(warnings.join()).toContain("no effect. Did you mean skep.http.auth?");
    }
  });
});

describe("a warning", () => {
  const unknown = 'Labels["skep.owner"]: Skep does not know this label, so it has no effect';

  test("names an unknown label of a new service", async () => {
    expect(await create(specOf({ "skep.owner": "x", owner: "x" }))).toEqual([unknown]);
  });

  test("names an unknown label when an update sets it, and not again", async () => {
    await store(specOf({}));
    expect(await update(specOf({ "skep.owner": "x" }))).toEqual([unknown]);
    expect(await update(specOf({ "skep.owner": "x" }))).toEqual([]);
  });

  test("names an invalid label at each update", async () => {
    await store(specOf({ "skep.rebalance": "x" }));
    expect(await update(specOf({ "skep.rebalance": "x" }))).toEqual([
      'Labels["skep.rebalance"]: "x": expected auto or off. The service keeps the label, but Skep cannot use it',
    ]);
  });

  test("counts the labels beyond the tenth", async () => {
    const labels = Array.from({ length: 5_000 }, (_, i) => [`skep.note.${i}`, "x"]);
    const warnings = await create(specOf(Object.fromEntries(labels)));
    expect(warnings.slice(10)).toEqual(["Labels: Skep cannot use 4990 more skep.* labels"]);
  });

  test("names a new option that a node of the cluster ignores", async () => {
    const spec = specOf({}, { Healthcheck: { StartInterval: 1e9 }, OpenStdin: true });
    await store(specOf({}));
    expect(await update(spec)).toEqual([
      "--health-start-interval has no effect on this cluster's nodes with an engine before Docker 25",
    ]);
    expect(await update(spec)).toEqual([]);
  });
});

describe.each([
  ["node", NODE_ID, { Role: "manager", Availability: "drain" }],
  ["cluster", CLUSTER_ID, { Name: "default" }],
  ["config", "c" as ConfigId, { Name: "file" }],
] as const)("a %s above today's size limit", (kind, id, fields) => {
  const Labels = { large: "x".repeat(2 << 20) };
  const read = () => gateway.store.view((tx) => tx.get(kind, id as never));
  const change = (): Promise<unknown> => {
    const versionIndex = read()?.meta.versionIndex ?? 0;
    return update({ ...fields, Labels: { ...Labels, more: "x" } }, { kind, id, versionIndex });
  };
  beforeEach(async () => {
    const config = { meta: newMeta(), spec: { Name: "file" }, data: new Uint8Array(1) };
    await gateway.store.update((tx) => tx.create("config", { id: "c" as ConfigId, ...config }));
  });

  test("can be changed if it was stored so", async () => {
    const found = read();
    const large = { ...found, spec: { ...found?.spec, Labels } };
    await gateway.store.update((tx) => tx.update(kind, large as never));
    await change();
    expect(read()?.spec.Labels?.["more"]).toBe("x");
  });

  test("is refused otherwise", async () => {
    await expect(change()).rejects.toThrow(/^body: \d+ bytes: expected at most/);
  });
});
