/**
 * Gives a container the cluster's log limit, unless the engine's configuration has its own. No
 * route shows that configuration, so this looks at a container that it creates and never starts.
 */
import type { Driver } from "../../../shared/domain/spec.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import type { EngineClient } from "../../engine/client-driver.ts";
import { EngineError } from "../../engine/client-driver.ts";
import { PartRemoved, type RunnableTask } from "../runtime.ts";
import { taskTemplate } from "./container-plan.ts";
import { type EngineLogConfig, isLogChosen, limitOptions } from "./log-options.ts";
import { asPartRemoved } from "./rejection.ts";

type Client = Pick<EngineClient, "call" | "isPodman">;

/** The name is fixed, so that the next skepd removes what a killed one has left. */
const PROBE = "skep-log-settings";

export class LogOptions {
  readonly #client: Client;
  readonly #onUnknown: (reason: string) => void;
  #engine: Promise<EngineLogConfig> | undefined;

  /** @param onUnknown hears why a container gets no limit, if the engine refuses the probe */
  constructor(client: Client, onUnknown: (reason: string) => void) {
    this.#client = client;
    this.#onUnknown = onUnknown;
  }

  /** The engine reads its log options only at its start. */
  forgetEngine(): void {
    this.#engine = undefined;
  }

  /** @param image the engine's name of the task's image */
  async driverFor(
    runnable: RunnableTask,
    image: string,
    signal: AbortSignal,
  ): Promise<Driver | undefined> {
    const asked = taskTemplate(runnable).LogDriver ?? runnable.defaultLogDriver;
    const { logLimit } = runnable;
    if (logLimit === undefined || isLogChosen(asked) || image === "") return asked;
    try {
      const engine = await untilAborted(this.#engineConfig(image), signal);
      const added = limitOptions(logLimit, engine, await this.#client.isPodman(signal));
      return { Options: { ...added, ...asked?.Options } };
    } catch (error) {
      if (!(error instanceof EngineError)) throw error;
      // Another agent of this engine may be removing the probe.
      const removed = error.status === 409 ? new PartRemoved(error.message) : asPartRemoved(error);
      if (removed !== undefined) throw removed;
      this.#onUnknown(error.message);
      return asked;
    }
  }

  /** Tasks that arrive together share one probe. A failure is not kept. */
  #engineConfig(image: string): Promise<EngineLogConfig> {
    this.#engine ??= this.#probe(image, new AbortController().signal).catch((error: unknown) => {
      this.#engine = undefined;
      throw error;
    });
    return this.#engine;
  }

  async #probe(Image: string, signal: AbortSignal): Promise<EngineLogConfig> {
    const client = this.#client;
    const body = { Image, Entrypoint: ["true"], HostConfig: { NetworkMode: "none" } };
    const request = { query: { name: PROBE }, body };
    await client.call("POST", "/containers/create", request, signal).catch((error: unknown) => {
      // Podman refuses a name that is taken with the status 500.
      if (!(error instanceof EngineError && /already in use/.test(error.message))) throw error;
    });
    try {
      const path = `${(await client.isPodman(signal)) ? "/libpod" : ""}/containers/${PROBE}/json`;
      type Probe = { readonly HostConfig?: { readonly LogConfig?: EngineLogConfig } };
      return (await client.call<Probe>("GET", path, {}, signal)).HostConfig?.LogConfig ?? {};
    } finally {
      const removal = { query: { v: true }, expected: [404, 409] };
      await client.call("DELETE", `/containers/${PROBE}`, removal, signal);
    }
  }
}
