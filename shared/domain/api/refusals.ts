/** Makes the errors that several servers give, each with its reason. */
import { ClusterError } from "../../util/errors.ts";

/** @param name as the client has sent it */
export function notFound(object: string, name: string): ClusterError {
  const reason = { kind: "not-found", object, name } as const;
  return new ClusterError("NOT_FOUND", `${object} ${name} not found`, { reason });
}

export function refuseMissing(object: string, name: string): never {
  throw notFound(object, name);
}

export function noRoute(): ClusterError {
  return new ClusterError("NOT_FOUND", "page not found", { reason: { kind: "no-route" } });
}

/** @param leaderAddr the manager that can answer, if this one knows it */
export function noLeader(message: string, leaderAddr?: string): ClusterError {
  return new ClusterError("UNAVAILABLE", message, { leaderAddr, reason: { kind: "no-leader" } });
}

/** For a manager or a skepd that is starting or stopping. */
export function notRunning(message: string): ClusterError {
  return new ClusterError("UNAVAILABLE", message, { reason: { kind: "not-running" } });
}
