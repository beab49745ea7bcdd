import { readFileSync } from "node:fs";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { controlService } from "../../proto/gen/services.ts";
import { formatApiCaller, SKEPD } from "../../shared/domain/api/api-caller.ts";
import { consentTo } from "../../shared/domain/api/findings.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { updateRequest } from "../api/requests.ts";
import { serveControl } from "../control/adapters/remote-control-server.ts";
import { Control } from "../control/control-server.ts";
import { app, replicas } from "../features/stacks/testing.ts";
import { FEATURES } from "../process/features.ts";
import { ALL_CAPABILITIES } from "./testing/example-rule.ts";
import { SPEC_DOORS, STACK, worldForTest } from "./testing/world.ts";

const mounts = (...names) => ({
  Mounts: names.map((Source, at) => ({ Type: "volume", Source, Target: `/v${at}` })),
});
const passwords = (count, value) => ({
  Env: Array.from({ length: count }, (_, at) => `P${at}_PASSWORD=${value}`),
});
const rulesIn = ({ findings }) => findings.flatMap(({ Rule }) => Rule ?? []);
const through = (door, world, specs, more = "") =>
  SPEC_DOORS[door][1](world, `${SPEC_DOORS[door][0]}&${more}`, { specs });

async function withData(spec) {
  const world = await worldForTest();
  await world.up([spec]);
  await world.written("data");
  return world;
}

describe.each(Object.keys(SPEC_DOORS))("through %s", (door) => {
  test("one question has the findings of all rules, and each needs its own yes", async () => {
    const world = await withData(app("db", { ...passwords(1, "x"), ...mounts("data") }));
    const send = (more) => through(door, world, [app("db", passwords(1, ""))], more);
    expect(rulesIn(await send())).toEqual(["emptied-credential", "left-data"]);
    const { message, findings } = await send("accept=emptied-credential");
    expect(findings.map(({ IsAccepted }) => IsAccepted)).toEqual([true, undefined]);
    expect(message).not.toContain("P0_PASSWORD");
    const { json } = await send("accept=emptied-credential&accept=left-data");
    expect(JSON.stringify(json.Warnings)).toMatch(/P0_PASSWORD.*no longer has its earlier data/);
  });

  test("a refusal names what would be asked too", async () => {
    const world = await withData(app("db", { ...passwords(1, "x"), ...mounts("data") }));
    const next = app("db", { ...passwords(1, ""), ...mounts("data") }, replicas(2));
    const answer = await through(door, world, [next]);
    expect(rulesIn(answer)).toEqual(["emptied-credential", "replica-writers"]);
    expect(answer.json.reason.kind).toBe("refused");
    expect(answer.message).toMatch(/2 replicas would write/);
    expect(answer.message).toMatch(/P0_PASSWORD/);
  });

  test("a rule that a feature adds holds", async () => {
    const world = await worldForTest([...FEATURES, { rules: [ALL_CAPABILITIES] }]);
    const specs = [app("web", { CapabilityAdd: ["ALL"] })];
    expect(rulesIn(await through(door, world, specs))).toEqual(["all-capabilities"]);
    expect((await through(door, world, specs, "accept=all-capabilities")).status).toBeLessThan(300);
  });
});

test("the manual shows that rule", () => {
  const read = (path: string) => readFileSync(new URL(path, import.meta.url), "utf8");
  expect(read("../../docs/design/architecture.md")).toContain(read("./testing/example-rule.ts"));
});

test.each(["left_data", "replica-writers", "0123"])(
  "accept=%s is refused, with the valid ids",
  async (id) => {
    const world = await worldForTest();
    const { status, message } = await through("skep up", world, [app("web")], `accept=${id}`);
    expect([status, world.service("shop_web")]).toEqual([400, undefined]);
    expect(message).toMatch(new RegExp(`^accept: "${id}": expected .* left-data`));
  },
);

test("a drain asks again if another service would stop since the question", async () => {
  const world = await worldForTest();
  const start = async (name) => {
    await world.up([
      app(name, {}, { TaskTemplate: { Placement: { Constraints: ["node.id==w"] } } }),
    ]);
    await world.run(`shop_${name}`);
  };
  const drain = async (shown) => {
    const query = new URLSearchParams(consentTo(shown));
    return world.post(await world.pathOf("node", "w"), query, {
      Role: "worker",
      Availability: "drain",
    });
  };
  await start("one");
  const first = await drain([]);
  await start("two");
  const second = await drain(first.findings);
  expect(second.findings.map(({ Name }) => Name)).toEqual(["shop_one", "shop_two"]);
  expect((await world.ok("GET", "/nodes/w")).Spec.Availability).toBe("active");
  expect((await drain(second.findings)).status).toBe(200);
});

test("a question names each site that would lose its protection", async () => {
  const world = await worldForTest();
  const site = (hosts, more = {}) => app("web", {}, { Labels: { "skep.http": hosts, ...more } });
  const ALLOW = { "skep.http.allow": "192.0.2.0/24" };
  const both = "a.test:80,b.test:80";
  await world.up([site("a.test:80", ALLOW)]);
  const answer = await through("skep up", world, [site(both)]);
  expect(answer.message).toContain("would serve a.test, b.test without its allow list");
});

test("a run from a file is refused for a mistyped label", async () => {
  const world = await worldForTest();
  const Services = [app("web", {}, { Labels: { "skep.volme": "shared" } })];
  const { message } = await world.post(`${STACK}/run`, "", {
    Spec: { Services },
    Run: { End: "command" },
  });
  expect(message).toContain("did you mean skep.volume?");
});

