/** Passes a call of `skep migrate` on to the node that it names (`agent/features/migration`). */

import { notFound } from "../../../shared/domain/api/refusals.ts";
import { NODES_PATH } from "../../../shared/features/migration/api.ts";
import { forward } from "../../http/forward-driver.ts";
import { openNodeStream } from "../../http/node-stream-driver.ts";
import { Upstream } from "../../http/upstream-driver.ts";
import { requireManager } from "../../membership/swarm-refusal.ts";
import type { Exchange, NodeRoute, ProxyParts } from "./exchange.ts";

export const MIGRATION_ROUTE: NodeRoute = {
  method: "*",
  path: `${NODES_PATH}/:id/*`,
  access: "admin",
  handler: callNode,
  waitsForManager: true,
  about: "Reaches a node's engine, and says which ports the node has taken (`skep migrate`).",
};

async function callNode(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const { incoming, response, target, query, signal } = exchange;
  requireManager(parts);
  const [node = "", ...call] = target.path.slice(NODES_PATH.length + 1).split("/");
  const found = await openNodeStream(parts.life, { "images-of": node }, signal);
  if (found === undefined) throw notFound("node", node);
  const { socket } = found;
  response.once("close", () => socket.destroy());
  if (response.destroyed) socket.destroy();
  const client = parts.caller.name;
  const fields = { client, node, call: `${incoming.method} /${call.join("/")}` };
  parts.logger[incoming.method === "GET" ? "debug" : "info"](fields, "a migration calls a node");
  const atNode = `${NODES_PATH}/${call.join("/")}${query.size > 0 ? `?${query}` : ""}`;
  const upstream = new Upstream({ kind: "open", socket }, `node ${node}`);
  await forward(incoming, response, upstream, atNode, { signal });
}
