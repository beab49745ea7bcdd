/** Has `docker compose` read the project of this folder, for its names alone. */

import { existsSync } from "node:fs";
import type { Command } from "commander";
import { isBecause } from "../../../shared/util/error-reason.ts";
import { listMembers } from "../../api/stack-api.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { usageError } from "../../base/units.ts";
import { type CliContext, gather, warn } from "../../context/context.ts";
import { runDocker } from "../docker-driver.ts";
import { checkLimits } from "../read/limits-driver.ts";
import type { Project } from "../read/model.ts";
import { parsePrinted } from "../read/printed.ts";
import { likelyFiles, nearestFiles, resolveProject } from "../read/project-driver.ts";
import { type Config, readTemplates } from "../read/reader-driver.ts";
import { mayHaveVariables, readValues } from "../variables/values-driver.ts";

export interface ProjectChoice {
  readonly file?: readonly string[];
  readonly projectName?: string;
  readonly envFile?: readonly string[];
  /** The command acts on values too, such as a volume's name. Those must be the stack's own. */
  readonly needsValues?: boolean;
}

/** Adds the flags with which `docker compose` chooses a project. */
export function withProjectChoice(command: Command): Command {
  return withStackChoice(command).option(
    "--env-file <file>",
    "Default: .env; can be repeated",
    gather,
  );
}

export function withStackChoice(command: Command): Command {
  return command
    .option("-f, --file <file>", "Compose file; can be repeated", gather)
    .option(
      "-p, --project-name <stack>",
      "Default: the project's name, as for docker compose",
      parseName,
    );
}

/** Compose takes an empty name for none, and the command would act on this folder's stack. */
function parseName(text: string): string {
  if (text !== "") return text;
  throw usageError("--project-name", text, "a name. Is one of the shell's variables not set?");
}

function hasFile(): boolean {
  return Boolean(process.env["COMPOSE_FILE"]) || nearestFiles().length > 0;
}

/** Answers without running Compose. A `.env` may set `COMPOSE_FILE`. */
export function mayHaveProject(): boolean {
  return hasFile() || existsSync(".env");
}

/**
 * Returns the project with the services of all profiles, or undefined outside a project's folder.
 * Fails with Compose's words if Compose can't read the project.
 */
export async function readProject(
  context: CliContext,
  choice: ProjectChoice = {},
): Promise<Project | undefined> {
  return (await readWholeProject(context, choice))?.project;
}

export interface WholeProject {
  readonly project: Project;
  /** Absent if the stack keeps its variables. */
  readonly config?: Config;
}

/** Like `readProject`, for a command that may go on to deploy a part of the project. */
export async function readWholeProject(
  context: CliContext,
  choice: ProjectChoice,
): Promise<WholeProject | undefined> {
  const { file = [], projectName, envFile = [] } = choice;
  if (file.length + envFile.length === 0 && !mayHaveProject()) return undefined;
  const flags = [
    ...(projectName === undefined ? [] : ["--project-name", projectName]),
    ...file.flatMap((one) => ["--file", one]),
    ...envFile.flatMap((one) => ["--env-file", one]),
  ];
  checkLimits(likelyFiles(file, envFile), envFile);
  // Compose's warnings concern a deploy, so its words are kept for a failure.
  let said = "";
  const note = (text: string): void => {
    said = text;
  };
  const config = (profile: readonly string[]): Promise<string> => {
    said = "";
    const profiles = profile.flatMap((one) => ["--profile", one]);
    const args = ["compose", ...flags, ...profiles, "config", "--format=json"];
    return runDocker({ ...context, note }, args);
  };
  let printed: string;
  try {
    printed = await withAllProfiles(config);
  } catch (error) {
    if (!(error instanceof CliError) || context.signal.aborted) throw error;
    if (file.length === 0 && !hasFile()) return undefined;
    // The project may only lack the variables that its stack keeps.
    const templates = isBecause(error, "docker-failed") && (await readTemplates(context, flags));
    const project = templates && (await readWithVariables(context, templates, choice));
    if (project) return { project };
    const why = said.trim() || error.message;
    throw new CliError(EXIT.failed, `Compose cannot read the project: ${why}`);
  }
  const local = parsePrinted(printed);
  const project = choice.needsValues && (await readWithVariables(context, local, choice));
  return project ? { project } : { project: local, config: { printed, warnings: said } };
}

