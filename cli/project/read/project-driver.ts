/** Has `docker compose` resolve a project, and reads the files and variables that it names. */

import { existsSync, statSync } from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import { parseAllDocuments } from "yaml";
import { MAX_FILE_BYTES } from "../../../shared/domain/spec.ts";
import type { Values } from "../../../shared/domain/specs/interpolation.ts";
import { FileTooLarge, readInputFile, readInputText } from "../../../shared/node/input-file.ts";
import { isBecause } from "../../../shared/util/error-reason.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import type { CliContext } from "../../context/context.ts";
import { filesOf, variablesOf } from "../convert/convert.ts";
import type { FileFact, Input } from "../convert/scope.ts";
import { runDocker } from "../docker-driver.ts";
import { type StackReader, type StoredVariables, stackReader } from "../variables/reader-driver.ts";
import { withLiteralValues } from "../variables/uses.ts";
import { readValues, type ValuesSource } from "../variables/values-driver.ts";
import { withIncludedVariables } from "./includes-driver.ts";
import { labelSecretsIn, withLabelSecrets, withoutBuildSecrets } from "./label-secrets.ts";
import { checkLimits, shownPath } from "./limits-driver.ts";
import type { Source } from "./lines.ts";
import { dependsOnVersion, evenedOut, type Probed, parsePrinted, probeFor } from "./printed.ts";
import {
  CONFIG,
  type Config,
  envFlags,
  type Files,
  localReader,
  probeWith,
  type Reader,
  readConfig,
  readTemplates,
  STDIN,
} from "./reader-driver.ts";

export interface ProjectOptions {
  readonly composeFile?: readonly string[];
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
  /** What Compose has said for these same options, earlier in this command. */
  readonly config?: Config | undefined;
  /** By default, the cluster is asked for the stack's variables. */
  readonly values?: ValuesSource;
  /** Compose gets these beside this machine's variables. */
  readonly variables?: Values | undefined;
}

export interface ResolvedProject
  extends Pick<Input, "project" | "folder" | "files" | "variables">,
    Pick<Reader, "compose"> {
  /** What `docker compose config` has printed. */
  readonly printed: string;
  /** What Compose has said beside that. */
  readonly warnings?: string;
  /** False if the project would have its name only from its folder. It may ask Compose. */
  readonly namesItself: () => Promise<boolean>;
  readonly sources: readonly Source[];
  /** False if a file is a pipe or a URL. */
  readonly hasAllSources: boolean;
  /** The paths that Compose reads again for a build. Absent if they are not all known. */
  readonly readPaths?: readonly string[] | undefined;
  /** Absent if the project has this machine's variables. */
  readonly stored?: StoredVariables;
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
  options: ProjectOptions,
): Promise<ResolvedProject> {
  const { files, reader } = await openProject(context, stack, options);
  const { paths, folder, sources } = files;
  const { compose, probe } = reader;
  const { printed, warnings } = reader.config;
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
      ? await probe(asked)
      : { variables: new Map(), createsUnlessSaid: false };
  const { project, variables } = await withIncludedVariables(
    { project: evenedOut(given, probed), variables: probed.variables },
    folder,
    sources,
    async (envFiles, name) => (await probe([name], envFiles)).variables.get(name),
  );
  const stored = await reader.describe?.(given);
  // With a stack's variables, a deploy refuses what Compose only warns of.
  if (warnings !== "" && !stored?.faults.length) context.note(warnings);
  return {
    project: stored ? withLiteralValues(project, stored.uses, stored.values) : project,
    folder,
    files: new Map(filesOf(project, folder).map((path) => [path, fileFact(path)])),
    variables,
    printed,
    warnings,
    namesItself: async () => {
      const documents = sources.flatMap(({ text }) => [...parseAllDocuments(text)]);
      if (documents.some((one) => one.get("name"))) return true;
      // COMPOSE_PROJECT_NAME wins over a file's name, and may come from any env file.
      const where = ["--project-directory", folder, "--file", STDIN, ...envFlags(files.envFiles)];
      const run = { input: probeFor([]), failure: UNREADABLE };
      const probed = await runDocker(context, ["compose", ...where, ...CONFIG], run);
      return parsePrinted(probed).name !== "probe";
    },
    sources,
    hasAllSources: sources.length > 0 && sources.length === paths.length,
    readPaths: readPathsOf(files),
    compose,
    ...(stored && { stored }),
  };
}

