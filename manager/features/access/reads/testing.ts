/** A manager with the teams `shop` and `shop_x`, and with an admin's stack `boss`. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect } from "node:net";
import { json } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import { CALLER_HEADER, formatApiCaller } from "../../../../shared/domain/api/api-caller.ts";
import { jsonBytes, utf8Bytes } from "../../../../shared/domain/api/json-bytes.ts";
import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import { encodeEntries, logTime } from "../../../../shared/features/logs/search.ts";
import { PageFiles } from "../../../../shared/node/page-server/page-files.ts";
import { Slots } from "../../../../shared/node/slots.ts";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { seededRng } from "../../../../shared/util/rng.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { META, task } from "../../../../test/lib/objects.ts";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { serviceSubject } from "../../../checks/finding.ts";
import { createGateway } from "../../../gateway/gateway-server.ts";
import { gatewayForTest, NODE_ID } from "../../../gateway/testing/gateway.ts";
import { listen } from "../../../gateway/testing/http-client.ts";
import { FEATURES } from "../../../process/features.ts";
import { openTelemetry } from "../../../telemetry/telemetry-driver.ts";
import { DutyViews } from "../../../topics/duty-views.ts";
import { createLiveServer } from "../../live/live-server.ts";
import { batchOf, loopForTest, projectState, sendState } from "../../live/testing.ts";
import { PlanThreads } from "../../plan/plans-driver.ts";
import { PROBLEMS_VIEW } from "../../problems/source.ts";
import { COPIES_VIEW } from "../../volume-copies/copies-loop.ts";

export const START_MS = 1_700_000_000_000;
export const STACKS = ["shop", "shop_x", "boss"];
const DAY_MS = 86_400_000;

/** Every name, variable and host of the stack has the stack's name in it. */
export function stackFile(stack, version = 1) {
  const Labels = { [STACK_LABEL]: stack };
  const file = (name) => ({ Name: `${stack}_${name}`, Labels, Data: btoa(stack) });
  const service = (name, labels, container = {}, rest = {}) => ({
    Name: `${stack}_${name}`,
    Labels: { ...Labels, ...labels },
    TaskTemplate: {
      ContainerSpec: { Image: `${stack}:${version}`, Env: [`OF=${stack}`], ...container },
      Networks: [{ Target: `${stack}_default` }],
    },
    ...rest,
  });
  const site = {
    "skep.http": `${stack.replace("_", "-")}.localhost:80`,
    "skep.scale": "1..3",
    "skep.scale.requests": "20",
  };
  const files = {
    Secrets: [{ SecretName: `${stack}_key`, File: { Name: "key" } }],
    Configs: [{ ConfigName: `${stack}_conf`, File: { Name: "/conf" } }],
    Mounts: [{ Type: "volume", Source: `${stack}_data`, Target: "/data" }],
  };
  return {
    Networks: [{ Name: `${stack}_default`, Labels }],
    Secrets: [file("key")],
    Configs: [file("conf")],
    Services: [
      service("web", site),
      service("db", {}, files),
      service("job", { "skep.cron": "@daily" }, {}, { Mode: { ReplicatedJob: {} } }),
    ],
  };
}

/** The login of a team has its stack's name, `boss` is the unix socket, and `read-only` a token. */
export function headersOf(login) {
  const kind = { boss: "admin", "read-only": "reader" }[login];
  const identity = kind ? { kind } : { kind: "login", accessId: login };
  const caller = { ...identity, name: login, from: "test" };
  return { [CALLER_HEADER]: formatApiCaller(caller) };
}

export function loginOf(id, more = {}) {
  const rights = { role: "deploy", stacks: [id], grants: [], expiresMs: START_MS + DAY_MS };
  return { id, meta: META, name: id, ...rights, ...more };
}

/** Gives the stack to a team, as a hand-over does. */
export function handOver(tx, stack, owner = `owner-of-${stack}`) {
  tx.create("ownedStack", { id: stack, meta: META, owner });
  if (!tx.get("ownedVolume", `${stack}_data`))
    tx.create("ownedVolume", { id: `${stack}_data`, meta: META, owner });
  for (const kind of ["service", "network", "secret", "config"]) {
    const members = [...tx.all(kind)].filter(({ spec }) => spec.Labels?.[STACK_LABEL] === stack);
    for (const member of members) tx.update(kind, { ...member, owner });
  }
}

