/** Reads a stack's state, and a failed task's last words, through skepd's API. */

import type { KnownPath } from "../../shared/contract/lookup.ts";
import type { ApiInfo, ApiService, ApiTask } from "../../shared/domain/api/api-types.ts";
import type { StackChange, StackVersionReport } from "../../shared/domain/api/stack.ts";
import { hideValues } from "../../shared/domain/specs/quoted-values.ts";
import { isUnhealthy } from "../../shared/domain/verdict/task-words.ts";
import { hasRoutes } from "../../shared/features/sites/labels.ts";
import { systemClock } from "../../shared/node/clock.ts";
import { bounded } from "../../shared/node/with-timeout.ts";
import type { Finding } from "../../shared/util/error-reason.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { LINES_FOR_EXCERPT } from "../../shared/util/log-excerpt.ts";
import { plainLine } from "../../shared/util/plain-text.ts";
import { taskFacts } from "../api/api-verdict.ts";
import { stackFilter, stackPath } from "../api/stack-api.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { framesOf, isMultiplexed } from "../base/frames.ts";
import type { AnswerAt, OptionsAt } from "../connection/api-client.ts";
import { type CliContext, filtersQuery } from "../context/context.ts";
import type { Evidence } from "./report.ts";
import { readTasks } from "./rollout-driver.ts";
import type { Snapshot } from "./snapshot.ts";

/** Longer than a manager waits for a leader, so that its own refusal arrives first. */
const ANSWER_MS = 10_000;
const MAX_NODES_EXPLAINED = 10;

export function get<Path extends string>(
  { api, signal }: CliContext,
  path: KnownPath<"GET", Path>,
  options: OptionsAt<"GET", Path> = {},
): Promise<AnswerAt<"GET", Path>> {
  return api().call<Path>(path, { ...options, signal, timeoutMs: ANSWER_MS });
}

/** The services come last: after a rollback in between, old tasks must not pass for the deploy's. */
export async function readSnapshot(
  context: CliContext,
  stack: string,
  awaited: readonly StackChange[],
): Promise<Snapshot> {
  const ids = awaited.map(({ ID }) => ID);
  const readServices = (): Promise<readonly ApiService[]> =>
    get(context, "/services", { query: { filters: filtersQuery([stackFilter(stack)]) } });
  const timeout = { timeoutMs: ANSWER_MS };
  const tasks = await readTasks(context, ids, timeout).catch(async (error: unknown) => {
    if (!(error instanceof CliError) || error.exitCode !== EXIT.notFound) throw error;
    const left = new Set((await readServices()).map(({ ID }) => ID));
    return readTasks(
      context,
      ids.filter((id) => left.has(id)),
      timeout,
    );
  });
  const [services, nodes] = await Promise.all([readServices(), get(context, "/nodes")]);
  const byService = Map.groupBy(tasks, ({ ServiceID }) => ServiceID);
  return {
    services: new Map(
      services
        .filter(({ ID }) => ids.includes(ID))
        .map((service) => [service.ID, { ...service, tasks: byService.get(service.ID) ?? [] }]),
    ),
    others: new Map(services.filter(({ ID }) => !ids.includes(ID)).map((one) => [one.ID, one])),
    nodes: new Map(nodes.map((node) => [node.ID, node])),
  };
}

/**
 * Waits until the stack differs from the snapshot, or for `ms`. Returns false if the caller must pause
 * instead. Only a distant manager is asked, because a reading over a local socket costs little.
 */
export async function awaitChange(
  { api, signal }: CliContext,
  stack: string,
  { services, others }: Snapshot,
  ms: number,
): Promise<boolean> {
  const kind = api().target.address.kind;
  if (kind !== "dial" && kind !== "tls") return false;
  const own = [...services.values()].flatMap((service) => [service, ...service.tasks]);
  const after = [...own, ...(others?.values() ?? [])].reduce(
    (newest, { Version }) => Math.max(newest, Version?.Index ?? 0),
    0,
  );
  const options = { query: { after, ms: Math.ceil(ms) }, signal, timeoutMs: ANSWER_MS };
  return api()
    .call(stackPath(stack, "change"), options)
    .then(
      () => true,
      // The next reading reports an outage.
      () => false,
    );
}

/** Undefined if the stack is gone, or nobody answers: the wait's own failure must be reported. */
export function readNewestVersion(
  context: CliContext,
  stack: string,
): Promise<StackVersionReport | undefined> {
  return get(context, stackPath(stack, "history")).then(
    ([newest]) => newest,
    () => undefined,
  );
}

