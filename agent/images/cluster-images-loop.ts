/**
 * The part of a manager's node in the cluster's images: finds out which image a name means, copies
 * it to another manager, and keeps what services use.
 */
import type { Clock, Instant } from "../../shared/clock.ts";
import { refuse } from "../../shared/document.ts";
import { ClusterError, messageOf } from "../../shared/errors.ts";
import type { Digest, NodeId } from "../../shared/ids.ts";
import { parseDigest } from "../../shared/image-manifest.ts";
import type { Logger } from "../../shared/logger.ts";
import type { ContentPath } from "../../shared/node/images/content-server.ts";
import type { Content } from "../../shared/node/images/content-store.ts";
import { Reconciler } from "../../shared/node/reconciler.ts";
import { Slots } from "../../shared/node/slots.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import { openNodeStream } from "../engine-proxy/adapters/node-stream.ts";
import { Upstream } from "../engine-proxy/adapters/upstream.ts";
import type { NodeLife } from "../node/lifecycle.ts";
import { parseImageReference } from "../runtime/docker/image-reference.ts";
import { contentOf } from "./cluster-content-driver.ts";
import type { ImageDescription, Images, KeptImage } from "./images-driver.ts";
import type { ImageOrigin } from "./origin.ts";

export interface ClusterImagesOptions {
  readonly images: Images;
  readonly life: Pick<NodeLife, "status" | "apiSocket">;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

interface ApiNode {
  readonly ID: NodeId;
  readonly Spec: { readonly Role: string; readonly Labels: Readonly<Record<string, string>> };
  readonly Description: { readonly Hostname?: string };
  readonly Status: { readonly State: string };
}

export interface ListedImage {
  readonly Name: string;
  readonly Digest: string;
  readonly Size: number;
  readonly BuiltOn: string;
  readonly KeptAt: string;
  /** By a service, or by a version that it can go back to. */
  readonly InUse: boolean;
}

export interface PrunedNode {
  readonly Node: string;
  readonly FreedBytes?: number;
  readonly Error?: string;
}

/** Images of workers count only if an operator trusts the node: its images run on all others. */
const BUILDER_LABEL = "skep.builder";
const MOST_UNTRUSTED = 100;
const LOOK_MS = 30_000;
const FOREIGN_MS = 10 * 60_000;
/** While a manager is down, each answer takes seconds. */
const QUESTIONS_AT_ONCE = 16;
const ASK_TIMEOUT_MS = 5_000;
const API_TIMEOUT_MS = 20_000;
/** For a push or a copy of a large image. */
const WORK_TIMEOUT_MS = 30 * 60_000;
const PRUNE_TIMEOUT_MS = 2 * 60_000;
/** Unused images stay for services that come back. */
const UNUSED_LIFE_MS = 7 * 24 * 3_600_000;

function isTrusted({ Spec }: ApiNode): boolean {
  return Spec.Role === "manager" || Spec.Labels[BUILDER_LABEL] === "on";
}

function hostOf({ ID, Description }: ApiNode): string {
  return Description.Hostname ?? ID;
}

export class ClusterImages {
  readonly #options: ClusterImagesOptions;
  readonly #underway = new Map<string, Promise<KeptImage | undefined>>();
  /** Digests that no manager had, and when to ask again: most images come from registries. */
  readonly #foreign = new Map<Digest, Instant>();
  /** The last image that only an untrusted node had. */
  #untrusted: { readonly name: string; readonly host: string } | undefined;

  constructor(options: ClusterImagesOptions) {
    this.#options = options;
  }

  start(): void {
    const { clock, signal, logger } = this.#options;
    const reconciler = new Reconciler({
      ...{ clock, signal, retryMs: LOOK_MS },
      pass: () => this.#look(),
      onFailure: (error) => logger.debug({ error: messageOf(error) }, "image maintenance failed"),
    });
    reconciler.wake();
  }

  /**
   * @param name as a client wrote it
   * @param from "any": also copies of images that came from registries
   * @returns the image of this node's engine, or else the newest one of the trusted nodes
   */
  async resolve(
    name: string,
    from: ImageOrigin,
    signal: AbortSignal,
  ): Promise<(KeptImage & ImageDescription) | undefined> {
    const { images } = this.#options;
    const digest = parseDigest(parseImageReference(name).digest ?? "");
    const found = digest === undefined ? await this.#findOnce(name, from) : { digest };
    signal.throwIfAborted();
    const kept = images.kept.find((image) => image.digest === found?.digest);
    const description = kept && (await images.describe(kept.digest));
    return kept && description && { ...kept, ...description };
  }

