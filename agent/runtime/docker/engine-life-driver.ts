/**
 * Finds out when the engine started, since containers that it stopped may exit with 0 and look
 * finished. dockerd creates its default bridge at each start, unless containers still run.
 */
import type { Clock, Instant } from "../../../shared/util/clock.ts";
import type { EngineClient } from "../../engine/client-driver.ts";
import type { EngineNetwork } from "../../engine/engine-types.ts";

export class EngineLife {
  readonly #client: Pick<EngineClient, "call">;
  readonly #clock: Pick<Clock, "now">;
  /** Stands in for the start of an engine without a bridge (`--bridge=none`). */
  #reconnectedMs: Instant;
  #isConnected = true;

  /** @param bootedMs when the machine started; no engine is older */
  constructor(
    client: Pick<EngineClient, "call">,
    clock: Pick<Clock, "now">,
    bootedMs: Instant = 0,
  ) {
    this.#reconnectedMs = bootedMs;
    this.#client = client;
    this.#clock = clock;
  }

  get isConnected(): boolean {
    return this.#isConnected;
  }

  /** The stream of events broke. */
  disconnected(): void {
    this.#isConnected = false;
  }

  connected(): void {
    if (!this.#isConnected) this.#reconnectedMs = this.#clock.now();
    this.#isConnected = true;
  }

  /**
   * Asks each time, on a new connection. While Docker 20.10 stops its containers, it refuses new
   * connections but still answers on open ones. The call then fails, and the next engine answers.
   */
  async hasEndedSince(instant: Instant, signal: AbortSignal): Promise<boolean> {
    const request = { expected: [404], newConnection: true };
    const path = "/networks/bridge";
    const bridge = await this.#client.call<EngineNetwork | undefined>("GET", path, request, signal);
    if (bridge !== undefined) return instant < Date.parse(bridge.Created ?? "");
    return !this.#isConnected || instant < this.#reconnectedMs;
  }
}
