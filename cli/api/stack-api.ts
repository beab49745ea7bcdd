/** The requests that the commands for stacks share. */

import type { DeployQuery } from "../../shared/contract/common.ts";
import type { BodyOf } from "../../shared/contract/lookup.ts";
import type { StackRollbackRequest } from "../../shared/contract/stacks.ts";
import type { StackDeploy, StackObjectKind, StackResult } from "../../shared/domain/api/stack.ts";
import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import { sh } from "../../shared/util/command-line.ts";
import { isBecause } from "../../shared/util/error-reason.ts";
import { CliError, EXIT } from "../base/exit.ts";
import type { AnswerAt, OptionsAt } from "../connection/api-client.ts";
import { type CliContext, filtersQuery } from "../context/context.ts";

/** skepd may have to copy a new image to the other managers first. */
export const NEW_IMAGE_TIMEOUT_MS: number = 30 * 60_000;

export function stackPath<Action extends string>(
  name: string,
  action: Action,
): `/skep/v1/stacks/${string}/${Action}` {
  return `/skep/v1/stacks/${encodeURIComponent(name)}/${action}`;
}

export function stackFilter(name: string): string {
  return `label=${STACK_LABEL}=${name}`;
}

/** Lists a stack's services, secrets, configs or networks. */
export function listMembers<Kind extends StackObjectKind>(
  context: CliContext,
  kind: Kind,
  name: string,
): Promise<AnswerAt<"GET", `/${Kind}s`>>;
export function listMembers(
  context: CliContext,
  kind: StackObjectKind,
  name: string,
): Promise<AnswerAt<"GET", `/${StackObjectKind}s`>> {
  // A node's engine has a copy of each network that a task uses there.
  const filters = filtersQuery([stackFilter(name), ...(kind === "network" ? ["scope=swarm"] : [])]);
  return context.api().call(`/${kind}s`, { query: { filters } });
}

export function postToStack<Action extends "deploy" | "rollback">(
  context: CliContext,
  name: string,
  action: Action,
  body: BodyOf<`POST /skep/v1/stacks/:id/${Action}`>,
  query?: OptionsAt<"POST", `/skep/v1/stacks/${string}/${Action}`>["query"],
): Promise<AnswerAt<"POST", `/skep/v1/stacks/${string}/${Action}`>>;
export async function postToStack(
  context: CliContext,
  name: string,
  action: "deploy" | "rollback",
  body: StackDeploy | StackRollbackRequest,
  query: DeployQuery = {},
): Promise<StackResult> {
  try {
    const options = { body, query, signal: context.signal, timeoutMs: NEW_IMAGE_TIMEOUT_MS };
    return await context.api().call(stackPath(name, action), { ...options, method: "POST" });
  } catch (error) {
    throw error instanceof CliError ? explained(error, name, action) : error;
  }
}

function explained(error: CliError, name: string, action: string): CliError {
  const { exitCode, message } = error;
  if (isBecause(error, "too-large")) {
    return new CliError(
      exitCode,
      `stack ${name} is too large for one change, and nothing has changed: ${message}. ` +
        "Change fewer secrets, configs or services at a time",
    );
  }
  if (isBecause(error, "no-route")) {
    const why = "this cluster keeps no versions of stacks, so it is a Docker Swarm or an old Skep";
    const next = "Use `docker stack deploy` there";
    return new CliError(exitCode, `${why}. Nothing has changed. ${next}`);
  }
  const isInterrupted = exitCode === EXIT.interrupted;
  const isUnsure =
    isInterrupted ||
    exitCode === EXIT.unavailable ||
    isBecause(error, "may-take-effect", "deadline");
  const isBeforeWrite = isBecause(error, "not-sent", "no-swarm", "not-manager", "is-worker");
  if (!isUnsure || isBeforeWrite) return error;
  const next = `\`${sh`skep stack history ${name}`}\` shows which.`;
  return new CliError(
    isInterrupted ? exitCode : EXIT.unavailable,
    `${message}\nThe ${action} takes effect either as a whole or not at all. ${next}`,
  );
}
