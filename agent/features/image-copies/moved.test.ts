import { Readable } from "node:stream";
import { expect, onTestFinished, test } from "vitest";
import { TASK_KEY } from "../../../shared/features/image-copies/topics.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { EngineError } from "../../engine/client-driver.ts";
import { ImagePuller } from "../../runtime/docker/pull-driver.ts";
import { ImageFetcher } from "./fetch-driver.ts";
import { HeldImages } from "./held-loop.ts";

const hash = (digit) => `sha256:${digit.repeat(64)}`;
const [REPOSITORY, TAG] = ["registry.example/db", "registry.example/db:latest"];
const imageOf = (id, digest, Architecture = "amd64") => ({
  Id: hash(id),
  RepoDigests: [`${REPOSITORY}@${hash(digest)}`],
  Architecture,
});
const [OLD, NEW, FOREIGN] = [imageOf("1", "a"), imageOf("2", "b"), imageOf("3", "c", "arm64")];
const RAN = { id: OLD.Id, digests: [hash("a")], via: [] };
const Mounts = [{ Type: "volume", Source: "data", Target: "/data" }];

/** @param registry its images, the tag's first */
async function nodeWith({
  registry = [NEW, OLD],
  answerTo = () => ({ held: RAN }),
  worker = {},
  origin = "pulled",
}) {
  const [engine, reports, end] = [new Map(), new Map(), new AbortController()];
  onTestFinished(() => end.abort());
  const client = {
    isPodman: async () => false,
    call: async (_method, path) =>
      path === "/images/json"
        ? [...engine.values()]
        : engine.get(decodeURIComponent(path.slice("/images/".length, -"/json".length))),
    async stream(_method, _path, { query: { tag } }) {
      const name = tag === "latest" ? TAG : `${REPOSITORY}@${tag}`;
      const found = registry.find(({ RepoDigests }) => name === TAG || RepoDigests.includes(name));
      if (found === undefined) throw new EngineError(404, "manifest unknown");
      engine.set(name, found);
      return Object.assign(Readable.from([]), { socket: { setTimeout() {} } });
    },
  };
  const follow = (topic, onAnswers) => ({
    report(key, row) {
      if (topic.name === "held-images") reports.set(key, row);
      else if (row) onAnswers(new Map([[key, answerTo(row)]]));
    },
  });
  const node = {
    clock: new HandClock(0),
    signal: end.signal,
    logger: silentLogger,
    membership: { nodeId: "b" },
    session: { connected: true, topics: { follow } },
    runtime: { pull: (image) => puller.ensure({ image }, end.signal) },
    worker,
  };
  const report = async () => ({ record: { image: { origin } } });
  const held = new HeldImages(node, { dataRoot: await tempFolder(), kept: [], report }, client);
  const receive = async ({ id }, name) =>
    engine.set(name, { ...(id === OLD.Id ? OLD : NEW), RepoTags: [name] });
  const fetcher = new ImageFetcher(node, held, { receive });
  const holders = {
    fallback: (image, isPresent) => fetcher.afterFailedPull(image, isPresent),
    imageIdOf: (task) => held.ofTask(task)?.id,
    ofLastRun: (...args) => fetcher.ofLastRun(...args),
  };
  const puller = new ImagePuller(client, Date.now, { nameOf: () => undefined, holders }, undefined);
  const prepare = (request) => puller.ensureFor({ image: TAG, ...request }, end.signal);
  return { ...node, engine, reports, held, prepare };
}

const FOREIGN_FIRST = { held: { ...RAN, digests: [hash("c"), hash("a")] } };
const onlyNamed = ({ movedTaskId }) => (movedTaskId ? { held: RAN } : {});
const withHolder = ({ image, movedTaskId }) =>
  image === TAG ? { held: RAN, ...(!movedTaskId && { source: { nodeId: "a" } }) } : {};
const slowLeader = [{ isIncomplete: true, held: { id: NEW.Id, digests: [] } }, { held: RAN }];

test.each([
  ["its last image by the digest", {}, OLD],
  [
    "that image for its own architecture",
    { registry: [NEW, FOREIGN, OLD], answerTo: () => FOREIGN_FIRST },
    OLD,
  ],
  [
    "that image from a node, if the registry has deleted it",
    { registry: [NEW], answerTo: withHolder },
    OLD,
  ],
  ["that image from a leader that is slow to know it", { answerTo: () => slowLeader.shift() }, OLD],
  ["the tag's image, if the leader names none", { answerTo: () => ({}) }, NEW],
])("a moved replica gets %s", async (_, how, { Id }) => {
  const { prepare } = await nodeWith(how);
  expect(await prepare({ movedTaskId: "t2" })).toMatchObject({ imageId: Id });
});

