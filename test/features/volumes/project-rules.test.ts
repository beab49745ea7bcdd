/** Raises each of the CLI's rules on a simulated cluster, and follows its way ahead. */
import { execFileSync } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { PROJECT_RULES } from "../../../cli/api/project-rules.ts";
import { upWithPreview } from "../../../cli/features/previews/up-driver.ts";
import { deployProject } from "../../../cli/features/stacks/compose/deploy-driver.ts";
import { askStart } from "../../../cli/features/stacks/order-driver.ts";
import { programFor } from "../../../cli/program/program.ts";
import { guardSecretFile } from "../../../cli/project/secret-file-driver.ts";
import { readValues } from "../../../cli/project/variables/values-driver.ts";
import { fakeCompose } from "../../lib/fake-compose.ts";
import { tempFolder } from "../../lib/temp-folder.ts";
import { Operator, SERVICE } from "./data-model/operator.ts";
import { Skepd } from "./data-model/project/skepd.ts";

type Command = (context) => Promise<unknown>;

interface Case {
  /** Raises the rule. */
  readonly change: Command;
  /** Does what the finding advises, and makes the change. */
  readonly ahead: Command;
}

const skep =
  (...lines: string[]): Command =>
  async (context) => {
    for (const line of lines)
      await programFor(context).parseAsync(line.split(" "), { from: "user" });
  };

/** Deploys one service from the folder, whose name is the stack's. */
const up =
  (folder: string, web = {}, options = {}, resolved = {}): Command =>
  async (context) => {
    const name = basename(folder);
    const volumes = { data: { name: `${name}_data` } };
    const project = { name, services: { web: { image: "app:1", ...web } }, volumes };
    const text = JSON.stringify(project);
    const read = {
      project,
      folder,
      files: new Map(),
      variables: new Map(),
      sources: [{ name: join(folder, "compose.yaml"), text }],
      hasAllSources: true,
      namesItself: async () => false,
      compose: async () => text,
      ...resolved,
    };
    return deployProject(context, read, {
      strict: true,
      began: await askStart(context),
      ...options,
    });
  };

function folderCalled(name: string): string {
  const folder = join(tempFolder(), name);
  mkdirSync(folder);
  return folder;
}

function repository(remote: string): string {
  const cwd = folderCalled("blog");
  const git = (...words: string[]) =>
    execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@b", ...words], { cwd });
  git("init", "-q");
  git("commit", "-q", "--allow-empty", "-m", remote);
  git("remote", "add", "origin", `https://git.example/${remote}`);
  return cwd;
}

/** Runs `first`, and then the command. */
const after =
  (first: () => unknown, command: Command): Command =>
  async (context) => {
    await first();
    await command(context);
  };

const store =
  (Name: string, Value: string): Command =>
  ({ api }) => {
    const body = { Set: [{ Name, Value }], IsImport: true };
    return api().call("/skep/v1/stacks/blog/variables", { method: "POST", body });
  };

const NAMED = { isNamed: true };
const password = (PASSWORD: string) => ({ environment: { PASSWORD } });

