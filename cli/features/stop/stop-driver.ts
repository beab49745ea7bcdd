/** Asks the managers to stop, start or restart services, and waits until they have. */

import { Option } from "commander";
import type { ApiService, ApiTask } from "../../../shared/domain/api/api-types.ts";
import type { ChangedService, StopRequest } from "../../../shared/domain/specs/stopped.ts";
import { isOnNode, isTerminal, type TaskState } from "../../../shared/domain/task-state.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { nodesAmong } from "../../api/api-verdict.ts";
import { type GuardOptions, guarded, type Send } from "../../api/guard-driver.ts";
import { runsOfStack } from "../../api/stack-runs.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { type CliContext, filtersQuery, warn } from "../../context/context.ts";
import { pollPatiently } from "../../context/follow-progress.ts";
import { DEFAULT_TIMEOUT_MS } from "../../project/convert/lifecycle.ts";
import { awaitStack } from "../../waiting/await-stack.ts";
import { waitUntilConverged } from "../../waiting/converge.ts";
import { isWanted } from "../../waiting/rollout.ts";

const DOING = { stop: "Stopping", start: "Starting", restart: "Restarting" } as const;

export interface StopOptions extends GuardOptions {
  readonly discardAnonVolumes?: boolean;
}

export function discardOption(): Option {
  return new Option(
    "--discard-anon-volumes",
    "Continue even if the data of an anonymous volume would be lost",
  );
}

/** Prints a line for each service that changes. */
export async function changeServices(
  context: CliContext,
  verb: keyof typeof DOING,
  request: StopRequest,
  guards: GuardOptions = {},
): Promise<readonly ChangedService[]> {
  const body = { ...request, Strict: true };
  const result = await guarded(context, guards, (query) =>
    context.api().call(`/skep/v1/${verb}`, { method: "POST", query, body }),
  );
  for (const note of result.Notes ?? []) context.note(`${escapedLine(note)}\n`);
  for (const warning of result.Warnings ?? []) warn(context, warning);
  for (const { Action, Name } of result.Services)
    if (Action !== "none") context.write(`${DOING[Action]} service ${Name}\n`);
  return result.Services;
}

/** Returns a request that the leader answers like the change, and that changes nothing. */
export function checkOf(
  context: CliContext,
  verb: keyof typeof DOING,
  request: StopRequest,
): Send<unknown> {
  const body = { ...request, Strict: true, Check: true };
  return async (query) =>
    body.Services.length > 0 &&
    context.api().call(`/skep/v1/${verb}`, { method: "POST", query, body });
}

export async function awaitStopped(
  context: CliContext,
  services: readonly ApiService[],
  timeoutMs: number,
): Promise<void> {
  refuseUnseen(await awaitEnd(context, services, timeoutMs));
  context.write(`${namesOf(services)} ${services.length === 1 ? "is" : "are"} stopped.\n`);
}

function namesOf(services: readonly ApiService[]): string {
  return services
    .map(({ Spec }) => Spec.Name)
    .sort()
    .join(", ");
}

/** @param unseen like `shop_db on node-2` */
export function refuseUnseen(unseen: readonly string[]): void {
  if (unseen.length === 0) return;
  const why = "because the node is down. The node ends its task when it returns";
  throw new CliError(EXIT.notConverged, `${unseen.join(", ")} may still run, ${why}`);
}

interface Left {
  /** The services whose tasks have yet to end on a node that can tell. */
  readonly ending: readonly ApiService[];
  /** The tasks on nodes that are down, like `shop_db on node-2`. */
  readonly unseen: readonly string[];
}

export async function readLeft(
  context: CliContext,
  services: readonly ApiService[],
): Promise<Left> {
  const [api, { signal }] = [context.api(), context];
  const query = { filters: filtersQuery(services.map(({ ID }) => `service=${ID}`)) };
  const tasks = services.length === 0 ? [] : await api.call("/tasks", { query, signal });
  const left = tasks.filter(mayRun);
  const nodeOf = nodesAmong(left.length === 0 ? [] : await api.call("/nodes", { signal }));
  const isAway = ({ NodeID = "" }: ApiTask): boolean => nodeOf(NodeID)?.state === "down";
  const ownOf = ({ ID }: ApiService): readonly ApiTask[] =>
    left.filter((one) => one.ServiceID === ID);
  const places = services.flatMap((service) =>
    ownOf(service)
      .filter(isAway)
      .map(({ NodeID = "" }) => `${service.Spec.Name} on ${nodeOf(NodeID)?.name}`),
  );
  return {
    ending: services.filter((one) => ownOf(one).some((task) => isWanted(task) || !isAway(task))),
    unseen: [...new Set(places)],
  };
}

