/** Answers calls about images that the nodes of a cluster get from each other. */
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { messageOf } from "../../../shared/errors.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import type { ClusterImages } from "../../images/cluster-images-loop.ts";
import { encodeImageName, isImageId, localName } from "../../runtime/docker/image-reference.ts";
import type { ImageCall } from "../destination.ts";
import { refusalOfSwarmRoute } from "../swarm-info.ts";
import { announce, type Exchange, engineOf, type ProxyParts, toManager } from "./exchange.ts";
import { readDocument, sendJson } from "./http.ts";

/** The engine has no limit for a registry that accepts connections and is silent. */
const REGISTRY_TIMEOUT_MS = 30_000;
const AUTH_HEADER = "x-registry-auth";

type Found = NonNullable<Awaited<ReturnType<ClusterImages["resolve"]>>>;

interface RegistryAnswer {
  readonly status: number;
  readonly value: unknown;
}

export async function answerImageCall(
  parts: ProxyParts,
  exchange: Exchange,
  call: ImageCall,
): Promise<void> {
  const { response } = exchange;
  if (call.kind === "resolve") return resolve(parts, exchange, call.name);
  const images = parts.images?.();
  const refusal = refusalOfSwarmRoute(parts.life.status());
  if (refusal !== undefined) throw refusal;
  if (call.kind === "list") return sendJson(response, (await images?.list()) ?? []);
  // The first node's line sends the status, so that an earlier failure can send its own.
  response.setHeader("Content-Type", "application/json");
  for await (const node of images?.prune() ?? []) {
    exchange.signal.throwIfAborted();
    response.write(`${JSON.stringify(node)}\n`);
  }
  response.end();
}

/** The docker CLI asks this before it creates a service, and pins the digest of the answer. */
async function resolve(parts: ProxyParts, exchange: Exchange, name: string): Promise<void> {
  const found = await find(parts, exchange, name);
  announce(exchange.response, parts, undefined);
  if ("digest" in found) sendJson(exchange.response, distributionOf(found));
  else sendJson(exchange.response, found.value, found.status);
}

/**
 * An image that was built in the cluster comes first. Without an answer from a registry, the copy
 * of a node is better than none.
 */
async function find(
  parts: ProxyParts,
  exchange: Exchange,
  name: string,
): Promise<Found | RegistryAnswer> {
  const { signal } = exchange;
  const images = parts.life.status().controlAvailable ? parts.images?.() : undefined;
  const withWarning = (found: Promise<Found | undefined> | undefined): typeof found =>
    found?.catch((error: unknown) => {
      signal.throwIfAborted();
      parts.logger.warn(
        { image: name, error: messageOf(error) },
        "the cluster cannot share an image",
      );
      return undefined;
    });
  const built = await withWarning(images?.resolve(name, "build", signal));
  if (built !== undefined) return built;
  const answer = await askRegistry(parts, exchange, name);
  if (answer.status === 200) return answer;
  const copy = await withWarning(images?.resolve(name, "any", signal));
  if (copy === undefined) await images?.lookForUntrusted(name);
  return copy ?? answer;
}

async function askRegistry(
  parts: ProxyParts,
  { incoming, signal }: Exchange,
  name: string,
): Promise<RegistryAnswer> {
  const target = `/distribution/${encodeImageName(name)}/json`;
  const headers = { [AUTH_HEADER]: incoming.headers[AUTH_HEADER] ?? "" };
  const inTime = withTimeout(signal, REGISTRY_TIMEOUT_MS);
  try {
    const { engine } = await engineOf(parts);
    return await engine.json({ method: "GET", target, headers, signal: inTime });
  } catch (error) {
    signal.throwIfAborted();
    const late = `${name}: no answer from its registry within ${REGISTRY_TIMEOUT_MS / 1_000} s`;
    return { status: 503, value: { message: inTime.aborted ? late : messageOf(error) } };
  }
}

/** Pins images for the docker CLI 29, and warns a client whose image only an untrusted node has. */
export async function writeService(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const images = parts.images?.();
  // Its `service update` asks for no digest, and is known by this parameter.
  const isCli29 = exchange.query.get("rollback") === "none";
  if (images === undefined || !(isCli29 || images.hasWarning)) return toManager(parts, exchange);
  const { bytes, document } = await readDocument(exchange.incoming);
  const image = imageOf(document);
  if (isCli29 && (await isNewTag(parts, exchange, image))) {
    const found = await find(parts, exchange, image);
    if ("digest" in found) {
      const spec = pinned(document as ServiceSpec, found);
      return toManager(parts, exchange, Buffer.from(JSON.stringify(spec)));
    }
  }
  return toManager(parts, exchange, bytes, images.warningOf(image));
}

/** Empty: the document has none, which the manager will refuse. */
function imageOf(spec: unknown): string {
  const image: unknown = (Object(spec) as ServiceSpec).TaskTemplate?.ContainerSpec?.Image;
  return typeof image === "string" ? image : "";
}

/** An update of another field must not replace the tasks of a service that is not pinned. */
async function isNewTag(parts: ProxyParts, exchange: Exchange, image: string): Promise<boolean> {
  if (image === "" || image.includes("@") || isImageId(image)) return false;
  const { target, signal } = exchange;
  const service = target.path.replace(/\/update$/, "");
  const { status, value } = await parts.manager().json({ method: "GET", target: service, signal });
  return status === 200 && localName(imageOf(Object(value).Spec)) !== localName(image);
}

function pinned(spec: ServiceSpec, { digest, platforms }: Found): object {
  const { TaskTemplate: task } = spec;
  // Nodes of 32-bit ARM name their variant, such as armv7l, so "arm" would match none.
  const Platforms = platforms.map(({ architecture, os }) => ({
    Architecture: architecture === "arm" ? "" : architecture,
    OS: os,
  }));
  const ContainerSpec = { ...task?.ContainerSpec, Image: `${imageOf(spec)}@${digest}` };
  const Placement = { ...task?.Placement, Platforms };
  return { ...spec, TaskTemplate: { ...task, ContainerSpec, Placement } };
}

function distributionOf({ digest, mediaType, size, platforms, source }: Found): object {
  return {
    Descriptor: { mediaType, digest, size },
    Platforms: platforms,
    /** Beyond Docker's API: the host that built it. */
    Source: source,
  };
}
