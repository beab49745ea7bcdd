/** Finds engines that answer, but can't start processes or have lost their firewall rules. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import { sicknessOf } from "../../../../shared/domain/nodes/node-sickness.ts";
import type { Node } from "../../../../shared/domain/objects.ts";
import type { NextStep } from "../../../../shared/domain/verdict/problem.ts";
import type { EngineFault } from "../../../../shared/features/problems/engine-topic.ts";
import {
  ENGINE_FAULTS_TOPIC,
  SILENT_ENGINE_TOPIC,
} from "../../../../shared/features/problems/engine-topic.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { type Finding, nodeSubject, type Scene } from "../../../checks/finding.ts";
import { type NodeReports, nodeReports } from "../../../checks/node-reports.ts";
import { counted, reasonText } from "../../../checks/wording.ts";
import { avoidanceOf, SICK_AFTER_MS } from "./sickness.ts";

export const SILENT_ENGINES: NodeReports<object> = nodeReports(SILENT_ENGINE_TOPIC);
export const ENGINE_FAULTS: NodeReports<EngineFault> = nodeReports(ENGINE_FAULTS_TOPIC);

const FAULT_MS = SICK_AFTER_MS.processes;

/** A node that is down, or whose engine is silent, has that problem instead. */
export function engineFaultFindings(scene: Scene): readonly Finding[] {
  const silent = scene.views.read(SILENT_ENGINES);
  return [...(scene.views.read(ENGINE_FAULTS) ?? [])].flatMap(([id, faults]) => {
    const node = scene.tx.get("node", id);
    if (node === undefined || node.status.state === "down" || silent?.has(id)) return [];
    const [processes, rules] = [faults.get("processes"), faults.get("rules")];
    const base = { startedMs: scene.now - FAULT_MS, evidence: {}, services: [] };
    const about = { ...base, severity: "critical", nodes: [nodeSubject(node)] } as const;
    const findings: Finding[] = [];
    // A full disk is the cause then.
    if (
      processes &&
      sicknessOf(node) !== "disk" &&
      scene.hasLasted("engine", id, FAULT_MS, "start")
    )
      findings.push({ ...about, ...noProcesses(node, processes), explainedBy: ["failing-disk"] });
    if (rules && scene.hasLasted("lost-rules", id, FAULT_MS))
      findings.push({ ...about, ...lostRules(node), next: repairOf(scene, node, rules) });
    return findings;
  });
}

/** Returns undefined unless the node has reported a fault of its engine. */
export function repairOfEngine(scene: Scene, node: Node): NextStep | undefined {
  const faults = scene.views.read(ENGINE_FAULTS)?.get(node.id);
  const [processes, rules] = [faults?.get("processes"), faults?.get("rules")];
  return processes ? noProcesses(node, processes).next : rules && repairOf(scene, node, rules);
}

type Words = Pick<Finding, "key" | "kind" | "title" | "cause" | "consequences">;

function noProcesses(node: Node, { error = "" }: EngineFault): Words & Pick<Finding, "next"> {
  const name = hostnameOf(node);
  return {
    key: `engine processes ${node.id}`,
    kind: "engine",
    title: `The container engine of ${name} cannot start processes`,
    cause: `A container that belongs to no task fails too: ${reasonText(error)}`,
    consequences: [
      { text: "Tasks there run on and keep their traffic, but no command checks their health" },
      ...avoidanceOf([node]),
    ],
    next: {
      text: `On ${name}, see what the engine lacks. An upgrade of runc, crun or containerd may be unfinished. Don't restart the engine before that is fixed: its containers would not start again.`,
      ...onSystem(
        nodeSubject(node),
        sh`journalctl --unit docker --unit containerd --unit podman --lines 50`,
      ),
    },
  };
}

function lostRules(node: Node): Words {
  return {
    key: `lost-rules ${node.id}`,
    kind: "lost-rules",
    title: `The container engine of ${hostnameOf(node)} has lost its firewall rules`,
    cause:
      "Another program has removed them, as `flush ruleset` in /etc/nftables.conf does at each reload.",
    consequences: [
      { text: "Containers and builds there may reach nothing outside the cluster" },
      { text: "New networks, and ports in host mode, may not work there" },
    ],
  };
}

function repairOf({ tx }: Scene, node: Node, { repair }: EngineFault): NextStep {
  const name = hostnameOf(node);
  if (repair === "reload") {
    const text = `On ${name}, have Podman write its rules again. That stops no container.`;
    return { text, ...onSystem(nodeSubject(node), sh`podman network reload --all`) };
  }
  const tasks = tx.by("task", "node", node.id).filter(({ status }) => status.state === "running");
  const cost =
    repair === "live-restart"
      ? "It has live-restore, so that stops no container."
      : `That stops all containers there, with ${counted(tasks.length, "task")}, and Skep then starts the tasks again.`;
  return {
    text: `On ${name}, restart the engine. ${cost}`,
    ...onSystem(nodeSubject(node), sh`systemctl restart docker`),
  };
}