/** Each sets its scene with `run`, which lets the cluster settle. */
const CASES: Record<string, (run: (command: Command) => Promise<void>, operator) => Promise<Case>> =
  {
    async "unset-variable"() {
      const folder = folderCalled("blog");
      const warnings =
        'level=warning msg="The \\"PW\\" variable is not set. Defaulting to a blank string."';
      const compose = async (_args, { variables }) =>
        JSON.stringify({
          name: "blog",
          services: { web: { image: "app:1", ...password(variables.get("PW")) } },
        });
      return {
        change: up(folder, password(""), {}, { warnings, compose }),
        ahead: up(folder, password("a")),
      };
    },
    async "missing-env-file"(run) {
      const folder = folderCalled("blog");
      await run(up(folder, password("a")));
      const sources = [
        { name: join(folder, "compose.yaml"), text: "{ path: a.env, required: false }" },
      ];
      const change = up(folder, {}, {}, { sources });
      return { change, ahead: after(() => writeFileSync(join(folder, "a.env"), ""), change) };
    },
    async "other-repository"(run) {
      await run(up(repository("one")));
      const other = repository("two");
      return { change: up(other), ahead: up(other, {}, NAMED) };
    },
    async "other-files"(run) {
      const folder = folderCalled("blog");
      await run(up(folder));
      const envFile = ["staging.env"];
      return { change: up(folder, {}, { envFile }), ahead: up(folder, {}, { envFile, ...NAMED }) };
    },
    async "renamed-folder"(run) {
      const folder = folderCalled("blog");
      const web = { volumes: [{ type: "volume", source: "data", target: "/data" }] };
      await run(up(folder, web));
      const renamed = join(folder, "../diary");
      renameSync(folder, renamed);
      return { change: up(renamed, web), ahead: up(renamed, web, NAMED) };
    },
    async "service-as-stack"(run) {
      await run(up(folderCalled("blog")));
      fakeCompose({ name: "blog", services: { web: { image: "app:1" } } });
      const folder = folderCalled("web");
      const named = { ...NAMED, composeFile: [join(folder, "compose.yaml")] };
      writeFileSync(named.composeFile[0], "");
      return {
        change: up(folder, {}, { ...named, isArgument: true }),
        ahead: up(folder, {}, named),
      };
    },
    async "stale-file"(run) {
      const key = join(tempFolder(), "key");
      const web = { image: "app:1", secrets: [{ source: "key" }] };
      const project = { name: "blog", services: { web }, secrets: { key: { file: key } } };
      const file = join(fakeCompose(project), "compose.yaml");
      writeFileSync(file, JSON.stringify(project));
      writeFileSync(key, "old");
      await run(skep(`up -f ${file}`));
      writeFileSync(key, "new");
      const restart = `restart -d -f ${file}`;
      return { change: skep(restart), ahead: skep(`up -f ${file}`, restart) };
    },
    async "all-variables"(run) {
      await run(store("A", "1"));
      const remove = "env rm --all -p blog";
      return {
        change: skep(remove),
        ahead: skep("env export -p blog", `${remove} --accept all-variables`),
      };
    },
    async "doubtful-snapshot"(run, { terminal }) {
      await run(skep("volume backup data"));
      const { stdout } = await terminal.skep(["volume", "snapshots", "-q", "data"]);
      await run(skep(`service update -d --label-add skep.backup.pause=off ${SERVICE}`));
      await run(skep("volume backup data"));
      return {
        change: skep("volume restore data"),
        ahead: skep(`volume restore data --snapshot ${stdout.trim()}`),
      };
    },
    async "unused-volume"(run) {
      await run(skep("volume backup data"));
      const restore = "volume restore copy --from data";
      const create = "service create -d --name reader --replicas 0 --mount src=copy,dst=/data app";
      return { change: skep(restore), ahead: skep(create, restore) };
    },
    async "unmeasured-copy"(run, { terminal }) {
      await run(skep("volume move data host-c"));
      let IsDone = false;
      const call = async (path, options) => {
        const answer = await terminal.callManager(path, options);
        return path.endsWith("/volume-copies") && !IsDone ? { ...answer, IsDone } : answer;
      };
      terminal.skepd = { call };
      const change = skep("volume discard data");
      return { change, ahead: after(() => (IsDone = true), change) };
    },
    async "secret-file"() {
      const folder = tempFolder();
      writeFileSync(join(folder, "Dockerfile"), "");
      const change = (context) => guardSecretFile(context, join(folder, "a.key"));
      const ignore = () => writeFileSync(join(folder, ".dockerignore"), "a.key");
      return { change, ahead: after(ignore, change) };
    },
    async "local-variable"(run) {
      await run(store("A", "1"));
      const project = { name: "blog", services: { web: { image: "app:1" } } };
      const folder = fakeCompose(project);
      const [file, envFile] = [join(folder, "compose.yaml"), join(folder, "a.env")];
      writeFileSync(file, JSON.stringify(project));
      writeFileSync(envFile, "B=2");
      return {
        change: skep(`up blog -d -f ${file} --env-file ${envFile}`),
        ahead: skep("env set -p blog B=2", `up blog -d -f ${file}`),
      };
    },
    async "login-variable"(run) {
      const folder = folderCalled("blog");
      await run(store("TAG", "1"));
      const templates = { services: { web: { image: "app:$TAG" } } };
      const deploy = (more) => async (context) => {
        const values = await readValues(context, "blog", new Map());
        const stored = { ...values, templates, uses: {}, faults: [], ignored: [], ...more };
        return up(folder, {}, {}, { stored })(context);
      };
      return {
        change: deploy({ logins: new Map([["TAG", "ci"]]) }),
        ahead: (context) =>
          skep("env set -p blog --no-deploy TAG=1")(context).then(() => deploy({})(context)),
      };
    },
    async "uncopyable-path"() {
      const folder = folderCalled("blog");
      mkdirSync(join(folder, "site"));
      writeFileSync(join(folder, "site/index.html"), "hello");
      const bind = { type: "bind", source: join(folder, "site"), target: "/site" };
      const sources = (entry) => [
        {
          name: join(folder, "compose.yaml"),
          text: JSON.stringify({ services: { web: { volumes: [entry] } } }),
        },
      ];
      const short = { ...bind, bind: { create_host_path: true } };
      const volume = { type: "volume", source: "data", target: "/site" };
      return {
        change: up(folder, { volumes: [short] }, {}, { sources: sources("./site:/site") }),
        ahead: up(folder, { volumes: [volume] }),
      };
    },
    async "unusable-field"() {
      const folder = folderCalled("blog");
      return { change: up(folder, { network_mode: "container:db" }), ahead: up(folder) };
    },
    async "promotion-mismatch"(_run, { terminal }) {
      // The stand-in for skepd can't inspect an image with a digest.
      const { skepd, callManager } = terminal;
      terminal.skepd = {
        call: (path, options) =>
          path.endsWith("/deploy") ? callManager(path, options) : skepd.call(path, options),
      };
      const folder = folderCalled("blog");
      const Image = "web:1@sha256:".padEnd(77, "1");
      const Services = [{ Name: "staging_web", TaskTemplate: { ContainerSpec: { Image } } }];
      const promoted = { Stack: "staging", Version: 1, Services };
      return {
        change: up(folder, {}, { promoted }),
        ahead: up(folder, { image: "web:1" }, { promoted }),
      };
    },
    async "outside-host"() {
      const opened = {
        ID: "p",
        Name: "pr",
        Parent: "blog",
        Stack: "blog-pr",
        Settings: { Grants: [], SharedVariables: [] },
        Hosts: {},
        AcceptedHosts: [],
        Notes: [],
        URLs: [],
      };
      const call = async (_path, options) => (options?.method === "POST" ? opened : [opened]);
      const preview = (url: string, set: string[]) => (context) => {
        const web = { image: "app:1", environment: { DB_URL: url } };
        const project = { name: opened.Stack, services: { web } };
        const options = { preview: "pr", set };
        return upWithPreview(
          { ...context, api: () => ({ call }) },
          "blog",
          options,
          async (_, one) => one.rewrite({ project }),
        );
      };
      const other = "postgres://test.example.com/db";
      return {
        change: preview("postgres://db.example.com/db", []),
        ahead: preview(other, [`DB_URL=${other}`]),
      };
    },
  };

