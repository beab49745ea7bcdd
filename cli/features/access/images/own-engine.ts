/** Finds the engine of this machine. Under a login, docker's own choice may be the cluster. */

import { normalizeArchitecture } from "../../../../shared/domain/specs/platform.ts";
import { isBecause } from "../../../../shared/util/error-reason.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import {
  contextHosts,
  currentContext,
  DOCKERS_DEFAULT,
} from "../../../connection/docker-context.ts";
import { isRemote } from "../../../connection/endpoint.ts";
import type { CliContext } from "../../../context/context.ts";
import { type Run, runDocker } from "../../../project/docker-driver.ts";

export interface OwnEngine {
  /** Leads `runDocker` to the engine. */
  readonly run: Required<Pick<Run, "flags" | "env">>;
  /** Such as `arm64`. */
  readonly architecture: string;
}

const VARIABLE = "SKEP_BUILD_CONTEXT";
const TARGET_VARIABLE = /^DOCKER_(?:HOST|CONTEXT|TLS|TLS_VERIFY|CERT_PATH)$/;

/**
 * Returns docker's environment for each engine to try, the best first. A context of another machine
 * may be another cluster, so only a variable chooses one.
 * @param cluster the host that the command deploys to
 */
export function enginesToTry(
  env: NodeJS.ProcessEnv,
  cluster: string,
): readonly NodeJS.ProcessEnv[] {
  const rest = Object.fromEntries(
    Object.entries(env).filter(([name]) => !TARGET_VARIABLE.test(name)),
  );
  const inContext = (name: string): NodeJS.ProcessEnv => ({ ...rest, DOCKER_CONTEXT: name });
  const chosen = env[VARIABLE];
  if (chosen) return [inContext(chosen)];
  const { DOCKER_HOST: host, DOCKER_CONTEXT: named } = env;
  if (host && host !== cluster) return [env];
  const local = [...contextHosts(env)].flatMap(([name, host]) =>
    host !== cluster && !isRemote({ host }) ? name : [],
  );
  const preferred = [named, currentContext(env)].flatMap((name) =>
    name !== undefined && local.includes(name) ? name : [],
  );
  return [...new Set([...preferred, DOCKERS_DEFAULT, ...local.sort()])].map(inContext);
}

export async function findOwnEngine(context: CliContext): Promise<OwnEngine> {
  for (const env of enginesToTry(process.env, context.api().target.name)) {
    const run = { flags: [], env };
    const args = ["version", "--format", "{{.Server.Arch}}"];
    const answer = await runDocker(context, args, { ...run, failure: "" }).catch(
      orNothing(context),
    );
    if (answer !== undefined) return { run, architecture: normalizeArchitecture(answer.trim()) };
  }
  throw new CliError(
    EXIT.failed,
    "found no engine on this machine. A login builds and keeps its images here, and uploads them: " +
      `start Docker, or name a docker context in ${VARIABLE}`,
  );
}

/** Turns a failure of docker into undefined, unless docker is missing or the user has interrupted. */
export function orNothing({ signal }: CliContext): (error: unknown) => undefined {
  return (error) => {
    if (!(error instanceof CliError) || signal.aborted || isBecause(error, "docker-missing"))
      throw error;
    return undefined;
  };
}

/**
 * Returns the architecture to build for: the engine's own if a node has it, which needs no emulation.
 * @param nodes the architecture of each node, as its kernel names it
 */
export function architectureFor(own: string, nodes: readonly string[]): string {
  const all = nodes.filter(Boolean).map(imageArchitectureOf);
  const count = (one: string): number => all.filter((other) => other === one).length;
  return all.includes(own) ? own : (all.toSorted((a, b) => count(b) - count(a))[0] ?? own);
}

/** Returns one of the listed platforms for each architecture of the nodes, the preferred one first. */
export function platformsOfNodes(
  listed: readonly string[],
  preferred: string,
  nodes: readonly string[],
): readonly string[] {
  const fits = (architecture: string) => (platform: string) =>
    platform.startsWith("linux/") &&
    imageArchitectureOf(platform.split("/")[1] ?? "") === architecture;
  const architectures = new Set([preferred, ...nodes.map(imageArchitectureOf)]);
  return [...architectures].flatMap((one) => listed.find(fits(one)) ?? []);
}

export function imageArchitectureOf(kernels: string): string {
  return normalizeArchitecture(kernels)
    .replace(/^armv\d.*/, "arm")
    .replace(/^i[3-6]86$/, "386");
}
