/** `skep scale` takes the names of this folder's Compose file, and `skep service scale` Docker's. */
import type { Command } from "commander";
import type { ApiService } from "../../shared/domain/api/api-types.ts";
import { blocks } from "../../shared/domain/api/findings.ts";
import { rangeOf } from "../../shared/domain/specs/replica-range.ts";
import { mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { ask, willAsk, withAnswers, withGuards } from "../api/guard-driver.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { parseCount, usageError } from "../base/units.ts";
import { ApiClient, targetFrom } from "../connection/api-client.ts";
import { Declined } from "../context/confirm-driver.ts";
import type { CliContext } from "../context/context.ts";
import { planOf } from "../features/plan/plan-driver.ts";
import { chooseEach } from "../features/stop/chosen-services.ts";
import { scaledServiceSpec } from "../flags/apply-flags.ts";
import { type ProjectChoice, withProjectChoice } from "../project/names/read-project-driver.ts";
import { getService, settle, type WaitOptions, withWait } from "../waiting/service-action.ts";
import { writeService } from "./write-service.ts";

interface Wanted {
  readonly name: string;
  readonly replicas: number;
}

export function registerScale(program: Command, context: CliContext): void {
  withProjectChoice(addScale(program))
    .description("Set the number of replicas of some services, like web=3")
    .usage("[options] <service=replicas...>")
    .action(async (pairs: readonly string[], options: WaitOptions & ProjectChoice) => {
      const typed = pairs.map(parsePair);
      const names = typed.map(({ name }) => name);
      const chosen = await chooseEach(context, names, options, "service");
      const wanted = typed.flatMap(({ replicas }, at) =>
        (chosen[at]?.services ?? []).map(({ ID, Spec }) => {
          // This refuses a global service before any other has changed.
          const { Name: name = ID } = scaledServiceSpec(Spec, replicas);
          return { name, replicas };
        }),
      );
      await scale(context, wanted, options);
    });
}

export function registerServiceScale(service: Command, context: CliContext): void {
  addScale(service)
    .description("Set the number of replicas")
    .action((pairs: readonly string[], options: WaitOptions) =>
      scale(context, pairs.map(parsePair), options),
    );
}

function addScale(parent: Command): Command {
  return withGuards(withWait(parent.command("scale"))).argument("<service=replicas...>");
}

function parsePair(pair: string): Wanted {
  const at = pair.lastIndexOf("=");
  if (at < 1) throw usageError("scale", pair, "SERVICE=REPLICAS");
  const name = pair.slice(0, at);
  return { name, replicas: parseCount(pair.slice(at + 1), name) };
}

async function scale(
  context: CliContext,
  wanted: readonly Wanted[],
  options: WaitOptions,
): Promise<void> {
  if (await mayStopHalfway(context, wanted)) await rehearse(context, wanted, options);
  for (const before of await send(context, wanted, options)) await settle(context, before, options);
}

/** True if the leader may refuse a later service. Only data make a new count doubtful. */
async function mayStopHalfway(
  context: CliContext,
  [, ...later]: readonly Wanted[],
): Promise<boolean> {
  // `skep plan` sets the variable. Nothing changes there, and a plan has no plans.
  if (later.length === 0 || process.env["SKEP_PLAN"] !== undefined) return false;
  const services = await Promise.all(later.map(({ name }) => getService(context, name)));
  return services.some(({ Spec }) => mountsOf(Spec).length > 0);
}

/** The leader judges one service at a time. In a plan, it refuses the last before the first changes. */
async function rehearse(
  context: CliContext,
  wanted: readonly Wanted[],
  options: WaitOptions,
): Promise<void> {
  // A terminal has one question for all services, so its plan must get past each of them.
  const asks = await willAsk(context, options);
  const { Findings = [] } = await planOf(context, ({ path }) => {
    const api = new ApiClient(targetFrom(`unix://${path}`));
    const quiet = { ...context, api: () => api, write() {}, note() {} };
    return send(quiet, wanted, asks ? { ...options, yes: true } : options);
  });
  const findings = withAnswers(context, options, Findings);
  if (asks && findings.some(blocks)) await ask(context, findings);
}

/** Returns the services as they were before. */
async function send(
  context: CliContext,
  wanted: readonly Wanted[],
  options: WaitOptions,
): Promise<readonly ApiService[]> {
  const scaled: ApiService[] = [];
  for (const { name, replicas } of wanted) {
    const before = await getService(context, name);
    const { ID, Version, Spec } = before;
    const spec = scaledServiceSpec(Spec, replicas);
    await writeService(context, `/services/${ID}/update`, spec, options, {
      version: Version.Index,
    }).catch((error: unknown) => {
      if (!(error instanceof Declined) || scaled.length === 0) throw error;
      const rest = wanted.slice(scaled.length).map((one) => one.name);
      throw new CliError(EXIT.failed, `not scaled: ${rest.join(", ")}`);
    });
    // The manager's warning has said why the count of such a service stays.
    if (rangeOf(Spec) === undefined) context.write(`${name} scaled to ${replicas}\n`);
    scaled.push(before);
  }
  return scaled;
}
