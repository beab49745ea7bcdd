import { isBecause } from "../../shared/util/error-reason.ts";
import type { CliError } from "../base/exit.ts";
import { type Choice, choiceText, chooseEndpoint, SKEPS_DEFAULT } from "../connection/endpoint.ts";
import { knownDefault } from "../connection/known-clusters.ts";
import { type CliContext, warn } from "./context.ts";

const VARIABLES = ["SKEP_HOST", "DOCKER_HOST", "DOCKER_CONTEXT"];

/** Warns if a plain `skep` does not go to its default, which is the context `name`. */
export function warnIfOverridden(context: CliContext, name: string): void {
  const choice = chooseEndpoint({}, process.env);
  if (choice.source === SKEPS_DEFAULT || choice.context === name) return;
  warn(context, `${choice.source} overrides skep's default here. Use \`skep --context ${name}\``);
}

/**
 * Names the variable that has led a command to a place without a cluster. A CI job sets DOCKER_HOST
 * for its builds, and the advice to make a cluster there would be wrong.
 */
export function withStrayVariable(
  message: string,
  error: CliError,
  choice: Choice | undefined,
): string {
  if (choice === undefined || !VARIABLES.includes(choice.source)) return message;
  if (!isBecause(error, "no-swarm", "no-route", "not-sent")) return message;
  const own = knownDefault(process.env);
  const cause = `${choice.source} has sent this command to ${choiceText(choice)}`;
  if (own === undefined || own === choice.context) return `${message}\n${cause}.`;
  const fix = `For skep's default cluster, use \`skep --context ${own}\`, or unset ${choice.source}.`;
  return isBecause(error, "no-swarm")
    ? `${cause}, which is in no cluster. ${fix}`
    : `${message}\n${cause}. ${fix}`;
}
