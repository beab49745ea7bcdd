/** Keeps the page's requests on a manager that answers, for as long as `skep ui` runs. */
import type { Readable } from "node:stream";
import { SELF_PATH } from "../../shared/features/access/api.ts";
import { type PageClient, unreachable } from "../../shared/node/page-server/upstream.ts";
import { CliError } from "../base/exit.ts";
import { type Poller, poll } from "../base/poll.ts";
import { type ApiClient, type ApiTarget, clientOf, userHeader } from "../connection/api-client.ts";

const PROBE_MS = 3_000;

export class PageManager implements PageClient {
  readonly #api: ApiClient;
  readonly #open = new Map<Readable, ApiTarget>();

  constructor(api: ApiClient) {
    this.#api = api;
  }

  send: PageClient["send"] = async (request) => {
    const headers = { ...request.headers, ...userHeader(this.#api.target) };
    const answer = await this.#api.send({ ...request, headers }).catch(rethrow);
    this.#keep(answer, this.#api.target);
    return answer;
  };

  /** `ApiClient.upgrade` would tie all later changes to this manager. */
  upgrade: PageClient["upgrade"] = async (request) => {
    const { target } = this.#api;
    const upgraded = await clientOf(target).upgrade(request).catch(rethrow);
    if (upgraded.socket !== undefined) this.#keep(upgraded.socket, target);
    return upgraded;
  };

  /**
   * Probes until Ctrl-C. A stream from a dead machine is only silent, and only a request that waits
   * makes the client look for another manager. The page opens its streams again when they end.
   */
  async watch(context: Required<Poller>, everyMs: number = PROBE_MS): Promise<void> {
    const { signal } = context;
    const ask = async (): Promise<void> => {
      await this.#api.call(SELF_PATH, { signal }).catch((error: unknown) => {
        // The page shows that no manager answers.
        if (!(error instanceof CliError)) throw error;
      });
      for (const [stream, target] of this.#open)
        if (target !== this.#api.target) stream.destroy(new Error("its manager is silent"));
    };
    await poll(context, { everyMs, pausesFirst: true, ask, until: () => false }).catch(
      (error: unknown) => {
        if (!signal.aborted) throw error;
      },
    );
  }

  #keep(stream: Readable, target: ApiTarget): void {
    this.#open.set(stream, target);
    // Its reader gets the error. One that has gone must not end the process.
    stream.once("close", () => this.#open.delete(stream)).on("error", () => {});
  }
}

function rethrow(error: unknown): never {
  throw error instanceof CliError ? unreachable(error) : error;
}
