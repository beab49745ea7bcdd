/** Decides whether a cluster can be upgraded, and in which order, and words the plan. */

import type { ApiNode, ApiService, ApiTask } from "../../../../shared/domain/api/api-types.ts";
import { RISE_AFTER_MINUTES } from "../../../../shared/domain/level-hold.ts";
import { isTooOld, PREVIOUS_RELEASE, tooOldText } from "../../../../shared/domain/live-peers.ts";
import { removalOf } from "../../../../shared/domain/nodes/node-removal.ts";
import { nodeFrom } from "../../../../shared/domain/specs/api-node.ts";
import type { Problem } from "../../../../shared/domain/verdict/problem.ts";
import type { Verdict } from "../../../../shared/domain/verdict/verdict.ts";
import { describeVerdict } from "../../../../shared/domain/verdict/verdict.ts";
import type { HttpReport } from "../../../../shared/features/sites/http-report.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { table } from "../../../base/output.ts";
import { isManager, isReady, nameOf } from "../nodes.ts";
import { seriesAfter, stepBetween } from "./versions.ts";

/** What one manager says of the cluster. */
export interface Cluster {
  readonly nodes: readonly ApiNode[];
  readonly services: readonly ApiService[];
  readonly tasks: readonly ApiTask[];
  /** Made from the tasks here, so that old and new managers give the same ones. */
  readonly verdicts: readonly Verdict[];
  /** Without the one about mixed versions, which every upgrade causes. */
  readonly problems: readonly Problem[];
  readonly isSettling: boolean;
  /** By the manager's clock. */
  readonly atMs: number;
  readonly http: Pick<HttpReport, "Routes" | "Edges">;
}

export function versionOf({ SkepVersion }: ApiNode): string {
  return SkepVersion ?? "";
}

export function needsUpgrade(node: ApiNode, version: string): boolean {
  return stepBetween(versionOf(node), version) !== "same";
}

/** A node that is down counts too: it must work with the others when it returns. */
export function versionObstacles(nodes: readonly ApiNode[], version: string): readonly string[] {
  return nodes.flatMap((node) => {
    const own = versionOf(node);
    if (isTooOld(own)) return `${tooOldText(nameOf(node), own)}. ${stepFor(node)}.`;
    const runs = `${nameOf(node)} runs Skep ${own}`;
    const step = stepBetween(own, version);
    if (step === undefined) return `${runs}, which can't be compared with ${version}.`;
    if (step === "down") {
      return `${runs}, which is newer than ${version}. Use a newer skep, or its package with --package.`;
    }
    if (step === "skip") {
      return `${runs}, and ${version} would skip a version. Upgrade it to ${seriesAfter(own)} first.`;
    }
    return [];
  });
}

/** This command takes no node that is too old, whichever package it is given. */
function stepFor(node: ApiNode): string {
  if (node.Status.State === "down")
    return `If it is gone for good: ${removalOf({ ...nodeFrom(node), status: { state: "down" } })}`;
  const byHand = "Install each package by hand";
  if (stepBetween(versionOf(node), PREVIOUS_RELEASE) !== "next") return byHand;
  return `${byHand}, or run \`skep upgrade\` with the skep of ${PREVIOUS_RELEASE}`;
}

/** With one manager away, the restart of another may cost the quorum. */
export function managerObstacles(nodes: readonly ApiNode[]): readonly string[] {
  return nodes.filter(isManager).flatMap((node) => {
    const { Spec, Status, ManagerStatus } = node;
    const name = nameOf(node);
    if (!isReady(node) || ManagerStatus?.Reachability === "unreachable") {
      const state = isReady(node) ? "unreachable" : Status.State;
      return `The manager ${name} is ${state}. Start it, unlock it if it is locked, or demote it.`;
    }
    const isChanging = Spec.Role !== "manager" || ManagerStatus === undefined;
    return isChanging ? `${name} is becoming a ${Spec.Role}. Wait until it is one.` : [];
  });
}

