/** Finds out whether the engine or the swarm owns a network. */
import { callerHeaders } from "../../../shared/domain/api/api-caller.ts";
import { isBefore } from "../../../shared/domain/api/docker-api.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { Upstream } from "../../http/upstream-driver.ts";
import { PREDEFINED } from "../attachable.ts";
import { loweredTarget } from "../lowering.ts";
import { decodedName, isNamed } from "../network-name.ts";
import { type Exchange, engineOf, type ProxyParts } from "./exchange.ts";
import { idOf, isOfDockerSwarm, isOurs } from "./joint-calls.ts";

export type Owner = "engine" | "swarm";

const OTHER_TIMEOUT_MS = 3_000;
/** The engine's refusal of a text that is no name there. */
const SEVERAL_IDS = /matches found based on ID prefix/;

/** @throws INVALID_ARGUMENT when both have a network of that name */
export async function ownerOfNetwork(parts: ProxyParts, exchange: Exchange): Promise<Owner> {
  const { incoming, target, signal } = exchange;
  const { engine, ping } = await engineOf(parts);
  const local = await engine.json({
    method: "GET",
    target: loweredTarget(target.version, target.path, "", ping.version),
    signal,
  });
  if (local.status === 404) return "swarm";
  const name = decodedName(target.path.split("/")[2] ?? "");
  const beginsSeveral =
    local.status !== 200 && SEVERAL_IDS.test(String(Object(local.value).message));
  if (local.status !== 200 && !beginsSeveral) return "engine";
  if (PREDEFINED.has(name) || idOf(local.value) === name) return "engine";
  const [path = ""] = (incoming.url ?? "").split("?");
  const swarm = await askOther(parts, async () => parts.manager(), path, exchange);
  if (swarm === undefined) return "engine";
  const isNamedHere = isNamed(local.value, name);
  // A name wins over the start of an id.
  if (isNamedHere !== isNamed(swarm, name)) return isNamedHere ? "engine" : "swarm";
  if (isNamedHere && isOfDockerSwarm(local.value)) return "swarm";
  const basis = isNamedHere ? "name" : "ID prefix";
  throw new ClusterError(
    "INVALID_ARGUMENT",
    `network ${name} is ambiguous (2 matches found based on ${basis})`,
  );
}

/** Refuses a new network whose name the other side uses. */
export async function refuseTakenName(
  parts: ProxyParts,
  exchange: Exchange,
  document: unknown,
  creator: Owner,
): Promise<void> {
  const { target } = exchange;
  const { Name: name, CheckDuplicate: check } = Object(document) as Record<string, unknown>;
  if (typeof name !== "string") return;
  // Before API 1.44 the client decides.
  const mayRepeat = target.version !== undefined && isBefore(target.version, "1.44") && !check;
  if (!parts.life.status().controlAvailable) {
    // A worker knows only the overlays that are on it, as in Docker.
    const isHere = parts.networks?.()?.attachments?.overlay(name)?.name === name;
    if (creator === "engine" && isHere && !mayRepeat) throw nameTaken(name);
    return;
  }
  if (creator === "swarm" && mayRepeat) return;
  const filters = encodeURIComponent(JSON.stringify({ name: [name] }));
  const path = `/networks?filters=${filters}`;
  const other =
    creator === "swarm"
      ? async (): Promise<Upstream> => (await engineOf(parts)).engine
      : async (): Promise<Upstream> => parts.manager();
  const networks = await askOther(parts, other, path, exchange);
  const same = (one: unknown): boolean =>
    isNamed(one, name) && !isOurs(one) && !(creator === "swarm" && isOfDockerSwarm(one));
  if (Array.isArray(networks) && networks.some(same)) throw nameTaken(name);
}

function nameTaken(name: string): ClusterError {
  return new ClusterError("ALREADY_EXISTS", `network with name ${name} already exists`);
}

/** Returns undefined when the other side is away, so that neither depends on the other. */
async function askOther(
  parts: ProxyParts,
  other: () => Promise<Upstream>,
  target: string,
  { signal }: Exchange,
): Promise<unknown> {
  try {
    const headers = callerHeaders(parts.caller);
    const asked = { method: "GET", target, headers, signal: withTimeout(signal, OTHER_TIMEOUT_MS) };
    const { status, value } = await (await other()).json(asked);
    return status === 200 ? value : undefined;
  } catch (error) {
    signal.throwIfAborted();
    parts.logger.debug({ error: messageOf(error) }, "a network was looked for on one side only");
    return undefined;
  }
}
