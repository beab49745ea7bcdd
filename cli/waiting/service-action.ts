/** What the commands that change one service share: their flags, the request and the wait. */

import type { Command } from "commander";
import type { ServiceActionArguments } from "../../shared/contract/services.ts";
import type { ApiService } from "../../shared/domain/api/api-types.ts";
import { type GuardOptions, guarded } from "../api/guard-driver.ts";
import { type CliContext, parsed, warn } from "../context/context.ts";
import { waitUntilConverged } from "./converge.ts";

export interface WaitOptions extends GuardOptions {
  readonly detach?: boolean;
  readonly quiet?: boolean;
  /** Nanoseconds. */
  readonly timeout?: number;
}

export function withWait(command: Command): Command {
  return command
    .option("-d, --detach", "Return at once instead of waiting until it converged")
    .option("-q, --quiet", "No progress")
    .addOption(
      parsed("--timeout <duration>", "Wait at most this long; the change itself continues"),
    );
}

/** @param body the action's arguments */
export async function act(
  context: CliContext,
  name: string,
  action: string,
  options: WaitOptions,
  body: ServiceActionArguments = {},
): Promise<void> {
  const before = await getService(context, name);
  const { ID, Spec } = before;
  const answer = await guarded(context, options, (guard) =>
    context.api().call(`/skep/v1/services/${ID}/${action}`, {
      method: "POST",
      query: { warnings: 1, ...guard },
      body,
    }),
  );
  for (const warning of answer?.Warnings ?? []) warn(context, warning);
  context.write(`${Spec.Name}\n`);
  const resumesRollback =
    action === "resume-update" && before.UpdateStatus?.State === "rollback_paused";
  const goesBack = resumesRollback || ["rollback", "abort-update"].includes(action);
  await settle(context, before, options, goesBack ? "rollback" : "action");
}

export function getService(context: CliContext, name: string): Promise<ApiService> {
  return context.api().call(`/services/${encodeURIComponent(name)}`);
}

export async function settle(
  context: CliContext,
  before: Pick<ApiService, "ID"> & Partial<ApiService>,
  options: WaitOptions,
  asked: "edit" | "action" | "rollback" = "edit",
): Promise<void> {
  // Set by `skep plan`, where the end is reached at once, or never.
  if (options.detach === true || process.env["SKEP_PLAN"] !== undefined) return;
  const { quiet = false, timeout = Number.POSITIVE_INFINITY } = options;
  await waitUntilConverged(context, before.ID, {
    quiet,
    timeoutMs: timeout / 1e6,
    before,
    goesBack: asked === "rollback",
    isEdit: asked === "edit",
  });
}
