/** Decides who answers a request of a plan's client. */

export type PlanDestination =
  | "plan"
  /** Only reads. */
  | "cluster"
  /** The plan, if the document is one of a network of the swarm. */
  | "new-network"
  | "refused";

const PLANNED =
  /^(?:\/skep\/v1)?\/(?:services|tasks|nodes|secrets|configs|networks|swarm|schedules|rebalance)(?:\/|$)/;
const WRITES: readonly RegExp[] = [
  /^POST \/(?:services|secrets|configs)\/create$/,
  /^POST \/(?:services|secrets|configs|nodes)\/[^/]+\/update$/,
  /^DELETE \/(?:services|secrets|configs|nodes|networks)\/[^/]+$/,
  /^POST \/swarm\/update$/,
  /^POST \/skep\/v1\/(?:services|secrets|configs)\/[^/]+\/[^/]+$/,
];

/** @param path without version and query */
export function destinationOf(method: string, path: string): PlanDestination {
  if (method === "GET" || method === "HEAD") return PLANNED.test(path) ? "plan" : "cluster";
  const call = `${method} ${path}`;
  if (call === "POST /networks/create") return "new-network";
  return WRITES.some((write) => write.test(call)) ? "plan" : "refused";
}
