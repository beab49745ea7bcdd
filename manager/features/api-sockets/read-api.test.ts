import { describe, expect, test } from "vitest";
import type { Task } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { keepFields, SERVICE_FIELDS } from "../../../shared/features/api-sockets/allowed-fields.ts";
import type { ClusterError } from "../../../shared/util/errors.ts";
import type { NetworkId, NodeId, TaskId } from "../../../shared/util/ids.ts";
import { HandClock, settle } from "../../../test/lib/hand-clock.ts";
import { META, node, revision, service, task } from "../../../test/lib/objects.ts";
import type { SwarmEvent } from "../../api/event.ts";
import type { EventSource } from "../../api/ports.ts";
import { gatewayForTest } from "../../gateway/testing/gateway.ts";
import { MAX_CALLS, ReadApi } from "./read-api-server.ts";

const HIDDEN = "hunter2";
const DRIVER = { Name: "driver", Options: { password: HIDDEN } };
const NETWORK = "net" as NetworkId;

const DB: ServiceSpec = {
  Labels: { "traefik.enable": "true" },
  TaskTemplate: {
    ContainerSpec: {
      ...{ Image: "db:1", Command: [HIDDEN], Args: [HIDDEN], Env: [`A=${HIDDEN}`], Dir: HIDDEN },
      Healthcheck: { Test: [HIDDEN] },
      Mounts: [{ Source: HIDDEN, VolumeOptions: { DriverConfig: DRIVER } }],
      Secrets: [{ SecretName: HIDDEN }],
      Configs: [{ ConfigName: HIDDEN }],
    },
    LogDriver: DRIVER,
    Networks: [{ Target: NETWORK, DriverOpts: DRIVER.Options }],
  },
};

class Call {
  readonly #over = new AbortController();
  readonly signal = this.#over.signal;
  text = "";
  isWhole = false;
  error: ClusterError | undefined;

  send({ data, end }: { data?: Uint8Array | null; end?: boolean | null }): boolean {
    this.text += Buffer.from(data ?? []).toString();
    this.isWhole = end === true;
    return true;
  }

  async drained(): Promise<void> {}

  fail(error: ClusterError): void {
    this.error ??= error;
    this.#over.abort(error);
  }
}

const SILENT: EventSource = {
  async *events(_range, signal) {
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
    yield* [];
  },
};

async function world(source?: EventSource) {
  const { store, ports, events, consensus } = await gatewayForTest();
  await store.update((tx) => {
    const status = { state: "ready", message: HIDDEN, addr: "192.0.2.2" } as const;
    for (const id of ["w1", "w2"]) tx.create("node", { ...node(id), status });
    const spec = { Name: "net", Options: DRIVER.Options, IPAM: { Options: DRIVER.Options } };
    tx.create("network", { id: NETWORK, meta: META, spec, pendingDelete: false });
    const updateStatus = { state: "paused", startedMs: 1, message: HIDDEN } as const;
    const db = { ...service("db", DB), previousSpec: DB, updateStatus };
    for (const one of [db, service("proxy", { Labels: { "skep.api": "read" } })]) {
      tx.create("service", one);
      tx.create("specRevision", revision(one));
    }
    tx.create("task", task("reader", "proxy", { nodeId: "w1", state: "running" }));
    const failing = task("db1", "db", { nodeId: "w2", state: "running", err: HIDDEN });
    const networks = [{ networkId: NETWORK, addresses: ["10.0.1.3/24"], aliases: [] }];
    tx.create("task", { ...failing, networks, status: { ...failing.status, message: HIDDEN } });
  });
  const clock = new HandClock();
  const api = new ReadApi({ ...ports, events: source ?? ports.events }, clock);
  const open = (target: string, nodeId = "w1") => {
    const call = new Call();
    return { call, done: api.serve(nodeId as NodeId, target, call) };
  };
  const get = async (target: string, nodeId = "w1"): Promise<Call> => {
    const { call, done } = open(target, nodeId);
    await done;
    return call;
  };
  const changeReader = (change: (stored: Task) => Task): Promise<void> =>
    store.update((tx) =>
      tx.update("task", change(tx.get("task", "reader" as TaskId) ?? expect.unreachable())),
    );
  return { store, consensus, events, clock, open, get, changeReader };
}

const filtered = (path: string, filters: object): string =>
  `${path}?${new URLSearchParams({ filters: JSON.stringify(filters) })}`;

