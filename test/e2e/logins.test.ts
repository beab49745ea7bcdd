/** Logins on a cluster of processes, with the stock docker CLI. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { createServer } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { GITHUB_CLAIMS, startOidcServer } from "../features/access/oidc-server.ts";
import {
  askOverTls,
  leaksOf,
  unansweredRoutes,
  unrefusedRoutes,
  walkAsReader,
} from "../features/access/reader-walk.ts";
import { runCommand, SKEP, TestCluster, type TestNode } from "../lib/cluster.ts";
import { LONG } from "../lib/later.ts";
import { findCommand, unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const PORT = 2378;
const PAGE_PORT = 8443;
const MARKER = "m4rk3r-of-values";
const STACK = "com.docker.stack.namespace";

describe.skipIf(unavailable("docker"))("logins", LONG, () => {
  let cluster: TestCluster;
  let first: TestNode;
  let second: TestNode;
  let environment: string[];
  let fingerprint: string;

  const inFolder = (name) => join(cluster.folder, name);
  const skep = (args, more = []) =>
    runCommand("env", [...environment, ...more, process.execPath, SKEP, ...args]);
  const dockerArgs = (context, args) => [
    ...environment,
    findCommand("docker"),
    "-c",
    context,
    ...args,
  ];
  const docker = (context, ...args) => runCommand("env", dockerArgs(context, args));
  const access = (...args) => first.skepOk("access", ...args);

  /** Its context reaches the second manager, which is no leader at first. */
  async function logIn(name, ...flags) {
    const file = inFolder(`${name}-${Math.random()}`);
    await access(flags.includes("--new-key") ? "update" : "create", name, ...flags, ...at(file));
    expect(await skep(["login", file])).toMatchObject({ code: 0, stdout: `skep-${name}\n` });
    return file;
  }
  const at = (file) => ["-o", file, "--address", second.plan.address];

  /** Resolves once the stream has printed something. */
  async function stream(context, ...args) {
    const child = spawn("env", dockerArgs(context, args));
    onTestFinished(() => void child.kill());
    await once(child.stdout, "data");
    child.stdout.resume();
    const hasEnded = () => child.exitCode !== null;
    return { hasEnded, end: () => eventually("the stream ends", 15_000, hasEnded) };
  }

  function call(port, method, path, headers = {}, body = undefined) {
    const to = { host: second.plan.address, port, rejectUnauthorized: false, agent: false };
    return new Promise((resolve, reject) => {
      const sent = request({ ...to, method, path, headers }, async (answer) => {
        resolve({ status: answer.statusCode, text: (await answer.toArray()).join("") });
      });
      sent.on("error", reject).end(body);
    });
  }

  beforeAll(async () => {
    const flags = ({ address }) => ["--ui-addr", `${address}:${PAGE_PORT}`];
    cluster = await TestCluster.start({ managers: 2, workers: 1, flags });
    [first, second] = cluster.nodes;
    environment = [`DOCKER_CONFIG=${inFolder("docker")}`, `XDG_CONFIG_HOME=${inFolder("config")}`];
  });
  afterAll(() => cluster?.stop());

  test("a taken port is a problem, until the manager can open it", async () => {
    const squatter = createServer().listen(PORT, second.plan.address);
    onTestFinished(() => void squatter.close());
    const { code, stdout } = await first.skep("access", "listen");
    expect({ code, stdout }).toMatchObject({
      code: 5,
      stdout: expect.stringMatching(/failed: cannot/),
    });
    await eventually("the problem", 15_000, async () =>
      (await first.api("/skep/v1/problems")).problems.some(({ kind }) => kind === "access-port"),
    );
    squatter.close();
    const shown = await eventually("both listen", 10_000, () =>
      access("listen", "--show", "--json"),
    );
    fingerprint = JSON.parse(shown).Fingerprint;
  });

  test("a client without a certificate gets nothing", async () => {
    for (const path of ["/_ping", "/services", "/skep/v1/access/oidc", "/skep/v1/access/logins"]) {
      expect((await call(PORT, "GET", path)).status).toBe(401);
    }
    const fromPage = { origin: "https://other.example" };
    expect((await call(PORT, "POST", "/skep/v1/access/oidc", fromPage)).status).toBe(403);
  });

  test("an admin's file works with `docker context import`, and has the whole API", async () => {
    const file = inFolder("root.dockercontext");
    await access("create", "root", "--role", "admin", ...at(file));
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(await docker("default", "context", "import", "root", file)).toMatchObject({ code: 0 });
    expect((await docker("root", "swarm", "join-token", "-q", "worker")).stdout).toMatch(/^SWMTKN/);
  });

  test("a limited login works in its own tasks, and reaches nothing else", async () => {
    await logIn("jane", "--role", "deploy", "--stack", "shop", "--allow", "process");
    const loop = ["host", "sh", "-c", "while :; do echo tick; sleep 0.2; done"];
    for (const stack of ["shop", "bank"]) {
      const named = ["--name", `${stack}_web`, "--label", `${STACK}=${stack}`];
      await first.dockerOk("service", "create", "--detach", ...named, ...loop);
    }
    const jane = (...args) => docker("skep-jane", ...args);
    await eventually("the exec", 15_000, async () => {
      expect(await jane("exec", "shop_web.1", "echo", "hi")).toMatchObject({ stdout: "hi\n" });
      return true;
    });
    const typed = dockerArgs("skep-jane", ["exec", "-i", "shop_web.1", "cat"]);
    expect((await runCommand("env", typed, { input: "typed" })).stdout).toBe("typed");
    expect((await skep(["exec", "shop_web", "--", "echo", "hi"])).stdout).toBe("hi\n");
    expect(await jane("info")).toMatchObject({ code: 0 });
    expect(await jane("version")).toMatchObject({ code: 0 });
    expect((await jane("logs", "--tail", "1", "shop_web.1")).stdout).toBe("tick\n");
    expect((await jane("inspect", "shop_web.1")).stdout).not.toMatch(/Env|Pid|Source/);
    expect((await jane("exec", "bank_web.1", "true")).stderr).toMatch(/No such container/);
    expect((await jane("exec", "--privileged", "shop_web.1", "true")).stderr).toMatch(/Privileged/);
    expect((await jane("kill", "shop_web.1")).stderr).toMatch(/one-off run/);
    expect((await jane("ps")).stderr).toMatch(/role deploy, expected admin/);
    expect((await jane("swarm", "join-token", "worker")).stderr).toMatch(/expected admin/);
    expect((await skep(["access", "create", "me", "--role", "admin"])).stderr).toMatch(
      /expected admin/,
    );
    expect(existsSync("me.dockercontext")).toBe(false);
    await eventually("the audit", 15_000, async () => {
      const { Records } = await first.api("/skep/v1/audit?who=jane");
      const Subject = expect.stringMatching(/^shop_web\.1\.\w+ echo$/);
      const From = expect.stringMatching(/^127\./);
      expect(Records).toContainEqual(expect.objectContaining({ Action: "exec", Subject, From }));
      expect(Records).toContainEqual(expect.objectContaining({ Action: "GET /containers/json" }));
      return true;
    });
  });

  test("a stream outlasts a new right, and ends with a lost one and with its login", async () => {
    // The stream must have begun with the right that it loses: skepd may never see a short-lived one.
    const old = await logIn("rita", "--role", "read", "--stack", "shop", "--stack", "wiki");
    expect((await docker("skep-rita", "exec", "shop_web.1", "true")).stderr).toMatch(/role read/);
    const follow = () => stream("skep-rita", "logs", "-f", "shop_web.1");
    const before = await follow();
    await access("update", "rita", "--stack", "blog");
    await logIn("other", "--role", "read", "--stack", "*");
    expect(before.hasEnded()).toBe(false);
    await access("update", "rita", "--stack-rm", "wiki");
    await before.end();
    const after = await follow();
    await access("rm", "rita");
    await after.end();
    await logIn("rita", "--role", "read", "--stack", "shop");
    await skep(["login", old]);
    expect((await docker("skep-rita", "service", "ls")).stderr).toMatch(/was removed/);
  });

  test("an expired login is renewed, and a new key ends the old one", async () => {
    const old = await logIn("ed", "--role", "read", "--stack", "shop", "--expires", "1s");
    const list = () => docker("skep-ed", "service", "ls");
    await eventually("it expires", 10_000, async () => /has expired/.test((await list()).stderr));
    await access("update", "ed", "--expires", "1 day");
    expect(await list()).toMatchObject({ code: 0 });
    await logIn("ed", "--new-key");
    expect(await list()).toMatchObject({ code: 0 });
    await skep(["login", old]);
    expect((await list()).stderr).toMatch(/newer certificate/);
  });

  test("a CI job logs in with its token, and only at the cluster of its fingerprint", async () => {
    const issuer = await startOidcServer();
    onTestFinished(issuer.close);
    const ca = inFolder("issuer.pem");
    writeFileSync(ca, issuer.caPem);
    const job = ["github", "--repository-id", "1234", "--ref", "main", "--issuer", issuer.url];
    const rights = ["--role", "deploy", "--stack", "shop", "--certificate-life", "8s"];
    await access("trust", ...job, "--ca", ca, ...rights);
    const ofGitHub = Object.entries({ ...issuer.githubEnvironment, NODE_EXTRA_CA_CERTS: ca });
    const variables = ofGitHub.map((pair) => pair.join("="));
    const login = (print, more) =>
      skep(["login", second.plan.address, "--fingerprint", print], more);
    expect((await login("0".repeat(64), variables)).stderr).toMatch(/token was not sent/);
    expect(issuer.requests).toEqual([]);
    const fork = await issuer.sign({ ...GITHUB_CLAIMS, aud: fingerprint, repository_id: "9" });
    expect((await login(fingerprint, [`SKEP_ID_TOKEN=${fork}`])).stderr).toMatch(/repository_id/);
    expect(await login(fingerprint, variables)).toMatchObject({ code: 0, stdout: "skep\n" });
    await (await stream("skep", "logs", "-f", "shop_web.1")).end();
    expect((await skep(["service", "ls"])).stderr).toMatch(/certificate has expired/);
  });

  test("a page's token has its login's rights, and the older roles keep theirs", async () => {
    const create = async (...flags) =>
      JSON.parse(await first.skepOk("ui", "token", "create", "--json", ...flags));
    const get = ({ Token }, path) =>
      call(PAGE_PORT, "GET", `/api${path}`, { authorization: `Bearer ${Token}` });
    const limited = await create("--role", "deploy", "--stack", "shop");
    const older = await create("--role", "read-only");
    const self = JSON.parse((await get(limited, "/skep/v1/access/self")).text);
    expect(self).toMatchObject({ Name: limited.Name, Role: "deploy", Stacks: ["shop"] });
    expect((await get(limited, "/services/bank_web")).status).toBe(404);
    expect((await get(older, "/services/bank_web")).status).toBe(200);
    expect(await access("ls")).toMatch(new RegExp(`${limited.Name} +page[^]+${older.Name} +page`));
    await access("rm", limited.Name, older.Name);
    expect((await get(limited, "/services")).status).toBe(401);
    await eventually("401", 10_000, async () => (await get(older, "/services")).status === 401);
  });

  test("no route gives a reader a variable's value, a command or a config's data", async () => {
    const labels = ["--label", `${STACK}=shop`];
    writeFileSync(inFolder("key.pem"), MARKER);
    await first.dockerOk("config", "create", ...labels, "shop_key", inFolder("key.pem"));
    // The route of autoscaling answers only for a service that scales.
    const scaling = ["--label=skep.scale=1..2", "--label=skep.scale.cpu=80%", "--reserve-cpu=0.5"];
    const flags = ["--name", "shop_api", ...labels, ...scaling, "--env", `COLOR=${MARKER}`];
    const command = ["host", "sh", "-c", `while :; do echo tick; sleep 0.2; done # ${MARKER}`];
    await first.dockerOk("service", "create", "--detach", ...flags, ...command);
    await logIn("vera", "--role", "read", "--stack", "shop");
    const vera = async (...args) => (await docker("skep-vera", ...args)).stdout;
    await eventually("it runs", 30_000, async () => /tick/.test(await vera("logs", "shop_api.1")));
    expect(await vera("service", "inspect", "--pretty", "shop_api")).toContain("COLOR=[hidden]");
    for (const args of [["status"], ["ps"], ["service", "history", "shop_api"]]) {
      const { stdout, stderr } = await skep(["-c", "skep-vera", ...args]);
      expect({ stderr, stdout }).toEqual({
        stderr: "",
        stdout: expect.not.stringContaining(MARKER),
      });
    }
    const idsOf = async (...args) => (await vera(...args, "-q")).trim().split("\n");
    const subjects = {
      ...{ stacks: ["shop"], networks: ["ingress"], secrets: [], volumes: [] },
      services: [(await first.api("/services/shop_api")).ID],
      tasks: ["shop_api.1", ...(await idsOf("service", "ps", "--no-trunc", "shop_api"))],
      nodes: await idsOf("node", "ls"),
      configs: ["shop_key"],
      timesMs: [Date.now()],
    };
    const folder = JSON.parse(await vera("context", "inspect"))[0].Storage.TLSPath;
    const [cert, key] = ["cert", "key"].map((one) => readFileSync(`${folder}/docker/${one}.pem`));
    const { Token } = JSON.parse(await first.skepOk("ui", "token", "create", "--json"));
    const headers = { authorization: `Bearer ${Token}` };
    const to = { host: second.plan.address, rejectUnauthorized: false };
    const asLogin = await walkAsReader(askOverTls({ ...to, port: PORT, cert, key }), subjects);
    const asToken = await walkAsReader(
      askOverTls({ ...to, port: PAGE_PORT, headers }, "/api"),
      subjects,
    );
    expect(leaksOf(MARKER, [...asLogin, ...asToken])).toEqual([]);
    expect(unrefusedRoutes([...asLogin, ...asToken])).toEqual([]);
    expect(unansweredRoutes(asLogin)).not.toContain("GET /containers/:id/json");
    // What the page's server passes on, a read-only token gets as the login does.
    const onPage = asToken.filter(({ isForReaders, status }) => isForReaders && status !== 404);
    expect(unansweredRoutes(onPage)).toEqual([]);
  });

  test("a promoted manager opens the port, and a demoted one closes it", async () => {
    const third = cluster.node(2);
    const reach = () =>
      skep(["-c", "root", "-H", `tcp://${third.plan.address}:${PORT}`, "access", "whoami"]);
    await first.dockerOk("node", "promote", third.name);
    await eventually("it listens", 15_000, async () => (await reach()).code === 0);
    await first.dockerOk("node", "demote", third.name);
    await eventually("it is closed", 15_000, async () =>
      /nothing listens/.test((await reach()).stderr),
    );
  });

  test("without a quorum, only an admin keeps its streams, and the port survives a restart", async () => {
    const loop = ["exec", "shop_web.1", "sh", "-c", "while echo tick; do sleep 0.2; done"];
    const [ofJane, ofRoot] = [await stream("skep-jane", ...loop), await stream("root", ...loop)];
    first.childPids("manager/main").forEach((pid) => void process.kill(pid, "SIGSTOP"));
    const resume = () => {
      for (const pid of first.childPids("manager/main")) process.kill(pid, "SIGCONT");
    };
    onTestFinished(resume);
    await ofJane.end();
    expect(ofRoot.hasEnded()).toBe(false);
    await second.crash();
    await second.start();
    const whoami = () => skep(["-c", "root", "access", "whoami"]);
    await eventually("the admin gets in", 15_000, async () => (await whoami()).code === 0);
    resume();
    await eventually("the port is off", 60_000, () => access("listen", "--off"));
    await eventually("it is closed", 15_000, async () =>
      /nothing listens/.test((await whoami()).stderr),
    );
  });
});
