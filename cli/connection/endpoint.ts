/** Chooses the skepd that a command talks to. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { type ConnectionOptions, createSecureContext } from "node:tls";
import { readInputFile } from "../../shared/node/input-file.ts";
import { CliError, EXIT } from "../base/exit.ts";
import {
  currentContext,
  DOCKERS_DEFAULT,
  type DockerEndpoint,
  hasContext,
  readContext,
  SKEPD_SOCKET,
} from "./docker-context.ts";
import { readKnownClusters } from "./known-clusters.ts";

export interface GlobalOptions extends Partial<DockerEndpoint> {
  readonly context?: string;
}

export interface Choice {
  readonly endpoint: DockerEndpoint;
  /** The docker context that the endpoint is from. */
  readonly context?: string;
  /** What has decided. */
  readonly source:
    | "--context"
    | "DOCKER_CONTEXT"
    | "-H"
    | "SKEP_HOST"
    | "DOCKER_HOST"
    | "this machine's skepd"
    | "skep's default"
    | "docker's current context";
}

export const SKEPS_DEFAULT = "skep's default";

/**
 * Flags go first, then the environment, this machine's skepd, and skep's own default. Without any
 * of them, skep goes where docker goes.
 */
export function chooseEndpoint(
  { context, ...flags }: GlobalOptions,
  env: NodeJS.ProcessEnv,
  hasLocalSkepd: boolean = existsSync(SKEPD_SOCKET),
): Choice {
  const ofContext = (name: string, source: Choice["source"]): Choice => ({
    endpoint: atSkepd({ ...readContext(name, env), ...flags }),
    ...(name !== DOCKERS_DEFAULT && flags.host === undefined && { context: name }),
    source,
  });
  if (context !== undefined) return ofContext(context, "--context");
  for (const source of ["-H", "SKEP_HOST", "DOCKER_HOST"] as const) {
    const host = source === "-H" ? flags.host : env[source];
    if (host !== undefined) return { endpoint: atSkepd({ ...flags, host }), source };
  }
  if (env["DOCKER_CONTEXT"]) return ofContext(env["DOCKER_CONTEXT"], "DOCKER_CONTEXT");
  if (hasLocalSkepd) return ofContext(DOCKERS_DEFAULT, "this machine's skepd");
  const { default: own } = readKnownClusters(env);
  if (own === undefined) return ofContext(currentContext(env), "docker's current context");
  if (hasContext(own, env)) return ofContext(own, SKEPS_DEFAULT);
  // To go on to docker's context would send the command to another cluster.
  throw new CliError(
    EXIT.usage,
    `skep's default is the context "${own}", which is gone. Run \`skep context use NAME\` or \`skep context clear\``,
  );
}

/** Without a path, docker would go to the engine there. */
export function atSkepd(endpoint: DockerEndpoint): DockerEndpoint {
  const host = endpoint.host.replace(/^(ssh:\/\/[^/]+)\/?$/, `$1${SKEPD_SOCKET}`);
  return { ...endpoint, host };
}

export function isRemote({ host }: DockerEndpoint): boolean {
  return !/^(?:unix:|tcp:\/\/(?:localhost:|127\.|\[::1\]))/.test(host);
}

/** Leaves out the usual path of an ssh address. */
export function hostText(host: string): string {
  return host.replace(new RegExp(`^(ssh://[^/]+)${SKEPD_SOCKET}$`), "$1");
}

/** Like "prod (ssh://root@a)". */
export function choiceText({ endpoint, context }: Choice): string {
  const host = hostText(endpoint.host);
  return context === undefined ? host : `${context} (${host})`;
}

export function tlsFrom(options: DockerEndpoint): ConnectionOptions | undefined {
  const verify = options.tlsverify ?? (process.env["DOCKER_TLS_VERIFY"] ?? "") !== "";
  if (options.tls !== true && !verify) return undefined;
  const folder = process.env["DOCKER_CERT_PATH"];
  const read = (file: string | undefined, name: string): Buffer | undefined => {
    const path = file ?? (folder === undefined ? undefined : join(folder, name));
    return path === undefined ? undefined : readInputFile(path);
  };
  const files = {
    ca: read(options.tlscacert, "ca.pem"),
    cert: read(options.tlscert, "cert.pem"),
    key: read(options.tlskey, "key.pem"),
  };
  try {
    createSecureContext(files);
  } catch {
    const expected = "a certificate and its unencrypted key, both in PEM";
    throw new CliError(EXIT.failed, `cannot use --tlscert and --tlskey: expected ${expected}`);
  }
  return { ...files, rejectUnauthorized: verify };
}