const ROLES = ["follower", "leader", "worker"] as const;

export function roleOf(node: ApiNode): (typeof ROLES)[number] {
  if (!isManager(node)) return "worker";
  return node.ManagerStatus?.Leader ? "leader" : "follower";
}

/** The leader comes after its followers, so that the lead changes only once. */
export function inOrder(nodes: readonly ApiNode[]): readonly ApiNode[] {
  const rank = (node: ApiNode): number => ROLES.indexOf(roleOf(node));
  return nodes.toSorted((a, b) => rank(a) - rank(b) || compareNames(nameOf(a), nameOf(b)));
}

export interface UpgradePlan {
  readonly cluster: Cluster;
  readonly version: string;
  /** The ssh address of each node that is upgraded, by its id. */
  readonly addresses: ReadonlyMap<string, string>;
  /** Undefined if the managers' local backups are enough. */
  readonly backupFile: string | undefined;
  readonly isAutolocked: boolean;
  readonly isLevelHeld: boolean;
}

const COLUMNS = { Node: "NODE", Role: "ROLE", Machine: "MACHINE", Version: "VERSION" };

export function planText(plan: UpgradePlan): string {
  const { cluster, version, addresses, backupFile, isAutolocked } = plan;
  const nodes = inOrder(cluster.nodes.filter(({ ID }) => addresses.has(ID)));
  const rows = nodes.map((node) => ({
    Node: nameOf(node),
    Role: roleOf(node),
    Machine: addresses.get(node.ID),
    Version: `${versionOf(node)} -> ${version}`,
  }));
  const managers = cluster.nodes.filter(isManager).length;
  const restartsManager = nodes.some(isManager);
  const troubles = troublesOf(cluster);
  const saves =
    backupFile === undefined
      ? "Skep relies on the managers' local backups (`skep backup ls`)"
      : `Skep saves the cluster's state in ${backupFile}`;
  const lines = [
    `${saves}, and then restarts skepd on one node at a time. Containers keep running.`,
    ...downgradeLines(plan),
    restartsManager &&
      managers < 3 &&
      `With ${managers === 1 ? "one manager" : "two managers"}, the cluster takes no command and replaces no task while a manager restarts.`,
    restartsManager &&
      isAutolocked &&
      "Autolock is on. Each manager holds the unlock key in memory during its restart, and is unlocked automatically.",
    troubles.length > 0 && "These problems exist already, and will not stop the upgrade:",
    ...troubles.map((trouble) => `  - ${trouble}`),
  ];
  const escaped = lines.filter((line) => typeof line === "string").map(escapedLine);
  return `${table(rows, COLUMNS)}${escaped.join("\n")}\n`;
}

/** A patch release brings no new level, so its nodes can always go back. */
function downgradeLines({ cluster, version, isLevelHeld }: UpgradePlan): readonly string[] {
  const old = cluster.nodes.map(versionOf).find((own) => seriesAfter(own) !== seriesAfter(version));
  if (old === undefined) return [];
  const rise = isLevelHeld
    ? "The feature level is held. After `skep settings set feature-level auto`, it rises"
    : "The feature level rises";
  return [
    `${rise} when all nodes have run ${version} for ${RISE_AFTER_MINUTES} minutes. Until then, a node can go back to ${old}.`,
    "After that, the only way back is to restore the backup from before this upgrade.",
    ...(isLevelHeld ? [] : ["To try longer, run `skep settings set feature-level hold`."]),
  ];
}

export function troublesOf({ problems, verdicts }: Cluster): readonly string[] {
  const explained = new Set(problems.flatMap(({ services }) => services.map(({ id }) => id)));
  const others = verdicts.filter(({ id, isOk }) => !isOk && !explained.has(id));
  return [...problems.map(({ title }) => title), ...others.map(describeVerdict)];
}