  /** A client that gives up leaves the others their answer. */
  #findOnce(name: string, from: ImageOrigin): Promise<KeptImage | undefined> {
    const key = `${name} ${from}`;
    const underway = this.#underway.get(key) ?? this.#find(name, from);
    this.#underway.set(key, underway);
    const forget = (): void => void this.#underway.delete(key);
    underway.then(forget, forget);
    return underway;
  }

  async #find(name: string, from: ImageOrigin): Promise<KeptImage | undefined> {
    const { images, signal, logger } = this.#options;
    const isHere = (await images.ageOf(name, from, signal)) !== undefined;
    const image = isHere ? await images.publish(name, signal) : await this.#fetchNewest(name, from);
    if (image === undefined) return undefined;
    logger.info({ image: name, digest: image.digest, source: image.source }, "image found");
    return this.#copy(image);
  }

  async #fetchNewest(name: string, from: ImageOrigin): Promise<KeptImage | undefined> {
    const { images, signal } = this.#options;
    const nodes = (await this.#otherNodes()).filter(isTrusted);
    const newest = await this.#newestOf(nodes, name, from);
    if (newest === undefined) return undefined;
    const bounded = withTimeout(signal, WORK_TIMEOUT_MS);
    const target = `/publish?${new URLSearchParams({ name, from })}`;
    const answer = await this.#ask(newest.ID, "POST", target, bounded);
    const { digest: text } = Object(answer) as { readonly digest?: unknown };
    const digest = parseDigest(String(text)) ?? refuse("digest", "expected SHA-256");
    const read = (path: ContentPath): Promise<Content | undefined> =>
      this.#read(newest.ID, path, bounded);
    return images.keep({ digest, name, source: hostOf(newest) }, bounded, read);
  }

  async #newestOf(
    nodes: readonly ApiNode[],
    name: string,
    from: ImageOrigin,
  ): Promise<ApiNode | undefined> {
    const target = `/age?${new URLSearchParams({ name, from })}`;
    const found = await Promise.all(
      nodes.map(async (node) => {
        const bounded = withTimeout(this.#options.signal, ASK_TIMEOUT_MS);
        const age = await this.#ask(node.ID, "GET", target, bounded).catch(() => null);
        return typeof age === "number" ? [{ node, age }] : [];
      }),
    );
    return found.flat().sort((a, b) => b.age - a.age)[0]?.node;
  }

  /** Looks on a part of the nodes for an image that was found nowhere else. */
  async lookForUntrusted(name: string): Promise<void> {
    const others = (await this.#otherNodes()).filter((node) => !isTrusted(node));
    const node = await this.#newestOf(others.slice(0, MOST_UNTRUSTED), name, "build");
    this.#untrusted = node && { name, host: hostOf(node) };
  }

  get hasWarning(): boolean {
    return this.#untrusted !== undefined;
  }

  /** @returns what a client should know that uses the image which `lookForUntrusted` has found */
  warningOf(image: string): string | undefined {
    if (this.#untrusted?.name !== image) return undefined;
    const { host } = this.#untrusted;
    return (
      `${image} was built on the worker ${host}. Other nodes get it once you trust that node: ` +
      `docker node update --label-add ${BUILDER_LABEL}=on ${host}`
    );
  }

  /** The node that built an image may die at any time, so another manager has it too. */
  async #copy(image: KeptImage): Promise<KeptImage> {
    const { signal, logger } = this.#options;
    const managers = (await this.#otherNodes()).filter(({ Spec }) => Spec.Role === "manager");
    const { digest, name, source } = image;
    const query = new URLSearchParams({ digest, name, source });
    for (const { ID, Description } of managers) {
      try {
        await this.#ask(ID, "POST", `/keep?${query}`, withTimeout(signal, WORK_TIMEOUT_MS));
        return image;
      } catch (error) {
        const fields = { image: name, manager: Description.Hostname, error: messageOf(error) };
        logger.warn(fields, "a manager cannot keep a copy of an image");
      }
    }
    return image;
  }

  /** Removes what no service uses, from all nodes. */
  async *prune(): AsyncIterable<PrunedNode> {
    const { clock, signal } = this.#options;
    const listedMs = clock.now();
    const inUse = JSON.stringify([...(await this.#inUse()).keys()]);
    for (const node of await this.#api<readonly ApiNode[]>("/nodes")) {
      const { ID, Status } = node;
      const Node = hostOf(node);
      try {
        if (Status.State !== "ready") throw new Error(`the node is ${Status.State}`);
        const target = `/prune?age=${clock.now() - listedMs}`;
        const bounded = withTimeout(signal, PRUNE_TIMEOUT_MS);
        yield { Node, FreedBytes: Number(await this.#ask(ID, "POST", target, bounded, inUse)) };
      } catch (error) {
        yield { Node, Error: messageOf(error) };
      }
    }
  }

  async list(): Promise<readonly ListedImage[]> {
    const { images } = this.#options;
    const inUse = await this.#inUse();
    return Promise.all(
      images.kept.map(async ({ digest, name, source, keptMs }) => ({
        Name: name.split("@")[0] ?? "",
        Digest: digest,
        Size: await images.sizeOf([{ digest }]),
        BuiltOn: source,
        KeptAt: new Date(keptMs).toISOString(),
        InUse: inUse.has(digest),
      })),
    );
  }

  async #look(): Promise<Instant> {
    const { images, clock, life, signal } = this.#options;
    const next = clock.now() + LOOK_MS;
    const unusedSinceMs = clock.now() - UNUSED_LIFE_MS;
    const { state, isManager, controlAvailable } = life.status();
    // What it has published, or kept as a manager: the managers have what services use.
    if (state === "active" && !isManager) await images.prune(new Set(), unusedSinceMs, signal);
    if (!controlAvailable) return next;
    const inUse = await this.#inUse();
    for (const [digest, until] of this.#foreign) {
      if (until <= clock.now()) this.#foreign.delete(digest);
    }
    const kept = new Set(images.kept.map((image) => image.digest));
    const unknown = [...inUse].filter(([one]) => !kept.has(one) && !this.#foreign.has(one));
    const ask = async ([digest, name]: readonly [Digest, string]): Promise<void> => {
      if (await images.has(name, signal)) await this.#keep({ digest, name, source: "" });
      else this.#foreign.set(digest, clock.now() + FOREIGN_MS);
    };
    const slots = new Slots(QUESTIONS_AT_ONCE);
    await Promise.all(unknown.map((image) => slots.run(signal, () => ask(image))));
    await images.prune(new Set(inUse.keys()), unusedSinceMs, signal);
    return next;
  }

  async #keep(image: Omit<KeptImage, "keptMs">): Promise<void> {
    const { images, logger, signal } = this.#options;
    try {
      await images.keep(image, signal);
    } catch (error) {
      const fields = { image: image.name, error: messageOf(error) };
      logger.warn(fields, "cannot keep an image that a service uses");
    }
  }

  /** @returns the names of the images by digest */
  async #inUse(): Promise<ReadonlyMap<Digest, string>> {
    const names = await this.#api<readonly string[]>("/skep/v1/used-images");
    return new Map(
      names.flatMap((name) => {
        const digest = parseDigest(parseImageReference(name).digest ?? "");
        return digest === undefined ? [] : [[digest, name] as const];
      }),
    );
  }

  async #otherNodes(): Promise<readonly ApiNode[]> {
    const own = this.#options.life.status().nodeId;
    const nodes = await this.#api<readonly ApiNode[]>("/nodes");
    return nodes.filter(({ ID, Status }) => ID !== own && Status.State === "ready");
  }

  async #api<T>(target: string): Promise<T> {
    const { life, signal } = this.#options;
    const manager = new Upstream({ kind: "unix", path: life.apiSocket }, "the swarm's manager");
    const bounded = withTimeout(signal, API_TIMEOUT_MS);
    const { status, value } = await manager.json({ method: "GET", target, signal: bounded });
    if (status === 200) return value as T;
    throw new ClusterError("UNAVAILABLE", `${target}: ${JSON.stringify(value)}`);
  }

  /** @returns the answer of another node's `node-images-server.ts` */
  async #ask(
    node: NodeId,
    method: string,
    target: string,
    signal: AbortSignal,
    body?: string,
  ): Promise<unknown> {
    const upstream = await this.#connect(node, signal);
    const bytes = Buffer.from(body ?? "");
    const headers = { "content-length": bytes.length };
    const answer = await upstream.json({ method, target, headers, body: bytes, signal });
    if (answer.status === 200) return answer.value;
    throw new ClusterError("UNAVAILABLE", JSON.stringify(answer.value));
  }

  async #read(
    node: NodeId,
    { kind, digest }: ContentPath,
    signal: AbortSignal,
  ): Promise<Content | undefined> {
    const upstream = await this.#connect(node, signal);
    const target = `/v2/image/${kind}/${digest}`;
    const answer = await upstream.ask({ method: "GET", target, headers: {}, signal });
    if (answer.statusCode === 200) return contentOf(answer, 0);
    answer.resume();
    return undefined;
  }

  async #connect(node: NodeId, signal: AbortSignal): Promise<Upstream> {
    const asksFor = { "images-of": node };
    const found = await openNodeStream(this.#options.life.apiSocket, asksFor, signal);
    if (found === undefined)
      throw new ClusterError("UNAVAILABLE", `node ${node} cannot be reached`);
    return new Upstream({ kind: "open", socket: found.socket }, `node ${node}`);
  }
}
