/** Gives the other managers a copy of a new image, because the node that built it may die. */
import { Readable } from "node:stream";
import type { Upload } from "../../shared/node/images/content-store.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { LoopPorts } from "../../shared/util/loop-ports.ts";
import type { KeptImage } from "./images-driver.ts";
import { type ClusterNode, hostOf, isReady, type Nodes } from "./nodes-driver.ts";

export interface CopiesOptions extends LoopPorts {
  readonly nodes: Pick<Nodes, "ask">;
}

/** For a push or a copy of a large image. */
export const WORK_TIMEOUT_MS: number = 30 * 60_000;

/** The copies of one image. */
export class Copies {
  readonly #options: CopiesOptions;
  readonly #managers: readonly ClusterNode[];
  readonly #waiting: Set<ClusterNode>;

  /** @param managers all but this one */
  constructor(options: CopiesOptions, managers: readonly ClusterNode[]) {
    this.#options = options;
    this.#managers = managers;
    this.#waiting = new Set(managers.filter(isReady));
  }

  /** The managers that have neither finished nor failed. */
  get waiting(): readonly ClusterNode[] {
    return [...this.#waiting];
  }

  /**
   * Sends a layer while the engine is still packing it, which takes longer than a LAN does. Each
   * manager reads from the file at its own pace. A manager that fails fetches the layer in `make`.
   */
  forward(name: string, layer: Pick<Upload, "follow">): void {
    const { nodes, signal, logger } = this.#options;
    const send = async (node: ClusterNode): Promise<void> => {
      const body = Readable.from(layer.follow(), { objectMode: false });
      const target = `/layer?${new URLSearchParams({ name })}`;
      try {
        await nodes.ask(node.ID, "PUT", target, withTimeout(signal, WORK_TIMEOUT_MS), body);
      } catch (error) {
        // Engines begin uploads that they give up.
        logger.debug({ manager: hostOf(node), error: messageOf(error) }, "a layer was not sent");
      } finally {
        body.destroy();
      }
    };
    for (const node of this.#waiting) void send(node);
  }

  /**
   * Resolves when a majority of the managers has the image on disk. The others continue.
   * @returns a warning if no majority can have it
   */
  async make(image: KeptImage): Promise<readonly string[]> {
    const all = this.#managers.length + 1;
    const majority = Math.floor(all / 2) + 1;
    const failures: string[] = this.#managers.flatMap((one) =>
      isReady(one) ? [] : `${hostOf(one)} is away`,
    );
    let holders = 1;
    await new Promise<void>((resolve) => {
      const check = (): void => {
        if (holders >= majority || this.#waiting.size === 0) resolve();
      };
      for (const node of this.#waiting) {
        void this.#keepOn(node, image).then((failure) => {
          if (failure === undefined) holders++;
          else failures.push(`${hostOf(node)}: ${failure}`);
          this.#waiting.delete(node);
          check();
        });
      }
      check();
    });
    if (holders >= majority) return [];
    const risk = "so it may be lost with a manager. The others try again while a service uses it";
    const why = failures.join("; ");
    return [`${image.name} is on only ${holders} of ${all} managers, ${risk}. ${why}`];
  }

  /** @returns why that failed, if it did */
  async #keepOn(node: ClusterNode, image: KeptImage): Promise<string | undefined> {
    const { nodes, clock, signal, logger } = this.#options;
    const { digest, name, source, namedMs, isBuild } = image;
    const atMs = namedMs?.[name];
    const times = atMs !== undefined && { namedMs: String(atMs), nowMs: String(clock.now()) };
    const query = new URLSearchParams({ digest, name, source, ...times });
    if (isBuild !== undefined) query.set("isBuild", String(isBuild));
    try {
      await nodes.ask(node.ID, "POST", `/keep?${query}`, withTimeout(signal, WORK_TIMEOUT_MS));
      return undefined;
    } catch (error) {
      const fields = { image: name, manager: hostOf(node), error: messageOf(error) };
      logger.warn(fields, "a manager cannot keep a copy of an image");
      return messageOf(error);
    }
  }
}
