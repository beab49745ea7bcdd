/**
 * For 0.6.0: its nodes and managers send some facts only in words. Whoever decodes such a message
 * derives its tag here. The patterns are frozen copies of what that release sends.
 */
import type { DeletionProgress } from "../../features/volume-copies/copy-report.ts";
import type { ErrorReason } from "../../util/error-reason.ts";
import type { ApiNode } from "../api/api-types.ts";
import type { ServiceVersion } from "../api/service-report.ts";
import { witnessIn } from "./node-texts.ts";
import { revisionOriginIn } from "./service-texts.ts";
import { readTaskText } from "./task-texts.ts";

const REMOVED = "this raft member was removed from the cluster";
const IN_USE = /a container mounts volume |container \S+ (?:still )?runs with volume /;

/** Reads the error of a Raft peer. */
export function peerReasonIn(message: string): ErrorReason | undefined {
  return message === REMOVED ? { kind: "member-removed" } : undefined;
}

/** Reads why a node has not moved or deleted a volume. */
export function saysInUse(message = ""): boolean {
  return IN_USE.test(message);
}

/** Reads why a node's backup makes no progress. */
export function saysPathIsSilent(message = ""): boolean {
  return readTaskText(message, "")?.kind === "silent-path";
}

export function withWitness(node: ApiNode): ApiNode {
  const SkepWitness = node.Status.SkepWitness ?? witnessIn(node.Status.Message ?? "");
  return SkepWitness === undefined ? node : { ...node, Status: { ...node.Status, SkepWitness } };
}

export function withOrigin(version: ServiceVersion): ServiceVersion {
  const Origin = version.Origin ?? revisionOriginIn(version.Cause);
  return Origin === undefined ? version : { ...version, Origin };
}

export function withInUse(progress: DeletionProgress): DeletionProgress {
  return saysInUse(progress.Error) ? { ...progress, IsInUse: true } : progress;
}