function addWhatNodesMake(tx, stack) {
  for (const name of ["web", "db"]) {
    const [{ id, spec, specVersion }] = tx.by("service", "name", `${stack}_${name}`);
    const running = task(`task${id}`, id, { nodeId: NODE_ID, state: "running", specVersion });
    const status = {
      ...running.status,
      container: { containerId: `of${id}`, pid: 1, exitCode: 0 },
    };
    tx.create("task", { ...running, status, serviceName: spec.Name, milestonesMs: [0, 0] });
  }
  const [db] = tx.by("service", "name", `${stack}_db`);
  const [key] = tx.by("secret", "name", `${stack}_key`);
  const spec = { ...key.spec, Name: `${stack}_place` };
  tx.create("secret", {
    ...key,
    id: `place${db.id}`,
    meta: META,
    spec,
    data: utf8Bytes(`/${stack}`),
  });
  const Labels = {
    ...db.spec.Labels,
    "skep.backup": "manual",
    "skep.backup.repository": spec.Name,
    "skep.backup.password": key.spec.Name,
  };
  tx.update("service", { ...db, spec: { ...db.spec, Labels } });
  const volume = `${stack}_data`;
  const place = { meta: META, nodeId: NODE_ID, hostname: "m1", engine: "", identity: "" };
  tx.create("volumeHome", { id: volume, ...place, used: true });
  const outcome = { runId: "r", endedMs: START_MS, error: `${stack} failed`, failures: 1 };
  tx.create("volumeBackup", { id: volume, meta: META, schedule: "", sinceMs: 0, outcome });
  const flags = { transferId: "", isTorn: false, isDisputed: false, isInUse: false };
  const copy = { id: `copy-${stack}`, volume, name: `${volume}-old`, role: "old" };
  tx.create("volumeCopy", { ...copy, ...place, ...flags });
  tx.create("volumeMove", {
    ...{ id: `move-${stack}`, meta: META, volumes: [{ name: volume, identity: "", bytes: 1 }] },
    ...{ sourceId: NODE_ID, sourceHostname: "m1", targetId: NODE_ID, targetHostname: "m1" },
    ...{ cause: "command", step: "probed", stepSinceMs: 0, pass: 1 },
    ...{ isDryRun: false, isSourceLost: false, isCancelled: false },
  });
}

/** One crash loop for each stack, and a lost node that harms all. */
function problemsOf(services) {
  const problem = (id, kind, title, subjects, more) => ({
    ...{ id, kind, title, severity: "critical", cause: `${title}.`, startedMs: START_MS },
    ...{ evidence: {}, next: { text: `See ${subjects.map(({ name }) => name)}.` }, nodes: [] },
    consequences: subjects.map(({ id, name }) => ({ text: `${name} is out`, service: id })),
    services: subjects,
    ...more,
  });
  const all = services.map(serviceSubject);
  const webs = all.filter(({ name }) => name.endsWith("_web"));
  return [
    problem("node", "lost-node", "The node w is down", all),
    problem("mount", "waiting-volume", `A mount of ${webs.map(({ name }) => name)} hangs`, webs),
    ...webs.map((web) =>
      problem(`crash${web.id}`, "crash-loop", `${web.name} keeps crashing`, [web], {
        owner: web.owner,
        evidence: { logLines: [`${web.name} says no`] },
      }),
    ),
  ];
}

