/** Replaces a node: one plan, one question, and then the steps of `skep node add` and `retire`. */

import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import { describeVerdict } from "../../../../shared/domain/verdict/verdict.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { isJob } from "../../../api/api-verdict.ts";
import { getNode } from "../../../api/node-calls.ts";
import { surveyCopies } from "../../../api/survey.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { knownLogins, rememberMachines } from "../../../connection/known-clusters.ts";
import { confirm, Declined } from "../../../context/confirm-driver.ts";
import { type CliContext, say, warn } from "../../../context/context.ts";
import { askPatiently, pollPatiently, progressPrinter } from "../../../context/follow-progress.ts";
import { applyPlan } from "../apply-driver.ts";
import { type Options, parseAddresses, withNewcomers } from "../command.ts";
import { isDown, isManager, isReady, nameOf } from "../nodes.ts";
import { hasSteps } from "../plan/plan.ts";
import { firewallText, planText } from "../plan/plan-text.ts";
import type { IsAbandoned } from "../retire/abandon.ts";
import { contextsAt, detourAround } from "../retire/contexts-driver.ts";
import { type ClusterFacts, homesOn, servicesOn, usersOf } from "../retire/facts.ts";
import {
  homeObstacles,
  imageObstacles,
  obstaclesToAsking,
  oldCopyObstacles,
} from "../retire/obstacles.ts";
import { planRetirement, refusalOf } from "../retire/plan.ts";
import { readCluster, readHoldings, readRepositories } from "../retire/read-driver.ts";
import { AGAIN, handOver, readProblems, updatePatiently } from "../retire/retire-driver.ts";
import { type Planned, planMachines } from "../setup-driver.ts";
import { awaitSteady } from "../steady-driver.ts";
import { readCluster as readMembers } from "../survey/facts-driver.ts";
import { readLostImages } from "./images-driver.ts";
import { lossesOf, lostRepository, stepObstacles, volumeSteps } from "./lost-data.ts";
import {
  inherit,
  isMeant,
  oldNamesake,
  type Place,
  placeOf,
  type Successor,
  withPlace,
} from "./place.ts";
import { type DataPlan, leftText, type Replacement, replacementText } from "./plan-text.ts";
import {
  bringVolumesBack,
  type Readings,
  readBackups,
  refuseIfBack,
  SURVEY_MS,
} from "./volumes-driver.ts";

export interface ReplaceOptions extends Options {
  readonly isAbandoned: IsAbandoned;
  /** Of each wait for services. */
  readonly timeoutMs: number;
}

/** A task without a health check may crash just after its start. */
const STEADY_MS = 5_000;
const ROLE_TIMEOUT_MS = 120_000;
const STILL_ANSWERS = "still answers, so its tasks may still write";

export async function replace(
  context: CliContext,
  name: string,
  login: string,
  options: ReplaceOptions,
): Promise<void> {
  const addresses = parseAddresses([login], options);
  const old = await findOld(context, name, addresses[0]?.text);
  if (old === undefined) return;
  context.nameCluster?.();
  const isLost = isDown(old);
  if (isLost) await surveyCopies(context, undefined, SURVEY_MS);
  const facts = await readCluster(context, old.ID);
  const { readings, ...data } = await planData(context, facts);
  const refusal = refusalOf(data, options.isAbandoned);
  if (refusal.length > 0) throw unchanged(old, `\n${refusal.join("\n")}`);
  const members = await readMembers(context.api(), context.signal);
  // The new machine may have a lost one's name and address.
  const nodes = members.nodes.filter(({ id }) => !isLost || id !== old.ID);
  const newcomers = { addresses, facts: { ...members, nodes }, options };
  const place = placeOf(facts);
  try {
    const joined = await withNewcomers(context, newcomers, async (survey) => {
      if (survey.machines[0]?.facts.membership?.nodeId === old.ID)
        throw unchanged(old, ` ${login} is that node itself`);
      const wanted = { ...options, role: place.Role, replaces: old.ID };
      const planned = await planMachines(context, survey, wanted);
      const ip = planned.plan.machines[0]?.ip;
      // The new machine itself answers if it has the old one's address.
      if (stillAnswers(old) && ip !== undefined && ip !== old.Status.Addr)
        throw unchanged(old, ` its machine ${STILL_ANSWERS}. Start skepd there, or switch it off`);
      const plan = showPlan(context, facts, planned, data);
      for (const warning of [...survey.warnings, ...planned.plan.warnings]) warn(context, warning);
      if (options.dryRun === true) return undefined;
      if (options.yes !== true)
        await confirm(context, escapedLine(`Replace ${nameOf(old)} with ${plan.machine.name}?`));
      return { plan, successorId: await join(context, facts, planned, place) };
    });
    if (joined === undefined) return;
    const { plan, successorId } = joined;
    const { timeoutMs } = options;
    if (isLost) await takeOver(context, plan, { successorId, readings, timeoutMs });
    else await handOver(context, { node: old, successorId, left: plan.left, timeoutMs });
    const leave = "Before you use the old machine for something else, run `skep leave` there.\n";
    const done = escapedLine(`Replaced ${nameOf(old)} with ${plan.machine.name}.`);
    context.write(`${isLost ? "" : leave}${done}\n`);
  } catch (error) {
    if (!context.signal.aborted || error instanceof Declined) throw error;
    throw new CliError(EXIT.interrupted, `interrupted; ${AGAIN}`);
  }
}

