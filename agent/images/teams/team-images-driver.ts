/**
 * Gives the services of a team's stack their images, and decides which images a limited caller may
 * run. All else goes to service-images-driver.ts.
 */
import { type ApiCaller, accessIdOf, SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { isHostImage } from "../../../shared/domain/images/host-image.ts";
import { parseDigest } from "../../../shared/domain/images/image-manifest.ts";
import { nameOfImage, taggedImage } from "../../../shared/domain/images/image-name.ts";
import {
  pinOfUpload,
  type StackUploads,
  type StoredUpload,
} from "../../../shared/features/access/uploads.ts";
import type { Clock, Instant } from "../../../shared/util/clock.ts";
import { parseImageReference } from "../../engine/image-reference.ts";
import type { Images } from "../images-driver.ts";
import type { Nodes } from "../nodes-driver.ts";
import { type DistributionAnswer, platformsOf, wordOf } from "../resolution.ts";
import {
  delegationOf,
  imageOfSpec,
  isCli29Update,
  isResolvable,
  mayPinAnswer,
  pinOf,
  type ServiceImage,
  withImage,
} from "../service-image.ts";
import {
  ANSWER_LIFE_MS,
  MOST_ANSWERS,
  type RegistryAccess,
  type ServiceImages,
  type ServiceWrite,
  type SettledWrite,
  type StoredService,
} from "../service-images-driver.ts";
import {
  answerFor,
  isOwnRegistry,
  labelOf,
  newestUpload,
  REFUSALS,
  refuseImage,
  stackOf,
} from "./team-image.ts";
import { teamStacks } from "./uploads-driver.ts";

export interface TeamImagesOptions {
  readonly images: Pick<Images, "has" | "store" | "registryPort">;
  readonly nodes: Pick<Nodes, "api">;
  readonly others: Pick<ServiceImages, "answer" | "settle" | "credentialsFor" | "serviceOf">;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** What a client was told of a name. The question names no stack, so the write must check it. */
interface Told {
  readonly accessId: string | undefined;
  readonly image: string;
  /** Set if the answer was the registry's. */
  readonly ofRegistry: DistributionAnswer | undefined;
  readonly atMs: Instant;
}

interface Subject {
  readonly write: ServiceWrite;
  readonly stack: StackUploads;
  readonly service: StoredService | undefined;
  readonly told: Told | undefined;
}

interface Found extends ServiceImage {
  readonly warning?: string;
  readonly isBuilt?: true;
}

export class TeamImages {
  readonly #options: TeamImagesOptions;
  #told: readonly Told[] = [];

  constructor(options: TeamImagesOptions) {
    this.#options = options;
  }

  credentialsFor(write: ServiceWrite, image: string): Promise<string> {
    return this.#options.others.credentialsFor(write, image);
  }

  serviceOf(write: ServiceWrite): Promise<StoredService | undefined> {
    return this.#options.others.serviceOf(write);
  }

  /** Answers `GET /distribution/NAME/json`. @param caller `SKEPD` for an admin */
  async answer(
    image: string,
    registry: RegistryAccess,
    caller: ApiCaller,
  ): Promise<DistributionAnswer> {
    const { others, nodes, clock } = this.#options;
    const isLimited = caller !== SKEPD;
    const stacks = isLimited ? await teamStacks(nodes, caller, undefined) : [];
    const upload = newestUpload(stacks, image);
    const ofRegistry =
      isLimited && !upload ? await this.#askRegistry(image, stacks, registry) : undefined;
    const answer = upload
      ? answerFor(upload)
      : (ofRegistry ?? (await others.answer(image, registry)));
    const word = wordOf(answer);
    if (word.kind === "image" && isResolvable(image)) {
      const pinned = `${taggedImage(image)}@${word.digest}`;
      const told = { accessId: accessIdOf(caller), image: pinned, ofRegistry, atMs: clock.now() };
      this.#told = [...this.#told, told].slice(-MOST_ANSWERS);
    }
    return answer;
  }

  /** True if a client has just got this digest by asking for its name, as the docker CLI does. */
  hasTold(image: string): boolean {
    const oldestMs = this.#options.clock.now() - ANSWER_LIFE_MS;
    return this.#told.some((one) => one.atMs >= oldestMs && one.image === taggedImage(image));
  }

  /** @throws PERMISSION_DENIED for an image that a limited caller may not run */
  async settle(write: ServiceWrite): Promise<SettledWrite> {
    const { others } = this.#options;
    const { image = "" } = imageOfSpec(write.document) ?? {};
    const isRollback = write.query.get("rollback") === "previous";
    const hasImage = image !== "" && !isRollback && !isHostImage(image);
    const told = hasImage && mayPinAnswer(write.query) ? this.#takeTold(image, write) : undefined;
    if (write.caller !== SKEPD) {
      // The leader refuses a change to any image that is not `allowed`.
      return hasImage ? this.#settleLimited(write, image, told) : { warnings: [] };
    }
    const isNamed = hasImage && (told !== undefined || isResolvable(image));
    return (isNamed && (await this.#settleForAdmin(write, image, told))) || others.settle(write);
  }

  /** Returns undefined unless the service is a team's, and its stack has an upload of that name. */
  async #settleForAdmin(
    write: ServiceWrite,
    image: string,
    told: Told | undefined,
  ): Promise<SettledWrite | undefined> {
    const { nodes, others } = this.#options;
    const label = labelOf(write.document);
    const stacks = label === undefined ? [] : await teamStacks(nodes, SKEPD, label);
    const upload = newestUpload(stacks, nameOfImage(image));
    if (upload === undefined) return undefined;
    const service = await others.serviceOf(write);
    const stack = stackOf(stacks, write, service);
    if (stack === undefined) return undefined;
    const subject = { write, stack, service, told };
    if (isUnchanged(subject, image)) return undefined;
    const using =
      `${upload.Name}: using the image that was uploaded to the stack ${stack.Stack} at ` +
      upload.CreatedAt.replace(/\.\d+/, "");
    const warning = `${using}. For another, run \`skep image push\` or \`skep image rm\`.`;
    const found = await this.#uploaded(subject, upload);
    // The leader refuses a listed upload in a service that has more than the team's grants.
    return { ...settledTo(write, { ...found, warning }), allowed: found.image };
  }

  async #settleLimited(
    write: ServiceWrite,
    image: string,
    told: Told | undefined,
  ): Promise<SettledWrite> {
    const { nodes, others } = this.#options;
    const service = await others.serviceOf(write);
    const stacks = await teamStacks(nodes, write.caller, labelOf(write.document));
    const stack = stackOf(stacks, write, service);
    if (stack === undefined) return { warnings: [] };
    const subject = { write, stack, service, told };
    if (isUnchanged(subject, image)) {
      return { warnings: [], ...(stack.Used.includes(image) && { allowed: image }) };
    }
    if (told === undefined && !isResolvable(image)) {
      await this.#checkPinned(subject, image);
      return { warnings: [], allowed: image };
    }
    const found = await this.#byName(subject, nameOfImage(image));
    return { ...settledTo(write, found), allowed: found.image };
  }

  async #byName(subject: Subject, name: string): Promise<Found> {
    const { stack, service, told } = subject;
    const upload = newestUpload([stack], name);
    if (upload !== undefined) return this.#uploaded(subject, upload);
    const answer = told?.ofRegistry ?? (await this.#askFor(subject, name));
    const word = wordOf(answer);
    const hasName =
      service && nameOfImage(service.image) === name && stack.Used.includes(service.image);
    const same = hasName ? service : undefined;
    const keeps = `${name}: the service keeps the image that it has`;
    if (word.kind !== "image") {
      const why = word.kind === "refusal" ? word.message : "";
      if (same === undefined) refuseImage(name, REFUSALS.unknown(stack.Stack, name, why));
      return { ...same, warning: `${keeps}, because no other was found: ${why}` };
    }
    const image = `${name}@${word.digest}`;
    // After a hand-over, the service may have an admin's build. The registry's may be older.
    const isOther = same !== undefined && pinOf(same.image, name) !== word.digest;
    if (isOther && (await this.#isKept(same.image))) {
      const warning = `${keeps}, because the registry does not have that one. For the registry's, name ${image}.`;
      if ((await this.#askFor(subject, same.image)).status !== 200) return { ...same, warning };
    }
    return { image, platforms: platformsOf(answer) };
  }

  /** Never falls back on the registry or on an older upload. */
  async #uploaded({ stack, service }: Subject, upload: StoredUpload): Promise<Found> {
    const image = pinOfUpload(upload);
    if (image !== service?.image && !(await this.#isKept(image))) {
      refuseImage(upload.Name, REFUSALS.removed(stack.Stack, upload.Name), "FAILED_PRECONDITION");
    }
    return { image, platforms: platformsOf(answerFor(upload)), isBuilt: true };
  }

  async #checkPinned(subject: Subject, image: string): Promise<void> {
    const { stack } = subject;
    const [, digest = "", ...more] = image.split("@");
    if (parseDigest(digest) === undefined || more.length > 0) refuseImage(image, REFUSALS.id);
    if (stack.Used.includes(image)) return;
    const upload = newestUpload([stack], image);
    if (upload !== undefined) return void (await this.#uploaded(subject, upload));
    if (await this.#isBuildOfCaller(subject, image)) return;
    const word = wordOf(await this.#askFor(subject, image));
    if (word.kind === "image" && word.digest === digest) return;
    const why = word.kind === "refusal" ? word.message : "it names another digest";
    refuseImage(image, REFUSALS.unknown(stack.Stack, nameOfImage(image), why));
  }

  /** A login may promote a build between its stacks. A registry must confirm its images for each. */
  async #isBuildOfCaller({ write }: Subject, image: string): Promise<boolean> {
    const stacks = await teamStacks(this.#options.nodes, write.caller, undefined);
    return stacks.some(({ Used }) => Used.includes(image)) && this.#isKept(image);
  }

  /** Asks with the login with which the nodes will pull. */
  async #askFor({ write, stack }: Subject, image: string): Promise<DistributionAnswer> {
    const credentials = await this.credentialsFor(write, image);
    return this.#askRegistry(image, [stack], { ...write.registry, credentials });
  }

  /** Nodes get a digest that the managers keep from them, whichever registry the name has. */
  async #askRegistry(
    image: string,
    stacks: readonly StackUploads[],
    registry: RegistryAccess,
  ): Promise<DistributionAnswer> {
    if (isOwnRegistry(image, this.#options.images.registryPort))
      refuseImage(image, REFUSALS.loopback);
    const answer = await registry.ask(image, registry.credentials);
    const word = wordOf(answer);
    if (word.kind !== "image") return answer;
    const isOwn = stacks.some(
      ({ Uploads, Used }) =>
        Uploads.some(({ Digest }) => Digest === word.digest) ||
        Used.some((one) => one.endsWith(`@${word.digest}`)),
    );
    const isForeign = !isOwn && (await this.#isKept(`${nameOfImage(image)}@${word.digest}`));
    return isForeign ? refuseImage(image, REFUSALS.foreign) : answer;
  }

  /** Also true for a part of an image, such as one platform's manifest. */
  async #isKept(image: string): Promise<boolean> {
    const { images, signal } = this.#options;
    const digest = parseDigest(parseImageReference(image).digest ?? "");
    if (digest === undefined) return false;
    return (await images.store.sizeOf(digest)) !== undefined || images.has(image, signal);
  }

  #takeTold(image: string, { caller, sharesAnswer = false }: ServiceWrite): Told | undefined {
    const oldestMs = this.#options.clock.now() - ANSWER_LIFE_MS;
    const recent = this.#told.filter(({ atMs }) => atMs >= oldestMs);
    const taken = recent.findLast(
      (one) => one.accessId === accessIdOf(caller) && one.image === taggedImage(image),
    );
    this.#told = recent.filter((one) => sharesAnswer || one !== taken);
    return taken;
  }
}

/** True for an update that concerns something else than the image. */
function isUnchanged({ write, service, told }: Subject, image: string): boolean {
  const asksAgain =
    isResolvable(image) && delegationOf(write.query, write.userAgent) === "all images";
  return image === service?.image && told === undefined && !asksAgain;
}

/** dockerd stores a program's placement as it is. */
function settledTo(
  write: ServiceWrite,
  { image, platforms, warning, ...built }: Found,
): SettledWrite {
  const isProgram = delegationOf(write.query, write.userAgent) === "cluster's images";
  const keepsPlacement = isProgram && !isCli29Update(write.query);
  const document = withImage(write.document, { image, platforms: keepsPlacement ? [] : platforms });
  return { document, warnings: warning === undefined ? [] : [warning], ...built };
}
