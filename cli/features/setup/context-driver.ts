/** Writes the docker context of a cluster on this computer, and makes it skep's default. */

import { outputOf } from "../../../shared/node/programs/run.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { ApiClient, type ApiTarget, targetFrom } from "../../connection/api-client.ts";
import { contextHosts, writeContext } from "../../connection/docker-context.ts";
import { readKnownClusters, updateKnownClusters } from "../../connection/known-clusters.ts";
import { learnManagers } from "../../connection/known-managers.ts";
import { type CliContext, warn } from "../../context/context.ts";
import { warnIfOverridden } from "../../context/default-context.ts";
import { chooseContext } from "./plan/context-name.ts";
import type { MachinePlan, Plan } from "./plan/plan.ts";

export interface LocalContext {
  /** What will change here, if anything does. */
  readonly text: string | undefined;
  /** Writes the context as soon as its manager is ready. */
  onNode(login: string): Promise<void>;
  /** Tries the context, and returns a line on how to use it. */
  check(): Promise<string>;
}

/** Older ones refuse a path in an ssh address. */
const OLDEST_DOCKER = 24;

export function localContextOf(context: CliContext, plan: Plan, wanted?: string): LocalContext {
  const { env } = process;
  const suitsDocker = (one: MachinePlan): number => Number(dockerFault(one) === undefined);
  const managers = plan.machines
    .filter(({ isManager }) => isManager)
    .toSorted((a, b) => suitsDocker(b) - suitsDocker(a));
  const chosen = chooseContext(managers, contextHosts(env), wanted);
  const manager = managers.find(({ login }) => login === chosen?.login);
  if (chosen === undefined || manager === undefined) {
    const message = `--name: docker has a context "${wanted}" that points to another server`;
    throw new CliError(EXIT.usage, `${message}. Choose another name, or remove that context`);
  }
  const { name, host, exists } = chosen;
  const known = readKnownClusters(env);
  // A second run for another cluster leaves the default where the operator has put it.
  const isKnown = Object.hasOwn(known.machines, manager.facts.membership?.nodeId ?? "");
  const becomesDefault = known.default !== name && (!exists || !isKnown);
  const steps = [
    !exists && `gets the docker context "${name}", which leads to ${manager.login}`,
    becomesDefault &&
      `makes "${name}" the default of skep${known.default ? `, instead of "${known.default}"` : ""}`,
  ].filter(Boolean);
  return {
    text: steps.length === 0 ? undefined : `This computer ${steps.join(", and ")}.\n`,
    onNode: async (login) => {
      if (login !== manager.login) return;
      if (!exists) await writeContext(name, host, env);
      if (becomesDefault) await updateKnownClusters(env, (one) => ({ ...one, default: name }));
    },
    check: async () => {
      context.adviseFor?.({ context: name });
      const target = targetFrom(host);
      await tryContext(context, name, target);
      await learnManagers({ name, host }, target).catch((error: unknown) =>
        warn(context, `the next command will learn of the other managers: ${messageOf(error)}`),
      );
      const isDefault = becomesDefault || known.default === name;
      if (isDefault) warnIfOverridden(context, name);
      const fault = dockerFault(manager);
      if (fault !== undefined) {
        warn(context, `skep works, but \`docker --context ${name}\` ${fault}`);
      }
      await warnOfOldDocker(context);
      const skep = isDefault ? "skep" : `skep --context ${name}`;
      return `Try \`${skep} status\`, or \`docker --context ${name} node ls\`.\n`;
    },
  };
}

/** The docker CLI reaches skepd through `docker system dial-stdio` in the login's shell. */
function dockerFault({ login, facts, packages, isQuiet }: MachinePlan): string | undefined {
  if (!isQuiet) return `fails while the start-up files of ${login}, such as ~/.bashrc, print text`;
  const hasCli = facts.hasDockerCli || packages.includes("docker.io");
  return hasCli ? undefined : `needs a docker CLI on ${login}`;
}

/** Logs in again, as later commands will: without sudo, and with the user's new group. */
async function tryContext({ signal }: CliContext, name: string, target: ApiTarget): Promise<void> {
  try {
    await new ApiClient(target).call("/_ping", { signal });
  } catch (error) {
    if (!(error instanceof CliError) || error.exitCode === EXIT.interrupted) throw error;
    const hint =
      "If ssh keeps a connection to it open (ControlPersist), end that with `ssh -O exit`.";
    throw new CliError(
      EXIT.failed,
      `the cluster runs, but the context "${name}" does not reach it: ${error.message}\n${hint}`,
    );
  }
}

async function warnOfOldDocker(context: CliContext): Promise<void> {
  const stdout = await outputOf(["docker", "--version"], { limitMs: 10_000 }).catch(
    // Without a docker CLI, only Compose files are out of reach, and `skep up` says so.
    () => "",
  );
  const [, version = ""] = /^Docker version (\d+\.\d+)/.exec(stdout) ?? [];
  if (!(Number.parseInt(version, 10) < OLDEST_DOCKER)) return;
  const needs = `\`docker --context\` needs version ${OLDEST_DOCKER} or later for this context`;
  warn(context, `${needs}, and this computer has ${version}. skep works with any version`);
}
