/** Removes a stack, and waits until its names are free for the next deploy. Volumes stay. */

import { notFound } from "../../../shared/domain/api/refusals.ts";
import { refusalOf } from "../../../shared/util/errors.ts";
import { listMembers } from "../../api/stack-api.ts";
import { runsOfStack } from "../../api/stack-runs.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { poll } from "../../base/poll.ts";
import { errorOf } from "../../connection/api-client.ts";
import type { CliContext } from "../../context/context.ts";
import { announceRemoval } from "./order-driver.ts";

const POLL_MS = 400;
/** A task in one of these states may have a container that runs. */
const ON_NODE: ReadonlySet<string> = new Set(["preparing", "ready", "starting", "running"]);

type Kind = "service" | "secret" | "config" | "network";

interface Member {
  readonly kind: Kind;
  readonly id: string;
  readonly name: string;
}

/** @param order groups of services by id. A group is removed when those before it have ended. */
export async function removeStack(
  context: CliContext,
  stack: string,
  timeoutMs: number,
  order: readonly (readonly string[])[] = [],
): Promise<void> {
  const deadline = context.now() + timeoutMs;
  const runs = (await runsOfStack(context, stack)).map(
    ({ ID, Spec }): Member => ({ kind: "service", id: ID, name: Spec.Name ?? "" }),
  );
  const services = [...runs, ...(await membersOf(context, ["service"], stack))];
  const others = await membersOf(context, ["secret", "config", "network"], stack);
  if (services.length + others.length === 0) {
    throw errorOf(refusalOf(notFound("stack", stack)));
  }
  await announceRemoval(context, stack);
  const turnOf = ({ id }: Member): number =>
    Math.max(
      0,
      order.findIndex((ids) => ids.includes(id)),
    );
  const sorted = services.toSorted((a, b) => turnOf(a) - turnOf(b));
  for (const group of Map.groupBy(sorted, turnOf).values()) {
    for (const service of group) await remove(context, service);
    // A task that is stopping may still read its secrets, and write to its volume.
    await waitWhile(context, deadline, () => runningTasks(context, group));
  }
  const failures: string[] = [];
  for (const member of others) {
    try {
      await waitWhile(context, deadline, () => removeUnlessHeld(context, member, services));
    } catch (error) {
      if (!(error instanceof CliError) || error.exitCode !== EXIT.failed) throw error;
      failures.push(`  ${member.kind} ${member.name}: ${error.message}`);
    }
  }
  if (failures.length === 0) return;
  throw new CliError(EXIT.failed, [`these objects of ${stack} stay:`, ...failures].join("\n"));
}

async function membersOf(
  context: CliContext,
  kinds: readonly Kind[],
  stack: string,
): Promise<readonly Member[]> {
  const members: Member[] = [];
  for (const kind of kinds) {
    type Listed = Partial<Record<"ID" | "Id" | "Name", string> & { Spec: { Name?: string } }>;
    const listed: readonly Listed[] = await listMembers(context, kind, stack);
    for (const { ID, Id, Name, Spec } of listed) {
      members.push({ kind, id: ID ?? Id ?? "", name: Spec?.Name ?? Name ?? "" });
    }
  }
  return members;
}

async function remove(context: CliContext, { kind, id, name }: Member): Promise<void> {
  try {
    await context.api().call(`/${kind}s/${id}`, { method: "DELETE" });
    context.write(`Removed ${kind} ${name}\n`);
  } catch (error) {
    // Another client has removed it meanwhile.
    if (!(error instanceof CliError) || error.exitCode !== EXIT.notFound) throw error;
  }
}

/** Returns the refusal if only a task of the removed services holds the object. */
async function removeUnlessHeld(
  context: CliContext,
  member: Member,
  services: readonly Member[],
): Promise<string | undefined> {
  try {
    await remove(context, member);
    return undefined;
  } catch (error) {
    const reason = error instanceof CliError ? error.reason : undefined;
    if (reason?.kind !== "held-by-task") throw error;
    const task = await context.api().find(`/tasks/${encodeURIComponent(reason.task)}`);
    if (task !== undefined && !services.some(({ id }) => id === task.ServiceID)) throw error;
    return `${member.kind} ${member.name} is still in use`;
  }
}

/** Names the services that still have a container on a node that answers. */
async function runningTasks(
  context: CliContext,
  services: readonly Member[],
): Promise<string | undefined> {
  if (services.length === 0) return undefined;
  const nodes = await context.api().call("/nodes");
  const ready = new Set(nodes.filter(({ Status }) => Status.State === "ready").map(({ ID }) => ID));
  const tasks = await context.api().call("/tasks");
  const running = tasks.filter(
    (one) => ON_NODE.has(one.Status.State) && ready.has(one.NodeID ?? ""),
  );
  const left = services.filter(({ id }) => running.some(({ ServiceID }) => ServiceID === id));
  if (left.length === 0) return undefined;
  return `tasks of ${left.map(({ name }) => name).join(", ")} are still stopping`;
}

/** @param obstacle returns undefined when the wait is over */
async function waitWhile(
  context: CliContext,
  deadline: number,
  obstacle: () => Promise<string | undefined>,
): Promise<void> {
  let why: string | undefined;
  await poll(context, {
    everyMs: POLL_MS,
    deadline,
    ask: async () => {
      why = await obstacle();
    },
    until: () => why === undefined,
  }).catch((error: unknown) => {
    const isCut = context.signal.aborted && why !== undefined;
    throw isCut ? new CliError(EXIT.interrupted, `interrupted: ${why}`) : error;
  });
  if (why === undefined) return;
  throw new CliError(EXIT.notConverged, `${why}. Run the command again to remove the rest`);
}
