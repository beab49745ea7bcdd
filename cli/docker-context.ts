/** Reads docker's contexts, which say where a cluster is and how to reach it. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { CliError, EXIT } from "./exit.ts";

/** As the flags of `docker` and `skep`. */
export interface DockerEndpoint {
  readonly host: string;
  readonly tls?: boolean;
  readonly tlsverify?: boolean;
  readonly tlscacert?: string;
  readonly tlscert?: string;
  readonly tlskey?: string;
}

interface ContextMeta {
  readonly Endpoints?: {
    readonly docker?: { readonly Host?: string; readonly SkipTLSVerify?: boolean };
  };
}

export const SKEPD_SOCKET = "/run/skep/skep.sock";
/** The name of the context that docker keeps no file of: this machine. */
export const DOCKERS_DEFAULT = "default";

export function currentContext(env: NodeJS.ProcessEnv): string {
  const path = join(configFolder(env), "config.json");
  if (!existsSync(path)) return DOCKERS_DEFAULT;
  const { currentContext: name } = readJson(path) as { readonly currentContext?: string };
  return name || DOCKERS_DEFAULT;
}

export function readContext(name: string, env: NodeJS.ProcessEnv): DockerEndpoint {
  if (name === DOCKERS_DEFAULT) return { host: `unix://${SKEPD_SOCKET}` };
  const contexts = join(configFolder(env), "contexts");
  const id = createHash("sha256").update(name).digest("hex");
  const meta = join(contexts, "meta", id, "meta.json");
  if (!existsSync(meta)) {
    throw new CliError(EXIT.usage, `context "${name}" not found: see \`docker context ls\``);
  }
  const { Host: host, SkipTLSVerify: skips = false } =
    (readJson(meta) as ContextMeta).Endpoints?.docker ?? {};
  if (host === undefined) throw new CliError(EXIT.usage, `context "${name}" has no docker host`);
  const files = join(contexts, "tls", id, "docker");
  if (!skips && !existsSync(files)) return { host };
  const fileIn = (key: string, file: string): object =>
    existsSync(join(files, file)) ? { [key]: join(files, file) } : {};
  return {
    host,
    ...(skips ? { tls: true } : { tlsverify: true }),
    ...fileIn("tlscacert", "ca.pem"),
    ...fileIn("tlscert", "cert.pem"),
    ...fileIn("tlskey", "key.pem"),
  };
}

function configFolder(env: NodeJS.ProcessEnv): string {
  return env["DOCKER_CONFIG"] ?? join(homedir(), ".docker");
}

function readJson(path: string): unknown {
  try {
    return Object(JSON.parse(readFileSync(path, "utf8")));
  } catch (error) {
    throw new CliError(EXIT.usage, `${path}: ${(error as Error).message}`);
  }
}
