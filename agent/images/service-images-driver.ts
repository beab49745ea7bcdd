/** The one place where a service gets its image, whichever client writes it. */

import { type ApiCaller, AS_SKEPD, callerHeaders } from "../../shared/domain/api/api-caller.ts";
import { AGENT_HEADER } from "../../shared/domain/api/docker-api.ts";
import type { PullWish } from "../../shared/domain/api/stack.ts";
import { databaseOfImage } from "../../shared/domain/images/databases.ts";
import { nameOfImage, taggedImage } from "../../shared/domain/images/image-name.ts";
import type { Clock, Instant } from "../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import { encodeAuth } from "../engine/client-driver.ts";
import { isImageId, parseImageReference } from "../engine/image-reference.ts";
import type { Images } from "./images-driver.ts";
import type { Nodes } from "./nodes-driver.ts";
import { type DistributionAnswer, type Resolution, wordOf } from "./resolution.ts";
import type { AskRegistry, Resolver } from "./resolve-driver.ts";
import {
  delegationOf,
  imageIdOfSpec,
  imageOfSpec,
  isCli29Update,
  isResolvable,
  mayPinAnswer,
  pinnedImage,
  pinOf,
  type RunningImage,
  type ServiceImage,
  whyKeep,
  withImage,
  withStoredImageId,
} from "./service-image.ts";

export interface ServiceImagesOptions {
  readonly images: Pick<Images, "kept" | "has">;
  readonly nodes: Pick<Nodes, "api">;
  readonly resolver: Pick<Resolver, "resolve" | "describe">;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** A client's way to the registry. */
export interface RegistryAccess {
  /** The client's X-Registry-Auth; empty without one. */
  readonly credentials: string;
  readonly ask: (image: string, credentials: string) => Promise<DistributionAnswer>;
  /** The client's request is a plan's, or a mere question, so no image is packed for it. */
  readonly isPlan?: boolean;
}

export interface ServiceWrite {
  readonly document: unknown;
  readonly query: URLSearchParams;
  readonly userAgent: string;
  /** The path of the service that is updated, which may be in a plan. */
  readonly servicePath: string | undefined;
  readonly registry: RegistryAccess;
  /** `SKEPD` for an admin. */
  readonly caller: ApiCaller;
  /** True if a later service of the same request has this image: its client has asked only once. */
  readonly sharesAnswer?: boolean;
  /** Only a stack's deploy has one. */
  readonly pull?: PullWish;
}

export interface SettledWrite {
  /** Replaces the client's. */
  readonly document?: object;
  readonly warnings: readonly string[];
  /** As in `Resolution`. The warnings have it too. */
  readonly failure?: string;
  /** The service's image, if a limited caller may run it, or an admin's name has led to an upload. */
  readonly allowed?: string;
  /** True if the name means an image that was built in the cluster, or uploaded to it. */
  readonly isBuilt?: boolean;
  /** True if the service keeps its image, although the tag has a newer one. */
  readonly isOutdated?: boolean;
}

export interface StoredService extends ServiceImage {
  readonly id: string;
  readonly imageId: string | undefined;
}

interface ImageChange {
  /** As the client wrote it. */
  readonly image: string;
  /** Undefined for a new one. */
  readonly service: StoredService | undefined;
  /** What the client has just been told of this name. */
  readonly answered: Resolution | undefined;
  readonly pinsRegistry: boolean;
}

interface Answered {
  readonly resolution: Resolution;
  readonly isPlan: boolean;
  readonly atMs: Instant;
}

/** The docker CLI writes the service right after its question. */
export const ANSWER_LIFE_MS = 60_000;
export const MOST_ANSWERS = 1_000;

export class ServiceImages {
  readonly #options: ServiceImagesOptions;
  /** An answer cannot carry warnings and does not know the service, so the write takes it up. */
  #answers: readonly Answered[] = [];

  constructor(options: ServiceImagesOptions) {
    this.#options = options;
  }

