/** Resolves projects with a stack's variables and the real Compose. It needs no cluster. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are Compose's templates

import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import * as fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { loginValueRemarks } from "../../cli/features/stacks/compose/login-values-driver.ts";
import { readEnvFile } from "../../cli/features/stacks/env/input-driver.ts";
import { convert } from "../../cli/project/convert/convert.ts";
import { resolveProject } from "../../cli/project/read/project-driver.ts";
import { envFileText } from "../../cli/project/variables/env-file.ts";
import { withValues } from "../../manager/features/stacks/variables/uses.ts";
import { expandTemplate } from "../../shared/domain/specs/template.ts";
import { tempFolder } from "../lib/temp-folder.ts";

const MARKER = "from-the-laptop";
const CLUSTER = { nodes: undefined, running: [] };
const context = { signal: new AbortController().signal, note() {} };
const start = process.cwd();

afterEach(() => {
  process.chdir(start);
  vi.unstubAllEnvs();
});

/** Makes a checkout, and enters it. Git does not track the `local` files. */
function checkout(tracked: object, local: object = {}): void {
  const folder = join(tempFolder(), "shop");
  for (const [name, text] of Object.entries({ ...tracked, ...local })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  process.chdir(folder);
  execFileSync("git", ["init", "--quiet"]);
  execFileSync("git", ["add", ...Object.keys(tracked)]);
}

async function resolveWith(values: object, options: object = {}, logins: object = {}) {
  const stored = {
    revision: 1,
    values: new Map(Object.entries(values)),
    set: new Map(),
    logins: new Map(Object.entries(logins)),
  };
  const resolved = await resolveProject(context, undefined, {
    ...options,
    values: async () => stored,
  });
  const { spec } = convert({ ...resolved, cluster: CLUSTER });
  const service = (key: string) => spec.Services.find(({ Name }) => Name === `shop_${key}`);
  const uses = (key: string) =>
    resolved.stored.uses.Services.find(({ Name }) => Name === `shop_${key}`);
  const envOf = (key: string) => service(key).TaskTemplate.ContainerSpec.Env;
  return { resolved, spec, service, uses, envOf, faults: resolved.stored.faults };
}

const SHOP = {
  "compose.yaml": `
include: [mail/compose.yaml]
services:
  web:
    build: { context: ., args: [BARE_ARG, "WITH_DEFAULT=\${WITH_DEFAULT:-none}"] }
    env_file: [defaults.env, .env]
    environment: { DSN: "db:\${PW:?}@\${HOST:-db}", ZONE: "\${TZ:-UTC}", BARE: }
    secrets: [key]
  db: { image: "db:\${TAG}", command: "run --password \${PW}" }
secrets:
  key: { environment: KEY }
`,
  "defaults.env": "COLOR=grey\nSIZE=1\n",
  "mail/compose.yaml": `services: { mail: { image: mail, env_file: .env, environment: { FROM: "\${FROM:-us}" } } }`,
};
const VALUES = { PW: "pw", TAG: "1", KEY: "k", COLOR: "red" };

test("no value of the shell, of .env or of an included .env reaches a spec or a build", async () => {
  const names = ["PW", "HOST", "BARE", "BARE_ARG", "WITH_DEFAULT", "KEY", "EXTRA"];
  const dotenv = names.map((name) => `${name}=${MARKER}\n`).join("");
  checkout(SHOP, { ".env": dotenv, "mail/.env": `PW=${MARKER}\n` });
  for (const name of ["EXTRA", "TZ"]) vi.stubEnv(name, MARKER);
  const { resolved, spec, envOf, faults } = await resolveWith(VALUES);
  expect(faults).toEqual([]);
  expect(resolved.stored.ignored.toSorted()).toEqual([".env", "mail/.env"]);
  expect(resolved.printed + JSON.stringify(spec)).not.toContain(MARKER);
  expect(atob(spec.Secrets[0].Data)).toBe("k");
  expect(envOf("mail")).toEqual(["COLOR=red", "FROM=us", "KEY=k", "PW=pw", "TAG=1"]);
  expect(envOf("web")).toEqual(expect.arrayContaining(["COLOR=red", "SIZE=1", "ZONE=UTC"]));
});

test("refuses what only this machine has, and what the stack lacks", async () => {
  const override = `services: { db: { env_file: my.env, environment: { A: ${MARKER} } } }`;
  checkout(SHOP, { "compose.override.yaml": override, "my.env": "", "mail/.env": "FROM=me" });
  for (const name of ["PW", "BARE_ARG"]) vi.stubEnv(name, MARKER);
  const { faults } = await resolveWith({ PW: "pw" }, { envFile: ["my.env"] });
  expect(faults.join("\n")).not.toContain(MARKER);
  expect(faults).toEqual([
    expect.stringMatching(/shell sets PW, and shop has another value.* --set PW/),
    expect.stringMatching(/shell sets BARE_ARG, which shop lacks/),
    expect.stringMatching(/no default for (TAG, KEY|KEY, TAG)/),
    expect.stringContaining("does not track the env_file my.env"),
    expect.stringContaining("--env-file"),
    expect.stringContaining("does not track compose.override.yaml"),
    expect.stringContaining("would take FROM from mail/.env"),
    expect.stringContaining("those lack FROM"),
  ]);
});

test("Compose's own settings in .env still count", async () => {
  const file = `services: { web: { image: "web:\${TAG}", profiles: [all] } }`;
  checkout(
    { "prod.yaml": file },
    { ".env": "COMPOSE_FILE=prod.yaml\nCOMPOSE_PROFILES=all\nTAG=9" },
  );
  const { service } = await resolveWith({ TAG: "1" });
  expect(service("web").TaskTemplate.ContainerSpec.Image).toBe("web:1");
});

test("tells the variables in the environment from those that need a deploy", async () => {
  checkout(SHOP);
  const { resolved, uses } = await resolveWith(VALUES);
  expect(uses("db")).toEqual({ Name: "shop_db", Environment: [], Fixed: ["PW", "TAG"] });
  expect(uses("web").Fixed).toEqual(["BARE_ARG", "WITH_DEFAULT"]);
  const key = { Kind: "secret", Name: "shop_key", Template: "${KEY}" };
  expect(resolved.stored.uses.Files).toEqual([key]);
});

const PIECES = ["$", "$$", "${A}", '"', "'", "`", "\\", "\\n", "\\0", "#", " ", "\t", "\n", "\r"];
const MORE = ["{{", "}}", "{{.Task.Slot}}", "=", "a", "é", "😀", "\u00a0", "\u0085", "\u001b", "<"];
const texts = fc
  .array(fc.constantFrom(...PIECES, ...MORE), { maxLength: 6 })
  .map((one) => one.join(""));
const sample = async (count: number, seed: number) =>
  Object.fromEntries(
    (await fc.sample(texts, { numRuns: count, seed })).map((text, at) => [`V${at}`, text]),
  );

test("any text survives an export and an import", async () => {
  const values = await sample(900, 1);
  checkout({ "all.env": envFileText(new Map(Object.entries(values))) });
  const read = await readEnvFile(context, "all.env");
  expect(Object.fromEntries(read.map(({ Name, Value }) => [Name, Value]))).toEqual(values);
});

test("an import takes nothing from the shell, and cuts no password at a $", async () => {
  checkout({ "a.env": "export A=1 # one\nB=${A}2\nSHELLS\n", "b.env": "PW=hunter$two\n" });
  for (const name of ["A", "SHELLS", "two"]) vi.stubEnv(name, MARKER);
  expect(await readEnvFile(context, "a.env")).toEqual([
    { Name: "A", Value: "1" },
    { Name: "B", Value: "12" },
  ]);
  await expect(readEnvFile(context, "b.env")).rejects.toThrow("single quotes");
});

test("an import has its own project's name, and no path or proxy of this machine", async () => {
  const url = "URL=postgres://db/${COMPOSE_PROJECT_NAME}\n";
  checkout({
    "named.env": `COMPOSE_PROJECT_NAME=shop\n${url}`,
    "plain.env": `${url}HTTP_PROXY=own\nP=\${HTTP_PROXY} # not $HOME\n`,
    "home.env": "DATA=${HOME}/data\n",
    "folder.env": "DATA=${PWD}/data\n",
  });
  vi.stubEnv("HTTP_PROXY", MARKER);
  const read = async (file) =>
    (await readEnvFile(context, file, "staging")).map((one) => one.Value);
  expect(await read("named.env")).toEqual(["shop", "postgres://db/shop"]);
  expect(await read("plain.env")).toEqual(["own", "own", "postgres://db/staging"]);
  await expect(read("home.env")).rejects.toThrow("uses HOME, and would get this machine's");
  await expect(read("folder.env")).rejects.toThrow("uses PWD");
});

test("an import names the line of a wrong name, and of bytes that are no UTF-8", async () => {
  checkout({
    "a.env": 'A="1\n2=3"\n\n2FA_ISSUER=shop\n',
    "b.env": Buffer.from("A=1\r\n# f\xfcr Tests\r\n", "latin1"),
  });
  await expect(readEnvFile(context, "a.env")).rejects.toThrow("a.env, line 4: expected a name");
  await expect(readEnvFile(context, "b.env")).rejects.toThrow("b.env, line 2: expected text in");
});

test("the leader gives a service the environment that Compose would, and any value stays text", async () => {
  const forms = [
    "$N",
    "${N}",
    "$$N ${N:-x}",
    "${N-x}$",
    "${N:+a${N}b}",
    "${N+y}",
    "${NO:-${N}}",
    "{{.Task.Slot}}-${N}",
    "{{x}} ${N}",
    null,
  ];
  const [before, after] = [await sample(200, 2), await sample(200, 3)];
  const entries = Object.keys(before).map((name, at) => {
    const form = forms[at % forms.length];
    return [form === null ? name : `E${at}`, form?.replace(/\bN\b/g, name) ?? null];
  });
  const web = { image: "web", environment: Object.fromEntries(entries) };
  checkout({
    "compose.yaml": JSON.stringify({ services: { web, all: { image: "a", env_file: ".env" } } }),
  });
  const [old, next] = [await resolveWith(before), await resolveWith(after)];
  const change = {
    stack: "shop",
    names: Object.keys(after),
    values: new Map(Object.entries(after)),
  };
  for (const key of ["web", "all"]) {
    expect(old.uses(key).Fixed).toEqual([]);
    expect(withValues(old.service(key), old.uses(key), change)).toEqual(next.service(key));
  }
  const inTask = next.envOf("all").map((entry) => expandTemplate(entry, { dot: {} }));
  expect(inTask.toSorted()).toEqual(
    Object.entries(after)
      .map((pair) => pair.join("="))
      .sort(),
  );
});

test("a login's value chooses no path and no new image in another's deploy", async () => {
  checkout({
    "compose.yaml": `
services:
  web: { image: "\${IMAGE}", volumes: ["\${DATA:-./data}:/data"], environment: { A: "\${A}" } }
`,
  });
  const values = { IMAGE: "billing-db", DATA: "/root/.ssh", A: "1" };
  const { resolved } = await resolveWith(values, {}, { IMAGE: "ci", DATA: "ci", A: "ci" });
  const refused = async (self: object, running: object[] = []) => {
    const api = () => ({ call: async () => self });
    const remarks = await loginValueRemarks({ api }, resolved, { running });
    return remarks.map(({ path }) => path.at(-1));
  };
  expect(await refused({ Role: "admin" })).toEqual(["volumes", "image"]);
  const running = [{ Labels: { "com.docker.stack.image": "billing-db" } }];
  expect(await refused({ Role: "admin" }, running)).toEqual(["volumes"]);
  expect(await refused({ Role: "deploy", Name: "ci" })).toEqual([]);
});