/** Returns the case, and a function that runs a command and returns the rules that have stopped it. */
async function sceneOf(id: string) {
  const operator = await Operator.start("plain");
  const { cluster, terminal } = operator;
  terminal.skepd = new Skepd(cluster, { isOnManager: () => false }, terminal.callManager);
  // Compose and git take real time.
  const hold = ({ process: child }) => void cluster.holdClock(once(child, "close").catch(() => {}));
  subscribe("child_process", hold);
  onTestFinished(() => void unsubscribe("child_process", hold));
  const stoppedBy = async (command: Command, accepted: string[] = []) => {
    let rules = [];
    const { exitCode, text } = await terminal.run((context) =>
      command({ ...context, accepted: new Set(accepted) }).catch((error) => {
        rules = error.reason?.findings?.map(({ Rule }) => Rule) ?? [];
        throw error;
      }),
    );
    expect(exitCode, text).toBe(rules.length > 0 ? 1 : 0);
    return rules;
  };
  const run = async (command: Command) => {
    expect(await stoppedBy(command)).toEqual([]);
    await operator.sleep(10);
  };
  return { ...(await CASES[id](run, operator)), run, stoppedBy };
}

test.for(PROJECT_RULES)("the way ahead of $id lets the change pass", async ({ id }) => {
  const { change, ahead, stoppedBy } = await sceneOf(id);
  expect(await stoppedBy(change)).toEqual([id]);
  expect(await stoppedBy(ahead)).toEqual([]);
});

test.for(PROJECT_RULES)("$id $verdict, and no other yes passes it", async ({ id, verdict }) => {
  const { change, stoppedBy } = await sceneOf(id);
  const others = PROJECT_RULES.flatMap((rule) => (rule.id === id ? [] : rule.id));
  expect(await stoppedBy(change, others)).toEqual([id]);
  expect(await stoppedBy(change, [id])).toEqual(verdict === "asks" ? [] : [id]);
});

test("a stack may have a service's name only while its project is not deployed", async () => {
  const { change, run, stoppedBy } = await sceneOf("service-as-stack");
  await run(skep("service rm blog_web"));
  await run(skep("service create -d --name blog_db -l com.docker.stack.namespace=blog app:1"));
  fakeCompose({ name: "blog", services: { web: { image: "app:1" }, db: { image: "app:1" } } });
  expect(await stoppedBy(change)).toEqual(["service-as-stack"]);
  await run(skep("service rm blog_db"));
  expect(await stoppedBy(change)).toEqual([]);
});

test("skep autoscale, cron and update take the file's name of a service", async () => {
  const { run } = await sceneOf("service-as-stack");
  vi.stubEnv("COMPOSE_FILE", "compose.yaml");
  await run(async (context) => {
    for (const verb of ["autoscale unpin", "cron run", "cron history", "update promote"])
      await expect(skep(`${verb} web`)(context), verb).rejects.toThrow(/blog_web/);
  });
});

test("a yes to an unset variable drops no password of a missing env_file", async () => {
  const { run, stoppedBy } = await sceneOf("unset-variable");
  const folder = folderCalled("blog");
  await run(up(folder, { environment: { PASSWORD: "a", TOKEN: "b" } }));
  const warnings =
    'level=warning msg="The \\"PW\\" variable is not set. Defaulting to a blank string."';
  const compose = async (_args, { variables }) =>
    JSON.stringify({
      name: "blog",
      services: { web: { image: "app:1", ...password(variables.get("PW")) } },
    });
  const sources = [
    { name: join(folder, "compose.yaml"), text: "{ path: a.env, required: false }" },
  ];
  const change = up(folder, password(""), {}, { warnings, compose, sources });
  expect(await stoppedBy(change)).toEqual(["unset-variable", "missing-env-file"]);
  expect(await stoppedBy(change, ["unset-variable"])).toContain("missing-env-file");
});
