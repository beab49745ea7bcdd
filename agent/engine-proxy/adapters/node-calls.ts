/** Answers `/_ping`, `/version` and `/info`, which tell about both the engine and the swarm. */
import { AS_SKEPD } from "../../../shared/domain/api/api-caller.ts";
import {
  type ApiVersion,
  compareApiVersions,
  formatApiVersion,
  isBefore,
  MAX_API_VERSION,
  MIN_API_VERSION,
  parseApiVersion,
} from "../../../shared/domain/api/docker-api.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { sendJson } from "../../http/messages-driver.ts";
import { type EnginePing, messageIn } from "../../http/upstream-driver.ts";
import { loweredTarget } from "../lowering.ts";
import { hostInfo, renderSwarmInfo } from "../swarm-info.ts";
import { announce, type Exchange, engineOf, type ProxyParts } from "./exchange.ts";

const MANAGER_TIMEOUT_MS = 5_000;

async function engineIfUp(parts: ProxyParts): Promise<EnginePing | undefined> {
  if (parts.engineUpstream === undefined) return undefined;
  try {
    return (await engineOf(parts)).ping;
  } catch (error) {
    parts.logger.debug({ error: messageOf(error) }, "the engine did not answer a ping");
    return undefined;
  }
}

export async function ping(parts: ProxyParts, { incoming, response }: Exchange): Promise<void> {
  announce(response, parts, await engineIfUp(parts));
  response.writeHead(200, {
    "Content-Type": "text/plain; charset=utf-8",
    "Cache-Control": "no-cache, no-store, must-revalidate",
    Pragma: "no-cache",
    "Content-Length": incoming.method === "HEAD" ? 0 : 2,
  });
  response.end(incoming.method === "HEAD" ? undefined : "OK");
}

type Document = Record<string, unknown>;

/** The engine's answer to a call that skepd completes. */
interface EngineAnswer {
  readonly status: number;
  readonly document: Document;
}

/**
 * Undefined without an engine. A client that is too old for the engine gets the engine's oldest
 * format, because `/info` and `/version` also tell about the swarm, whose routes serve that client.
 */
async function engineAnswer(
  { engineUpstream: engine }: ProxyParts,
  { target, signal }: Exchange,
  ping: EnginePing | undefined,
): Promise<EngineAnswer | undefined> {
  if (engine === undefined || ping === undefined) return undefined;
  const ask = async (version: ApiVersion | undefined, path: string): Promise<EngineAnswer> => {
    const to = loweredTarget(version, path, target.query, ping.version);
    const { status, value } = await engine.json({ method: "GET", target: to, signal });
    return { status, document: { ...Object(value) } };
  };
  const answer = await ask(target.version, target.path);
  if (answer.status !== 400 || target.version === undefined) return answer;
  const oldest = oldestVersionOf((await ask(undefined, "/version")).document);
  return compareApiVersions(target.version, oldest) < 0 ? ask(oldest, target.path) : answer;
}

/** The oldest version at which all routes work: the swarm's and the engine's. */
function oldestVersionOf(engineVersion: Document | undefined): ApiVersion {
  const oldest = parseApiVersion(String(engineVersion?.["MinAPIVersion"])) ?? MIN_API_VERSION;
  return compareApiVersions(oldest, MIN_API_VERSION) > 0 ? oldest : MIN_API_VERSION;
}

export async function version(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const ping = await engineIfUp(parts);
  announce(exchange.response, parts, ping);
  const answer = await engineAnswer(parts, exchange, ping);
  const engine = answer?.document;
  if (answer && answer.status !== 200) return sendJson(exchange.response, engine, answer.status);
  const component = {
    Name: "Skep",
    Version: parts.version,
    Details: {
      ApiVersion: formatApiVersion(MAX_API_VERSION),
      ...(ping !== undefined && { EngineApiVersion: formatApiVersion(ping.version) }),
    },
  };
  const components = Array.isArray(engine?.["Components"]) ? engine["Components"] : [];
  sendJson(exchange.response, {
    Platform: { Name: "Skep" },
    Version: parts.version,
    Os: "linux",
    Arch: goArchitecture(parts.host.architecture),
    KernelVersion: parts.host.kernel,
    GitCommit: "",
    GoVersion: "",
    BuildTime: "",
    ...engine,
    Components: [component, ...components],
    ApiVersion: formatApiVersion(MAX_API_VERSION),
    MinAPIVersion: formatApiVersion(oldestVersionOf(engine)),
  });
}

export function goArchitecture(machine: string): string {
  const known: Readonly<Record<string, string>> = { x86_64: "amd64", aarch64: "arm64" };
  return known[machine] ?? machine;
}

export async function info(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const ping = await engineIfUp(parts);
  announce(exchange.response, parts, ping);
  const status = parts.life.status();
  const [engine, cluster] = await Promise.all([
    engineAnswer(parts, exchange, ping),
    clusterInfo(parts, exchange),
  ]);
  if (engine && engine.status !== 200)
    return sendJson(exchange.response, engine.document, engine.status);
  const document = engine?.document ?? hostInfo(parts.host, parts.version, status.nodeId);
  const { version: asked } = exchange.target;
  const known = Array.isArray(document["Warnings"]) ? document["Warnings"] : [];
  // As in dockerd, because the docker CLI does not print the swarm's own list.
  const ofSwarm = cluster !== undefined && "Warnings" in cluster ? cluster.Warnings : [];
  const warnings = [
    ...known,
    ...(parts.warnings?.() ?? []),
    ...(status.addressProblem === undefined ? [] : [`WARNING: ${status.addressProblem}`]),
    ...(Array.isArray(ofSwarm) ? ofSwarm : []),
  ];
  sendJson(exchange.response, {
    ...document,
    ...(asked !== undefined && !isBefore(asked, "1.52") && { KernelMemoryTCP: undefined }),
    Warnings: warnings.length === 0 ? null : warnings,
    // Nodes that share an engine differ by this name.
    Name: parts.host.hostname,
    Swarm: renderSwarmInfo(status, cluster),
  });
}

async function clusterInfo(parts: ProxyParts, exchange: Exchange): Promise<object | undefined> {
  if (!parts.life.status().controlAvailable) return undefined;
  const signal = withTimeout(exchange.signal, MANAGER_TIMEOUT_MS);
  try {
    const answer = await parts
      .manager()
      .json({ method: "GET", target: "/skep/v1/swarm-info", headers: AS_SKEPD, signal });
    const { status, value } = answer;
    const isDocument = status === 200 && typeof value === "object" && value !== null;
    return isDocument ? value : { Error: messageIn(answer, "") };
  } catch (error) {
    return { Error: messageOf(error) };
  }
}
