/** The part of a manager's node in the cluster's images: keeps what services use, and no more. */

import { type ApiCaller, AS_SKEPD } from "../../shared/domain/api/api-caller.ts";
import type { ListedImage, PrunedNode } from "../../shared/domain/api/node-reports.ts";
import { isHostImage } from "../../shared/domain/images/host-image.ts";
import { parseDigest } from "../../shared/domain/images/image-manifest.ts";
import type { ImageProgress } from "../../shared/domain/images/image-progress.ts";
import type { BuildRequest, SharedBuild } from "../../shared/domain/images/shared-build.ts";
import { Reconciler } from "../../shared/node/reconciler.ts";
import { Slots } from "../../shared/node/slots.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import { type Instant, nextTick } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Digest, NodeId } from "../../shared/util/ids.ts";
import type { LoopPorts } from "../../shared/util/loop-ports.ts";
import type { NodeLife } from "../membership/lifecycle.ts";
import { byDigest } from "./image-names.ts";
import type { Images, KeptImage } from "./images-driver.ts";
import { settleKept } from "./kept-images-driver.ts";
import { type ClusterNode, hostOf, isReady, Nodes } from "./nodes-driver.ts";
import { Resolver } from "./resolve-driver.ts";
import { ServiceImages } from "./service-images-driver.ts";
import { ServiceVolumes } from "./service-volumes-driver.ts";
import { MAX_DIGESTS, SpareBuilds } from "./spare-builds-driver.ts";
import { sweepNodes } from "./sweep-loop.ts";
import { TeamImages } from "./teams/team-images-driver.ts";
import { Uploads } from "./teams/uploads-driver.ts";

export interface ClusterImagesOptions extends LoopPorts {
  readonly images: Images;
  readonly life: Pick<NodeLife, "status" | "apiSocket" | "handed">;
}

const LOOK_MS = 30_000;
const FOREIGN_MS = 10 * 60_000;
/** While a manager is down, each answer takes seconds. */
const QUESTIONS_AT_ONCE = 16;
const PRUNE_TIMEOUT_MS = 2 * 60_000;
/** Unused images stay for services that come back. */
const UNUSED_LIFE_MS = 7 * 24 * 3_600_000;

export class ClusterImages {
  /** Says which image a name means, to every client. */
  readonly names: Pick<TeamImages, "answer" | "settle" | "credentialsFor">;
  readonly uploads: Uploads;
  readonly volumes: ServiceVolumes;
  readonly #options: ClusterImagesOptions;
  readonly #nodes: Nodes;
  readonly #resolver: Resolver;
  readonly #builds: SpareBuilds;
  #sweeps: Pick<Reconciler, "wake"> | undefined;
  /** Digests that no manager had, and when to ask again: most images come from registries. */
  readonly #foreign = new Map<Digest, Instant>();