/** Returns undefined if there is no version to go back to, or no answer. */
export function readRollbackFindings(
  context: CliContext,
  stack: string,
): Promise<readonly Finding[] | undefined> {
  return get(context, stackPath(stack, "rollback"), { query: { guard: "refuse" } }).then(
    (plan) => plan.Findings,
    () => undefined,
  );
}

/** A part that can't be read becomes a remark, because the failure itself must be reported. */
export async function readEvidence(
  context: CliContext,
  service: string,
  task: ApiTask | undefined,
): Promise<Evidence> {
  const remarks: string[] = [];
  const attempt = <Part>(what: string, part: Promise<Part>): Promise<Part | undefined> =>
    part.catch((error: unknown) => {
      remarks.push(`${what} can't be read: ${messageOf(error)}`);
      return undefined;
    });
  const container = task?.Status.ContainerStatus?.ContainerID;
  if (task === undefined || !container) {
    return { remarks: (await attempt("More", readObstacles(context, service))) ?? remarks };
  }
  const log = await attempt(
    "The log",
    bounded(systemClock, ANSWER_MS, context.signal, (signal) => readLog(context, task, signal)),
  );
  const health = isUnhealthy(taskFacts(task))
    ? await attempt("The health check's output", readHealth(context, container))
    : undefined;
  const spec = { TaskTemplate: task.Spec ?? {} };
  return {
    remarks,
    ...(log !== undefined && { log: hideValues(log, spec) }),
    ...(health !== undefined && { health: hideValues(health, spec) }),
  };
}

async function readObstacles(context: CliContext, service: string): Promise<readonly string[]> {
  const why = await get(context, `/skep/v1/why/${encodeURIComponent(service)}`);
  const refusals = (why.Waiting[0]?.Nodes ?? [])
    .flatMap(({ Node, Refusal }) => (Refusal === undefined ? [] : [`${Node}: ${Refusal}`]))
    .slice(0, MAX_NODES_EXPLAINED);
  return why.Limit === undefined ? refusals : [why.Limit, ...refusals];
}

async function readLog(context: CliContext, { ID }: ApiTask, signal: AbortSignal): Promise<string> {
  const query = { stdout: true, stderr: true, tail: String(LINES_FOR_EXCERPT) };
  const stream = await context.api().stream(`/tasks/${ID}/logs`, { query, signal });
  const parts: Buffer[] = [];
  for await (const { data } of framesOf(stream, isMultiplexed(stream))) parts.push(data);
  return Buffer.concat(parts).toString();
}

interface InspectedContainer {
  readonly State?: { readonly Health?: { readonly Log?: readonly { Output?: string }[] | null } };
}

async function readHealth(context: CliContext, container: string): Promise<string | undefined> {
  const path = `/containers/${encodeURIComponent(container)}/json` as const;
  const options = { signal: context.signal, timeoutMs: ANSWER_MS };
  const { State } = await context.api().call<InspectedContainer>(path, options);
  return State?.Health?.Log?.at(-1)?.Output;
}

/** Returns a name or an address under which this machine reaches a node. */
export async function readClusterHost(context: CliContext, { nodes }: Snapshot): Promise<string> {
  const { name } = context.api().target;
  const url = URL.canParse(name) ? new URL(name) : undefined;
  const host = url?.hostname.replace(/^\[|\]$/g, "") ?? "";
  // A name without a dot may be an alias that only ssh knows, and a local port may be a tunnel.
  const isAlias = url?.protocol === "ssh:" && !/[.:]/.test(host);
  if (host !== "" && !isAlias && !/^(localhost$|127\.|::1$)/.test(host)) return host;
  // Any node answers as well as the one that skep talks to, so the deploy must not fail here.
  const info: Partial<ApiInfo> | undefined = await get(context, "/info").catch(() => undefined);
  const ready = [...nodes.values()].find(({ Status }) => Status.State === "ready");
  return (nodes.get(info?.Swarm?.NodeID ?? "") ?? ready)?.Status.Addr ?? "localhost";
}

/** Edges look for HAProxy only when they get their first route, so the deploy could not warn. */
export async function readSiteWarnings(
  context: CliContext,
  { services }: Snapshot,
): Promise<readonly string[]> {
  if (![...services.values()].some(({ Spec }) => hasRoutes(Spec))) return [];
  try {
    return (await context.api().call("/skep/v1/http")).Warnings.map((one) => plainLine(one));
  } catch (error) {
    return [`the state of the edges is unknown: ${messageOf(error)}`];
  }
}