  /** Answers `GET /distribution/NAME/json`, whose digest the docker CLI pins. */
  async answer(image: string, registry: RegistryAccess): Promise<DistributionAnswer> {
    const { images, resolver, clock } = this.#options;
    const ask: AskRegistry = (asked) => registry.ask(asked, registry.credentials);
    const { digest } = parseImageReference(image);
    if (digest !== null || isImageId(image)) {
      const kept = images.kept.find((one) => one.digest === digest);
      return (kept && (await resolver.describe(kept))) ?? ask(image);
    }
    const name = taggedImage(image);
    const { isPlan = false } = registry;
    // During an election, the question may fail and the write that follows it succeed.
    const resolution = await resolver
      .resolve(name, ask, { needsAnswer: true, isPlan })
      .catch((error: unknown) => {
        const answer = { status: 503, value: { message: messageOf(error) } };
        return { name, answer, reports: [], warnings: [] };
      });
    this.#answers = [...this.#answers, { resolution, isPlan, atMs: clock.now() }].slice(
      -MOST_ANSWERS,
    );
    if (!isUnpacked(resolution)) return resolution.answer ?? ask(image);
    return { status: 404, value: { message: `${name} is a build that has no digest yet` } };
  }

  async settle(write: ServiceWrite): Promise<SettledWrite> {
    const { document, query, userAgent } = write;
    const delegation = delegationOf(query, userAgent);
    const { image } = imageOfSpec(document) ?? {};
    if (image === undefined || delegation === "nothing") return { warnings: [] };
    const isDelegated = delegation !== "what it has asked for" && isResolvable(image);
    const answered =
      isDelegated || !mayPinAnswer(query) ? undefined : this.#takeAnswer(image, write);
    if (!isDelegated && answered === undefined) return { warnings: [] };
    const service = await this.serviceOf(write);
    const isSame = service !== undefined && taggedImage(service.image) === taggedImage(image);
    if (isSame && delegation !== "all images") return { warnings: answered?.warnings ?? [] };
    // Without a digest, the next `--image` of the same name would change nothing.
    const pinsDatabase = isCli29Update(query) && databaseOfImage(image) !== undefined;
    const pinsRegistry = delegation !== "cluster's images" || pinsDatabase;
    return this.#change(write, { image, service, answered, pinsRegistry });
  }

