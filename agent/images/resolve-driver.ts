/**
 * Finds out which image a name means: asks the trusted nodes and the registry, and makes sure that
 * most managers have an image that was made in the cluster.
 */

import { parseDigest } from "../../shared/domain/images/image-manifest.ts";
import type { ImageProgress } from "../../shared/domain/images/image-progress.ts";
import type { BuildRequest, SharedBuild } from "../../shared/domain/images/shared-build.ts";
import { BUILDER_LABEL } from "../../shared/domain/labels/service-labels.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { sh } from "../../shared/util/command-line.ts";
import { refuse } from "../../shared/util/document.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { parseImageReference } from "../engine/image-reference.ts";
import {
  type Candidate,
  chooseImage,
  dependsOnRegistry,
  describe,
  hidesOlder,
  type RegistryWord,
  surveyOf,
} from "./choose-image.ts";
import { Copies, WORK_TIMEOUT_MS } from "./copies-driver.ts";
import type { Images, KeptImage } from "./images-driver.ts";
import { type NameReport, parseReport } from "./name-report.ts";
import { type ClusterNode, hostOf, isReady, type Nodes } from "./nodes-driver.ts";
import { applySighting, isLocal } from "./origin.ts";
import { type DistributionAnswer, type Resolution, wordOf } from "./resolution.ts";
import { pinnedImage } from "./service-image.ts";

export interface ResolverOptions {
  readonly images: Pick<
    Images,
    "kept" | "report" | "noteSighting" | "publish" | "keep" | "describe" | "progressOf"
  >;
  readonly nodes: Pick<Nodes, "others" | "ask" | "read">;
  readonly clock: Clock;
  readonly logger: Logger;
  /** A client that gives up does not end a copy: its next try finds the image. */
  readonly signal: AbortSignal;
}

/** Asks the registry about a tag or a digest, through the engine. */
export type AskRegistry = (image: string) => Promise<DistributionAnswer>;

export interface Purpose {
  /** False if the caller has no use for the digest of a registry's image. */
  readonly needsAnswer: boolean;
  /** A plan packs no image. */
  readonly isPlan?: boolean | undefined;
}

interface Reports {
  /** This node's comes first. */
  readonly reports: readonly NameReport[];
  /** The node of each report; undefined for this one. */
  readonly authors: readonly (ClusterNode | undefined)[];
  readonly silent: readonly string[];
  /** True if one of the silent nodes is not down. */
  readonly hasSlowNode: boolean;
}

/** An image for which a client waits. */
interface Sharing {
  readonly name: string;
  readonly ownHost: string;
  step: ImageProgress["Step"];
  /** Returns the nodes that are at work; undefined for this one. */
  nodes: () => readonly (ClusterNode | undefined)[];
}

const MOST_UNTRUSTED = 100;
const ASK_TIMEOUT_MS = 5_000;
/** For an image that neither the registry nor the nodes that have answered know. */
const LAST_ASK_TIMEOUT_MS = 30_000;
const PROGRESS_TIMEOUT_MS = 2_000;

export class Resolver {
  readonly #options: ResolverOptions;
  readonly #sharing = new Set<Sharing>();

  constructor(options: ResolverOptions) {
    this.#options = options;
  }

