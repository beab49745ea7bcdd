/** Pushes the images of this node's engine for other nodes, and removes those that they gave it. */
import { isOwnBuild } from "../../shared/domain/images/own-builds.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { Digest } from "../../shared/util/ids.ts";
import { type EngineClient, jsonLines } from "../engine/client-driver.ts";
import type { EnginePullLine } from "../engine/engine-types.ts";
import { imagePath, parseImageReference } from "../engine/image-reference.ts";
import { isOwn, pushRepository } from "./image-names.ts";
import type { EngineImage } from "./record-origins.ts";
import { isDiskFull, type Registry } from "./registry-server.ts";
import { tagsOf } from "./spare-builds.ts";

interface ListedImage {
  readonly RepoTags?: readonly string[] | null;
  readonly RepoDigests?: readonly string[] | null;
  readonly Size: number;
}

/** Longest silence of a push: the engine compresses layers first. */
const PUSH_SILENCE_MS = 5 * 60_000;

export class EngineImages {
  readonly #client: EngineClient;

  constructor(client: EngineClient) {
    this.#client = client;
  }

  /**
   * Pushes an image to this node's registry. It goes by the id, because the name may move meanwhile.
   * @returns the manifest's digest
   */
  async push(
    { name, id }: { readonly name: string; readonly id: string },
    registry: Registry,
    port: number,
    signal: AbortSignal,
    onLine?: (line: EnginePullLine) => void,
  ): Promise<Digest> {
    const repo = pushRepository(port, name);
    const tag = parseImageReference(name).tag ?? "latest";
    const tagged = { query: { repo, tag } };
    await this.#client.call("POST", `${imagePath(id)}/tag`, tagged, signal);
    registry.failure = undefined;
    try {
      // Podman uses TLS with registries by default.
      const request = {
        query: { tag, tlsVerify: false },
        headers: { "X-Registry-Auth": registry.credentials },
        timeoutMs: PUSH_SILENCE_MS,
      };
      const path = `/images/${repo}/push`;
      const response = await this.#client.stream("POST", path, request, signal);
      response.socket.setTimeout(PUSH_SILENCE_MS);
      for await (const line of jsonLines<EnginePullLine>(response)) {
        const error = line.errorDetail?.message ?? line.error;
        // On a full disk, the engine would try again for a minute.
        if (error !== undefined || isDiskFull(registry.failure)) {
          throw registry.failure ?? new ClusterError("UNAVAILABLE", `${name}: ${error}`);
        }
        onLine?.(line);
      }
      return registry.takePushed();
    } finally {
      await registry.discardUploads();
      await this.#untag(`${repo}:${tag}`);
    }
  }

  async isOwnBuild(id: string, port: number, signal: AbortSignal): Promise<boolean> {
    const path = `${imagePath(id)}/json`;
    const image = await this.#client.call<EngineImage | undefined>(
      "GET",
      path,
      { expected: [404] },
      signal,
    );
    return image !== undefined && isOwnBuild(image.Id, tagsOf(image, port));
  }

  /**
   * Removes images that came from other nodes.
   * @param inUse digests that tasks may need at any time: a pulled image has no container yet
   * @returns the bytes of the removed images
   */
  async prune(port: number, inUse: ReadonlySet<string>, signal: AbortSignal): Promise<number> {
    const images = await this.#client.call<readonly ListedImage[]>(
      "GET",
      "/images/json",
      {},
      signal,
    );
    let bytes = 0;
    for (const { RepoTags, RepoDigests, Size } of images) {
      // Before API 1.43, an image without a tag has the tag <none>:<none>.
      const tags = (RepoTags ?? []).filter((name) => name !== "<none>:<none>");
      const names = [...tags, ...(RepoDigests ?? [])];
      if (names.some((name) => inUse.has(name.split("@")[1] ?? ""))) continue;
      const own = names.filter((name) => isOwn(port, name));
      // 409: a container uses it.
      const request = { expected: [404, 409] };
      for (const name of own) {
        const removed = await this.#client.call("DELETE", imagePath(name), request, signal);
        if (removed !== undefined && own.length === names.length) bytes += Size;
      }
    }
    return bytes;
  }

  async #untag(name: string): Promise<void> {
    const request = { expected: [404, 409] };
    // Also when the client is gone.
    const signal = AbortSignal.timeout(PUSH_SILENCE_MS);
    await this.#client.call("DELETE", imagePath(name), request, signal);
  }
}