/** A node that keeps one line of every task that it has ever had, and reads any snapshot. */
async function nodeWithLogs(tasks) {
  const server = createServer(async (request, response) => {
    const { services, stacks, serviceIds, access, requests } = await json(request);
    if (access !== undefined) return response.end(`a file of ${access.location}`);
    const wantsAll = requests !== undefined && services.length + stacks.length === 0;
    const found = tasks.filter(
      ({ service, stack, serviceId }) =>
        (services.includes(service) || stacks.includes(stack) || wantsAll) &&
        (serviceIds?.includes(serviceId) ?? true),
    );
    const entries = found.flatMap((one) => [
      { kind: "task", ...one },
      { kind: "line", time: logTime(START_MS), task: one.id, text: `${one.service} says hi` },
    ]);
    const names = found.flatMap(({ service, stack }) => [service, stack]);
    response.end(encodeEntries([{ kind: "start", names }, ...entries, { kind: "end" }]));
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return async () => connect(server.address().port, "127.0.0.1");
}

function liveThread(store, clock) {
  const folder = tempFolder();
  writeFileSync(`${folder}/index.html`, "page");
  const askUsage = async ({ serviceId }) => {
    const ids = store.view((tx) => Array.from(tx.all("service"), ({ id }) => id));
    const lines = ids
      .filter((id) => id === serviceId)
      .map((id) => ({ id: `task${id}`, cpu: [], memoryBytes: [] }));
    const services = Object.fromEntries(ids.map((id) => [id, [1, 1]]));
    return jsonBytes(serviceId === "" ? { nodes: {}, services } : { timesMs: [], lines });
  };
  const { loop } = loopForTest({ folder: `${folder}/history`, clock, askUsage });
  onTestFinished(() => loop.close());
  store.watch(
    (tx) => sendState(loop, { index: tx.index, atMs: clock.now() }, projectState(tx)),
    (batch) => {
      const all = (table) => store.view((tx) => [...tx.all(table)]);
      loop.handle({ kind: "logins", access: all("access"), ownedStack: all("ownedStack") });
      loop.handle({ kind: "batches", batches: [{ ...batchOf(batch), atMs: clock.now() }] });
    },
  );
  const server = createLiveServer({
    slots: new Slots(1),
    loop,
    pageFiles: new PageFiles(`${folder}/`),
  });
  return { loop, serve: server.listeners("request")[0] };
}

const USAGE = {
  timestampMs: 0,
  cpuSeconds: 0,
  cpuRatio: 1,
  memoryBytes: 0,
  memoryLimitBytes: 0,
  networkRxBytes: 0,
  networkTxBytes: 0,
  ioReadBytes: 0,
  ioWriteBytes: 0,
  pids: 1,
};

export async function teamsForTest() {
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const clock = new HandClock(START_MS);
  const views = new DutyViews();
  const gateway = await gatewayForTest(FEATURES, views);
  const { store, consensus } = gateway;
  const all = (table) => store.view((tx) => [...tx.all(table)]);
  const common = { store, consensus, clock, features: FEATURES, logger: silentLogger };
  const telemetry = await openTelemetry({ ...common, clusterId: "c", redis: undefined });
  const image = () => store.image();
  const plans = new PlanThreads({ ...common, image, rng: seededRng(2), nodeId: NODE_ID });
  onTestFinished(() => plans.closeAll());
  const live = liveThread(store, clock);
  const kept = [];
  const sample = ({ id }) => ({ ...USAGE, taskId: id, nodeId: NODE_ID });
  const ports = {
    ...{ ...gateway.ports, views, plans, events: telemetry.store },
    reachNode: await nodeWithLogs(kept),
    control: {
      ...gateway.control,
      usage: async () => jsonBytes({ tasks: all("task").map(sample), nodes: [] }),
    },
  };
  const serveApi = createGateway(ports);
  const client = await listen((request, response) => {
    const serve = /^\/skep\/v1\/(live|page)/.test(request.url) ? live.serve : serveApi;
    serve(request, response);
    if (request.url.split("?")[0] === "/skep/v1/live" && response.statusCode === 200)
      response.end();
  });
  onTestFinished(client.close);
  const ask = (login, method, path, body) => client.ask(method, path, body, headersOf(login));
  const ok = async (...request) => {
    const answer = await ask(...request);
    if (answer.status >= 300) throw new Error(answer.text);
    return answer.text === "" ? undefined : answer.json;
  };
  const deploy = (stack, version) =>
    ok("boss", "POST", `/skep/v1/stacks/${stack}/deploy`, { Spec: stackFile(stack, version) });

  await ok("boss", "POST", "/networks/create", { Name: "ingress", Ingress: true });
  for (const stack of STACKS) await deploy(stack, 1);
  await store.update((tx) => {
    for (const stack of ["shop", "shop_x"]) {
      handOver(tx, stack);
      tx.create("access", loginOf(stack));
    }
  });
  await clock.advance(1_000);
  for (const stack of STACKS) await deploy(stack, 2);
  await store.update((tx) => {
    for (const stack of STACKS) addWhatNodesMake(tx, stack);
  });
  for (const { id, serviceId, serviceName: service } of all("task")) {
    kept.push({ id, service, serviceId, stack: service.replace(/_[a-z]+$/, "") });
  }
  const backups = {
    volumes: 1,
    unsaved: 1,
    unsavedNames: ["boss_data"],
    isClusterScheduled: false,
  };
  const list = { cluster: "c", atMs: START_MS, problems: problemsOf(all("service")), backups };
  live.loop.handle({ kind: "problems", list, ledger: { open: [], ended: [] } });
  const { title: reason, id: problem } = list.problems[1];
  const verdicts = () =>
    all("service")
      .filter(({ spec }) => spec.Name.endsWith("_web"))
      .map(({ id, spec }) => ({
        id,
        name: spec.Name,
        state: "down",
        isOk: false,
        ready: 0,
        wanted: 1,
        reason,
        problem,
      }));
  const users = [{ kind: "volume", bytes: 1, serviceId: "", name: "boss_data", path: "" }];
  const disk = { use: "engine", path: "/", usedBytes: 1, freeBytes: 1, inodesUsed: 0, users };
  const disks = new Map([[NODE_ID, [disk]]]);
  const keeper = { list: () => list, verdicts, disks };
  views.publish(PROBLEMS_VIEW, keeper, life.signal);
  const held = STACKS.map((stack) => [
    `${stack}_data`,
    { copies: [{ role: "other", stack, identity: "" }] },
  ]);
  const idle = { refresh() {}, isRefreshing() {}, measurementOf() {}, failureOf() {} };
  views.publish(
    COPIES_VIEW,
    { ...idle, hasListed: () => true, holdings: new Map([[NODE_ID, new Map(held)]]) },
    life.signal,
  );
  await clock.advance(6_000);
  const named = (table, name) => store.view((tx) => tx.by(table, "name", name)[0]);
  return { ...gateway, clock, loop: live.loop, problems: list, all, named, ask, ok, deploy };
}
