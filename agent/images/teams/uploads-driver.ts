/** Makes an image of a team's stack from uploaded layers, and gives it to the other managers. */
import type { Readable } from "node:stream";
import { type ApiCaller, callerHeaders } from "../../../shared/domain/api/api-caller.ts";
import { AGENT_HEADER } from "../../../shared/domain/api/docker-api.ts";
import { parseDigest } from "../../../shared/domain/images/image-manifest.ts";
import {
  notTeamsText,
  parseUploadName,
  RECORD_UPLOAD_PATH,
  type StackUploads,
  UPLOADS_PATH,
  type Upload,
  type UploadAnswer,
} from "../../../shared/features/access/uploads.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { sh } from "../../../shared/util/command-line.ts";
import {
  base64,
  boolean,
  conform,
  object,
  refuse,
  show,
  string,
} from "../../../shared/util/document.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { Digest } from "../../../shared/util/ids.ts";
import { Copies, type CopiesOptions, WORK_TIMEOUT_MS } from "../copies-driver.ts";
import type { Images } from "../images-driver.ts";
import type { Nodes } from "../nodes-driver.ts";
import { type Blob, formatManifest, parseImageConfig } from "./image-config.ts";
import { Layers } from "./layers-driver.ts";

export interface UploadsOptions extends CopiesOptions {
  readonly images: Pick<Images, "store" | "keep">;
  readonly nodes: Pick<Nodes, "api" | "ask" | "others">;
}

const REQUEST = object({ Name: string, EngineID: string, Config: base64, Built: boolean });

/** Lists the teams' stacks that the caller has, or only the one with this name. */
export function teamStacks(
  nodes: Pick<Nodes, "api">,
  caller: ApiCaller,
  stack: string | undefined,
): Promise<readonly StackUploads[]> {
  const query = stack === undefined ? "" : (`?${new URLSearchParams({ stack })}` as const);
  return nodes.api(`${UPLOADS_PATH}${query}`, callerHeaders(caller));
}

/** A client sends no manifest: this class writes it, from content that it has checked. */
export class Uploads {
  readonly #options: UploadsOptions;
  readonly #layers: Layers;

  constructor(options: UploadsOptions) {
    this.#options = options;
    this.#layers = new Layers(options.images.store, options.clock);
  }

  async addLayer(caller: ApiCaller, stack: string, digest: string, body: Readable): Promise<void> {
    const { Owner } = await this.#stackOf(caller, stack);
    await this.#layers.receive(Owner, digestIn("digest", digest), body);
  }

  /** @param document an `UploadRequest` */
  async addImage(caller: ApiCaller, stackName: string, document: unknown): Promise<UploadAnswer> {
    const stack = await this.#stackOf(caller, stackName);
    const { Config, Built: isBuild = false, ...given } = conform(document, REQUEST, "");
    const Name = parseUploadName(given.Name ?? "");
    const EngineID = digestIn("EngineID", given.EngineID ?? "");
    if (Config === undefined) return this.#addAgain(caller, stack, { Name, EngineID }, isBuild);
    const bytes = Buffer.from(Config, "base64");
    const { layers, os: OS, architecture: Architecture } = parseImageConfig(bytes);
    const found = await this.#layers.find(stack, layers);
    const Missing = [...new Set(layers)].filter((layer) => !found.has(layer));
    if (Missing.length > 0) return { Missing, Warnings: [] };
    const blobs = layers.flatMap((layer) => found.get(layer) ?? []);
    const manifest = await this.#store(
      Buffer.from(formatManifest(await this.#store(bytes), blobs)),
    );
    const image = { Name, Digest: manifest.digest, EngineID, OS, Architecture };
    const answer = await this.#record(caller, stack, image, isBuild);
    this.#layers.settle(stack.Owner, layers);
    return answer;
  }

  /** An unchanged build needs no content, also under a new tag. */
  async #addAgain(
    caller: ApiCaller,
    stack: StackUploads,
    { Name, EngineID }: Pick<Upload, "Name" | "EngineID">,
    isBuild: boolean,
  ): Promise<UploadAnswer> {
    const unknown = { Missing: [], Warnings: [] };
    const earlier = stack.Uploads.find((one) => one.EngineID === EngineID);
    if (earlier === undefined) return unknown;
    const { CreatedAt: _, ...image } = earlier;
    return this.#record(caller, stack, { ...image, Name }, isBuild).catch((error: unknown) => {
      // The managers have removed its content.
      if (error instanceof ClusterError && error.code === "NOT_FOUND") return unknown;
      throw error;
    });
  }

  /** The kept image gets no `namedMs`, so no other stack's name resolves to it. */
  async #record(
    caller: ApiCaller,
    { Stack }: StackUploads,
    Image: Upload,
    isBuild: boolean,
  ): Promise<UploadAnswer> {
    const { images, nodes, signal } = this.#options;
    const source = `upload to ${Stack}`;
    const wanted = { digest: Image.Digest as Digest, name: Image.Name, source, isBuild };
    const kept = await images.keep(wanted, withTimeout(signal, WORK_TIMEOUT_MS));
    const copies = new Copies(this.#options, await nodes.others({ role: ["manager"] }));
    const Warnings = await copies.make(kept);
    const headers = { ...callerHeaders(caller), [AGENT_HEADER]: "1" };
    await nodes.api(`${RECORD_UPLOAD_PATH}/${encodeURIComponent(Stack)}`, headers, Image);
    return { Image, Missing: [], Warnings };
  }

  async #store(bytes: Uint8Array): Promise<Blob> {
    return { digest: await this.#options.images.store.add(undefined, [bytes]), size: bytes.length };
  }

  async #stackOf(caller: ApiCaller, name: string): Promise<StackUploads> {
    const [stack] = await teamStacks(this.#options.nodes, caller, name);
    if (stack !== undefined) return stack;
    if (caller.kind !== "login") refuse("", notTeamsText(name), "NOT_FOUND");
    const give = sh`skep access update ${caller.name} --stack ${name}`;
    const handOver = sh`skep access hand-over ${name}`;
    const remedy = `An admin gives it with \`${give}\`, and \`${handOver}\` if it exists`;
    return refuse(
      "",
      `${caller.name} does not have the stack ${name}. ${remedy}`,
      "PERMISSION_DENIED",
    );
  }
}

function digestIn(field: string, text: string): Digest {
  return parseDigest(text) ?? refuse(field, `${show(text)}: expected a SHA-256 digest`);
}
