import { expect, test } from "vitest";
import {
  leaksOf,
  unansweredRoutes,
  unrefusedRoutes,
  walkAsReader,
} from "../../../../test/features/access/reader-walk.ts";
import { NODE_ID } from "../../../gateway/testing/gateway.ts";
import { problemWithoutQuotes, withoutQuotes } from "./quoted-commands.ts";
import { loginOf, START_MS, stackFile, teamsForTest } from "./testing.ts";

const MARKER = "MARKER";
const NOT_FOUND = `starting container failed: exec: "/${MARKER}": stat /${MARKER}: no such file or directory`;
const HOOK_FAILED = `post_start hook ${MARKER} exited with 127: sh: ${MARKER}: not found`;

/** The stack `shop`, with the marker in each private place of its service `web`. */
function markedStack(version) {
  const value = `${MARKER}${version}`;
  const { Services, Configs, Networks, Secrets } = stackFile("shop", version);
  const [web, ...others] = Services;
  const hook = JSON.stringify([{ Cmd: [value], Env: [`A=${value}`] }]);
  const foreign = { "traefik.http.middlewares.a.basicauth.users": `ann:$2y$05$${value}` };
  const share = { Name: "local", Options: { type: "cifs", o: `password=${value}`, device: "//a" } };
  const ContainerSpec = {
    Image: "shop:1",
    Labels: foreign,
    Env: [`COLOR=${value}`, `SAME=${MARKER}`],
    Command: [value],
    Args: ["--name", value],
    Healthcheck: { Test: ["CMD-SHELL", value] },
    Mounts: [{ Type: "volume", Target: "/nas", VolumeOptions: { DriverConfig: share } }],
    Unknown: value,
  };
  const Labels = {
    ...web.Labels,
    ...foreign,
    "skep.post-start": hook,
    "skep.pre-stop": hook,
    "skep.lb.check": `cmd:${value}`,
    "skep.engine-options": JSON.stringify({ Annotations: { a: value } }),
  };
  const TaskTemplate = {
    ContainerSpec,
    LogDriver: { Name: "splunk", Options: { "splunk-token": value } },
    Networks: [{ Target: "shop_default", DriverOpts: { a: value } }],
  };
  const key = { Name: `shop_key${version}.pem`, Data: btoa(value) };
  return {
    Networks,
    Secrets,
    Configs: [...Configs, { ...key, Labels: { ...Configs[0].Labels, ...foreign } }],
    Services: [{ ...web, Labels, TaskTemplate }, ...others],
  };
}

async function markedCluster() {
  const teams = await teamsForTest();
  const { store, all, named, ok, clock, problems, loop } = teams;
  for (const version of [3, 4]) {
    await ok("boss", "POST", "/skep/v1/stacks/shop/deploy?guard=accept", {
      Spec: markedStack(version),
      Variables: {
        Revision: (await ok("boss", "GET", "/skep/v1/stacks/shop/variables")).Revision,
        Set: [{ Name: "KEY", Value: `${MARKER}${version}` }],
        Uses: { Services: [{ Name: "shop_web", Environment: [{ Name: "A", Template: MARKER }] }] },
      },
    });
  }
  const forPreviews = { Set: [{ Name: "KEY", Value: MARKER }], ForPreviews: true };
  await ok("boss", "POST", "/skep/v1/stacks/shop/variables", forPreviews);
  const [web, db] = [named("service", "shop_web"), named("service", "shop_db")];
  await store.update((tx) => {
    tx.create("access", loginOf("ann", { role: "read", stacks: ["shop"] }));
    tx.create("access", loginOf("everything", { role: "read", stacks: ["*"] }));
    const task = tx.get("task", `task${web.id}`);
    const status = { ...task.status, state: "failed", err: NOT_FOUND };
    tx.update("task", { ...task, specVersion: web.specVersion, status });
    const message = `update paused due to failure or early termination of task ${task.id}: ${HOOK_FAILED}`;
    tx.update("service", { ...web, updateStatus: { state: "paused", startedMs: 1, message } });
    const backup = tx.get("volumeBackup", "shop_data");
    const error = `the command of skep.backup.command exited with 127: ${MARKER}: not found`;
    tx.update("volumeBackup", { ...backup, outcome: { ...backup.outcome, error } });
    const ofDb = tx.get("task", `task${db.id}`);
    tx.update("task", { ...ofDb, status: { ...ofDb.status, state: "failed", err: HOOK_FAILED } });
    tx.update("volumeMove", { ...tx.get("volumeMove", "move-shop"), step: "starting" });
  });
  const crash = problems.problems.find(({ id }) => id === `crash${web.id}`);
  crash.cause = `Its task does not start: ${NOT_FOUND}`;
  crash.evidence.healthOutput = `sh: ${MARKER}: not found`;
  loop.handle({ kind: "problems", list: problems, ledger: { open: [], ended: [] } });
  await clock.advance(6_000);
  const idsOf = (table) =>
    all(table).flatMap(({ id, owner }) => (owner === "owner-of-shop" ? id : []));
  const services = idsOf("service");
  const subjects = {
    stacks: ["shop"],
    services,
    tasks: ["shop_db.1", `task${web.id}`],
    nodes: [NODE_ID],
    networks: idsOf("network"),
    secrets: idsOf("secret"),
    configs: idsOf("config"),
    volumes: ["shop_data", "copy-shop", "move-shop"],
    timesMs: [START_MS + 2_000, clock.now() - 3_000, clock.now()],
  };
  const walk = (login) => walkAsReader((...request) => teams.ask(login, ...request), subjects);
  return { ...teams, walk, subjects };
}

