/** Answers the calls that `skep migrate` makes on this node, through a manager. */

import type { IncomingMessage, ServerResponse } from "node:http";
import type { AnswerOf } from "../../../shared/contract/lookup.ts";
import { noRoute } from "../../../shared/domain/api/refusals.ts";
import { NODE_CALLS, NODES_PATH } from "../../../shared/features/migration/api.ts";
import type { ProxyAddress } from "../../../shared/node/docker-client/connections.ts";
import { ClusterError, refusalOf } from "../../../shared/util/errors.ts";
import { forward } from "../../http/forward-driver.ts";
import { sendJson, sendRefusal } from "../../http/messages-driver.ts";
import { Upstream } from "../../http/upstream-driver.ts";

export class MigrationCalls {
  /** The capability sets this when the node enters its cluster. */
  takenOver: () => readonly string[] = () => [];
  readonly #engine: Upstream | undefined;
  #isLocked = false;

  constructor(engine: ProxyAddress | undefined) {
    this.#engine = engine && new Upstream(engine, "the container engine");
  }

  /** Returns false for a request that is not about a migration. */
  readonly answer = (request: IncomingMessage, response: ServerResponse): boolean => {
    if (!request.url?.startsWith(`${NODES_PATH}/`)) return false;
    this.#answer(request.url.slice(NODES_PATH.length), request, response)
      .catch((error: unknown) => {
        if (response.headersSent) throw error;
        return sendRefusal(request, response, refusalOf(error));
      })
      .catch(() => response.destroy());
    return true;
  };

  async #answer(call: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (call === NODE_CALLS.ports)
      return sendJson(
        response,
        this.takenOver() satisfies AnswerOf<"GET /skep/v1/migration/nodes/:id/ports">,
      );
    if (call === NODE_CALLS.lock) return this.#lock(response);
    if (!call.startsWith(`${NODE_CALLS.engine}/`)) {
      throw noRoute();
    }
    if (this.#engine === undefined) {
      throw new ClusterError("FAILED_PRECONDITION", "its skepd drives no container engine", {
        reason: { kind: "no-engine" },
      });
    }
    const gone = new AbortController();
    response.once("close", () => gone.abort());
    const target = call.slice(NODE_CALLS.engine.length);
    await forward(request, response, this.#engine, target, { signal: gone.signal });
  }

  #lock(response: ServerResponse): void {
    if (this.#isLocked) {
      throw new ClusterError("ALREADY_EXISTS", "another `skep migrate` is running: let it end");
    }
    this.#isLocked = true;
    response.once("close", () => {
      this.#isLocked = false;
    });
    response.writeHead(200, { "Content-Type": "text/plain" }).write("locked\n");
  }
}