/** Has the folders too, in which an override file or a `.env` may appear. */
function readPathsOf({ paths, folder, sources, envFiles }: Files): readonly string[] | undefined {
  const namesOthers = sources.some(({ text }) => /\b(include|extends)["']?\s*:/.test(text));
  if (namesOthers || sources.length < paths.length || process.env["COMPOSE_ENV_FILES"])
    return undefined;
  const folders = [folder, process.cwd()].flatMap((one) => [one, join(one, ".env")]);
  return [...paths.filter((path) => path !== STDIN), ...envFiles, ...folders];
}

interface Opened {
  readonly files: Files;
  readonly reader: Reader & Partial<StackReader>;
}

/** Reads the project with this machine's variables first, because that tells the stack's name. */
async function openProject(
  context: CliContext,
  stack: string | undefined,
  options: ProjectOptions,
): Promise<Opened> {
  const { composeFile = [], envFile: envFiles = [], profile = [] } = options;
  const { values = (name) => readValues(context, name) } = options;
  const input = composeFile.includes(STDIN) ? await standardInput() : undefined;
  const flags = [
    ...(stack === undefined ? [] : ["--project-name", stack]),
    ...composeFile.flatMap((file) => ["--file", file]),
    ...envFlags(envFiles),
    ...profile.flatMap((name) => ["--profile", name]),
  ];
  const added = Object.fromEntries(options.variables ?? []);
  const env = { ...process.env, ...added };
  const likely = likelyFiles(composeFile, envFiles);
  if (options.config === undefined) checkLimits(likely, envFiles, input);
  const findFiles = async (): Promise<Files> => {
    const probe = (folder: string, names: readonly string[]) =>
      probeWith(context, folder, names, envFiles);
    const paths = composeFile.length > 0 ? composeFile : await defaultFiles(envFiles, probe);
    if (!isSame(paths, likely)) checkLimits(paths, envFiles, input);
    return {
      paths,
      // nearestFiles() has found these.
      override: composeFile.length === 0 && isSame(paths, nearestFiles()) ? paths[1] : undefined,
      input,
      folder: resolve(dirname(paths.find((path) => path !== STDIN) ?? STDIN)),
      sources: paths.flatMap((path) => sourceOf(path, input)),
      envFiles,
      profile,
    };
  };
  const withValuesOf = async (name: string): Promise<Opened | undefined> => {
    const stored = await values(name);
    if (stored === undefined) return undefined;
    const files = await findFiles();
    return { files, reader: await stackReader(context, files, name, stored) };
  };
  const said: string[] = [];
  const quiet = { ...context, note: (text: string) => void said.push(text) };
  let config: Config;
  try {
    const read = (note: CliContext["note"]) =>
      runDocker(context, ["compose", ...flags, ...CONFIG], {
        input,
        env,
        note,
        nextStep: UNREADABLE,
      });
    config = options.config ?? (await readConfig(quiet, read));
  } catch (error) {
    // The project may only lack the variables that its stack keeps.
    const mayLack = isBecause(error, "docker-failed") && !context.signal.aborted;
    const templates = mayLack ? await readTemplates(context, flags, input) : undefined;
    const opened = templates && (await withValuesOf(stack ?? templates.name));
    if (opened) return opened;
    for (const text of said) context.note(text);
    throw error;
  }
  const opened = await withValuesOf(stack ?? parsePrinted(config.printed).name);
  if (opened) return opened;
  const files = await findFiles();
  const namesFiles = composeFile.length > 0;
  return { files, reader: localReader(context, files, { flags, namesFiles, added }, config) };
}

/** A deploy reads its project again if the stack's variables have changed meanwhile. */
let piped: Promise<string> | undefined;

function standardInput(): Promise<string> {
  piped ??= readInputText(STDIN);
  return piped;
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
  return [{ name: shownPath(path), text: readInputFile(path).toString() }];
}
