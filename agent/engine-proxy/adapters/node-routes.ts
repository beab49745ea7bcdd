/** Declares and answers the routes that skepd serves by itself. */

import { noRoute } from "../../../shared/domain/api/refusals.ts";
import {
  createRouteFinder,
  withoutTrailingSlashes,
} from "../../../shared/domain/routes/route-finder.ts";
import { hostRoot } from "../../../shared/node/host-root.ts";
import { UNKNOWN_PATH } from "../../../shared/node/look-at-path.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { readDocument, sendEmpty, sendJson, sendText } from "../../http/messages-driver.ts";
import { refusalOfSwarmRoute } from "../../membership/swarm-refusal.ts";
import { lookAt } from "../../paths/look-driver.ts";
import {
  parseInit,
  parseJoin,
  parseReconnect,
  parseRestore,
  parseUnlock,
} from "../node-requests.ts";
import { auditNote } from "./audit-notes.ts";
import {
  type Exchange,
  type ExchangeOf,
  type NodeRoute,
  type ProxyParts,
  toManager,
} from "./exchange.ts";
import { IMAGE_ROUTES } from "./image-calls.ts";
import { LOCAL_BACKUP_ROUTES } from "./local-backup-calls.ts";
import { managerToStart } from "./manager-wait.ts";
import { MIGRATION_ROUTE } from "./migration-calls.ts";
import { info, ping, version } from "./node-calls.ts";
import { RECOVERY_ROUTES } from "./recovery-calls.ts";

export const NODE_ROUTES: readonly NodeRoute[] = [
  { method: "GET", path: "/_ping", access: "read", handler: ping },
  { method: "HEAD", path: "/_ping", access: "read", handler: ping },
  { method: "GET", path: "/version", access: "read", handler: version },
  { method: "GET", path: "/info", access: "read", handler: info, waitsForManager: true },
  { method: "GET", path: "/healthz", access: "admin", handler: healthz },
  { method: "GET", path: "/readyz", access: "admin", handler: readyz },
  { method: "POST", path: "/swarm/init", access: "admin", handler: init },
  { method: "POST", path: "/swarm/join", access: "admin", handler: join },
  { method: "POST", path: "/swarm/leave", access: "admin", handler: leave },
  { method: "POST", path: "/swarm/unlock", access: "admin", handler: unlock },
  {
    method: "POST",
    path: "/skep/v1/restore",
    access: "admin",
    handler: restore,
    about: "Starts a cluster from the backup in the request's body (`skep backup restore`).",
  },
  {
    method: "POST",
    path: "/skep/v1/reconnect",
    access: "admin",
    handler: reconnect,
    about: "Changes this node's addresses, or tells it a manager's (`skep reconnect`).",
  },
  {
    method: "POST",
    path: "/skep/v1/raft/resume",
    access: "admin",
    handler: resumeManager,
    about: "Starts a manager again that has stopped for a new cluster (`skep raft resume`).",
  },
  {
    method: "GET",
    path: "/skep/v1/network/doctor",
    access: "admin",
    handler: networkDoctor,
    about: "Checks this node's networking (`skep network doctor`).",
  },
  {
    method: "GET",
    path: "/skep/v1/ui",
    access: "admin",
    handler: describePage,
    about: "Says where this node serves the web page (`skep ui token create`).",
  },
  {
    method: "GET",
    path: "/skep/v1/path",
    access: "admin",
    handler: describePath,
    about: "Says what this machine has at `?path=`: a file, a folder or nothing (`skep up`).",
  },
  ...IMAGE_ROUTES,
  ...RECOVERY_ROUTES,
  ...LOCAL_BACKUP_ROUTES,
  MIGRATION_ROUTE,
];

const findNodeRoute = createRouteFinder(NODE_ROUTES);

