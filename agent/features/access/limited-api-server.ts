/**
 * The API of a login below admin. It answers only what the table of routes allows to the login's
 * role, and the calls of task-calls-server.ts. No request falls through to the engine.
 */

import { isSwarmNetwork } from "../../../shared/domain/api/docker-api.ts";
import { noRoute } from "../../../shared/domain/api/refusals.ts";
import type { Answerer } from "../../../shared/domain/routes/route-facts.ts";
import { routeOf } from "../../../shared/domain/routes/route-of.ts";
import { hasRole, type SelfReport } from "../../../shared/features/access/api.ts";
import { refuse } from "../../../shared/util/document.ts";
import {
  type Api,
  type Exchange,
  type ProxyParts,
  toManager,
} from "../../engine-proxy/adapters/exchange.ts";
import { writeService } from "../../engine-proxy/adapters/image-calls.ts";
import { toLiveState } from "../../engine-proxy/adapters/live-state.ts";
import { answerNodeRoute } from "../../engine-proxy/adapters/node-routes.ts";
import { writeStack } from "../../engine-proxy/adapters/stack-calls.ts";
import { destinationOf, soughtOf } from "../../engine-proxy/destination.ts";
import { hasBody, readDocument } from "../../http/messages-driver.ts";
import { DAEMON_ANSWERS } from "./daemon-calls-server.ts";
import { deny } from "./deny-driver.ts";
import { isPlainPath, taskCallOf } from "./task-calls.ts";
import { answerTaskCall, upgradeTaskCall } from "./task-calls-server.ts";

type Answer = (parts: ProxyParts, exchange: Exchange) => Promise<void>;

/** What the engine has a part in comes from the manager alone. */
const ANSWERS: Readonly<Record<Answerer, Answer | undefined>> = {
  node: answerNodeRoute,
  manager: toManager,
  live: toLiveState,
  "service-write": writeService,
  "stack-write": writeStack,
  "merged-events": toManager,
  "merged-networks": toManager,
  "network-owner": toManager,
  "network-create": createNetwork,
  "merged-prune": undefined,
  "volume-create": undefined,
  engine: undefined,
};

/** @param parts must name the login as their caller */
export function limitedApi(parts: ProxyParts, login: SelfReport): Api {
  return {
    parts,
    answer: (_parts, exchange) => answer(parts, exchange, login),
    upgrade: async (_parts, upgrade) => {
      const { incoming, target } = upgrade;
      const call = taskCallOf(incoming.method ?? "", target.path);
      // With `h2c`, an engine would take any further request on the connection.
      if (call?.upgrades !== true || incoming.headers.upgrade !== "tcp") return false;
      await upgradeTaskCall(parts, upgrade, call);
      return true;
    },
  };
}

async function answer(parts: ProxyParts, exchange: Exchange, login: SelfReport): Promise<void> {
  const { incoming, target } = exchange;
  const { method = "" } = incoming;
  const { path } = target;
  if (!isPlainPath(path)) throw noRoute();
  // No such call takes a body, and a server that misreads its end finds a request in it.
  if (hasBody(incoming) && method !== "POST" && method !== "PUT") {
    refuse("body", `expected none for ${method}`);
  }
  const call = taskCallOf(method, path);
  if (call !== undefined) return answerTaskCall(parts, exchange, call, login.Role);
  // `docker inspect` tries one kind after another.
  const sought = soughtOf(method, path);
  if (sought !== undefined) refuse("", `No such ${sought}`, "NOT_FOUND");
  const least = routeOf(method, path)?.access ?? "admin";
  // Without the query, `scope=local` can't choose the engine.
  const destination = destinationOf(method, path, new URLSearchParams());
  const answerer = ANSWERS[destination];
  if (answerer === undefined || !hasRole(login.Role, least)) {
    const engine = destination === "engine" ? ", since this call goes to a node's engine" : "";
    const why = `${login.Name} has the role ${login.Role}, expected ${least}${engine}`;
    return deny(parts, `${method} ${path.slice(0, 100)}`, why);
  }
  const trimmed = DAEMON_ANSWERS.get(path);
  return trimmed === undefined ? answerer(parts, exchange) : trimmed(parts, exchange, login);
}

async function createNetwork(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const { incoming } = exchange;
  const { bytes, document } = await readDocument(incoming);
  if (isSwarmNetwork(document)) return toManager(parts, exchange, bytes);
  const why = "Driver: a network of one engine needs the role admin, expected overlay";
  deny(parts, "POST /networks/create", why);
}
