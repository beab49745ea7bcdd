import { expect, test } from "vitest";
import { judgeFacts } from "../../../api/project-rules.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { convertProject } from "../../../project/testing.ts";
import { emptiedValueFacts } from "./emptied-values-driver.ts";

/** Stands in for Compose: `$X` and `$X|default` are variables, and `null` passes one on. */
function read(web, variables: Record<string, string | undefined>, content = "") {
  let warnings = "";
  const file = { services: { web: { image: "web", ...web } }, configs: { site: { content } } };
  const text = JSON.stringify(file).replace(/\$([A-Z]+)(?:\|(\w*))?/g, (_all, name, fallback) => {
    const value = variables[name] ?? fallback;
    if (value === undefined)
      warnings += `level=warning msg="The \\"${name}\\" variable is not set. Defaulting to a blank string."\n`;
    return value ?? "";
  });
  const project = { name: "shop", ...JSON.parse(text) };
  const service = project.services.web;
  service.command = service.command?.split(" ").filter(Boolean);
  for (const [name, value] of Object.entries(service.environment ?? {}))
    service.environment[name] = value ?? variables[name] ?? null;
  if (service.ports?.some(({ published }) => !/^\d*$/.test(published)))
    throw new CliError(EXIT.failed, "invalid port", { kind: "docker-failed" });
  return { project, warnings };
}

/** Deploys `before` with the variables, and then `after` with only those of `kept`. */
async function doubts(
  before,
  variables,
  { after = before, kept = {}, content = "", file = {} } = {},
) {
  const none = { Services: [], Configs: [] };
  const running = before ? convertProject(read(before, variables, content).project).spec : none;
  const { project, warnings } = read(after, kept, content);
  let readings = 0;
  const compose = async (_args, run) => {
    readings++;
    return JSON.stringify(
      read(after, { ...kept, ...Object.fromEntries(run.variables) }, content).project,
    );
  };
  const sources = [{ name: "compose.yaml", text: JSON.stringify({ services: { web: file } }) }];
  const onDisk = { folder: import.meta.dirname, sources, files: new Map(), variables: new Map() };
  const resolved = { project, warnings, compose, ...onDisk };
  const call = async () => running.Configs.map((Spec) => ({ Spec }));
  const context = { api: () => ({ call }), signal: new AbortController().signal };
  const cluster = { nodes: [], running: running.Services };
  const facts = await emptiedValueFacts(context, resolved, convertProject(project).spec, cluster);
  const texts = judgeFacts(facts).map(({ Harm }) => Harm);
  expect(texts.join()).not.toContain("s3cret");
  const found = texts.map((text) => text.replace(/ is not set.* from (.*)/, ": $1"));
  return { found, readings };
}

const env = (KEY: string | null) => ({ environment: { KEY } });
const IN_KEY = "PW: the variable KEY of shop_web";
const PW = { PW: "s3cret" };

test.each([
  [env("$PW"), IN_KEY],
  [env("postgres://u:$PW@db"), IN_KEY],
  [{ environment: { PW: null } }, "PW: the variable PW of shop_web"],
  [{ command: "serve $PW --port 80" }, "PW: the command of shop_web"],
  [{ command: "$PW" }, "PW: the command of shop_web"],
  [{ labels: { rule: "Host(`$PW`)" } }, "PW: the label rule of shop_web"],
  [{ image: "web:1$PW" }, "PW: the image of shop_web"],
  [{ user: "$PW" }, "PW: the user of shop_web"],
])("names the variable and its place in %j", async (web, doubt) => {
  expect((await doubts(web, PW)).found).toEqual([doubt]);
});

test("finds a variable in a config's content", async () => {
  const { found } = await doubts({}, PW, { content: "user: ada\npassword: $PW\nport: 80" });
  expect(found).toEqual(["PW: the content of shop_site"]);
});

test("finds a port, which takes no path as its mark, beside other variables", async () => {
  const web = { ...env("$PW"), ports: [{ target: 80, published: "$PUBLIC" }] };
  const { found } = await doubts(web, { ...PW, PUBLIC: "8080" });
  expect(found).toEqual(["PUBLIC: a published port for 80 of shop_web", IN_KEY]);
});

