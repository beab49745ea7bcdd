/** Reads and writes docker's contexts, which say where a cluster is and how to reach it. */

import { createHash } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { writeFileAtomic } from "../../shared/node/atomic-file.ts";
import { readInputFile } from "../../shared/node/input-file.ts";
import { CliError, EXIT } from "../base/exit.ts";

/** As the flags of `docker` and `skep`. */
export interface DockerEndpoint {
  readonly host: string;
  readonly tls?: boolean;
  readonly tlsverify?: boolean;
  readonly tlscacert?: string;
  readonly tlscert?: string;
  readonly tlskey?: string;
}

/** The texts of a context's files for TLS, by their names. */
export type TlsFiles = Readonly<Record<"ca.pem" | "cert.pem" | "key.pem", string>>;

interface ContextMeta {
  readonly Name?: string;
  readonly Metadata?: { readonly Description?: string };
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
  const meta = join(folderOf("meta", name, env), "meta.json");
  if (!existsSync(meta)) {
    throw new CliError(EXIT.usage, `context "${name}" not found: see \`docker context ls\``);
  }
  const { Host: host, SkipTLSVerify: skips = false } =
    (readJson(meta) as ContextMeta).Endpoints?.docker ?? {};
  if (host === undefined) throw new CliError(EXIT.usage, `context "${name}" has no docker host`);
  const files = join(folderOf("tls", name, env), "docker");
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

/**
 * The host of each context, by its name. A damaged context, which docker can't list, is left out.
 */
export function contextHosts(env: NodeJS.ProcessEnv): ReadonlyMap<string, string> {
  const folder = join(configFolder(env), "contexts", "meta");
  const entries = (existsSync(folder) ? readdirSync(folder) : []).flatMap((id) => {
    try {
      const { Name, Endpoints } = readJson(join(folder, id, "meta.json")) as ContextMeta;
      return typeof Name === "string" ? [[Name, Endpoints?.docker?.Host ?? ""] as const] : [];
    } catch {
      return [];
    }
  });
  return new Map(entries);
}

export function hasContext(name: string, env: NodeJS.ProcessEnv): boolean {
  return name === DOCKERS_DEFAULT || existsSync(join(folderOf("meta", name, env), "meta.json"));
}

/** The description is the only mark of a context that skep has written, so it must not change. */
const CLUSTER_MARK = "Skep cluster";

/** True if skep has written the context. It then means a cluster, and not one machine. */
export function isOfCluster(name: string, env: NodeJS.ProcessEnv): boolean {
  const meta = readJson(join(folderOf("meta", name, env), "meta.json")) as ContextMeta;
  return meta.Metadata?.Description === CLUSTER_MARK;
}

/** Returns the text of a context's meta.json. */
export function contextMeta(name: string, host: string, metadata: object = {}): string {
  return JSON.stringify({
    Name: name,
    Metadata: { Description: CLUSTER_MARK, ...metadata },
    Endpoints: { docker: { Host: host, SkipTLSVerify: false } },
  });
}

/** Writes what `docker context create` would, or replaces the context. It needs no docker CLI. */
export async function writeContext(
  name: string,
  host: string,
  env: NodeJS.ProcessEnv,
  tls?: TlsFiles,
): Promise<void> {
  const files = join(folderOf("tls", name, env), "docker");
  for (const [file, text] of Object.entries(tls ?? {})) {
    await mkdir(files, { recursive: true, mode: 0o700 });
    await writeFileAtomic(join(files, file), text, 0o600);
  }
  const folder = folderOf("meta", name, env);
  await mkdir(folder, { recursive: true });
  await writeFileAtomic(join(folder, "meta.json"), contextMeta(name, host), 0o644);
}

function folderOf(part: "meta" | "tls", name: string, env: NodeJS.ProcessEnv): string {
  const id = createHash("sha256").update(name).digest("hex");
  return join(configFolder(env), "contexts", part, id);
}

export function configFolder(env: NodeJS.ProcessEnv): string {
  return env["DOCKER_CONFIG"] || join(homedir(), ".docker");
}

function readJson(path: string): unknown {
  try {
    return Object(JSON.parse(readInputFile(path).toString()));
  } catch (error) {
    throw new CliError(EXIT.usage, `${path}: ${(error as Error).message}`);
  }
}