  async #change(write: ServiceWrite, change: ImageChange): Promise<SettledWrite> {
    const { image, service, answered, pinsRegistry } = change;
    const name = nameOfImage(image);
    // dockerd stores a program's placement as it is. The docker CLI would have set the platforms.
    const setsPlatforms = pinsRegistry || isCli29Update(write.query);
    const give = (one: ServiceImage): object => {
      const document = withImage(write.document, setsPlatforms ? one : { ...one, platforms: [] });
      return one.image === service?.image ? withStoredImageId(document, service.imageId) : document;
    };
    const pinned = pinOf(service?.image, name) === undefined ? undefined : service;
    const ask = this.#askerFor(write, name, service);
    // The docker CLI sends credentials only with --with-registry-auth, but the service has some.
    const asksAgain =
      wordOf(answered?.answer).kind === "refusal" &&
      (await this.#storedCredentials(write, pinned)) !== "";
    const needsAnswer = pinsRegistry || pinned !== undefined || isCli29Update(write.query);
    const resolution =
      answered === undefined || asksAgain
        ? await this.#options.resolver.resolve(name, ask, {
            needsAnswer,
            isPlan: write.registry.isPlan,
          })
        : answered;
    const failed = resolution.failure !== undefined && { failure: resolution.failure };
    const why = pinned && whyKeep(resolution, await this.#running(pinned, resolution, ask));
    if (pinned !== undefined && why !== undefined) {
      // The warnings of a cluster's image would say that it is used.
      const others = resolution.candidate === undefined ? resolution.warnings : [];
      return { document: give(pinned), warnings: [...others, why], ...failed };
    }
    const warnings = [...resolution.warnings, ...notesOf(resolution, answered)];
    const newest = isUnpacked(resolution)
      ? { image: name, platforms: service?.platforms ?? [] }
      : pinnedImage(resolution, pinsRegistry);
    const found = image.includes("@") ? undefined : newest;
    const built = resolution.candidate !== undefined && { isBuilt: true };
    return { ...(found && { document: give(found) }), warnings, ...failed, ...built };
  }

  /** @returns the resolution from which a client made `image`, if it has just asked */
  #takeAnswer(image: string, write: ServiceWrite): Resolution | undefined {
    const { sharesAnswer = false, registry } = write;
    const oldestMs = this.#options.clock.now() - ANSWER_LIFE_MS;
    const recent = this.#answers.filter(({ atMs }) => atMs >= oldestMs);
    const taken = recent.findLast(({ resolution, isPlan }) => {
      // A real write needs an image that the nodes can get.
      if (isPlan && !registry.isPlan) return false;
      return taggedImage(image) === (pinnedImage(resolution, true)?.image ?? resolution.name);
    });
    this.#answers = recent.filter((one) => sharesAnswer || one !== taken);
    return taken?.resolution;
  }

  /** @throws NOT_FOUND, also for a service of a stack that the caller does not have */
  async serviceOf({ servicePath, caller }: ServiceWrite): Promise<StoredService | undefined> {
    if (servicePath === undefined) return undefined;
    const { ID, Spec } = await this.#options.nodes.api<{ ID: string; Spec: unknown }>(
      servicePath,
      callerHeaders(caller),
    );
    return { id: ID, imageId: imageIdOfSpec(Spec), image: "", platforms: [], ...imageOfSpec(Spec) };
  }

  /** Returns the login with which the nodes will pull the write's image; empty without one. */
  async credentialsFor(write: ServiceWrite, image: string): Promise<string> {
    return this.#credentials(write, nameOfImage(image), await this.serviceOf(write));
  }

  /** Asks as the nodes will pull. */
  #askerFor(write: ServiceWrite, name: string, service: StoredService | undefined): AskRegistry {
    return async (image) =>
      write.registry.ask(image, await this.#credentials(write, name, service));
  }

  /** A service's credentials go only to the repository that it uses. */
  async #credentials(
    write: ServiceWrite,
    name: string,
    service: StoredService | undefined,
  ): Promise<string> {
    const repository = parseImageReference(nameOfImage(service?.image ?? "")).name;
    const owner = repository === parseImageReference(name).name ? service : undefined;
    return write.registry.credentials || this.#storedCredentials(write, owner);
  }

  /** @returns nothing if the client has sent its own, which will replace them */
  async #storedCredentials(
    { registry }: ServiceWrite,
    service: StoredService | undefined,
  ): Promise<string> {
    if (service === undefined || registry.credentials !== "") return "";
    const target = `/agent/services/${service.id}/registry-auth`;
    const { RegistryAuth } = await this.#options.nodes
      .api<{ readonly RegistryAuth: string }>(target, { ...AS_SKEPD, [AGENT_HEADER]: "1" })
      .catch(orIfNew({ RegistryAuth: "" }));
    return encodeAuth(Buffer.from(RegistryAuth, "base64"));
  }

  async #running(
    { id, image }: StoredService,
    { name, answer, candidate }: Resolution,
    ask: AskRegistry,
  ): Promise<RunningImage> {
    const { images, nodes, signal } = this.#options;
    const digest = pinOf(image, name) ?? "";
    const history = await nodes.api(`/skep/v1/services/${id}/history`, AS_SKEPD).catch(orIfNew([]));
    const first = history.findLast((version) => pinOf(version.Image, name) === digest);
    const found = wordOf(answer);
    const isOther = found.kind === "image" ? found.digest !== digest : answer?.isUnsupported;
    const leavesIt = candidate === undefined && isOther === true;
    const isClustersOnly =
      leavesIt && (await images.has(image, signal)) && (await ask(image)).status !== 200;
    return { digest, sinceMs: first ? Date.parse(first.CreatedAt) : 0, isClustersOnly };
  }
}

function isUnpacked({ candidate, answer }: Resolution): boolean {
  return candidate !== undefined && answer === undefined;
}

/** A service that a plan has created is not in the cluster. */
function orIfNew<T>(value: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof ClusterError && error.code === "NOT_FOUND") return value;
    throw error;
  };
}

/** @param answered what the client has heard, and told its user */
function notesOf({ name, answer }: Resolution, answered: Resolution | undefined): string[] {
  const found = wordOf(answer);
  if (answered === undefined && found.kind === "refusal") {
    return [
      `${name}: found no digest, so each node pulls the tag or uses the image that it has: ${found.message}`,
    ];
  }
  const isCorrected = wordOf(answered?.answer).kind === "refusal" && found.kind === "image";
  return isCorrected
    ? [`${name}: found its digest after all, with the credentials that the service has.`]
    : [];
}