  constructor(options: ClusterImagesOptions) {
    this.#options = options;
    const nodes = new Nodes(options);
    this.#nodes = nodes;
    const resolver = new Resolver({ ...options, nodes });
    this.#resolver = resolver;
    const others = new ServiceImages({ ...options, nodes, resolver });
    const names = new TeamImages({ ...options, nodes, others });
    this.uploads = new Uploads({ ...options, nodes });
    this.volumes = new ServiceVolumes({ ...options, declared: options.images.declared, nodes });
    this.names = {
      answer: (...question) => names.answer(...question),
      credentialsFor: (write, image) => names.credentialsFor(write, image),
      settle: (write) => settleKept({ ...options, nodes, names, volumes: this.volumes }, write),
    };
    const readUsed = (): Promise<readonly string[]> => this.#readUsed();
    this.#builds = new SpareBuilds({
      ...options,
      readUsed,
      hidesOlder: (...question) => resolver.hidesOlder(...question),
      onDropped: () => this.#sweeps?.wake(),
    });
    options.images.spareBuilds = () =>
      options.life.status().controlAvailable ? this.#builds : undefined;
  }

  start(): void {
    const { clock, signal, logger } = this.#options;
    const reconciler = new Reconciler({
      loop: { name: "keeping copies of built images" },
      ...{ clock, signal, retryMs: LOOK_MS },
      pass: () => this.#look(),
      onFailure: (error) => logger.debug({ error: messageOf(error) }, "image maintenance failed"),
    });
    reconciler.wake();
    this.#sweeps = sweepNodes({ ...this.#options, nodes: this.#nodes, builds: this.#builds });
  }

  /** Removes what no service uses, from all nodes. */
  async *prune(): AsyncIterable<PrunedNode> {
    const { clock, signal } = this.#options;
    const listedMs = clock.now();
    const inUse = JSON.stringify([...(await this.#inUse()).keys()]);
    const nodes = await this.#nodes.api<readonly ClusterNode[]>("/nodes", AS_SKEPD);
    const ended = await this.#endedBuilds(nodes);
    for (const node of nodes) {
      const { ID, Status } = node;
      const Node = hostOf(node);
      try {
        if (Status.State !== "ready") throw new Error(`the node is ${Status.State}`);
        const target = `/prune?age=${clock.now() - listedMs}&ended=${ended.join()}`;
        const bounded = withTimeout(signal, PRUNE_TIMEOUT_MS);
        const freed = await this.#nodes.ask(ID, "POST", target, bounded, inUse);
        yield { Node, FreedBytes: Number(freed) };
      } catch (error) {
        yield { Node, Error: messageOf(error) };
      }
    }
  }

  async #endedBuilds(nodes: readonly ClusterNode[]): Promise<readonly Digest[]> {
    const { logger, signal } = this.#options;
    const managers = nodes.filter((node) => node.ManagerStatus && isReady(node));
    const asked = managers.map((node) =>
      this.#nodes
        .ask(node.ID, "GET", "/spare-builds", withTimeout(signal, PRUNE_TIMEOUT_MS))
        .catch((error: unknown) => {
          // Its own turn in the prune reports a node that fails.
          logger.debug({ node: hostOf(node), error: messageOf(error) }, "no list of spare builds");
        }),
    );
    return (await Promise.all(asked))
      .flat()
      .flatMap((one) => parseDigest(String(one)) ?? [])
      .slice(0, MAX_DIGESTS);
  }

  async shareBuild(build: BuildRequest): Promise<SharedBuild> {
    const isShared = this.#options.images.client !== undefined && !isHostImage(build.Name);
    return isShared ? this.#resolver.shareBuild(build) : { Platforms: [], Warnings: [] };
  }

  /** @param caller `SKEPD` for an admin. A limited one sees only the pulls for its own deploys */
  async progress(caller: ApiCaller): Promise<readonly ImageProgress[]> {
    const shared = caller.kind === "skep" ? await this.#resolver.progress() : [];
    return [...shared, ...this.volumes.progress(caller)];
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

  /** Returns the names of the images that services use, that the node keeps and this manager lacks. */
  async keptOnlyBy(node: NodeId, signal: AbortSignal): Promise<readonly string[]> {
    const kept = await this.#nodes.ask(node, "GET", "/kept", signal);
    const own = new Set(this.#options.images.kept.map(({ digest }) => digest));
    return [...(await this.#inUse())].flatMap(([digest, name]) =>
      Array.isArray(kept) && kept.includes(digest) && !own.has(digest) ? name : [],
    );
  }

  async #look(): Promise<Instant> {
    const { images, clock, life, signal } = this.#options;
    const next = nextTick(clock, LOOK_MS);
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
      // The manager that took the command is sending it.
      if (images.copyOf(name) !== undefined) return;
      if (await images.has(name, signal)) await this.#keep({ digest, name, source: "" });
      else this.#foreign.set(digest, clock.now() + FOREIGN_MS);
    };
    const slots = new Slots(QUESTIONS_AT_ONCE);
    await Promise.all(unknown.map((image) => slots.run(signal, () => ask(image))));
    await images.prune(new Set(inUse.keys()), unusedSinceMs, signal);
    await this.#builds.collect(false);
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

  #readUsed(): Promise<readonly string[]> {
    return this.#nodes.api("/skep/v1/used-images", AS_SKEPD);
  }

  /** @returns the names of the images by digest */
  async #inUse(): Promise<ReadonlyMap<Digest, string>> {
    return byDigest(await this.#readUsed());
  }
}
