/**
 * Runs Compose with a stack's variables, and with none of this machine's. The values are never
 * variables of a process: a colleague's `LD_PRELOAD` would run on the machine that deploys.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Values } from "../../../shared/domain/specs/interpolation.ts";
import type { CliContext } from "../../context/context.ts";
import { type Run, runDocker } from "../docker-driver.ts";
import type { Project } from "../read/model.ts";
import { envFileText } from "./env-file.ts";

/** Docker does not start without these. */
export const NEEDED: readonly string[] = ["PATH", "HOME", "DOCKER_CONFIG"];
/** What docker needs, and git for a remote include. `PWD` only names the project's files. */
const OF_TOOLS = /^(?:PWD|TMPDIR|(?:COMPOSE|DOCKER|GIT|SSH|SSL|XDG)_\w+|\w+_proxy)$/i;

/** @param used the variables that the project uses */
export function toolsEnvironment(used: ReadonlySet<string> = new Set()): NodeJS.ProcessEnv {
  const isKept = (name: string): boolean =>
    NEEDED.includes(name) ||
    (OF_TOOLS.test(name) && (!used.has(name) || /^(?:PWD$|COMPOSE_)/.test(name)));
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => isKept(name)));
}

export function withEnvFile<Result>(
  values: Values,
  use: (path: string) => Promise<Result>,
): Promise<Result> {
  return withPrivateFile(envFileText(values), use);
}

/** Has the text in a file that only this user can read, for as long as `use` takes. */
export async function withPrivateFile<Result>(
  text: string,
  use: (path: string) => Promise<Result>,
): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), "skep-env-"));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  // A second Ctrl-C ends the process at once.
  process.once("exit", remove);
  try {
    const path = join(folder, "variables");
    writeFileSync(path, text);
    return await use(path);
  } finally {
    process.off("exit", remove);
    remove();
  }
}

/**
 * Builds or pulls from the resolved project. Compose hands all the variables of its env file on to
 * the builder's process, so that file has only the builds' secrets, under names of Skep's.
 * @param printed what `docker compose config` has printed
 */
export function composeImages(
  context: CliContext,
  given: { readonly printed: string; readonly folder: string; readonly values: Values },
  args: readonly string[],
  run: Run,
  override = "",
): Promise<string> {
  const project: Project = JSON.parse(given.printed);
  const services = Object.entries(project.services ?? {}).map(([key, service]) => {
    const { image, build, platform, pull_policy } = service;
    // Compose would look up an argument without a value in the shell.
    const set = Object.entries(build?.args ?? {}).filter(([, value]) => value !== null);
    const recipe = build && { ...build, args: Object.fromEntries(set) };
    return [key, { image, build: recipe, platform, pull_policy }] as const;
  });
  const mounted = services.flatMap(([, { build }]) => build?.secrets ?? []);
  const values = new Map<string, string>();
  const secrets = mounted.map(({ source }, at) => {
    const { file, environment } = project.secrets?.[source] ?? {};
    if (environment === undefined) return [source, { file }];
    const value = given.values.get(environment);
    if (value !== undefined) values.set(`SKEP_BUILD_SECRET_${at}`, value);
    return [source, { environment: `SKEP_BUILD_SECRET_${at}` }];
  });
  const document = { services: Object.fromEntries(services), secrets: Object.fromEntries(secrets) };
  const input = [JSON.stringify(document), override].filter(Boolean).join("\n---\n");
  const where = ["--project-name", project.name, "--project-directory", given.folder];
  return withEnvFile(values, (path) =>
    runDocker(context, ["compose", ...where, "--env-file", path, "--file", "-", ...args], {
      ...run,
      input,
    }),
  );
}