test("names only those variables of a value that had one", async () => {
  const web = env("pg://$LOGIN:$PW@db$OPTIONS");
  const { found } = await doubts(web, { ...PW, LOGIN: "ada" });
  expect(found).toEqual(["LOGIN: the variable KEY of shop_web", IN_KEY]);
});

test("finds a variable although the rest of its value was edited", async () => {
  const { found } = await doubts(env("pg://u:$PW@db"), PW, { after: env("pg://u:$PW@other") });
  expect(found).toEqual([IN_KEY]);
});

test.each([
  ["is set to empty", env("$PW"), PW, { kept: { PW: "" } }],
  ["has a default", env("$PW|none"), PW, {}],
  ["has an empty default", { environment: { PW: "$PW|" } }, PW, {}],
  ["is new, and no credential", {}, {}, { after: { environment: { MODE: "$MODE" } } }],
  ["is new in a command", { command: "serve" }, {}, { after: { command: "serve --pw=$PW" } }],
  ["was always empty", env("$PW"), {}, { after: { environment: { KEY: "$PW", NEW: "1" } } }],
  ["was never passed on", env(null), {}, { after: { environment: { KEY: null, NEW: "1" } } }],
  ["was empty in an edited value", env("u:$PW@db"), {}, { after: env("u:$PW@other") }],
  [
    "was empty in an edited command",
    { command: "a $PW -p 1" },
    {},
    { after: { command: "a $PW -p 2" } },
  ],
  ["was removed from the file", { environment: { PW: null } }, PW, { after: {} }],
])("says nothing of a variable that %s", async (_what, web, variables, rest) => {
  expect((await doubts(web, variables, rest)).found).toEqual([]);
});

test("says nothing of a value that the file empties beside an unset variable", async () => {
  const web = (KEY: string) => ({ environment: { KEY, OTHER: "$PW" } });
  expect((await doubts(web("s3cret"), {}, { after: web("") })).found).toEqual([]);
});

test("does not read an unchanged project again", async () => {
  const web = { command: "serve $FLAGS", environment: { KEY: "$PW", PASSED: null } };
  expect(await doubts(web, {})).toEqual({ found: [], readings: 0 });
});

const firstDeploy = async (after, more = {}) => (await doubts(null, {}, { after, ...more })).found;

test.each([
  [{ environment: { DB_PASSWORD: "$X" } }, "X: the variable DB_PASSWORD of shop_web"],
  [{ environment: { AUTH: "Bearer $TOKEN" } }, "TOKEN: the variable AUTH of shop_web"],
  [{ environment: { URL: "pg://$LOGIN:$X@db" } }, "X: the variable URL of shop_web"],
  [{ environment: { SECRET: null } }, "SECRET: the variable SECRET of shop_web"],
  [{ command: "redis --requirepass $X" }, "X: the command of shop_web"],
])("a first deploy would leave the credential in %j empty", async (web, doubt) => {
  expect(await firstDeploy(web)).toEqual([doubt]);
});

test("a first deploy would leave the credential in a config empty", async () => {
  expect(await firstDeploy({}, { content: "token: $X" })).toEqual(["X: the content of shop_site"]);
});

test("a running service's new credential would be empty", async () => {
  expect((await doubts({}, {}, { after: env("$PW") })).found).toEqual([IN_KEY]);
});

test.each([
  [{ PASSWORD: "$PW|" }, {}],
  [{ PASSWORD: "$PW" }, { PW: "" }],
  [{ PASSWORD_FILE: "$X", KEYBOARD: "$KEYBOARD", MODE: null }, {}],
  [{ PASSWORD: "fixed$SUFFIX" }, {}],
])("a first deploy with %j and the variables %j goes ahead", async (environment, kept) => {
  expect(await firstDeploy({ environment }, { kept })).toEqual([]);
});

test.each([
  ["missing.env", {}, 1],
  ["missing.env", { environment: { KEY_FILE: "/run/secrets/key" } }, 0],
  ["README.md", {}, 0],
])("a credential goes, with the optional env_file %s and %j", async (path, after, count) => {
  const file = { env_file: [{ path, required: false }] };
  expect((await doubts(env("s3cret"), {}, { after, file })).found).toHaveLength(count);
});
