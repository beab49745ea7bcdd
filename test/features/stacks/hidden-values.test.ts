/** Puts a marker into every private field of a project, and looks for it in what `skep` prints. */

import { beforeAll, expect, test } from "vitest";
import { planText } from "../../../cli/features/plan/words.ts";
import { deployProject } from "../../../cli/features/stacks/compose/deploy-driver.ts";
import { programFor } from "../../../cli/program/program.ts";
import { Operator } from "../volumes/data-model/operator.ts";
import { MARKER, markedProject } from "./marked-project.ts";

/** `inspect` is missing on purpose: it shows a spec whole to those who may deploy. */
const REPORTS = /(?:^| )(?:ls|ps|history|status|why)$/;
/** These ask a machine or a server that the model lacks. */
const NEEDS_MORE = /^(?:migrate|context|raft|image|backup|settings|ui) /;

let operator: Operator;

function deploy(project: object) {
  const resolved = {
    project,
    folder: "/srv/marked",
    files: new Map(),
    variables: new Map(),
    printed: JSON.stringify(project),
    sources: [],
  };
  return operator.terminal.run((context) => deployProject(context, resolved, { isPlan: false }));
}

/** Returns the project as Compose prints it. */
function printed(version: number, web: object = {}) {
  const { services, ...rest } = markedProject("app:1", version);
  const networks = { default: { name: "marked_default" } };
  const all = { web: { ...services.web, networks: { default: null }, ...web } };
  return { ...rest, name: "marked", networks, services: all };
}

function commandsBelow(parent, words = []) {
  return parent.commands.flatMap((command) => {
    const name = [...words, command.name()].join(" ");
    return [[name, command], ...commandsBelow(command, [name])];
  });
}

beforeAll(async () => {
  operator = await Operator.start("plain");
  for (const version of [1, 2]) {
    const { exitCode, text } = await deploy(printed(version));
    expect([exitCode, text]).toEqual([0, expect.not.stringContaining(MARKER)]);
    await operator.sleep(20);
  }
});

test.for([
  "service inspect marked_web",
  "service ls --json --show-values",
  "ps --json --show-values",
])("skep %s shows the values", async (line) => {
  expect((await operator.type(`skep ${line}`)).text).toContain(MARKER);
});

test.for(
  commandsBelow(programFor({})).filter(([name]) => REPORTS.test(name) && !NEEDS_MORE.test(name)),
)("skep %s shows no value", async ([name, command]) => {
  const subject = { stack: "marked", config: "marked_inline" }[name.split(" ")[0]] ?? "marked_web";
  const args = command.registeredArguments.filter(({ required }) => required).map(() => subject);
  const flags = ["--json", "--no-trunc"].filter((flag) =>
    command.options.some(({ long }) => long === flag),
  );
  for (const flag of [[], ...flags]) {
    const { text } = await operator.type(["skep", name, flag, args].flat().join(" "));
    expect(text).not.toBe("");
    expect(text).not.toContain(MARKER);
    expect(text).not.toContain(btoa(`password=${MARKER}`));
  }
});

test("a plan names each private field, and has its values only when it is asked", async () => {
  const { api } = operator.terminal;
  const call = (path: string, options = {}) => operator.cluster.during(api.call(path, options));
  const { ID, Version, PreviousSpec } = await call("/services/marked_web");
  const plan = `/skep/v1/plans/${(await call("/skep/v1/plans", { method: "POST" })).ID}`;
  const request = { method: "POST", query: { version: Version.Index }, body: PreviousSpec };
  await call(`${plan}/docker/services/${ID}/update`, request);
  const report = await call(plan);
  expect(JSON.stringify(report)).not.toContain(MARKER);
  const text = planText(report).replace(/ +/g, " ");
  for (const field of ["Env.DB_PASSWORD", "Env.PLAIN", "Args", "Labels.skep.post-start"]) {
    expect(text).toContain(`${field} [hidden] → [hidden]`);
  }
  expect(text).toContain("Healthcheck.Test CMD-SHELL [hidden] → CMD-SHELL [hidden]");
  expect(text).toContain("Limits.MemoryBytes 128");
  expect(text).toContain("Labels.team v2 → v1");
  const whole = planText(await call(plan, { query: { values: true } }));
  expect(whole).toContain(`${MARKER}-2 → ${MARKER}-1`);
});

const labelled = (name: string, value: string) => ({ deploy: { labels: { [name]: value } } });

test.for([
  ["a variable with a zero byte", { environment: { PW: `${MARKER}\0` } }, "PW"],
  ["a health check without its kind", { healthcheck: { test: [`curl ${MARKER}`] } }, "curl"],
  ["a hook that is no JSON", labelled("skep.pre-stop", `login ${MARKER}`), "skep.pre-stop"],
  ["a traffic check without its kind", labelled("skep.lb.check", `ok ${MARKER}`), "skep.lb.check"],
  ["a site's password in its label", labelled("skep.http.auth", `me:$2y$05$${MARKER}`), "auth"],
  ["a site's plain password", labelled("skep.http.auth", `me:${MARKER}`), "auth"],
  ["a password in a URL", labelled("skep.scale.redis.url", `redis://:${MARKER}@q`), "redis.url"],
])("the refusal of %s names only its place", async ([, web, place]) => {
  const { text } = await deploy(printed(2, web));
  expect(text).toContain(place);
  expect(text).not.toContain(MARKER);
});

test.for([
  ["--env", `=${MARKER}`],
  ["--env", `PW=a{{${MARKER}}}`],
  ["--label", `=${MARKER}`],
  ["--entrypoint", `login '${MARKER}`],
  ["--mount", `source=share,volume-opt=o=password=${MARKER}`],
  ["--container-label", `skep.post-start=[{"Cmd":["${MARKER}"]}]`],
])("the refusal of a wrong %s has no value", async (flag) => {
  const words = ["service", "create", "--detach", ...flag, "app:1"];
  const { exitCode, text } = await operator.terminal.skep(words);
  expect(exitCode).not.toBe(0);
  expect(text).not.toContain(MARKER);
});