  /** @param name as `taggedImage` writes it, without a digest */
  async resolve(
    name: string,
    askRegistry: AskRegistry,
    purpose: Purpose,
    timeoutMs: number = ASK_TIMEOUT_MS,
  ): Promise<Resolution> {
    const { reports: before, authors, silent, hasSlowNode } = await this.#gather(name, timeoutMs);
    const first = surveyOf(name, before, silent);
    const [newest] = first.candidates;
    const asks = dependsOnRegistry(first) && (purpose.needsAnswer || newest !== undefined);
    const answer = asks ? await askRegistry(name) : undefined;
    const word = wordOf(answer);
    const reports = await this.#learn(name, before, word, newest, askRegistry);
    const { candidate, warnings } = chooseImage(surveyOf(name, reports, silent), word);
    const resolution = { name, reports, answer, warnings };
    if (candidate !== undefined && purpose.isPlan) return this.#foresee(resolution, candidate);
    if (candidate !== undefined) return this.#share(resolution, candidate, authors);
    if (word.kind !== "refusal") return resolution;
    if (hasSlowNode && timeoutMs < LAST_ASK_TIMEOUT_MS)
      return this.resolve(name, askRegistry, purpose, LAST_ASK_TIMEOUT_MS);
    return { ...resolution, warnings: [...warnings, ...(await this.#warnOfUntrusted(name))] };
  }

  /** Shares one image of this node's engine, whichever image the name means by now. */
  async shareBuild({ Name: name, ID: id, YieldsTo }: BuildRequest): Promise<SharedBuild> {
    const { images, signal } = this.#options;
    const report = await images.report(name, signal);
    const named = report.record.image ?? { id, atMs: report.nowMs };
    // A later build that has taken the name stays the newest.
    const atMs = named.id === id ? named.atMs : named.atMs - 1;
    const own = { host: report.host, atMs, place: { kind: "engine", report: 0, id } } as const;
    const winner = report.builds.find(({ digest }) => digest === YieldsTo);
    if (YieldsTo !== undefined && (winner === undefined || named.id !== id))
      return { Platforms: [], Warnings: [] };
    const chosen = winner
      ? {
          host: winner.host,
          atMs: report.nowMs,
          place: { kind: "kept", digest: winner.digest } as const,
        }
      : own;
    const shared = await this.#share(
      { name, reports: [report], answer: undefined, warnings: [] },
      { ...chosen, origin: "built", digests: [], mayBePushed: false },
      [undefined],
    );
    const { image, platforms } =
      pinnedImage(shared, false) ??
      refuse("", shared.failure ?? `${name}: its copy was removed`, "FAILED_PRECONDITION");
    return { Image: image, Platforms: platforms, Warnings: shared.warnings };
  }

  /** @param isUrgent true to assume that a node which does not answer has no older image */
  async hidesOlder(name: string, id: string, isUrgent: boolean): Promise<boolean> {
    const { reports, silent } = await this.#gather(name, ASK_TIMEOUT_MS);
    // Another manager drops its copies when this one does, but for its own builds, which it may hold.
    const lasting = reports.map((report, at) => ({
      ...report,
      builds: report.builds.filter(({ host }) => at === 0 || host === report.host),
    }));
    return hidesOlder(surveyOf(name, lasting, isUrgent ? [] : silent), id);
  }

  /** @returns undefined for an image that this manager does not keep */
  async describe(
    image: Pick<KeptImage, "digest" | "source">,
  ): Promise<DistributionAnswer | undefined> {
    const { digest, source } = image;
    const description = await this.#options.images.describe(digest);
    if (description === undefined) return undefined;
    const { mediaType, size, platforms } = description;
    // `Source` is beyond Docker's API: the host that built the image.
    const value = { Descriptor: { mediaType, digest, size }, Platforms: platforms, Source: source };
    return { status: 200, value };
  }

  /** Lists the images for which clients of this manager wait, with each node that is at work. */
  progress(): Promise<readonly ImageProgress[]> {
    const rows = [...this.#sharing].flatMap((sharing) =>
      sharing.nodes().map((node) => this.#progressOn(node, sharing)),
    );
    return Promise.all(rows);
  }

  async #progressOn(
    node: ClusterNode | undefined,
    { name, step, ownHost }: Sharing,
  ): Promise<ImageProgress> {
    const { images, nodes, signal } = this.#options;
    const target = `/progress?${new URLSearchParams({ name })}`;
    const asked =
      node === undefined
        ? images.progressOf(name)
        : nodes.ask(node.ID, "GET", target, withTimeout(signal, PROGRESS_TIMEOUT_MS));
    // The work itself reports a node that is gone.
    const { bytes, size } = Object(await asked.catch(() => undefined));
    const Node = node === undefined ? ownHost : hostOf(node);
    return { Name: name, Step: step, Node, Bytes: Number(bytes) || 0, Size: Number(size) || 0 };
  }

  async #gather(name: string, timeoutMs: number): Promise<Reports> {
    const { images, nodes, clock, signal } = this.#options;
    const [managers, builders] = await Promise.all([
      nodes.others({ role: ["manager"] }),
      nodes.others({ role: ["worker"], "node.label": [`${BUILDER_LABEL}=on`] }),
    ]);
    const others = [...managers, ...builders];
    const [own, ...theirs] = await Promise.all([
      this.#orNone("this node", images.report(name, signal)),
      ...others.map((node) => this.#reportOf(node, name, timeoutMs)),
    ]);
    const empty = { host: "", nowMs: clock.now(), record: {}, builds: [] };
    const silent = others.filter((_, at) => theirs[at] === undefined);
    return {
      reports: [own ?? empty, ...theirs.filter((report) => report !== undefined)],
      authors: [undefined, ...others.filter((node) => !silent.includes(node))],
      silent: [...(own === undefined ? ["this node's engine"] : []), ...silent.map(hostOf)],
      hasSlowNode: silent.some(isReady),
    };
  }

  async #reportOf(
    node: ClusterNode,
    name: string,
    timeoutMs: number,
  ): Promise<NameReport | undefined> {
    const { nodes, clock, signal } = this.#options;
    if (!isReady(node)) return undefined;
    const bounded = withTimeout(signal, timeoutMs);
    const report = nodes
      .ask(node.ID, "GET", `/report?${new URLSearchParams({ name })}`, bounded)
      .then((value) => parseReport(value, hostOf(node), clock.now()));
    return this.#orNone(hostOf(node), report);
  }

  /** The user is told which nodes did not report, and the log says why. */
  async #orNone(node: string, report: Promise<NameReport>): Promise<NameReport | undefined> {
    try {
      return await report;
    } catch (error) {
      this.#options.logger.warn({ node, error: messageOf(error) }, "no report on an image");
      return undefined;
    }
  }

