/** Builds objects of the live state for tests. A test gives only the fields that matter to it. */

import { readTaskText } from "../shared/domain/migration/task-texts.ts";
import type { Problem } from "../shared/domain/verdict/problem.ts";
import type { LiveNode, LiveService, LiveTask } from "../shared/features/live/protocol.ts";

export function liveNode(fields: Partial<LiveNode> = {}): LiveNode {
  return {
    id: "n1",
    name: "worker-1",
    role: "worker",
    state: "ready",
    availability: "active",
    addr: "192.0.2.1",
    labels: {},
    cpus: 4,
    memoryBytes: 8 * 1024 ** 3,
    engine: "Docker 28.5.2",
    skep: "0.2.0",
    ...fields,
  };
}

export function liveService(fields: Partial<LiveService> = {}): LiveService {
  return {
    id: "s1",
    name: "web",
    mode: "replicated",
    replicas: 1,
    image: "nginx:1.27",
    version: 1,
    ports: [],
    labels: {},
    reservedCpus: 0,
    reservedBytes: 0,
    limitCpus: 0,
    limitBytes: 0,
    createdMs: 0,
    ...fields,
  };
}

export function liveTask(fields: Partial<LiveTask> = {}): LiveTask {
  const reason = readTaskText(fields.message ?? "", "");
  return {
    id: "t1",
    service: "s1",
    slot: 1,
    node: "n1",
    version: 1,
    state: "running",
    desired: "running",
    sinceMs: 0,
    createdMs: 0,
    ...(reason && { reason }),
    ...fields,
  };
}

export function liveProblem(fields: Partial<Problem> = {}): Problem {
  return {
    id: "p1",
    kind: "crash-loop",
    severity: "critical",
    title: "web keeps crashing",
    cause: "Its process exits with code 3.",
    startedMs: 0,
    evidence: {},
    consequences: [],
    next: { text: "Read its log." },
    services: [],
    nodes: [],
    ...fields,
  };
}
