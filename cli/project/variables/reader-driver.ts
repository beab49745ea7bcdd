/** Has Compose read a project with its stack's variables, and refuses what would bring in others. */

import { existsSync } from "node:fs";
import { devNull } from "node:os";
import { join } from "node:path";
import { isComposeSetting, type VariableUses } from "../../../shared/domain/api/stack-variables.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { refusalError } from "../../api/project-rules.ts";
import type { CliContext } from "../../context/context.ts";
import { variablesOf } from "../convert/convert.ts";
import { type Run, runDocker } from "../docker-driver.ts";
import { isTracked } from "../read/git-driver.ts";
import { includedEnvFiles } from "../read/includes-driver.ts";
import type { Project } from "../read/model.ts";
import { unsetIn } from "../read/printed.ts";
import { CONFIG, type Files, probeWith, type Reader, readConfig } from "../read/reader-driver.ts";
import { composeImages, NEEDED, toolsEnvironment, withEnvFile } from "./compose-driver.ts";
import {
  type EnvFile,
  envFilesOverride,
  readEnvFileNames,
  readEnvFiles,
  shownPath,
} from "./local-files-driver.ts";
import { namesBelow, type Templates } from "./templates.ts";
import { namesOf, usesOf } from "./uses.ts";
import type { StackValues } from "./values-driver.ts";

export interface StoredVariables extends StackValues {
  readonly templates: Templates;
  readonly uses: VariableUses;
  /** Each says how a value of this machine would reach a deploy, or which one the stack lacks. */
  readonly faults: readonly string[];
  /** The env files of this machine that Compose would have read. */
  readonly ignored: readonly string[];
}

export interface StackReader extends Reader {
  readonly describe: (project: Project) => Promise<StoredVariables>;
}

const TEMPLATES = [...CONFIG, "--no-interpolate", "--no-normalize", "--no-path-resolution"];
/** Every shell has these, so nobody has set them for a deploy. */
const AMBIENT = /^(?:USER|LOGNAME|PWD|SHELL|TERM|HOSTNAME|TZ|LANG|LC_\w+|TMPDIR|CI|\w+_proxy)$/i;

export async function stackReader(
  context: CliContext,
  files: Files,
  stack: string,
  stored: StackValues,
): Promise<StackReader> {
  const { values } = stored;
  const { folder, paths, input, profile } = files;
  const settings = await composeSettings(context, files);
  const start = (envFile: string, args: readonly string[], run: Run, override?: string) => {
    const hasOwnInput = input === undefined && override !== undefined;
    const flags = [
      ...["--project-name", stack, "--env-file", envFile],
      ...[...paths, ...(hasOwnInput ? ["-"] : [])].flatMap((path) => ["--file", path]),
      ...profile.flatMap((name) => ["--profile", name]),
    ];
    const documents = [input, override].filter(Boolean).join("\n---\n");
    return runDocker(context, ["compose", ...flags, ...args], { ...run, input: documents });
  };
  const { printed: written } = await readConfig(context, (note) =>
    start(devNull, TEMPLATES, {
      env: { ...settings, ...toolsEnvironment() },
      note,
      nextStep: `${stack} keeps its variables, so Compose must read the project without them first. A path in include or extends can't have one.`,
    }),
  );
  const templates: Templates = JSON.parse(written);
  const envFiles = await readEnvFiles(templates, folder, values);
  const env = { ...settings, ...toolsEnvironment(new Set(namesBelow(templates))) };
  // Compose prefers a variable of its process to one of its env file.
  if (values.has("PWD")) delete env["PWD"];
  const read: Reader["compose"] = (args, { variables = [], ...run } = {}) =>
    withEnvFile(new Map([...values, ...variables]), (path) =>
      start(path, args, { ...run, env }, envFilesOverride(envFiles, path)),
    );
  const nextStep = `Compose cannot read the project. ${stack} gets only the variables of \`${sh`skep env ls -p ${stack}`}\`, and \`env_file: .env\` stands for all of them.`;
  const config = await readConfig(context, (note) => read(CONFIG, { note, nextStep }));
  return {
    config,
    compose: (args, run = {}, override) => {
      if (args.includes("config")) return read(args, run);
      const withSettings = { ...run, env: { ...settings, ...(run.env ?? process.env) } };
      return composeImages(context, { ...config, folder, values }, args, withSettings, override);
    },
    probe: (names, included = []) =>
      withEnvFile(values, (path) => probeWith(context, folder, names, [...included, path], env)),
    describe: async (project) => {
      const active = [...envFiles].filter(([key]) => Object.hasOwn(project.services ?? {}, key));
      const named = new Map(active.map(([key, some]) => [key, some.map(({ names }) => names)]));
      const uses = usesOf({ templates, project, values, envFiles: named });
      // A service that gets all variables names none of them.
      const others = [...named].map(
        ([key, some]) => [key, some.filter((one) => one !== "all")] as const,
      );
      const spelled = usesOf({ templates, project, values, envFiles: new Map(others) });
      const used = new Set([...namesOf(spelled), ...variablesOf(project)]);
      const lacked = [...used].filter((name) => !values.has(name));
      const unset = [...unsetIn(config.warnings), ...unsetOfFiles(files, project)];
      const read = active.flatMap(([, some]) => some);
      const faults = [
        ...shellFaults(stack, used, values),
        ...missingFaults(stack, lacked, unset),
        ...(await fileFaults(files, read, lacked)),
        ...unimportedFaults(folder, read, values),
      ];
      const replaced = read.flatMap(({ names, path }) => (names === "all" ? path : []));
      const ignored = [...new Set([join(folder, ".env"), ...replaced])].filter(existsSync);
      return { ...stored, templates, uses, faults, ignored: ignored.map(shownPath) };
    },
  };
}