function unchanged(old: ApiNode, why: string): CliError {
  const head = `cannot replace ${escapedLine(nameOf(old))}, and nothing was changed:`;
  return new CliError(EXIT.failed, `${head}${why}`);
}

function stillAnswers({ Status }: ApiNode): boolean {
  return Status.SkepWitness !== undefined;
}

/** Returns undefined if an earlier run has replaced the node. */
async function findOld(
  context: CliContext,
  name: string,
  login: string | undefined,
): Promise<ApiNode | undefined> {
  const nodes = await context.api().call("/nodes", { signal: context.signal });
  const logins = knownLogins(process.env);
  const member = nodes.find((node) => logins.get(node.ID) === login && isReady(node));
  const isGone = (error: unknown): undefined => {
    if (error instanceof CliError && error.exitCode === EXIT.notFound && member) return undefined;
    throw error;
  };
  const old = oldNamesake(nodes, name) ?? (await getNode(context, name).catch(isGone));
  if (member === undefined) return old;
  if (old !== undefined && old.ID !== member.ID && isMeant(old, name)) return old;
  const state = `${login} is the node ${nameOf(member)}, and the cluster has no other node ${name}`;
  const next = "`skep status` shows its services";
  say(context, `Nothing to change: ${escapedLine(state)}. ${next}.\n`);
  return undefined;
}

/** Leaves out what the new machine will solve, such as a service that fits on no other node. */
async function planData(
  context: CliContext,
  facts: ClusterFacts,
): Promise<DataPlan & { readonly readings: Readings }> {
  const { node } = facts;
  if (isDown(node)) {
    const readings = await readBackups(context, facts);
    const steps = volumeSteps(facts, readings);
    const repositories = await readRepositories(context, node.ID);
    const images = await readLostImages(context, facts);
    const left = [...lossesOf(facts, steps), ...repositories.map(lostRepository), ...images];
    return { obstacles: stepObstacles(facts, steps), left, steps, readings };
  }
  const nothing = { left: [], steps: [], readings: new Map() };
  const early = isReady(node)
    ? obstaclesToAsking(facts)
    : [`${nameOf(node)} is ${node.Status.State}. Try again when it is ready or down.`];
  if (early.length > 0) return { ...nothing, obstacles: early };
  const holdings = await readHoldings(context, facts);
  const rehearsal = { moves: [], refusals: [], services: [] };
  const { left, oldCopies } = planRetirement(facts, holdings, rehearsal);
  const obstacles = [
    ...homeObstacles(facts, rehearsal),
    ...imageObstacles(facts, { ...holdings, keptImages: [] }, rehearsal),
    ...oldCopyObstacles(facts, oldCopies, await readProblems(context)),
  ];
  return { ...nothing, obstacles, left };
}

function showPlan(
  context: CliContext,
  facts: ClusterFacts,
  { plan, refusals }: Planned,
  data: DataPlan,
): Replacement {
  const [own] = plan.machines;
  if (own === undefined) {
    if (plan.refusals.size > 0) context.write(firewallText(plan));
    throw unchanged(facts.node, ` ${[...refusals.keys()].join(", ")} can't be used`);
  }
  const { name, membership } = own.facts;
  const successor: Successor = facts.others.find(({ ID }) => ID === membership?.nodeId) ?? {
    ID: "",
    Spec: {},
    Description: { ...facts.node.Description, Hostname: name, Engine: {} },
    Status: { Addr: own.ip },
  };
  const replacement = {
    ...data,
    facts,
    machine: { ...own, name },
    inheritance: inherit(facts, placeOf(facts), successor),
    contexts: contextsAt(context, facts.node.ID, facts.selfId === facts.node.ID),
  };
  if (hasSteps(own)) context.write(`${planText(plan)}\n${firewallText(plan)}\n`);
  say(context, replacementText(replacement));
  return replacement;
}

