/** Reads what `docker login` has stored for an image's registry. */

import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { readInputFile } from "../../shared/node/input-file.ts";
import { outputOf, ProgramError } from "../../shared/node/programs/run.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { CliError, EXIT } from "../base/exit.ts";

interface DockerConfig {
  readonly auths?: Readonly<
    Record<string, { auth?: string; identitytoken?: string; registrytoken?: string }>
  >;
  readonly credsStore?: string;
  readonly credHelpers?: Readonly<Record<string, string>>;
}

/** Docker's CLI stores the login for its default registry under this key. */
const DEFAULT_SERVER = "https://index.docker.io/v1/";

/** Returns the value of the header `X-Registry-Auth`, or undefined without a login. */
export async function loginFor(
  image: string,
  env: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<string | undefined> {
  const server = serverOf(image);
  const login = fromVariable(env, server) ?? (await fromConfig(env, server, signal));
  if (login === undefined) return undefined;
  const text = Buffer.from(JSON.stringify({ ...login, serveraddress: server })).toString("base64");
  // The engine expects the alphabet for URLs, with padding.
  return text.replaceAll("+", "-").replaceAll("/", "_");
}

function serverOf(image: string): string {
  const [, host] = /^([^/]*[.:A-Z][^/]*|localhost)\//.exec(image) ?? [];
  return host === undefined || /^(?:index\.)?docker\.io$/.test(host) ? DEFAULT_SERVER : host;
}

function fromVariable(env: NodeJS.ProcessEnv, server: string): object | undefined {
  const text = env["DOCKER_AUTH_CONFIG"];
  return text ? storedLogin(parseConfig(text, "DOCKER_AUTH_CONFIG"), server) : undefined;
}

async function fromConfig(
  env: NodeJS.ProcessEnv,
  server: string,
  signal: AbortSignal,
): Promise<object | undefined> {
  const path = join(env["DOCKER_CONFIG"] || join(homedir(), ".docker"), "config.json");
  if (!existsSync(path)) return undefined;
  const config = parseConfig(readInputFile(path).toString(), path);
  const helper = config.credHelpers?.[server] ?? config.credsStore;
  return helper ? await askHelper(helper, server, env, signal) : storedLogin(config, server);
}

function parseConfig(text: string, source: string): DockerConfig {
  try {
    return JSON.parse(text.trim() || "{}") ?? {};
  } catch {
    // The parser's message would quote the text, which has passwords.
    throw new CliError(EXIT.failed, `${source}: expected JSON, as docker login writes it`);
  }
}

function storedLogin({ auths = {} }: DockerConfig, server: string): object | undefined {
  const hostOf = (key: string): string => key.replace(/^https?:\/\//, "").split("/")[0] ?? "";
  const entry = auths[server] ?? Object.entries(auths).find(([key]) => hostOf(key) === server)?.[1];
  if (entry === undefined) return undefined;
  const { auth = "", identitytoken, registrytoken } = entry;
  const [, username, password] =
    /^([^:]*):(.*)$/s.exec(Buffer.from(auth, "base64").toString()) ?? [];
  return username || identitytoken || registrytoken
    ? { username, password, identitytoken, registrytoken }
    : undefined;
}

async function askHelper(
  helper: string,
  server: string,
  env: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<object | undefined> {
  const program = `docker-credential-${helper}`;
  try {
    const answer = await outputOf([program, "get"], { input: server, env, signal });
    const { Username, Secret } = JSON.parse(answer) as Record<string, string>;
    if (!Secret) return undefined;
    return Username === "<token>"
      ? { identitytoken: Secret }
      : { username: Username, password: Secret };
  } catch (error) {
    const stdout = error instanceof ProgramError ? error.outcome.stdout : "";
    if (stdout.includes("credentials not found")) return undefined;
    const why =
      error instanceof SyntaxError
        ? "expected an answer in JSON"
        : stdout.trim() || messageOf(error);
    throw new CliError(EXIT.failed, `${program}: ${why}`);
  }
}