const withNewerHolder = ({ image, movedTaskId }) => {
  if (movedTaskId) return { held: RAN };
  const held = { id: NEW.Id, digests: [hash("b")], via: [] };
  return image === TAG ? { held, source: { nodeId: "a" } } : {};
};

test.each([
  ["is nowhere", onlyNamed],
  ["is not the one that a node sends", withNewerHolder],
])("a moved replica waits if its last image %s", async (_, answerTo) => {
  const { prepare } = await nodeWith({ registry: [NEW], answerTo });
  await expect(prepare({ movedTaskId: "t2" })).rejects.toMatchObject({
    name: "TaskWaits",
    message: expect.stringContaining("`skep status` says how to run"),
    shown: { reason: { kind: "no-image", image: OLD.RepoDigests[0] } },
  });
});

test("a replica waits if its own node knows only the id of an image that is gone", async () => {
  const { prepare } = await nodeWith({});
  const keeping = ({ Id }) => prepare({ keepsImageOf: "t1", keptImageId: Id });
  await expect(keeping(OLD)).rejects.toMatchObject({ name: "TaskWaits" });
  expect(await keeping(NEW)).toEqual({ name: TAG, imageId: NEW.Id });
});

test("a replica whose container was pruned gets its image, by the id or the digest", async () => {
  const { prepare, engine, held } = await nodeWith({});
  held.set(`${TASK_KEY}t1`, RAN);
  engine.set(TAG, NEW).set(OLD.Id, OLD);
  expect(await prepare({ keepsImageOf: "t1" })).toEqual({ name: OLD.Id, imageId: OLD.Id });
  engine.clear();
  const [name] = OLD.RepoDigests;
  expect(await prepare({ keepsImageOf: "t1" })).toEqual({ name, imageId: OLD.Id });
});

test("a moved replica runs under the tag's name while the tag has not moved", async () => {
  const { prepare } = await nodeWith({ registry: [OLD] });
  expect(await prepare({ movedTaskId: "t2" })).toEqual({ name: TAG, imageId: OLD.Id });
});

test("an image that was built on its node counts as such before its first task starts", async () => {
  const { engine, held } = await nodeWith({ origin: "built" });
  engine.set(TAG, OLD).set(OLD.Id, OLD).set(NEW.Id, NEW);
  expect(await held.identify(OLD.Id, TAG)).toMatchObject({ id: OLD.Id, isLocal: true });
  expect(await held.identify(NEW.Id, TAG)).toMatchObject({ id: NEW.Id, isLocal: false });
});

test("another task asks the leader nothing", async () => {
  const { prepare } = await nodeWith({ answerTo: () => expect.unreachable() });
  expect(await prepare({})).toEqual({ name: TAG, imageId: NEW.Id });
});

test("a node reports the image of a task with data for as long as it knows the task", async () => {
  const taskWith = (more) => ({
    task: { serviceId: "s" },
    spec: { TaskTemplate: { ContainerSpec: { Image: TAG, ...more } } },
  });
  const tasks = new Map(Object.entries({ db: taskWith({ Mounts }), web: taskWith({}) }));
  const known = (id) => tasks.get(id);
  const lastSeenOf = () => ({ imageId: OLD.Id });
  const worker = { known, withSpec: known, lastSeenOf, running: () => [] };
  const { clock, session, engine, reports, held } = await nodeWith({ worker });
  const reportAfter = (ms) => clock.advance(ms).then(() => reports.get(`${TASK_KEY}db`));
  engine.set(OLD.Id, OLD);
  for (const id of tasks.keys()) held.noteTask(id, false);
  await expect.poll(() => reportAfter(61_000)).toMatchObject(RAN);
  engine.clear();
  await clock.advance(61_000);
  held.keepOnly(new Set());
  expect([...reports]).toMatchObject([[`${TASK_KEY}db`, RAN]]);
  tasks.clear();
  session.connected = false;
  expect(await reportAfter(61_000), "the worker may still be starting").toMatchObject(RAN);
  session.connected = true;
  await expect.poll(() => reportAfter(31_000)).toBeUndefined();
  expect(held.ofTask("db", OLD.Id), "it may return from a scaling to 0").toMatchObject(RAN);
});