  /** Records what the registry has said. @returns the reports with that */
  async #learn(
    name: string,
    reports: readonly NameReport[],
    word: RegistryWord,
    newest: Candidate | undefined,
    askRegistry: AskRegistry,
  ): Promise<readonly NameReport[]> {
    const { images, clock } = this.#options;
    const isAbsent = word.kind === "refusal" && word.status === 404 && newest !== undefined;
    if (word.kind !== "image" && !isAbsent) return reports;
    const digest = word.kind === "image" ? word.digest : "";
    const [own] = newest?.digests ?? [];
    // If the registry has the candidate by digest, the tag has moved on from it.
    const wasPushed =
      newest?.digests.includes(digest) === true ||
      (digest !== "" &&
        own !== undefined &&
        newest?.mayBePushed === true &&
        (await askRegistry(`${parseImageReference(name).name}@${own}`)).status === 200);
    const hadImageOfMs = wasPushed ? newest?.atMs : undefined;
    const sighting = { digest, atMs: clock.now(), hadImageOfMs };
    await images.noteSighting(name, sighting);
    return reports.map((report, at) =>
      at === 0 ? { ...report, record: applySighting(report.record, sighting) } : report,
    );
  }

  /** An image has a digest only once it is packed, so the answer is undefined for a new one. */
  async #foresee(resolution: Resolution, candidate: Candidate): Promise<Resolution> {
    const { name, reports, warnings } = resolution;
    const { place, host, atMs } = candidate;
    const packed =
      place.kind === "kept"
        ? place
        : (this.#options.images.kept.find(({ engineId }) => engineId === place.id) ??
          reports
            .flatMap(({ builds }) => builds)
            .find((build) => build.host === host && build.atMs === atMs));
    if (packed === undefined) {
      const note = `${name}: a plan copies no image, so it has no digest for ${describe(candidate)}.`;
      return { ...resolution, candidate, answer: undefined, warnings: [...warnings, note] };
    }
    const answer = await this.describe({ digest: packed.digest, source: host });
    if (answer !== undefined) return { ...resolution, candidate, answer };
    // This manager lacks an image that the managers keep, and would soon fetch it anyway.
    const kept = { kind: "kept", digest: packed.digest } as const;
    return this.#share(resolution, { ...candidate, place: kept }, []);
  }

  /** Never falls back on another image, which would be an older one. */
  async #share(
    resolution: Resolution,
    candidate: Candidate,
    authors: Reports["authors"],
  ): Promise<Resolution> {
    const { nodes, logger } = this.#options;
    const { name, reports } = resolution;
    const ownHost = reports[0]?.host ?? "";
    const sharing: Sharing = { name, ownHost, step: "copying", nodes: () => [undefined] };
    this.#sharing.add(sharing);
    try {
      const copies = new Copies(this.#options, await nodes.others({ role: ["manager"] }));
      const image = await this.#fetch(sharing, candidate, authors, copies);
      const { digest, source } = image;
      logger.info({ image: name, digest, source, origin: candidate.origin }, "image found");
      sharing.step = "copying";
      sharing.nodes = () => copies.waiting;
      const warnings = [...resolution.warnings, ...(await copies.make(image))];
      return { ...resolution, candidate, warnings, answer: await this.describe(image) };
    } catch (error) {
      logger.warn({ image: name, error: messageOf(error) }, "the cluster cannot share an image");
      const why = messageOf(error);
      const message = `${name}: the nodes cannot get ${describe(candidate)}: ${why}`;
      const answer = { status: 503, value: { message } };
      const failed = isLocal(candidate.origin) && { failure: message };
      return { ...resolution, answer, warnings: [message], ...failed };
    } finally {
      this.#sharing.delete(sharing);
    }
  }

  async #fetch(
    sharing: Sharing,
    { place, host: source, origin, atMs }: Candidate,
    authors: Reports["authors"],
    copies: Copies,
  ): Promise<KeptImage> {
    const { images, nodes, signal } = this.#options;
    const { name } = sharing;
    const bounded = withTimeout(signal, WORK_TIMEOUT_MS);
    const image = { name, source, ...(isLocal(origin) && { namedMs: { [name]: atMs } }) };
    if (place.kind === "kept") return images.keep({ ...image, digest: place.digest }, bounded);
    const node = authors[place.report];
    sharing.step = "packing";
    sharing.nodes = () => [node];
    if (node === undefined) {
      const { digest } = await images.publish(name, place.id, signal, (layer) =>
        copies.forward(name, layer),
      );
      return images.keep({ ...image, digest }, signal);
    }
    const target = `/publish?${new URLSearchParams({ name, id: place.id })}`;
    const { digest: text } = Object(await nodes.ask(node.ID, "POST", target, bounded));
    const digest = parseDigest(String(text)) ?? refuse("digest", "expected SHA-256");
    sharing.step = "copying";
    sharing.nodes = () => [undefined];
    return images.keep({ ...image, digest }, bounded, (path) => nodes.read(node.ID, path, bounded));
  }

  /** Looks on a part of the workers for an image that was found nowhere else. */
  async #warnOfUntrusted(name: string): Promise<readonly string[]> {
    const workers = (await this.#options.nodes.others({ role: ["worker"] })).filter(
      (node) => isReady(node) && node.Spec.Labels?.[BUILDER_LABEL] !== "on",
    );
    const asked = workers
      .slice(0, MOST_UNTRUSTED)
      .map((node) => this.#reportOf(node, name, ASK_TIMEOUT_MS));
    const reports = (await Promise.all(asked)).filter((report) => report !== undefined);
    const built = surveyOf(name, reports, []).candidates.find(
      ({ origin, place }) => isLocal(origin) && place.kind === "engine",
    );
    if (built === undefined) return [];
    const trust = sh`docker node update --label-add ${BUILDER_LABEL}=on ${built.host}`;
    return [
      `${name} was built on the worker ${built.host}. Other nodes get it once you trust that node: ${trust}`,
    ];
  }
}
