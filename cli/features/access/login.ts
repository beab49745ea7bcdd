/** `skep login` makes a docker context from an admin's file, or from a CI job's token. */

import { existsSync } from "node:fs";
import type { Command } from "commander";
import { readInputFile } from "../../../shared/node/input-file.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { reasonOf } from "../../base/system-errors.ts";
import { usageError } from "../../base/units.ts";
import { targetFrom } from "../../connection/api-client.ts";
import {
  DOCKERS_DEFAULT,
  hasContext,
  readContext,
  writeContext,
} from "../../connection/docker-context.ts";
import { tlsFrom } from "../../connection/endpoint.ts";
import { updateKnownClusters } from "../../connection/known-clusters.ts";
import { learnManagers, writeManagers } from "../../connection/known-managers.ts";
import type { CliContext } from "../../context/context.ts";
import { warnIfOverridden } from "../../context/default-context.ts";
import { type JobOptions, logInJob } from "./job-driver.ts";
import { type LoginContext, unpackLogin } from "./login-file.ts";

interface LoginOptions extends Partial<JobOptions> {
  readonly name?: string;
}

/** As in docker. */
const CONTEXT_NAME = /^[a-zA-Z0-9][\w.+-]+$/;

export function registerLogin(program: Command, context: CliContext): void {
  program
    .command("login")
    .description("Log in to a cluster with the file from its admin, or as a CI job")
    .argument(
      "<file|host>",
      "The file of `skep access create`; in CI, managers' HOST[:PORT], with commas",
    )
    .option("--name <name>", "The docker context to write (default: skep-LOGIN; in CI, skep)")
    .option("--fingerprint <sha256>", "CI: the cluster's, as `skep access trust` prints it")
    .option("--token-file <file>", "CI: the job's token (default: SKEP_ID_TOKEN, else GitHub's)")
    .option("--audience <text>", "CI: what to ask GitHub for (default: the fingerprint)")
    .option("--as <login>", "CI: the login to use, if several trust this job")
    .action((source: string, options: LoginOptions) => logIn(context, source, options));
}

async function logIn(context: CliContext, source: string, options: LoginOptions): Promise<void> {
  const { env } = process;
  const { fingerprint } = options;
  const login =
    fingerprint === undefined
      ? await unpackLogin(readLogin(source), source)
      : await logInJob(context, source, { ...options, fingerprint });
  const name = options.name ?? login.name;
  if (!CONTEXT_NAME.test(name) || name === DOCKERS_DEFAULT) {
    throw usageError("--name", name, "two or more letters, digits or _.+-, other than default");
  }
  if (hasContext(name, env) && !isSameCluster(name, login)) {
    const message = `docker has a context "${name}" that points to another server`;
    throw new CliError(
      EXIT.usage,
      `${message}. Choose another with --name, or remove that context`,
    );
  }
  await writeContext(name, login.host, env, login.tls);
  const learned = fingerprint === undefined ? [] : await askForManagers(name, login.host);
  const logins = [...new Set([...(login.managers ?? []), ...learned])];
  await writeManagers({ name, host: login.host }, { logins });
  await updateKnownClusters(env, (known) => ({ ...known, default: name }));
  context.write(`${name}\n`);
  context.note(
    `This context is now skep's default. For docker: docker --context ${name} stack ls\n`,
  );
  warnIfOverridden(context, name);
}

/** A job may name only some managers. A failure stops no login: the next command asks again. */
async function askForManagers(name: string, host: string): Promise<readonly string[]> {
  const target = targetFrom(host, tlsFrom(readContext(name, process.env)));
  return learnManagers({ name, host }, target).then(
    ({ logins = [] }) => logins,
    () => [],
  );
}

function readLogin(file: string): Uint8Array {
  try {
    return readInputFile(file);
  } catch (error) {
    const next = "To log in to a host with a CI job's token, add --fingerprint";
    throw new CliError(EXIT.usage, `cannot read ${file}: ${reasonOf(error)}. ${next}`);
  }
}

/** A new login replaces an earlier one at the same address, or from the same CA. */
function isSameCluster(name: string, { host, tls }: LoginContext): boolean {
  const { host: known, tlscacert = "" } = readContext(name, process.env);
  return (
    known === host ||
    (existsSync(tlscacert) && readInputFile(tlscacert).toString() === tls["ca.pem"])
  );
}
