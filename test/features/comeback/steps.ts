/** What an operator does with a cluster of processes, and how its clocks go wrong. */
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished } from "vitest";
import type { ApiNode } from "../../../shared/domain/api/api-types.ts";
import type { Problem } from "../../../shared/domain/verdict/problem.ts";
import { type ClusterOptions, TestCluster, type TestNode } from "../../lib/cluster.ts";
import { eventually } from "../../lib/wait.ts";

export const SOON_MS = 20_000;
const DAY_MS = 86_400_000;
const SHIFT_DATE = fileURLToPath(new URL("../volumes/sequences/shift-date.cjs", import.meta.url));

export async function clusterForTest(options: ClusterOptions): Promise<TestCluster> {
  const cluster = await TestCluster.start(options);
  onTestFinished(async ({ task }) => {
    if (task.result?.state === "fail") {
      for (const node of cluster.nodes) console.log(`--- ${node.name}\n${node.log().slice(-4000)}`);
    }
    await cluster.stop();
  });
  return cluster;
}

/** The first call for a node counts from its next start, and later ones at once. */
export function setDate(node: TestNode, days: number): void {
  const file = `${node.plan.logFile}.shift`;
  writeFileSync(`${file}.next`, String(Math.round(days * DAY_MS)));
  renameSync(`${file}.next`, file);
  node.environment = [`NODE_OPTIONS=--require=${SHIFT_DATE}`, `SHIFT_DATE_FILE=${file}`];
}

export const switchOff = (nodes: readonly TestNode[]) =>
  Promise.all(nodes.map((one) => one.crash()));
export const switchOn = (nodes: readonly TestNode[]) =>
  Promise.all(nodes.map((one) => one.start()));

export async function startAgainAt(nodes: readonly TestNode[], days: number): Promise<void> {
  await switchOff(nodes);
  for (const node of nodes) setDate(node, days);
  await switchOn(nodes);
}

interface Swarm {
  readonly NodeID: string;
  readonly LocalNodeState: string;
  readonly ControlAvailable: boolean;
  readonly Error: string;
}

export async function swarmOf(node: TestNode): Promise<Swarm> {
  return (await node.api<{ Swarm: Swarm }>("/info")).Swarm;
}

/** Waits until the node is in the state `error`, and returns what it says. */
export function errorOf(node: TestNode): Promise<string> {
  return eventually(`${node.name} says what is wrong`, SOON_MS, async () => {
    const { LocalNodeState, Error: text } = await swarmOf(node);
    return LocalNodeState === "error" && text;
  });
}

/** Runs `skep join-token worker` on the manager, and the command that it prints on the node. */
export async function joinAsTold(node: TestNode, manager: TestNode): Promise<string> {
  const printed = await manager.skepOk("join-token", "worker");
  const [, command = ""] = /^ +skep (join .*)$/m.exec(printed) ?? [];
  return node.skepOk(...command.split(" "));
}

/** Waits until these nodes are ready and the manager lists no others. Managers must be reachable. */
export function allReady(manager: TestNode, nodes: readonly TestNode[]): Promise<unknown> {
  return eventually("all nodes are ready", SOON_MS, async () => {
    const listed = await manager.api<ApiNode[]>("/nodes");
    const states = listed.map(({ Description, Status, Spec, ManagerStatus }) => {
      const isMissed = Spec.Role === "manager" && ManagerStatus?.Reachability !== "reachable";
      return `${Description.Hostname} ${isMissed ? "unreachable" : Status.State}`;
    });
    expect(states.sort()).toEqual(nodes.map(({ name }) => `${name} ready`).sort());
    return true;
  });
}

export async function problemsOf(manager: TestNode): Promise<readonly Problem[]> {
  return (await manager.api<{ problems: Problem[] }>("/skep/v1/problems")).problems;
}

export function problemOf(manager: TestNode, text: RegExp): Promise<Problem> {
  return eventually(`${manager.name} has a problem like ${text}`, SOON_MS, async () =>
    (await problemsOf(manager)).find(({ title, cause }) => text.test(`${title}. ${cause}`)),
  );
}

export function allIsWell(manager: TestNode): Promise<string> {
  return eventually("skep status finds nothing", SOON_MS, async () => {
    const { code, stdout } = await manager.skep("status");
    expect(code, stdout).toBe(0);
    return stdout;
  });
}

export function write(manager: TestNode, Name: string): Promise<unknown> {
  return manager.api("/configs/create", { method: "POST", body: { Name, Data: "eA==" } });
}

export async function written(manager: TestNode): Promise<readonly string[]> {
  return (await manager.api<{ Spec: { Name: string } }[]>("/configs"))
    .map(({ Spec }) => Spec.Name)
    .sort();
}

export function hasState(node: TestNode, folder = "raft"): boolean {
  return existsSync(join(node.plan.dataRoot, "swarm", folder, "identity.json"));
}
