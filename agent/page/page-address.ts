/** Says where the cluster's web page is. */
import { ClusterError } from "../../shared/util/errors.ts";
import type { LocalNodeStatus } from "../membership/lifecycle.ts";
import { refusalOfSwarmRoute } from "../membership/swarm-refusal.ts";

/** Every address, as in `:8443`. */
const ALL: ReadonlySet<string> = new Set(["", "0.0.0.0", "[::]"]);

/** @param uiAddr as in `--ui-addr` */
export function pageAddress(uiAddr: string, status: LocalNodeStatus, hostname: string): string {
  const { host, port } = split(uiAddr);
  const own = status.nodeAddr.includes(":") ? `[${status.nodeAddr}]` : status.nodeAddr;
  return `https://${ALL.has(host) ? own || hostname : host}:${port}/`;
}

/** @returns undefined on a manager; else why there is no page, and where there should be one */
export function refusalOfPage(status: LocalNodeStatus, uiAddr: string): ClusterError | undefined {
  const refusal = refusalOfSwarmRoute(status);
  if (refusal === undefined || status.state !== "active" || status.isManager) return refusal;
  const { port } = split(uiAddr);
  const managers = status.remoteManagers.map(({ addr }) => `https://${split(addr).host}:${port}/`);
  const where = `This node is a worker. Managers have the page: ${managers.join(" or ")}`;
  return new ClusterError("UNAVAILABLE", where);
}

function split(addr: string): { readonly host: string; readonly port: string } {
  const colon = addr.lastIndexOf(":");
  return { host: addr.slice(0, colon), port: addr.slice(colon + 1) };
}