/** A service under a profile may name an `env_file` that this machine lacks. */
function withAllProfiles<Read>(read: (profile: readonly string[]) => Promise<Read>): Promise<Read> {
  return read(["*"]).catch((error: unknown) => {
    if (!isBecause(error, "docker-failed")) throw error;
    return read([]);
  });
}

/**
 * Returns undefined unless the project's stack keeps variables.
 * @param plain is enough for names, also for a login that may read no values
 */
async function readWithVariables(
  context: CliContext,
  plain: Project,
  { file: composeFile = [], needsValues = false }: ProjectChoice,
): Promise<Project | undefined> {
  const { name } = plain;
  if (!(await mayHaveVariables(context, name))) return undefined;
  if (!needsValues) return plain;
  const values = await readValues(context, name);
  const said: string[] = [];
  const quiet = { ...context, note: (text: string) => void said.push(text) };
  try {
    const options = { composeFile, values: async () => values };
    const read = await withAllProfiles((profile) =>
      resolveProject(quiet, name, { ...options, profile }),
    );
    return parsePrinted(read.printed);
  } catch (error) {
    context.note(said.at(-1) ?? "");
    throw error;
  }
}

/** Keyed by `api`, which the copies of a command's context share. */
const projects = new WeakMap<CliContext["api"], Promise<Project | undefined>>();

/**
 * For the commands that also work without a project: a file that Compose can't read is a warning,
 * and the command goes on with the name as it was typed. Compose runs once a command.
 * @param mustRead refuses such a file instead
 */
export function folderProject(context: CliContext, mustRead = false): Promise<Project | undefined> {
  return projects.getOrInsertComputed(context.api, () =>
    readProject(context).catch((error: unknown) => {
      if (!(error instanceof CliError) || context.signal.aborted) throw error;
      if (mustRead) {
        const next = "Fix the file, or type the full name in another folder";
        throw new CliError(EXIT.failed, `${error.message}\nThe name may be the file's. ${next}`);
      }
      warn(context, `only full names work here. ${error.message.split("\n").join(" ")}`);
      return undefined;
    }),
  );
}

export interface NamesProject {
  /** With `--project-name` and without a file, it has the stack's services. */
  readonly project: Project | undefined;
  readonly isFromFile: boolean;
  /** Why Compose can't read this folder's file. Full names still work. */
  readonly unreadable?: string;
}

/** For a command that has got names. */
export async function projectForNames(
  context: CliContext,
  choice: ProjectChoice,
): Promise<NamesProject> {
  const { file, projectName: name } = choice;
  try {
    const project = await readProject(context, choice);
    if (project !== undefined || name === undefined) return { project, isFromFile: true };
  } catch (error) {
    if (!(error instanceof CliError) || context.signal.aborted || file !== undefined) throw error;
    if (name === undefined)
      return { project: undefined, isFromFile: false, unreadable: error.message };
  }
  const members = await listMembers(context, "service", name);
  const keys = members.map(({ Spec }) => (Spec.Name ?? "").slice(name.length + 1));
  const services = Object.fromEntries(keys.map((key) => [key, {}]));
  return { project: { name, services }, isFromFile: false };
}

/** True if `--project-name` has given this folder's file a name that it does not have by itself. */
export async function isRenamed(
  context: CliContext,
  { projectName, needsValues, ...choice }: ProjectChoice,
): Promise<boolean> {
  if (projectName === undefined || choice.file !== undefined) return false;
  return (await projectForNames(context, choice)).project?.name !== projectName;
}

/** The stack of a command that has got no name. */
export async function chosenStack(context: CliContext, choice: ProjectChoice): Promise<string> {
  const stack = choice.projectName ?? (await readProject(context, choice))?.name;
  if (stack === undefined) throw noProject();
  return stack;
}

export function noProject(): CliError {
  return new CliError(
    EXIT.usage,
    "this folder has no Compose file. Name a stack: `skep stack ls` lists them",
  );
}
