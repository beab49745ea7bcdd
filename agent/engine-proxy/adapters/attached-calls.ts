/** Answers the calls that connect containers to the cluster's networks, or show such containers. */

import type { ServerResponse } from "node:http";
import { notFound } from "../../../shared/domain/api/refusals.ts";
import {
  engineNetworkName,
  isEngineNetworkOf,
  overlayOfEngineNetwork,
} from "../../../shared/domain/network/engine-names.ts";
import { parseNodeLocalEngineName } from "../../../shared/domain/network/node-local.ts";
import { givenFiltersOf } from "../../../shared/node/docker-query.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { NetworkId } from "../../../shared/util/ids.ts";
import { forward, relayJson } from "../../http/forward-driver.ts";
import { readDocument } from "../../http/messages-driver.ts";
import type { EnginePing, JsonAnswer, Upstream } from "../../http/upstream-driver.ts";
import {
  addressesAsked,
  aliasesAsked,
  endpointAsked,
  networksAsked,
  type Placement,
  PREDEFINED,
  placedCreate,
  placedEndpoint,
  resolversAsked,
  withOverlayNames,
} from "../attachable.ts";
import { adding, withFilters } from "../engine-filters.ts";
import { loweredTarget } from "../lowering.ts";
import { decodedName, isNamed } from "../network-name.ts";
import { taskFilterOf } from "../task-filter.ts";
import {
  attachmentsSettled,
  type ContainerAttachments,
  type Exchange,
  engineTarget,
} from "./exchange.ts";
import {
  createContainer,
  forwardContainerCreate,
  isOfDockerSwarm,
  isOurs,
  listOf,
  tell,
} from "./joint-calls.ts";

type Attached = Awaited<ReturnType<ContainerAttachments["attach"]>>;

interface Call extends Exchange {
  readonly engine: Upstream;
  readonly ping: EnginePing;
  readonly attachments: ContainerAttachments;
}

const CALL = /^\/networks\/([^/]+)\/(connect|disconnect)\/?$/;
const START = /^\/containers\/[^/]+\/(?:re)?start\/?$/;
const CONTAINER = /^\/containers\/(?:json|([^/]+)\/json)\/?$/;

/** @returns false when only the engine handles the call */
export async function answerAttachedCall(call: Call): Promise<boolean> {
  const { incoming, response, target, signal, engine, ping, attachments } = call;
  const method = incoming.method ?? "GET";
  if (method === "POST" && target.path === "/containers/create") {
    await create(call);
    return true;
  }
  const [, network, action] = CALL.exec(target.path) ?? [];
  if (method === "POST" && network !== undefined) {
    await change(call, decodedName(network), action === "connect");
    return true;
  }
  if (method === "POST" && START.test(target.path)) {
    await forward(incoming, response, engine, engineTarget(call, ping), { signal });
    // The engine's event may come after the container's next connection.
    attachments.look();
    return true;
  }
  if (method === "GET" && CONTAINER.test(target.path)) {
    await describe(call);
    return true;
  }
  return false;
}

async function create(call: Call): Promise<void> {
  const { incoming, response, query, signal, engine, ping, attachments } = call;
  const { document } = await readDocument(incoming);
  const attached: Attached[] = [];
  const placements = new Map<string, Placement>();
  const containerName = query.get("name") ?? "";
  try {
    for (const network of networksAsked(document)) {
      // A full name wins over the start of an id.
      if ((await localFound(call, network)) === "named") {
        refuseAmbiguous(attachments, network);
        continue;
      }
      const endpoint = endpointAsked(document, network);
      const desired = {
        network,
        containerId: "",
        containerName,
        addresses: addressesAsked(endpoint),
        aliases: aliasesOf(containerName, endpoint),
        resolvers: resolversAsked(document),
      };
      const one = await attachments.attach(desired, signal).catch(unlessAbsent);
      if (one === undefined) continue;
      attached.push(one);
      placements.set(network, one);
    }
    if (attached.length === 0) return await forwardContainerCreate(call, engine, ping.version);
    const placed = placedCreate(document, placements);
    relayJson(response, await createContainer(call, engine, ping.version, placed));
  } finally {
    for (const one of attached) one.settle();
  }
}

