/** Runs `docker network prune` on the engine and in the swarm. */

import { callerHeaders } from "../../../shared/domain/api/api-caller.ts";
import { parseNodeLocalEngineName } from "../../../shared/domain/network/node-local.ts";
import { type Filters, givenFiltersOf } from "../../../shared/node/docker-query.ts";
import { NETWORK_PRUNE_FILTERS, untilOf } from "../../../shared/node/prune-filter.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { sendJson } from "../../http/messages-driver.ts";
import { messageIn, type Upstream } from "../../http/upstream-driver.ts";
import { adding, withFilters } from "../engine-filters.ts";
import { loweredTarget } from "../lowering.ts";
import { type ListedNetwork, networksToPrune } from "../network-prune.ts";
import {
  announce,
  attachmentsSettled,
  type Exchange,
  engineOf,
  type ProxyParts,
} from "./exchange.ts";
import { isOurs, listOf, NETWORK_LABEL } from "./joint-calls.ts";

/** In use, or already removed. */
const STAYS: readonly number[] = [403, 404, 409];

export async function pruneNetworks(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const { incoming, response, query, signal } = exchange;
  incoming.resume();
  const filters = givenFiltersOf(query, NETWORK_PRUNE_FILTERS);
  // A bad filter must be refused before either side deletes anything.
  untilOf(filters, parts.now());
  const removed = parts.engineUpstream ? [...(await pruneEngine(parts, exchange, filters))] : [];
  if (parts.life.status().controlAvailable) {
    await attachmentsSettled(parts.networks?.()?.attachments, signal);
    const caller = callerHeaders(parts.caller);
    removed.push(...(await askToPrune(parts.manager(), incoming.url ?? "/", signal, caller)));
  }
  sendJson(response, { NetworksDeleted: removed });
}

/** Spares the networks that this node made for the swarm, which alone knows if it needs them. */
async function pruneEngine(
  parts: ProxyParts,
  { response, target, query, signal }: Exchange,
  filters: Filters,
): Promise<readonly unknown[]> {
  const { engine, ping } = await engineOf(parts);
  announce(response, parts, ping);
  const to = (path: string, given?: Filters): string =>
    loweredTarget(target.version, path, given ? `?${withFilters(query, given)}` : "", ping.version);
  const dangling = to("/networks", new Map([["dangling", ["true"]]]));
  const unused = (await listOf(engine, dangling, signal)) as readonly ListedNetwork[];
  // With a second `label!`, the engine would spare only networks that have both labels.
  const canSpare = !filters.has("label!") && !unused.some(isNodeLocal);
  if (canSpare) {
    return askToPrune(engine, to(target.path, adding(filters, "label!", [NETWORK_LABEL])), signal);
  }
  const removed: string[] = [];
  const others = unused.filter((network) => !isOurs(network));
  for (const { Id, Name } of networksToPrune(others, filters, parts.now())) {
    const asked = { method: "DELETE", target: to(`/networks/${Id}`), signal };
    const answer = await engine.json(asked);
    const { status } = answer;
    if (status < 300) removed.push(Name);
    else if (!STAYS.includes(status)) {
      const error = messageIn(answer);
      parts.logger.warn({ network: Name, error }, "cannot prune a network");
    }
  }
  return removed;
}

/** Such a network has only the labels that its user gave it. */
function isNodeLocal({ Name }: ListedNetwork): boolean {
  return parseNodeLocalEngineName(Name) !== undefined;
}

async function askToPrune(
  upstream: Upstream,
  target: string,
  signal: AbortSignal,
  caller: Readonly<Record<string, string>> = {},
): Promise<readonly unknown[]> {
  const headers = { ...caller, "content-length": 0 };
  const answer = await upstream.json({ method: "POST", target, headers, signal });
  const { status, value } = answer;
  if (status !== 200) {
    throw new ClusterError(status === 400 ? "INVALID_ARGUMENT" : "UNAVAILABLE", messageIn(answer));
  }
  const { NetworksDeleted: names } = Object(value) as Record<string, unknown>;
  return Array.isArray(names) ? names : [];
}