/** Refuses a deploy into which a value of this machine could get, and names what it ignores. */
export function checkVariables(context: CliContext, stack: string, stored: StoredVariables): void {
  const { faults, ignored } = stored;
  const why = `${stack} gets its variables only from the cluster`;
  if (faults.length > 0)
    throw refusalError(
      [`${why}, and nothing has changed:`, ...faults].join("\n  "),
      faults.map((text) => ({ rule: "local-variable", kind: "variables", name: stack, text })),
    );
  if (ignored.length > 0) context.note(`${why}, so Skep ignores ${ignored.join(", ")}.\n`);
}

/** Returns the `COMPOSE_*` settings of the local `.env`, which Compose no longer reads itself. */
async function composeSettings(context: CliContext, { folder }: Files): Promise<NodeJS.ProcessEnv> {
  for (const place of new Set([process.cwd(), folder])) {
    const names = readEnvFileNames(join(place, ".env"))?.defined.filter(isComposeSetting) ?? [];
    if (names.length > 0)
      return Object.fromEntries((await probeWith(context, place, names, [])).variables);
  }
  return {};
}

/** Compose does not warn of a secret's variable. An included project may have it in its env file. */
function unsetOfFiles({ folder, sources }: Files, project: Project): readonly string[] {
  const included = includedEnvFiles(sources, folder).flatMap(
    (path) => readEnvFileNames(path)?.defined ?? [],
  );
  return variablesOf(project).filter((name) => !included.includes(name));
}

/** `TAG=x skep up` must not deploy another tag without a word. */
function shellFaults(
  stack: string,
  used: ReadonlySet<string>,
  values: StackValues["values"],
): readonly string[] {
  return [...used].flatMap((name) => {
    const own = Object.hasOwn(process.env, name) ? process.env[name] : undefined;
    if (own === undefined || own === values.get(name)) return [];
    if (NEEDED.includes(name))
      return `the file uses ${name}, which Compose would take from this machine. Write the value, or use another name`;
    if (AMBIENT.test(name) || isComposeSetting(name)) return [];
    const theirs = values.has(name) ? `and ${stack} has another value` : `which ${stack} lacks`;
    return `this shell sets ${name}, ${theirs}. To store and deploy the shell's value, add --set ${name}. Otherwise unset it`;
  });
}

function missingFaults(
  stack: string,
  lacked: readonly string[],
  unset: readonly string[],
): readonly string[] {
  const missing = lacked.filter((name) => unset.includes(name));
  if (missing.length === 0) return [];
  const set = sh`skep env set -p ${stack} ${missing}`;
  return [`the file has no default for ${missing.join(", ")}, which ${stack} lacks: \`${set}\``];
}

/** Nobody takes a folder's own `.env` for the one that the stack's variables replace. */
function unimportedFaults(
  folder: string,
  envFiles: readonly EnvFile[],
  values: StackValues["values"],
): readonly string[] {
  const paths = envFiles.flatMap(({ names, path }) => (names === "all" ? path : []));
  return [...new Set(paths)].flatMap((path) => {
    const { defined = [] } = (path !== join(folder, ".env") && readEnvFileNames(path)) || {};
    const lost = defined.filter((name) => !values.has(name) && !isComposeSetting(name));
    if (lost.length === 0) return [];
    const why = `git does not track ${shownPath(path)}, so the stack's variables replace it`;
    return `${why}, and those lack ${lost.join(", ")}. Commit that file, or import it`;
  });
}

/** What git does not track is on this machine alone, so a colleague's deploy would differ. */
async function fileFaults(
  { folder, sources, override, envFiles: flagged }: Files,
  envFiles: readonly EnvFile[],
  lacked: readonly string[],
): Promise<readonly string[]> {
  const faults = envFiles
    .filter(({ isLocal }) => isLocal)
    .map(
      ({ path }) =>
        `git does not track the env_file ${shownPath(path)}. Commit it, or import it and write \`env_file: .env\``,
    );
  if (flagged.length > 0)
    faults.push("--env-file has no effect. `skep env import` stores a file's values");
  if (override !== undefined && !(await isTracked(override))) {
    const choice = "Commit it, or name the files that you mean with -f";
    faults.push(`git does not track ${shownPath(override)}, which Compose would add. ${choice}`);
  }
  for (const path of includedEnvFiles(sources, folder)) {
    const names = readEnvFileNames(path)?.defined.filter((name) => lacked.includes(name)) ?? [];
    if (names.length === 0 || (await isTracked(path))) continue;
    const harm = `an included project would take ${names.join(", ")} from ${shownPath(path)}`;
    faults.push(`${harm}, which git does not track. Commit that file, or import it`);
  }
  return [...new Set(faults)];
}