/** Returns the tasks whose end nobody has seen. */
async function awaitEnd(
  context: CliContext,
  services: readonly ApiService[],
  timeoutMs: number,
): Promise<readonly string[]> {
  const next = "The stop continues";
  const { ending, unseen } = await pollPatiently(context, "see `skep ps`", {
    deadline: context.now() + timeoutMs,
    ask: () => readLeft(context, services),
    until: ({ ending }) => ending.length === 0,
  }).catch((error: unknown) => {
    if (context.signal.aborted) throw new CliError(EXIT.interrupted, `stopped waiting. ${next}`);
    if (!(error instanceof CliError)) throw error;
    throw new CliError(error.exitCode, `${error.message}. ${next}`);
  });
  if (ending.length === 0) return unseen;
  throw new CliError(EXIT.notConverged, `tasks of ${namesOf(ending)} are still stopping. ${next}`);
}

function mayRun(task: ApiTask): boolean {
  const state = task.Status.State as TaskState;
  return !isTerminal(state) && (isWanted(task) || isOnNode({ status: { state } }));
}

/**
 * Waits as a deploy does, also for the services that the request has not changed.
 * @param isWhole the services are whole stacks
 * @param earlier the services as they were before the request
 */
export async function awaitStarted(
  context: CliContext,
  services: readonly ChangedService[],
  timeoutMs: number,
  isWhole: boolean,
  earlier: readonly ApiService[],
): Promise<void> {
  for (const [stack, own] of Map.groupBy(services, ({ Stack }) => Stack)) {
    if (stack === undefined) {
      for (const { ID, Action } of own) {
        const before = earlier.find((one) => one.ID === ID) ?? {};
        const wait = { quiet: false, timeoutMs, before, goesBack: Action !== "restart" };
        await waitUntilConverged(context, ID, wait);
      }
      continue;
    }
    // A start gives no new spec, so a rollback before it is not its failure.
    const Changes = own.map(
      ({ ID, Name, Action }) =>
        ({ Kind: "service", ID, Name, Action: Action === "restart" ? "update" : "none" }) as const,
    );
    const subject = isWhole ? [stack] : own.map(({ Name }) => Name).sort();
    const headline = `${subject.join(", ")} ${subject.length === 1 ? "is" : "are"} up.`;
    await awaitStack(context, stack, { Changes, Warnings: [], Refusals: [] }, timeoutMs, headline);
  }
}

interface StackToStop {
  readonly stack: string;
  readonly services: readonly ApiService[];
  /** The user has confirmed with `--home-is-off` that the nodes that are down run no task. */
  readonly isOff: boolean;
  readonly guards?: GuardOptions;
}

/** A node that is only cut off from the managers still runs its tasks, and they may write. */
async function requireOff(context: CliContext, { stack, services }: StackToStop): Promise<void> {
  const { unseen } = await readLeft(context, [...services, ...(await runsOfStack(context, stack))]);
  if (unseen.length === 0) return;
  const next = "Make sure that the node is off, and add --home-is-off";
  const message = `${unseen.join(", ")} may still run and write, because the node is down. ${next}`;
  throw new CliError(EXIT.failed, message);
}

/** Starts the services again that were running. After a failure of `work`, they stay stopped. */
export async function whileStopped(
  context: CliContext,
  subject: StackToStop,
  work: () => Promise<void>,
): Promise<void> {
  const { stack, services, isOff, guards = {} } = subject;
  if (!isOff) await requireOff(context, subject);
  const running = services.filter(({ SkepStoppedAt }) => SkepStoppedAt === undefined);
  const Services = running.map(({ ID }) => ID);
  if (running.length > 0)
    await changeServices(context, "stop", { Services, Before: "restore" }, guards);
  try {
    const unseen = await awaitEnd(context, running, DEFAULT_TIMEOUT_MS);
    // A node may have gone down during the stop.
    if (!isOff) await requireOff(context, subject);
    else if (unseen.length > 0)
      warn(context, `${unseen.join(", ")}: taken as ended (--home-is-off)`);
    await work();
  } catch (error) {
    warn(
      context,
      `services of ${stack} may be stopped. \`${sh`skep start -p ${stack}`}\` starts them`,
    );
    throw error;
  }
  if (running.length === 0) return;
  // A migration that had failed must not write the data that `work` has left.
  const started = await changeServices(context, "start", { Services, OnlyResume: true }, guards);
  const isWhole = running.length === services.length;
  await awaitStarted(context, started, DEFAULT_TIMEOUT_MS, isWhole, services);
}