/**
 * The engine reports an unknown network at the container's start. A 404 here would make the docker
 * CLI pull the image.
 */
function unlessAbsent(error: unknown): undefined {
  if (error instanceof ClusterError && error.code === "NOT_FOUND") return undefined;
  throw error;
}

function aliasesOf(containerName: string, endpoint: unknown): readonly string[] {
  const names = [containerName, ...aliasesAsked(endpoint)];
  return [...new Set(names)].filter((name) => name !== "");
}

function ask({ target, signal, engine, ping }: Call, path: string): Promise<JsonAnswer> {
  const to = loweredTarget(target.version, path, "", ping.version);
  return engine.json({ method: "GET", target: to, signal });
}

async function localFound(call: Call, network: string): Promise<"named" | "begun" | "none"> {
  const { status, value } = await ask(call, `/networks/${encodeURIComponent(network)}`);
  if (status !== 200 || isOurs(value)) return "none";
  // A Docker Swarm's network counts as little as the start of an id: the cluster's own wins.
  return isNamed(value, network) && !isOfDockerSwarm(value) ? "named" : "begun";
}

/**
 * For a name of an engine's network. As in Docker, an overlay competes for the name only while it
 * is on this node.
 */
function refuseAmbiguous(attachments: ContainerAttachments, name: string): void {
  if (PREDEFINED.has(name) || attachments.overlay(name)?.name !== name) return;
  const words = `network ${name} is ambiguous (2 matches found on name)`;
  throw new ClusterError("INVALID_ARGUMENT", words);
}

async function change(call: Call, network: string, connect: boolean): Promise<void> {
  const { incoming, response, signal, target, engine, ping, attachments } = call;
  const { document } = await readDocument(incoming);
  const toEngine = (): Promise<void> =>
    forward(incoming, response, engine, engineTarget(call, ping), { signal });
  const local = await localFound(call, network);
  if (local === "named") {
    refuseAmbiguous(attachments, network);
    return toEngine();
  }
  const to = (engineNetwork: string, action: "connect" | "disconnect"): string =>
    loweredTarget(target.version, `/networks/${engineNetwork}/${action}`, "", ping.version);
  const body = { ...(document as object | undefined) } as Record<string, unknown>;
  if (!connect) {
    const overlay = attachments.overlay(network);
    if (overlay === undefined) {
      if (local === "begun") return toEngine();
      throw notFound("network", network);
    }
    const from = await inspect(call, String(body["Container"] ?? ""));
    const there = from.networks.find((name) => isEngineNetworkOf(name, overlay.id));
    const left = to(there ?? engineNetworkName(overlay.id), "disconnect");
    const answer = await tell(call, engine, left, body);
    attachments.look();
    answerChange(response, answer);
    return;
  }
  const container = await inspect(call, String(body["Container"] ?? ""));
  const known = attachments.overlay(network);
  const there = container.networks.find((one) => known && isEngineNetworkOf(one, known.id));
  // A container that has not run yet gets the new endpoint in place of the old one.
  if (there !== undefined && container.hasRun) {
    // To the engine, another segment of the overlay is another network.
    const words = `${container.name} is already attached to network ${network}`;
    throw new ClusterError("ALREADY_EXISTS", words);
  }
  const endpoint = body["EndpointConfig"];
  const desired = {
    network,
    containerId: container.id,
    containerName: container.name,
    addresses: addressesAsked(endpoint),
    aliases: aliasesOf(container.name, endpoint),
    resolvers: [],
  };
  const attaching = attachments.attach(desired, signal);
  const attached = await (local === "begun" ? attaching.catch(unlessAbsent) : attaching);
  if (attached === undefined) return toEngine();
  const { place, settle } = attached;
  const placed = { ...body, EndpointConfig: placedEndpoint(endpoint, place) };
  const connecting = async (): ReturnType<Upstream["json"]> => {
    // Engines keep an existing endpoint and silently drop the new one.
    if (there !== undefined) {
      const old = { Container: container.id, Force: true };
      const answer = await tell(call, engine, to(there, "disconnect"), old);
      if (answer.status >= 300) return answer;
    }
    return tell(call, engine, to(place.engineNetwork, "connect"), placed);
  };
  const answer = await connecting().finally(settle);
  await attachmentsSettled(attachments, signal);
  answerChange(response, answer);
}

