/** Says in a few words what a task waits for, or how it ended. */
import { NOT_HEALTHY_YET } from "../../../../shared/domain/start-timeout.ts";
import type { ApiTask } from "../../../commands/api-types.ts";
import { hasEnded, hostnameOf, type Snapshot } from "./snapshot.ts";

export function describeWait(task: ApiTask, snapshot: Snapshot): string {
  const { State: state, Err: err = "" } = task.Status;
  const node = hostnameOf(task, snapshot);
  if (hasEnded(task)) return describeEnd(task);
  if (state === "new" || state === "pending") return err || "waits for a node";
  if (err === NOT_HEALTHY_YET) return `not healthy yet on ${node}`;
  if (err !== "") return `${err} (${node})`;
  if (snapshot.nodes.get(task.NodeID ?? "")?.Status.State !== "ready") {
    return `waits for news from ${node}`;
  }
  if (state === "running") return `runs on ${node}`;
  if (state === "starting") {
    const [kind = "NONE"] = task.Spec?.ContainerSpec?.Healthcheck?.Test ?? [];
    return kind === "NONE" ? `starts on ${node}` : `waits for its health check on ${node}`;
  }
  const isHeld = state === "ready" && task.DesiredState === "ready";
  return isHeld ? `is about to start on ${node}` : `gets its image and container on ${node}`;
}

export function isUnhealthy({ Status: { Err = "" } }: ApiTask): boolean {
  return Err === NOT_HEALTHY_YET || Err.includes("unhealthy container");
}

/** The result continues a task's name. */
export function describeEnd(task: ApiTask): string {
  const { State: state, Err: err = "", Message: message = "" } = task.Status;
  if (state === "complete") return "exited with code 0";
  if (isUnhealthy(task)) return "failed its health check";
  const [, code, cause = ""] = /^task: non-zero exit \((-?\d+)\)(.*)$/s.exec(err) ?? [];
  if (code !== undefined) return `exited with code ${code}${cause}`;
  return `${state === "rejected" ? "was rejected" : "ended"}: ${err || message}`;
}