/** Returns the new node's id, once it has the old one's role and labels. */
async function join(
  context: CliContext,
  facts: ClusterFacts,
  { plan, jobs }: Planned,
  place: Place,
): Promise<string> {
  const old = facts.node;
  const isLost = isDown(old);
  let id = "";
  await applyPlan(context, {
    plan,
    jobs,
    manager: context.api(),
    lostId: isLost ? old.ID : undefined,
    // A lost manager leaves Raft first. Beside it, the new one would raise the quorum.
    beforeJoin: async () => {
      if (isLost)
        refuseIfBack(await askPatiently(context, AGAIN, () => readCluster(context, old.ID)));
      await updatePatiently(context, old.ID, (spec) => ({
        ...withPlace(spec, place),
        ...(isLost && { Role: "worker" }),
      }));
      if (isLost) await awaitNode(context, old.ID, "is still a manager", (now) => !isManager(now));
    },
    onNode: async (login, node) => {
      id = node.id;
      await rememberMachines([[id, login]]);
    },
  });
  const successor = await askPatiently(context, AGAIN, () => getNode(context, id));
  await updatePatiently(context, id, (Spec) => inherit(facts, place, { ...successor, Spec }).spec);
  if (place.Role === "manager") {
    const hasJoined = (now: ApiNode): boolean => now.ManagerStatus?.Reachability === "reachable";
    await awaitNode(context, id, "is no manager yet", hasJoined);
  }
  return id;
}

async function awaitNode(
  context: CliContext,
  id: string,
  otherwise: string,
  until: (node: ApiNode) => boolean,
): Promise<void> {
  const deadline = context.now() + ROLE_TIMEOUT_MS;
  const ask = (): Promise<ApiNode> => getNode(context, id);
  const node = await pollPatiently(context, AGAIN, { ask, until, deadline });
  if (until(node)) return;
  const late = `timed out: ${escapedLine(nameOf(node))} ${otherwise}`;
  throw new CliError(EXIT.notConverged, `${late}. See \`skep raft status\`, and ${AGAIN}`);
}

interface TakeOver {
  readonly successorId: string;
  readonly readings: Readings;
  readonly timeoutMs: number;
}

/** The wait comes after the removal, because a task with `skep.failover=never` waits for that. */
async function takeOver(
  context: CliContext,
  { facts, steps: agreed }: Replacement,
  { successorId, readings, timeoutMs }: TakeOver,
): Promise<void> {
  const old = facts.node;
  await awaitNode(context, old.ID, STILL_ANSWERS, (now) => !stillAnswers(now));
  const { problems } = await askPatiently(context, AGAIN, () => readProblems(context));
  const left = await bringVolumesBack(context, { nodeId: old.ID, successorId, agreed, readings });
  const detour = await detourAround(context, old, successorId);
  await detour.begin();
  // Without `force`, the leader refuses if the node has come back in the last moment.
  await context.api().call(`/nodes/${old.ID}`, { method: "DELETE" });
  await detour.end();
  context.write(`${escapedLine(`Removed ${nameOf(old)}`)}.\n`);
  for (const text of left.flatMap(leftText)) warn(context, text);
  const crashing = problems.flatMap(({ kind, services }) =>
    kind === "crash-loop" ? services : [],
  );
  const excused = [
    ...crashing.map(({ name }) => name),
    ...left.flatMap((one) => one.volume.Services),
  ];
  const homes = homesOn(facts).map(({ Name }) => Name);
  const awaited = [...servicesOn(facts), ...usersOf(facts, homes)]
    .filter(({ Spec }) => !isJob(Spec) && !excused.includes(Spec.Name ?? ""))
    .map(({ ID }) => ID);
  await awaitServices(context, awaited, timeoutMs);
}

async function awaitServices(
  context: CliContext,
  ids: readonly string[],
  timeoutMs: number,
): Promise<void> {
  const show = progressPrinter(context);
  const status = "`skep status`";
  const { trouble } = await awaitSteady(context, {
    steadyMs: STEADY_MS,
    timeoutMs,
    look: async () => {
      const list = await askPatiently(context, `see ${status}`, () => readProblems(context));
      const late = list.services?.find(({ id, isOk }) => !isOk && ids.includes(id));
      const text = list.settling ? "the list of problems" : late && describeVerdict(late);
      return { trouble: text === undefined ? undefined : { text } };
    },
    show: (text) => show("wait", `waiting: ${text}`),
  }).finally(() => show("", ""));
  if (trouble === undefined) return;
  const late = `the node is replaced, but ${escapedLine(trouble.text)}`;
  throw new CliError(EXIT.notConverged, `timed out: ${late}. See ${status}`);
}
