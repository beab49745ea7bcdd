/** Runs an import. Each part is planned from what Skep has at that moment, so any run can continue. */

import type { SwarmSpec } from "../../../../shared/domain/spec.ts";
import { MIGRATING_PATH } from "../../../../shared/features/migration/api.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { ApiClient } from "../../../connection/api-client.ts";
import { type ConnectedNode, connectNodes } from "../nodes-driver.ts";
import type { Remark } from "../swarm/obstacles.ts";
import { readSwarmAndFiles } from "../swarm/read-all-driver.ts";
import { isLive, type SwarmSnapshot } from "../swarm/snapshot.ts";
import type { Engine } from "../swarm/swarm-driver.ts";
import { readingWarnings } from "../swarm/unread.ts";
import { isRemoval, type Plan, type Sides, type SkepState, type Step } from "./plan.ts";
import { planFiles } from "./plan-files.ts";
import { checkSubnets, planNetworks } from "./plan-networks.ts";
import { planNodes } from "./plan-nodes.ts";
import { planRemovals, planServices } from "./plan-services.ts";

export interface ImportPorts {
  readonly skep: ApiClient;
  readonly engine: Engine;
  readonly subnets: Sides["subnets"];
  readonly signal: AbortSignal;
  readonly onChange: (change: Remark) => void;
}

export interface ImportResult {
  readonly changes: number;
  readonly left: readonly Remark[];
  readonly warnings: readonly Remark[];
}

/** The fields of the answers to an import's writes. */
interface WriteAnswer {
  readonly ID?: string | undefined;
  readonly Warnings?: readonly string[] | null | undefined;
  readonly Warning?: string | undefined;
}

export async function runImport(ports: ImportPorts): Promise<ImportResult> {
  const { skep, engine, subnets, signal, onChange } = ports;
  const nodes = await connectNodes(skep);
  const { swarm, hidden } = await readSwarmAndFiles(engine);
  requireSameMachines(swarm, nodes);
  checkSubnets(swarm, subnets);
  const left: Remark[] = [];
  const warnings = [...readingWarnings(swarm, hidden), ...(await lockWarnings(skep, swarm))];
  let changes = 0;
  const parts: readonly ((sides: Sides) => Plan)[] = [
    planRemovals,
    planNetworks,
    planFiles,
    planNodes,
    (sides) => planServices(sides, left),
  ];
  for (const part of parts) {
    const plan = part({ swarm, hidden, subnets, skep: await readSkep(skep, swarm, nodes) });
    left.push(...plan.left);
    warnings.push(...plan.warnings);
    // Two outdated objects may both ask for the removal of one service.
    const steps = plan.steps.filter((step, at) => !isRepeated(step, plan.steps.slice(0, at)));
    for (const step of steps) {
      const { kind, name, text } = step;
      const before = await versionOf(skep, step);
      const outcome = await send(skep, step, signal);
      if ("refusal" in outcome) left.push({ kind, name, text: `was refused: ${outcome.refusal}` });
      else if (before === undefined || before !== (await versionOf(skep, step))) {
        changes++;
        onChange({ kind, name, text });
        warnings.push(...outcome.warnings.map((one) => ({ kind, name, text: `says: ${one}` })));
      }
    }
  }
  return { changes, left, warnings };
}

async function versionOf(skep: ApiClient, { witness }: Step): Promise<number | undefined> {
  return witness === undefined ? undefined : (await skep.call(witness)).Version.Index;
}

function isRepeated({ path, request }: Step, earlier: readonly Step[]): boolean {
  return request.method === "DELETE" && earlier.some((one) => one.path === path);
}

/** One object's refusal stops only what needs that object. A lost connection stops the import. */
async function send(
  skep: ApiClient,
  step: Step,
  signal: AbortSignal,
): Promise<{ readonly warnings: readonly string[] } | { readonly refusal: string }> {
  try {
    if (isRemoval(step)) {
      await skep.call(step.path, { ...step.request, signal });
      return { warnings: [] };
    }
    const answer: WriteAnswer = await skep.call(step.path, { ...step.request, signal });
    return { warnings: answer.Warnings ?? (answer.Warning ? [answer.Warning] : []) };
  } catch (error) {
    const refusals: readonly number[] = [EXIT.failed, EXIT.notFound];
    if (!(error instanceof CliError) || !refusals.includes(error.exitCode)) throw error;
    return { refusal: error.message };
  }
}

async function readSkep(
  skep: ApiClient,
  swarm: SwarmSnapshot,
  connected: readonly ConnectedNode[],
): Promise<SkepState> {
  const swarmScope = JSON.stringify({ scope: ["swarm"] });
  const [nodes, tasks, networks, secrets, configs, services, migrating] = await Promise.all([
    skep.call("/nodes"),
    skep.call("/tasks"),
    skep.call("/networks", { query: { filters: swarmScope } }),
    skep.call("/secrets"),
    skep.call("/configs"),
    skep.call("/services"),
    skep.call(MIGRATING_PATH),
  ]);
  const busy = new Set(tasks.filter(isLive).map(({ NodeID }) => NodeID));
  return {
    nodes: nodes.map((node) => ({
      ...node,
      swarmId: connected.find(({ id }) => id === node.ID)?.swarmId,
      hasTasks: busy.has(node.ID),
    })),
    // skepd also lists the networks of its engine, and so the Swarm's.
    networks: networks.filter(({ Id }) => !swarm.networks.some((theirs) => theirs.Id === Id)),
    secrets,
    configs,
    services,
    migrating,
  };
}

/** With a wrong `--host`, the import would hand the Swarm's secrets to an unrelated cluster. */
function requireSameMachines(swarm: SwarmSnapshot, nodes: readonly ConnectedNode[]): void {
  if (nodes.some(({ swarmId }) => swarmId === swarm.manager.nodeId)) return;
  const next = "`skep migrate check` says how to start Skep beside the Swarm";
  throw new CliError(
    EXIT.failed,
    `no node of this Skep cluster runs on the engine of the Swarm's manager. ${next}`,
  );
}

async function lockWarnings(skep: ApiClient, { cluster }: SwarmSnapshot): Promise<Remark[]> {
  const { Spec } = await skep.call("/swarm");
  const isLocked = ({ EncryptionConfig }: SwarmSpec): boolean =>
    !!EncryptionConfig?.AutoLockManagers;
  if (!isLocked(cluster.Spec) || isLocked(Spec)) return [];
  const lock = "`skep settings set autolock on`";
  const text = `has autolock, and Skep has not. To lock Skep's managers too, run ${lock}`;
  return [{ kind: "cluster", name: cluster.ID, text }];
}