test.each(["ann", "everything", "read-only"])(
  "no route gives a private value to the reader %s",
  { timeout: 120_000 },
  async (login) => {
    const answers = await (await markedCluster()).walk(login);
    expect(leaksOf(MARKER, answers)).toEqual([]);
    expect(unrefusedRoutes(answers)).toEqual([]);
    // skepd answers these.
    const ofSkepd = ["json", "logs", "stats"].map((call) => `GET /containers/:id/${call}`);
    expect(unansweredRoutes(answers)).toEqual(["GET /info", ...ofSkepd]);
  },
);

test("the same reads give the values to a login that deploys", { timeout: 120_000 }, async () => {
  const { ask, subjects } = await markedCluster();
  const answers = await walkAsReader(
    async (method, target) => (method === "GET" ? ask("shop", method, target) : { text: "" }),
    subjects,
  );
  const routes = leaksOf(MARKER, answers).map((leak) => leak.split(": ")[0]);
  const paths = ["/services", "/tasks/:id", "/configs/:id", "/skep/v1/problems", "/skep/v1/live"];
  expect(routes).toEqual(expect.arrayContaining(paths.map((path) => `GET ${path}`)));
});

test("a reader still sees which variables there are, and which have changed", async () => {
  const { ok } = await markedCluster();
  const { Spec } = await ok("ann", "GET", "/services/shop_web");
  expect(Spec.TaskTemplate.ContainerSpec.Env).toEqual(["COLOR=[hidden]", "SAME=[hidden]"]);
  const history = (login) => ok(login, "GET", "/skep/v1/services/shop_web/history");
  expect((await history("ann"))[0].Changes).toContain("Env");
  const path = "/skep/v1/stacks/shop/difference?from=4&to=5";
  const difference = await ok("read-only", "GET", path);
  const { Changes } = difference.find(({ Service }) => Service === "shop_web");
  const variables = Changes.filter(({ Group }) => Group === "Environment");
  expect(variables.map(({ Name }) => Name)).toEqual(["COLOR"]);
});

test("the leader's own answers quote no hook to a reader", async () => {
  const { ok } = await markedCluster();
  const errorFor = async (login) =>
    (await ok(login, "GET", "/skep/v1/volume-moves/move-shop")).TaskError;
  expect(await errorFor("shop")).toContain(HOOK_FAILED);
  expect(await errorFor("read-only")).toContain("hook [hidden] exited with 127: [hidden]");
});

test("a token with the role read-only is a reader of all stacks", async () => {
  const { ok, ask } = await teamsForTest();
  const self = await ok("read-only", "GET", "/skep/v1/access/self");
  expect(self).toEqual({ Name: "read-only", Role: "read", Stacks: ["*"], Grants: [] });
  expect((await ask("read-only", "GET", "/services/boss_web")).status).toBe(200);
});

test.each([
  [
    NOT_FOUND,
    'starting container failed: exec: "[hidden]": stat [hidden]: no such file or directory',
  ],
  ['exec: "a b": executable file not found', 'exec: "[hidden]": executable file not found'],
  ['failed: exec: "cut o', 'failed: exec: "[hidden]'],
  ['failed…t off": executable file not found', 'failed…[hidden]": executable file not found'],
  ["crun: executable file `x` not found", "crun: executable file `[hidden]` not found"],
  ["mount //a:/b, data: password=x: timed out", "mount //a:/b, data: [hidden]: timed out"],
  [HOOK_FAILED, "post_start hook [hidden] exited with 127: [hidden]"],
  ["task: non-zero exit (1)", "task: non-zero exit (1)"],
  ["Its process exited with code 0: see its log", "Its process exited with code 0: see its log"],
])("a reader gets the error %s as %s", (error, shown) => {
  expect(withoutQuotes(error)).toBe(shown);
});

test("a reader's problem has the task's log, but not what a hook has printed", () => {
  const evidenceOf = (cause) =>
    problemWithoutQuotes({ cause, evidence: { logLines: ["no"], healthOutput: "x" } }).evidence;
  expect(evidenceOf("Its process exits with code 3.")).toEqual({ logLines: ["no"] });
  expect(evidenceOf("post_start hook sh exited with 1.")).toEqual({});
});
