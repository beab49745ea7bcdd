/** Has `docker compose` resolve a project, and reads the files and variables that it names. */

import { existsSync, statSync } from "node:fs";
import { delimiter, dirname, join, relative, resolve } from "node:path";
import { parseAllDocuments } from "yaml";
import { MAX_FILE_BYTES } from "../../../shared/domain/spec.ts";
import { FileTooLarge, readInputFile, readInputText } from "../../../shared/node/input-file.ts";
import { isBecause } from "../../../shared/util/error-reason.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import type { CliContext } from "../../context/context.ts";
import { filesOf, variablesOf } from "../convert/convert.ts";
import type { FileFact, Input } from "../convert/scope.ts";
import { MISSING, type Run, runDocker } from "../docker-driver.ts";
import { withIncludedVariables } from "./includes-driver.ts";
import { labelSecretsIn, withLabelSecrets, withoutBuildSecrets } from "./label-secrets.ts";
import { checkLimits } from "./limits-driver.ts";
import type { Source } from "./lines.ts";
import {
  dependsOnVersion,
  evenedOut,
  type Probed,
  parsePrinted,
  parseProbe,
  probeFor,
} from "./printed.ts";

export interface ProjectOptions {
  readonly composeFile?: readonly string[];
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
  /** What Compose has said for these same options, earlier in this command. */
  readonly config?: Config | undefined;
}

/** The output of `docker compose config`. */
export interface Config {
  readonly printed: string;
  readonly warnings: string;
}

export interface ResolvedProject extends Pick<Input, "project" | "folder" | "files" | "variables"> {
  /** What `docker compose config` has printed. */
  readonly printed: string;
  /** What Compose has said beside that. */
  readonly warnings?: string;
  /** False if the project would have its name only from its folder. It may ask Compose. */
  readonly namesItself: () => Promise<boolean>;
  readonly sources: readonly Source[];
  /** False if a file is a pipe or a URL. */
  readonly hasAllSources: boolean;
  /** Runs a command of `docker compose` on this project, with `override` as one more file. */
  readonly compose: (args: readonly string[], run?: Run, override?: string) => Promise<string>;
}

export const DEFAULT_FILES: readonly string[] = [
  "compose.yaml",
  "compose.yml",
  "docker-compose.yml",
  "docker-compose.yaml",
];
const OVERRIDE_FILES = ["compose", "docker-compose"].flatMap((name) =>
  ["yml", "yaml"].map((ending) => `${name}.override.${ending}`),
);
const CONFIG = ["config", "--format", "json"];
const STDIN = "-";
const UNREADABLE =
  "Compose cannot read the project. Fix what it names above, or name a file with --compose-file.";
const TOO_LARGE =
  `it is too large: a secret has less than ${MAX_FILE_BYTES.secret} bytes, and a config less than ` +
  `${MAX_FILE_BYTES.config}. Put a larger file into a volume`;

/**
 * Most projects take one call of Compose, which lasts as long as a container's start.
 * @param stack without one, Compose names the project
 */
export async function resolveProject(
  context: CliContext,
  stack: string | undefined,
  { composeFile = [], envFile = [], profile = [], config }: ProjectOptions,
): Promise<ResolvedProject> {
  const input = composeFile.includes(STDIN) ? await readInputText(STDIN) : undefined;
  const envFlags = (files: readonly string[]): readonly string[] =>
    files.flatMap((file) => ["--env-file", file]);
  const flags = [
    ...(stack === undefined ? [] : ["--project-name", stack]),
    ...composeFile.flatMap((file) => ["--file", file]),
    ...envFlags(envFile),
    ...profile.flatMap((name) => ["--profile", name]),
  ];
  const likely = likelyFiles(composeFile, envFile);
  if (config === undefined) checkLimits(likely, envFile, input);
  const { printed, warnings } = config ?? (await readConfig(context, flags, input));
  if (warnings !== "") context.note(warnings);
  const probe = async (
    folder: string,
    variables: readonly string[],
    envFiles = envFile,
  ): Promise<Probed> => {
    const where = ["--project-name", "probe", "--project-directory", folder, "--file", STDIN];
    const args = ["compose", ...where, ...envFlags(envFiles), ...CONFIG];
    return parseProbe(await runDocker(context, args, { input: probeFor(variables) }));
  };
  const paths = composeFile.length > 0 ? composeFile : await defaultFiles(envFile, probe);
  if (!isSame(paths, likely)) checkLimits(paths, envFile, input);
  const compose: ResolvedProject["compose"] = (args, run, override) => {
    const start = (files: readonly string[], more: Run): Promise<string> =>
      runDocker(context, ["compose", ...flags, ...files, ...args], { ...run, ...more });
    if (override === undefined) return start([], { input });
    if (input !== undefined) return start([], { input: `${input}\n---\n${override}` });
    if (composeFile.length > 0) return start(["--file", STDIN], { input: override });
    // With a flag, Compose would no longer read the `.env` of the current folder.
    const named = { COMPOSE_FILE: [...paths, STDIN].join("\n"), COMPOSE_PATH_SEPARATOR: "\n" };
    return start([], { input: override, env: { ...(run?.env ?? process.env), ...named } });
  };
  const folder = resolve(dirname(paths.find((path) => path !== STDIN) ?? STDIN));
  let given = withoutBuildSecrets(parsePrinted(printed));
  if (labelSecretsIn(given).length > 0) {
    const failure =
      "a secret that only a label names needs a Compose that has the flag --all-resources";
    const whole = await compose(["--all-resources", ...CONFIG], { failure });
    given = withLabelSecrets(given, parsePrinted(whole));
  }
  const asked = variablesOf(given).filter((name) => /^[a-z_]\w*$/i.test(name));
  const probed =
    asked.length > 0 || dependsOnVersion(given)
      ? await probe(folder, asked)
      : { variables: new Map(), createsUnlessSaid: false };
  const sources = paths.flatMap((path) => sourceOf(path, input));
  const { project, variables } = await withIncludedVariables(
    { project: evenedOut(given, probed), variables: probed.variables },
    folder,
    sources,
    async (envFiles, name) => (await probe(folder, [name], envFiles)).variables.get(name),
  );
  return {
    project,
    folder,
    files: new Map(filesOf(project, folder).map((path) => [path, fileFact(path)])),
    variables,
    printed,
    warnings,
    namesItself: async () => {
      const documents = sources.flatMap(({ text }) => [...parseAllDocuments(text)]);
      if (documents.some((one) => one.get("name"))) return true;
      // COMPOSE_PROJECT_NAME wins over a file's name, and may come from any env file.
      const where = ["--project-directory", folder, "--file", STDIN, ...envFlags(envFile)];
      const run = { input: probeFor([]), failure: UNREADABLE };
      const probed = await runDocker(context, ["compose", ...where, ...CONFIG], run);
      return parsePrinted(probed).name !== "probe";
    },
    sources,
    hasAllSources: sources.length > 0 && sources.length === paths.length,
    compose,
  };
}