export async function answerNodeRoute(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const { incoming, target, signal } = exchange;
  const { method = "GET" } = incoming;
  const route = findNodeRoute(method, withoutTrailingSlashes(target.path));
  if (route === undefined) throw noRoute();
  if (route.waitsForManager === true) await managerToStart(parts.life, { signal });
  // These calls change something or give a backup away, and no write of the manager tells of it.
  const isNoted = route.access === "admin" && method !== "GET" && method !== "HEAD";
  if (isNoted && parts.life.status().controlAvailable) {
    auditNote(parts, { Action: method, Subject: target.path });
  }
  return route.handler(parts, exchange);
}

async function healthz(_parts: ProxyParts, { response }: Exchange): Promise<void> {
  sendText(response, "ok");
}

/** Succeeds on a manager with a quorum, and on a worker in its swarm. */
async function readyz(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const status = parts.life.status();
  if (status.controlAvailable) return toManager(parts, exchange);
  const refusal = refusalOfSwarmRoute(status);
  const ready = status.state === "active" && !status.isManager;
  if (!ready && refusal !== undefined) throw refusal;
  sendText(exchange.response, "ok");
}

async function init({ life }: ProxyParts, { incoming, response }: Exchange): Promise<void> {
  const { document } = await readDocument(incoming);
  sendJson(response, await life.init(parseInit(document ?? {})));
}

async function join({ life }: ProxyParts, { incoming, response }: Exchange): Promise<void> {
  const { document } = await readDocument(incoming);
  await life.join(parseJoin(document ?? {}));
  sendEmpty(response);
}

async function leave({ life }: ProxyParts, { query, response }: Exchange): Promise<void> {
  const force = ["1", "true", "yes"].includes((query.get("force") ?? "").toLowerCase());
  await life.leave(force);
  sendEmpty(response);
}

async function unlock({ life }: ProxyParts, { incoming, response }: Exchange): Promise<void> {
  const { document } = await readDocument(incoming);
  await life.unlock(parseUnlock(document ?? {}));
  sendEmpty(response);
}

async function restore(
  { life }: ProxyParts,
  exchange: ExchangeOf<"POST /skep/v1/restore">,
): Promise<void> {
  const nodeId = await life.restore(parseRestore(exchange.query), exchange.incoming);
  sendJson(exchange.response, nodeId);
}

async function reconnect(
  { life }: ProxyParts,
  { incoming, response }: ExchangeOf<"POST /skep/v1/reconnect">,
): Promise<void> {
  const { document } = await readDocument(incoming);
  await life.reconnect(parseReconnect(document ?? {}));
  sendEmpty(response);
}

async function resumeManager(
  { life }: ProxyParts,
  { response }: ExchangeOf<"POST /skep/v1/raft/resume">,
): Promise<void> {
  await life.resumeManager();
  sendEmpty(response);
}

/** This agent answers, because the path to the managers may be broken. */
async function networkDoctor(
  parts: ProxyParts,
  { response }: ExchangeOf<"GET /skep/v1/network/doctor">,
): Promise<void> {
  const networks = parts.networks?.();
  if (networks === undefined) {
    throw new ClusterError("UNAVAILABLE", "This node is not part of a swarm");
  }
  sendJson(response, await networks.doctor());
}

async function describePath(
  parts: ProxyParts,
  exchange: ExchangeOf<"GET /skep/v1/path">,
): Promise<void> {
  const path = exchange.query.get("path") ?? "";
  if (!path.startsWith("/") || path.includes("\0")) {
    refuse("path", `${show(path)}: expected an absolute path`);
  }
  // Containers of an engine at a TCP address mount the files of that engine's machine.
  const isRemote = parts.engine !== undefined && parts.engine.kind !== "unix";
  const root = parts.engine === undefined ? "" : hostRoot();
  const seen = isRemote ? UNKNOWN_PATH : await lookAt({ root, path }, exchange.signal);
  const { birth: _, ...report } = seen;
  sendJson(exchange.response, report);
}

async function describePage(
  parts: ProxyParts,
  { response }: ExchangeOf<"GET /skep/v1/ui">,
): Promise<void> {
  const page = parts.page?.();
  const why = "this node has no web page: start skepd with --ui-addr";
  if (page === undefined) throw new ClusterError("NOT_FOUND", why);
  sendJson(response, page);
}