test("a change that a rule blocks is not sent again for a slow pull", async () => {
  const db = (Image, value) => app("db", { Image, ...passwords(1, value), ...mounts("data") });
  const world = await withData(db("db:1", "x"));
  world.nodes.pathsOf = async (image) => (image === "db:1" ? ["/v0"] : expect.unreachable());
  world.nodes.filesOf = vi.fn(async () => "late");
  const answer = await through("docker stack deploy", world, [db("db:2", "")]);
  expect([rulesIn(answer), world.nodes.filesOf.mock.calls.length]).toEqual([
    ["emptied-credential"],
    1,
  ]);
});

test("data whose count has stopped early are given no size", async () => {
  const world = await withData(app("db", mounts("data")));
  const size = { bytes: 4_200, files: 1, lastWriteMs: 0 };
  world.nodes.look = async () => ({ kind: "data", size, isPartial: true });
  const { message } = await through("skep up", world, [app("db")]);
  expect(message).toMatch(/on host-w \(last written [^,]* or later\)/);
});

test("a deploy lists what Skep has altered, which needs no yes", async () => {
  const world = await worldForTest();
  const EndpointSpec = { Ports: [{ PublishedPort: 8080, TargetPort: 80 }] };
  await world.up([
    app("web", {}, { EndpointSpec, Labels: { "skep.publish.bind": "127.0.0.1:8080:80" } }),
  ]);
  const Mounts = [{ Type: "bind", Source: "/var/run/docker.sock", Target: "/s", ReadOnly: true }];
  const Services = [
    app("web", {}, { EndpointSpec }),
    app("db", mounts("data"), { UpdateConfig: { Order: "start-first" } }),
    app("proxy", { Image: "traefik:3", Mounts }),
  ];
  const { json } = await world.post(`${STACK}/deploy`, "", { Spec: { Services } });
  expect(json.Findings.map(({ Verdict, Rule, Harm }) => [Verdict, Rule, Harm])).toEqual([
    ["alters", undefined, "shop_web keeps its port 8080:80/tcp on 127.0.0.1"],
    ["alters", undefined, expect.stringContaining("shop_db is updated stop-first")],
    ["alters", undefined, "shop_proxy gets a Docker socket that only reads"],
  ]);
});

test("all rules share one round of questions to a slow node", async () => {
  const lasting = {
    Type: "volume",
    Source: "kept",
    Target: "/image",
    VolumeOptions: { Labels: { "skep.lasting": "image" } },
  };
  const db = (name) => app("db", { Mounts: [...mounts(name).Mounts, lasting] });
  const world = await withData(db("data"));
  await world.written("kept");
  const [asked, silence] = [[], Promise.withResolvers()];
  world.nodes.look = ({ order }) => asked.push(order.storage) && silence.promise;
  const answer = through("skep up", world, [db("renamed")]);
  await expect.poll(() => asked).toEqual(["kept", "data"]);
  silence.resolve({ kind: "unknown" });
  expect((await answer).message).toContain("(Skep could not check its contents)");
  expect(asked).toHaveLength(2);
});

describe("through a follower", () => {
  const LEADER = { raftId: 2, nodeId: "w", addr: "192.0.2.2:2377" };

  /** `call` stands in for the connection to the leader. */
  function followerOf({ store }, call) {
    const consensus = {
      leadership() {},
      status: () => ({ raftId: 1, members: [], leader: LEADER }),
    };
    const control = new Control({ store, consensus, features: FEATURES, leader: { call } });
    const { id, meta } = store.view((tx) => tx.by("service", "name", "shop_db")[0]);
    const specJson = jsonBytes(app("db", passwords(300, "")));
    const request = updateRequest({
      kind: "service",
      id,
      versionIndex: meta.versionIndex,
      specJson,
    });
    return (consent) =>
      control.update(
        { ...request, ...consent, caller: formatApiCaller(SKEPD) },
        new AbortController().signal,
      );
  }

  test("a question has all of its findings, however many", async () => {
    const world = await withData(app("db", passwords(300, "x")));
    const handlers = new Map();
    serveControl(
      { unary: (method, one) => handlers.set(method, one) },
      world.control,
      world.consensus,
    );
    const { update } = controlService;
    const send = followerOf(world, async (_leader, _method, request, signal) => {
      const sent = update.requestDeserialize(update.requestSerialize(request));
      // An error's trailers have no room for the findings.
      const response = await handlers
        .get(update)(sent, { signal })
        .catch(() => expect.unreachable());
      return update.responseDeserialize(update.responseSerialize(response));
    });
    const { reason, message } = await send({ guard: "refuse" }).catch((error) => error);
    expect([reason.findings.length, message.split("\n").length]).toEqual([300, 301]);
    expect((await send(consentTo(reason.findings))).warnings).toHaveLength(300);
  });

  test("a time-out names the leader, and says that the change may be stored", async () => {
    const world = await withData(app("db"));
    vi.useFakeTimers();
    onTestFinished(() => vi.useRealTimers());
    const send = followerOf(world, async (_leader, _method, _request, signal) => {
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
      throw new ClusterError("CANCELLED", "the call was cancelled");
    });
    const failure = send({}).catch((error) => error);
    await vi.advanceTimersByTimeAsync(20_000);
    expect(await failure).toMatchObject({
      message: expect.stringMatching(
        /^the leading manager host-w did not answer within 20 s.*may still take effect/,
      ),
      reason: { kind: "may-take-effect" },
    });
  });
});
