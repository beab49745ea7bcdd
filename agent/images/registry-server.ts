/**
 * The registry on loopback from which this node's engine pulls the cluster's images, and to which it
 * pushes its own. Docker's API can export only whole images; with a registry, it transfers only the
 * layers that are missing.
 */
import { createHash, randomBytes, randomUUID, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { parseDigest, parseManifest } from "../../shared/domain/images/image-manifest.ts";
import { untilClosed } from "../../shared/node/abort-with.ts";
import { readFileIfAny, writeFileAtomic } from "../../shared/node/atomic-file.ts";
import {
  type ContentPath,
  contentPathOf,
  sendContent,
  sendError,
  startOf,
} from "../../shared/node/images/content-server.ts";
import type { Content, ContentStore, Upload } from "../../shared/node/images/content-store.ts";
import { createServer } from "../../shared/node/owned/http.ts";
import { readBytes } from "../../shared/node/read-bytes.ts";
import { refuse } from "../../shared/util/document.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { Digest } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { encodeAuth } from "../engine/client-driver.ts";
import { HTTP_LIMITS, sendEmpty } from "../http/messages-driver.ts";

export interface RegistryOptions {
  readonly store: ContentStore;
  /** Reads from other nodes. */
  readonly elsewhere: (
    path: ContentPath,
    from: number,
    signal: AbortSignal,
  ) => Promise<Content | undefined>;
  /** Remembers the port, which is part of the images' names in the engine. */
  readonly portFile: string;
  /** Gets each layer when the engine begins to push it. */
  readonly onUpload?: (upload: Upload) => void;
  readonly logger: Logger;
}

const USER = "skepd";

export class Registry {
  readonly #options: RegistryOptions;
  /** Other users of this machine reach loopback too. */
  readonly #password = randomBytes(32).toString("base64url");
  readonly #uploads = new Map<string, Upload>();
  #pushed: Digest | undefined;
  /** Why a request of the present push has failed. An engine reports only the status. */
  failure: unknown;
  /** One request carries a whole layer, which takes longer than Node allows by default. */
  readonly #server = createServer(HTTP_LIMITS, (request, response) => {
    this.#answer(request, response).catch((error: unknown) => this.#fail(request, response, error));
  });

  constructor(options: RegistryOptions) {
    this.#options = options;
  }

  /** The value of X-Registry-Auth. */
  get credentials(): string {
    const login = { username: USER, password: this.#password };
    return encodeAuth(Buffer.from(JSON.stringify(login)));
  }

  /**
   * @param wanted 0: the last port if it is free, else any
   * @returns the port
   */
  async listen(wanted = 0): Promise<number> {
    const { portFile } = this.#options;
    const before = Number((await readFileIfAny(portFile)) ?? 0);
    const port = await (wanted === 0
      ? this.#listenAt(before).catch(() => this.#listenAt(0))
      : this.#listenAt(wanted));
    if (port !== before) await writeFileAtomic(portFile, String(port), 0o600);
    return port;
  }

  async #listenAt(port: number): Promise<number> {
    await once(this.#server.listen(port, "127.0.0.1"), "listening");
    return (this.#server.address() as AddressInfo).port;
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  /** @returns the image of the last push; engines tell its digest in different ways, or not */
  takePushed(): Digest {
    const digest = this.#pushed;
    this.#pushed = undefined;
    if (digest === undefined) throw new ClusterError("UNAVAILABLE", "the engine pushed no image");
    return digest;
  }

  /** After a push that broke off. */
  async discardUploads(): Promise<void> {
    const uploads = [...this.#uploads.values()];
    this.#uploads.clear();
    await Promise.all(uploads.map((upload) => upload.discard()));
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (!this.#knows(request)) {
      response.setHeader("WWW-Authenticate", `Basic realm="${USER}"`);
      return sendError(response, 401, "expected the password of skepd");
    }
    const url = new URL(request.url ?? "", "http://skepd");
    if (/^\/v2\/?$/.test(url.pathname)) return sendEmpty(response, 200);
    if (request.method === "GET" || request.method === "HEAD") {
      return this.#read(request, response);
    }
    const [, name = "", uploadId] = /^\/v2\/(.+)\/blobs\/uploads\/(.*)$/.exec(url.pathname) ?? [];
    if (uploadId !== undefined) {
      const upload = { name, id: uploadId, digest: url.searchParams.get("digest") ?? "" };
      return this.#receive(request, response, upload);
    }
    if (request.method === "PUT" && /^\/v2\/.+\/manifests\/[^/]+$/.test(url.pathname)) {
      return this.#addManifest(request, response);
    }
    sendError(response, 404, "page not found");
  }

  #knows({ headers: { authorization = "" } }: IncomingMessage): boolean {
    const given = Buffer.from(authorization.replace(/^Basic /, ""), "base64");
    const expected = Buffer.from(`${USER}:${this.#password}`);
    return given.length === expected.length && timingSafeEqual(given, expected);
  }

  async #read(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { store, elsewhere } = this.#options;
    const path = contentPathOf(request.url ?? "");
    // Only digests are known here. The engine asks for the tag before it pushes.
    if (path === undefined) return sendError(response, 404, "expected a digest");
    const gone = untilClosed(response, "the engine");
    const from = startOf(request);
    const own = await store.open(path.digest, from);
    // A push leaves out the layers that are found here.
    const isPush = path.kind === "blobs" && request.method === "HEAD";
    const found = own ?? (isPush ? undefined : await elsewhere(path, from, gone));
    if (found === undefined) return sendError(response, 404, `no node has ${path.digest}`);
    await sendContent(request, response, path, found);
  }

  async #receive(
    request: IncomingMessage,
    response: ServerResponse,
    {
      name,
      id: given,
      digest,
    }: { readonly name: string; readonly id: string; readonly digest: string },
  ): Promise<void> {
    const id = given || randomUUID();
    const upload = given === "" ? await this.#options.store.begin() : this.#uploads.get(id);
    if (upload === undefined) return sendError(response, 404, "this upload is over");
    this.#uploads.set(id, upload);
    if (given === "") this.#options.onUpload?.(upload);
    await upload.append(request);
    if (digest === "") {
      response.setHeader("Location", `/v2/${name}/blobs/uploads/${id}`);
      response.setHeader("Range", `0-${Math.max(0, upload.size - 1)}`);
      return sendEmpty(response, 202);
    }
    await upload.commit(parseDigest(digest) ?? refuse("digest", "expected a SHA-256 digest"));
    this.#uploads.delete(id);
    this.#created(response, `/v2/${name}/blobs/${digest}`, digest as Digest);
  }

  async #addManifest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const bytes = await readBytes(request);
    parseManifest(bytes);
    const digest = `sha256:${createHash("sha256").update(bytes).digest("hex")}` as Digest;
    await this.#options.store.add(digest, [bytes]);
    // The manifest with the tag comes last, after those of an index.
    this.#pushed = digest;
    this.#created(response, request.url ?? "", digest);
  }

  #created(response: ServerResponse, location: string, digest: Digest): void {
    response.setHeader("Location", location);
    response.setHeader("Docker-Content-Digest", digest);
    sendEmpty(response, 201);
  }

  #fail({ method }: IncomingMessage, response: ServerResponse, error: unknown): void {
    const isWrite = method !== "GET" && method !== "HEAD";
    if (isWrite && (isDiskFull(error) || !response.destroyed)) this.failure = error;
    // Engines break off transfers that they do not need.
    if (response.destroyed) return;
    this.#options.logger.warn({ error: messageOf(error) }, "an image could not be transferred");
    if (response.headersSent) response.destroy();
    else
      sendError(response, error instanceof ClusterError ? error.httpStatus : 500, messageOf(error));
  }
}

export function isDiskFull(error: unknown): boolean {
  return ["RESOURCE_EXHAUSTED", "ENOSPC", "EDQUOT"].includes(Object(error).code);
}