describe("what a node reads", () => {
  test.each([
    ["/services?status=true", '"traefik.enable":"true"'],
    ["/v1.24/services/db?insertDefaults=true", '"Image":"db:1"'],
    ["/tasks", '"Addresses":["10.0.1.3/24"]'],
    ["/tasks/db1", '"State":"running"'],
    [filtered("/tasks", { service: ["db"], "desired-state": ["running"] }), '"ID":"db1"'],
    ["/nodes/", '"Addr":"192.0.2.2"'],
    ["/nodes/w2", '"Hostname":"host-w2"'],
    [filtered("/networks", { scope: ["swarm"] }), '"Name":"net"'],
    ["/networks/net?verbose=true", '"Driver":"overlay"'],
  ])("%s shows %s, and nothing that is hidden", async (target, shown) => {
    const { text, isWhole, error } = await (await world()).get(target);
    expect({ isWhole, error }).toEqual({ isWhole: true, error: undefined });
    expect(JSON.stringify(JSON.parse(text))).toContain(shown);
    expect(text).not.toMatch(new RegExp(`${HIDDEN}|TLSInfo|PreviousSpec`));
  });

  test.each([
    ...["/secrets", "/configs", "/swarm", "/swarm/unlockkey", "/metrics", "/containers/json", "/"],
    ...["/services/db/logs", "/tasks/db1/logs", "/skep/v1/backup", "/%73ecrets", "//secrets"],
    ...["/services/../secrets", "/agent/services/db/registry-auth", "/constructor"],
  ])("%s is refused", async (target) => {
    const { text, error } = await (await world()).get(target);
    expect([text, error?.code]).toEqual(["", "PERMISSION_DENIED"]);
  });

  test("the labels with a container's hooks are hidden", () => {
    const Labels = { team: "a", "skep.post-start": "password", "skep.pre-stop": "password" };
    expect(keepFields({ Spec: { Labels } }, SERVICE_FIELDS)).toEqual({
      Spec: { Labels: { team: "a" } },
    });
  });

  test("the paths of a host are hidden", () => {
    const Labels = { "skep.paths": '{"/srv/pg":{}}', "skep.device": "/dev/sda", team: "a" };
    expect(keepFields({ Labels }, { Labels: true })).toEqual({ Labels: { team: "a" } });
  });

  test.each(["skep.paths", "skep.paths={}", "skep.post-start=guess"])(
    "no filter tests a guess of the hidden label %s",
    async (label) => {
      for (const path of ["/services", "/tasks"]) {
        const { error } = await (await world()).get(filtered(path, { label: [label] }));
        expect(error?.message).toContain("is hidden");
      }
    },
  );

  test("an encoded slash leads to no other route", async () => {
    expect((await (await world()).get("/services/db%2Flogs")).error?.code).toBe("NOT_FOUND");
  });

  test("a filter that compares hidden fields is refused", async () => {
    const { error } = await (await world()).get(filtered("/tasks", { "_up-to-date": ["true"] }));
    expect(error?.message).toContain("invalid filter '_up-to-date'");
  });

  test.each([0, 1, 199, 200, 450])("a list with %i matches among many is whole", async (count) => {
    const { store, get } = await world();
    await store.update((tx) => {
      for (let at = 0; at < 700; at++) {
        tx.create(
          "task",
          task(`t${1000 + at}`, "db", { desired: at >= 700 - count ? "ready" : "running" }),
        );
      }
    });
    const { text } = await get(filtered("/tasks", { "desired-state": ["ready"] }));
    expect(JSON.parse(text)).toHaveLength(count);
  });

  test("events lose hidden types and attributes before a filter sees them", async () => {
    const { events, get } = await world();
    const types: readonly SwarmEvent["type"][] = ["secret", "config", "volume", "service"];
    const attributes = { name: "db", waitsfor: HIDDEN };
    for (const type of types) {
      events.push({ type, action: "update", id: "x", attributes, timeMs: 1, timeNanos: 0 });
    }
    const told = JSON.parse((await get("/events?since=0")).text);
    expect([told.Type, told.Actor.Attributes]).toEqual(["service", { name: "db" }]);
    expect((await get(filtered("/events", { label: [`waitsfor=${HIDDEN}`] }))).text).toBe("");
  });

  test("an unexpected error does not show its text", async () => {
    const { get } = await world({ events: () => expect.unreachable(HIDDEN) });
    expect((await get("/events")).error?.message).toBe("the request failed: see the manager's log");
  });
});

describe("who may read", () => {
  test.each(["w2", "stranger"])("%s holds no such task", async (nodeId) => {
    const { text, error } = await (await world()).get("/services", nodeId);
    expect([text, error?.message]).toEqual(["", `node ${nodeId} has no task with skep.api=read`]);
  });

  test.each<[string, (stored: Task) => Task]>([
    ["is told to stop", (stored) => ({ ...stored, desiredState: "shutdown" })],
    ["fails", (stored) => ({ ...stored, status: { ...stored.status, state: "failed" } })],
  ])("a stream ends when the node's task %s", async (_name, change) => {
    const { open, get, changeReader } = await world(SILENT);
    const { call, done } = open("/events");
    await settle();
    expect(call.error).toBeUndefined();
    await changeReader(change);
    await done;
    expect(call.error?.code).toBe("PERMISSION_DENIED");
    expect((await get("/nodes")).error?.code).toBe("PERMISSION_DENIED");
  });

  test("a stream ends when its manager loses the leader", async () => {
    const { open, consensus, clock } = await world(SILENT);
    const { call, done } = open("/events");
    await settle();
    consensus.readBarrier = () => Promise.reject(new Error("no leader"));
    await clock.advance(10_000);
    await done;
    expect(call.error?.code).toBe("UNAVAILABLE");
  });
});

describe("a node's load", () => {
  test("calls beyond the limit are refused", async () => {
    const { open, clock } = await world(SILENT);
    const calls = Array.from({ length: MAX_CALLS + 1 }, () => open("/events").call);
    await clock.advance(5_000);
    expect(calls.flatMap(({ error }) => error?.code ?? [])).toEqual(["RESOURCE_EXHAUSTED"]);
  });

  test("a node that has used up its time waits, and other nodes do not", async () => {
    const { open, get, clock } = await world();
    for (let at = 0; at < 6_000; at++) await get("/", "w2");
    const { call } = open("/", "w2");
    expect((await get("/nodes")).isWhole).toBe(true);
    expect(call.error).toBeUndefined();
    await clock.advance(10);
    expect(call.error?.code).toBe("PERMISSION_DENIED");
  });
});
