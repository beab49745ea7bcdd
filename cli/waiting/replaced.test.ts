import { expect, test } from "vitest";
import { EXIT } from "../base/exit.ts";
import { awaitStack } from "./await-stack.ts";
import { isReplaced } from "./replaced.ts";
import { node, play, service, task } from "./testing.ts";

const spec = ({
  Image = "app:2",
  own = "a",
  foreign = "b",
  Replicas = 1,
  ForceUpdate = 0,
  Labels = {},
}) => ({
  Labels,
  Mode: { Replicated: { Replicas } },
  TaskTemplate: {
    ForceUpdate,
    ContainerSpec: {
      Image,
      Secrets: [
        { SecretName: "shop_key", SecretID: own },
        { SecretName: "certificate", SecretID: foreign },
      ],
    },
  },
});
const CHANGE = { Kind: "service", ID: "web", Name: "shop_web", Action: "update" };
const Changes = [CHANGE, { Kind: "secret", ID: "a", Name: "shop_key", Action: "none" }];
const SCALED = { Labels: { "skep.scale": "1..5", "skep.scale.redis": "jobs" } };

test.for([
  ["another image", true, {}, { Image: "app:3" }],
  ["new data in the stack's secret", true, {}, { own: "c" }],
  ["a scaling by hand", true, {}, { Replicas: 2 }],
  ["the same content", false, {}, {}],
  ["a label's new value", true, { Labels: { a: "1" } }, { Labels: { a: "2" } }],
  ["the removal of a label", true, { Labels: { a: "1" } }, {}],
  ["a further label", false, {}, { Labels: { constructor: "1" } }],
  ["a restart", false, {}, { ForceUpdate: 1 }],
  ["new data in a secret from outside", false, {}, { foreign: "c" }],
  ["a scaling by load", false, SCALED, { ...SCALED, Replicas: 4 }],
])("%s replaces a version: %s", ([, expected, own, present]) => {
  expect(isReplaced({ Changes, Specs: { web: spec(own) } }, CHANGE, spec(present))).toBe(expected);
});

test("a label that the command has removed replaces its version by coming back", () => {
  const before = spec({ Labels: { a: "1" } });
  expect(isReplaced({ Changes, Specs: { web: spec({}) } }, CHANGE, before, before)).toBe(true);
});

const web = (fields, more = {}) =>
  service("web", [task("t", "running", { ServiceID: "web" })], spec(fields), more);
const HISTORY = [{ Version: 3, Cause: "deploy", Client: "ada" }];

/** @param present is told whether the wait has seen the stack to be well */
function wait(present, removed = [], timeoutMs = 600_000) {
  let [now, isWell] = [0, false];
  const call = async (path) => {
    isWell ||= path === "/skep/v1/problems";
    const services = present(isWell);
    return {
      "/services": services,
      "/tasks": services.flatMap(({ tasks }) => tasks),
      "/nodes": [node(1)],
      "/info": {},
      "/skep/v1/problems": { problems: [] },
      "/skep/v1/why/shop_web": { Waiting: [] },
      "/skep/v1/stacks/shop/history": HISTORY,
      "/skep/v1/stacks/shop/rollback": { Findings: [] },
    }[path];
  };
  const context = {
    api: () => ({ call, target: { name: "unix:///skep.sock", address: { kind: "unix" } } }),
    ...Object.fromEntries(["write", "note", "rawNote"].map((name) => [name, () => {}])),
    interactive: false,
    signal: new AbortController().signal,
    now: () => (now += 2_000),
  };
  const Specs = { web: web({}).Spec };
  const result = { Version: 2, DeployedAt: "2026-01-01T12:00:00Z", Specs };
  return awaitStack(context, "shop", { ...result, Changes: [...Changes, ...removed] }, timeoutMs);
}

const REPLACED = {
  exitCode: EXIT.notConverged,
  message: `shop did not come up.

shop_web: another version has replaced it

It was replaced by version 3: deploy, by ada.

To see more: skep stack history shop`,
};

test("a wait succeeds with its own version", async () => {
  await expect(wait(() => [web({})])).resolves.toBeUndefined();
});

test("a wait names the version that came before its first look", async () => {
  await expect(wait(() => [web({ Image: "app:3" })])).rejects.toMatchObject(REPLACED);
});

test("a wait looks again after it has waited for the cluster's problems", async () => {
  const present = (isWell) => [web(isWell ? { Image: "app:3" } : {})];
  await expect(wait(present)).rejects.toMatchObject(REPLACED);
});

test.for([
  [true, "runs the new version"],
  [false, "was not taken back, and keeps the new version"],
])(
  "an automatic rollback is called Skep's, and the other service is named",
  async ([isUpToDate, says]) => {
    const UpdateStatus = { State: "rollback_completed", Message: "a task failed" };
    const api = service("api", [task("a", "running", { ServiceID: "api" })]);
    const others = [{ Kind: "service", ID: "api", Name: "shop_api", Action: "update" }];
    const services = [
      web({ Image: "app:1" }, { UpdateStatus }),
      isUpToDate ? api : { ...api, tasks: [] },
    ];
    await expect(wait(() => services, others)).rejects.toThrow(
      `rolled back: a task failed\n\nSkep took shop_web back to the version before.\nshop_api ${says}.`,
    );
  },
);

test("a deploy whose service is stopped meanwhile has not come up", async () => {
  const stopped = web({}, { SkepStoppedAt: "2026-01-01T12:00:01Z" });
  await expect(wait(() => [stopped])).rejects.toThrow("shop_web: somebody stopped it");
});

test("a wait goes on while a step that the command has removed still runs", async () => {
  const Message = "waits for shop_step: completed; an earlier attempt of shop_step still runs";
  const step = service("step", [], {}, { UpdateStatus: { State: "updating", Message } });
  const removed = [{ Kind: "service", ID: "step", Name: "shop_step", Action: "remove" }];
  await expect(wait(() => [web({}), step], removed, 30_000)).rejects.toThrow(Message);
  let reads = 0;
  await wait(() => [web({}), ...(reads++ < 3 ? [step] : [])], removed);
});

test.for([
  [12, 12],
  [3_600, 35],
])("an old task that stops for %d s holds the wait for %d s", ([stopsAt, endsAt]) => {
  const old = { isUpToDate: false, DesiredState: "shutdown" };
  const { second, progress } = play((at) => [
    service("web", [task("a", at < stopsAt ? "running" : "shutdown", old), task("b", "running")]),
  ]);
  expect([second, progress.outcome]).toEqual([endsAt, "done"]);
});