/** A docker without the plugin only complains of the flags, so a failure leads to a question for it. */
async function readConfig(
  context: CliContext,
  flags: readonly string[],
  input: string | undefined,
): Promise<Config> {
  let warnings = "";
  const note = (text: string): void => {
    warnings += text;
  };
  try {
    const args = ["compose", ...flags, ...CONFIG];
    const printed = await runDocker({ ...context, note }, args, { input, nextStep: UNREADABLE });
    return { printed, warnings };
  } catch (error) {
    if (context.signal.aborted || isBecause(error, "too-large")) throw error;
    await runDocker(context, ["compose", "version"], { failure: MISSING });
    context.note(warnings);
    throw error;
  }
}

/** Looks where Compose looks: at `COMPOSE_FILE`, then in this folder and those above it. */
async function defaultFiles(
  envFiles: readonly string[],
  probe: (folder: string, variables: readonly string[]) => Promise<Probed>,
): Promise<readonly string[]> {
  if (!process.env["COMPOSE_FILE"] && !maySetFiles(envFiles)) return nearestFiles();
  const { variables } = await probe(process.cwd(), ["COMPOSE_FILE", "COMPOSE_PATH_SEPARATOR"]);
  const named = variables.get("COMPOSE_FILE");
  if (named) return named.split(variables.get("COMPOSE_PATH_SEPARATOR") || delimiter);
  return nearestFiles();
}

/** True if an env file may set `COMPOSE_FILE`. */
function maySetFiles(envFiles: readonly string[]): boolean {
  const namesIt = (path: string): boolean =>
    statSync(path, { throwIfNoEntry: false })?.isFile() === true &&
    readInputFile(path).includes("COMPOSE_FILE");
  return Boolean(process.env["COMPOSE_ENV_FILES"]) || [".env", ...envFiles].some(namesIt);
}

/** Returns the files that Compose will read, or none if only Compose can tell which those are. */
export function likelyFiles(
  given: readonly string[],
  envFiles: readonly string[],
): readonly string[] {
  const { COMPOSE_FILE: named, COMPOSE_PATH_SEPARATOR: separator } = process.env;
  if (given.length > 0) return given;
  if (named) return named.split(separator || delimiter);
  return maySetFiles(envFiles) ? [] : nearestFiles();
}

/** The Compose file of this folder or the nearest one above it, and its override file. */
export function nearestFiles(): readonly string[] {
  for (let folder = process.cwd(); ; folder = dirname(folder)) {
    const first = (names: readonly string[]): readonly string[] =>
      names
        .map((name) => join(folder, name))
        .filter(existsSync)
        .slice(0, 1);
    const main = first(DEFAULT_FILES);
    const override = first(OVERRIDE_FILES);
    if (main.length > 0) return [...main, ...override];
    if (folder === dirname(folder)) return [];
  }
}

function fileFact(path: string): FileFact {
  try {
    return { data: readInputFile(path), isExecutable: (statSync(path).mode & 0o111) !== 0 };
  } catch (error) {
    if (error instanceof FileTooLarge) return { error: TOO_LARGE };
    return { error: messageOf(error).replace(/^\w+: ([^,]+),.*$/s, "$1") };
  }
}

/** A pipe or a URL can't be read again, so remarks on it come without a line. */
function sourceOf(path: string, input: string | undefined): readonly Source[] {
  if (path === STDIN) return [{ name: "stdin", text: input ?? "" }];
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return [];
  const near = relative(process.cwd(), path);
  return [{ name: near.startsWith("..") ? path : near, text: readInputFile(path).toString() }];
}