/** Answers as Docker does: an empty body on success. */
function answerChange(response: ServerResponse, answer: JsonAnswer): void {
  if (answer.status < 300) response.writeHead(answer.status, { "Content-Length": 0 }).end();
  else relayJson(response, answer);
}

interface Container {
  readonly id: string;
  readonly name: string;
  readonly networks: readonly string[];
  readonly hasRun: boolean;
}

async function inspect(call: Call, container: string): Promise<Container> {
  const { status, value } = await ask(call, `/containers/${encodeURIComponent(container)}/json`);
  if (status !== 200) throw new ClusterError("NOT_FOUND", `No such container: ${container}`);
  const { Id, Name, State, NetworkSettings } = value as {
    readonly Id: string;
    readonly Name: string;
    readonly State?: { readonly Status?: string };
    readonly NetworkSettings?: { readonly Networks?: object | null };
  };
  const networks = Object.keys(NetworkSettings?.Networks ?? {});
  const hasRun = State?.Status !== "created";
  return { id: Id, name: Name.replace(/^\//, ""), networks, hasRun };
}

async function describe(call: Call): Promise<void> {
  const { response, signal, engine, ping, attachments } = call;
  const overlayOf: OverlayOf = (name) => {
    const id = overlayOfEngineNetwork(name);
    if (id === undefined) return parseNodeLocalEngineName(name);
    return attachments.overlay(id as NetworkId);
  };
  const given = await withEngineNetworks(call, overlayOf);
  const tasks = taskFilterOf(given ?? call.query);
  const changed = tasks?.query ?? given;
  const query = changed === undefined ? call.target.query : `?${changed}`;
  const asked = { ...call, target: { ...call.target, query } };
  const target = engineTarget(asked, ping);
  const { status, value } = await engine.json({ method: "GET", target, signal });
  const renamed = Array.isArray(value)
    ? (tasks?.choose?.(value) ?? value).map((one: unknown) => withOverlayNames(one, overlayOf))
    : status === 200
      ? withOverlayNames(value, overlayOf)
      : value;
  relayJson(response, { status, value: renamed });
}

type OverlayOf = Parameters<typeof withOverlayNames>[1];

/**
 * Adds the engine's names of the swarm's networks to `docker ps --filter network=…`.
 * @returns undefined without such a filter
 */
async function withEngineNetworks(
  { target, query, signal, engine, ping }: Call,
  overlayOf: OverlayOf,
): Promise<URLSearchParams | undefined> {
  if (!query.get("filters")?.includes('"network"')) return undefined;
  const filters = givenFiltersOf(query, undefined);
  const wanted = filters.get("network");
  if (wanted === undefined) return undefined;
  const to = loweredTarget(target.version, "/networks", "", ping.version);
  const networks = (await listOf(engine, to, signal)) as readonly { readonly Name: string }[];
  const names = networks.flatMap(({ Name }) => {
    const overlay = overlayOf(Name);
    const isWanted = (one: string): boolean =>
      overlay?.name === one || !!overlay?.id.startsWith(one);
    return wanted.some(isWanted) ? [Name] : [];
  });
  return withFilters(query, adding(filters, "network", names));
}
