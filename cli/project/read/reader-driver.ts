/** The calls of `docker compose` that read a project, with this machine's variables. */

import type { Values } from "../../../shared/domain/specs/interpolation.ts";
import { isBecause } from "../../../shared/util/error-reason.ts";
import type { CliContext } from "../../context/context.ts";
import { MISSING, type Run, runDocker } from "../docker-driver.ts";
import type { Source } from "./lines.ts";
import type { Project } from "./model.ts";
import { type Probed, parseProbe, probeFor } from "./printed.ts";

export const CONFIG: readonly string[] = ["config", "--format", "json"];
export const STDIN = "-";

/** The output of `docker compose config`. */
export interface Config {
  readonly printed: string;
  readonly warnings: string;
}

/** A project's Compose files. */
export interface Files {
  readonly paths: readonly string[];
  /** The one that Compose adds unasked. */
  readonly override: string | undefined;
  /** The text of the file `-`. */
  readonly input: string | undefined;
  readonly folder: string;
  readonly sources: readonly Source[];
  /** Those of `--env-file`. */
  readonly envFiles: readonly string[];
  readonly profile: readonly string[];
}

export interface Reader {
  readonly config: Config;
  /**
   * Runs a command of `docker compose` on this project.
   * @param run its `variables` are set in addition
   * @param override one more file, for a build or a pull
   */
  readonly compose: (
    args: readonly string[],
    run?: Run & { readonly variables?: Values },
    override?: string,
  ) => Promise<string>;
  /** @param included the env files of an included project */
  readonly probe: (variables: readonly string[], included?: readonly string[]) => Promise<Probed>;
}

export function envFlags(files: readonly string[]): readonly string[] {
  return files.flatMap((file) => ["--env-file", file]);
}

export async function probeWith(
  context: CliContext,
  folder: string,
  variables: readonly string[],
  envFiles: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
): Promise<Probed> {
  const where = ["--project-name", "probe", "--project-directory", folder, "--file", STDIN];
  const args = ["compose", ...where, ...envFlags(envFiles), ...CONFIG];
  return parseProbe(await runDocker(context, args, { input: probeFor(variables), env }));
}

/**
 * A docker without the plugin only complains of the flags, so a failure leads to a question for it.
 * @param read gives `note` what Compose says
 */
export async function readConfig(
  context: CliContext,
  read: (note: CliContext["note"]) => Promise<string>,
): Promise<Config> {
  let warnings = "";
  try {
    const printed = await read((text) => {
      warnings += text;
    });
    return { printed, warnings };
  } catch (error) {
    if (context.signal.aborted || isBecause(error, "too-large")) throw error;
    await runDocker(context, ["compose", "version"], { failure: MISSING });
    context.note(warnings);
    throw error;
  }
}

/** Returns the project with its variables unexpanded, or undefined if Compose can't read even that. */
export async function readTemplates(
  context: CliContext,
  flags: readonly string[],
  input?: string,
): Promise<Project | undefined> {
  const args = ["compose", ...flags, ...CONFIG, "--no-interpolate"];
  try {
    return JSON.parse(await runDocker(context, args, { input, failure: "" }));
  } catch (error) {
    if (context.signal.aborted || !isBecause(error, "docker-failed")) throw error;
    return undefined;
  }
}

/** @param chosen its flags choose the project, and have `--file` if `namesFiles` is true. Each call gets the variables of `added` */
export function localReader(
  context: CliContext,
  { paths, input, folder, envFiles }: Files,
  chosen: { flags: readonly string[]; namesFiles: boolean; added: NodeJS.ProcessEnv },
  config: Config,
): Reader {
  return {
    config,
    compose: (args, { variables = [], ...run } = {}, override) => {
      const env = {
        ...(run.env ?? process.env),
        ...chosen.added,
        ...Object.fromEntries(variables),
      };
      const start = (files: readonly string[], more: Run): Promise<string> =>
        runDocker(context, ["compose", ...chosen.flags, ...files, ...args], {
          ...run,
          env,
          ...more,
        });
      if (override === undefined) return start([], { input });
      if (input !== undefined) return start([], { input: `${input}\n---\n${override}` });
      if (chosen.namesFiles) return start(["--file", STDIN], { input: override });
      // With a flag, Compose would no longer read the `.env` of the current folder.
      const named = { COMPOSE_FILE: [...paths, STDIN].join("\n"), COMPOSE_PATH_SEPARATOR: "\n" };
      return start([], { input: override, env: { ...env, ...named } });
    },
    probe: (variables, included = envFiles) =>
      probeWith(context, folder, variables, included, { ...process.env, ...chosen.added }),
  };
}
