/** Reads what a backup needs from this node's manager, also through an election or its restart. */

import type { IncomingMessage } from "node:http";
import type { AnswerOf, KnownPath, RouteAt } from "../../../shared/contract/lookup.ts";
import { AS_SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { verifiedBytes } from "../../../shared/node/backup-file.ts";
import { isRefusal, readRefusal, readText } from "../../../shared/node/docker-client/answers.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import { Upstream } from "../../http/upstream-driver.ts";

export interface UsedImages {
  /** The images of the services, and of the versions that they can go back to. */
  readonly all: readonly string[];
  readonly current: readonly string[];
}

const PATIENCE_MS = 120_000;
const RETRY_MS = 1_000;

export class LocalManager {
  readonly #upstream: Upstream;
  readonly #clock: Clock;

  constructor(socket: string, clock: Clock) {
    this.#upstream = new Upstream({ kind: "unix", path: socket }, "this node's manager");
    this.#clock = clock;
  }

  async usedImages(signal: AbortSignal): Promise<UsedImages> {
    const json = <Path extends string>(
      target: KnownPath<"GET", Path>,
    ): Promise<AnswerOf<RouteAt<"GET", Path>>> =>
      this.#patiently(signal, async () => {
        const answer = await this.#ask(target, signal);
        return JSON.parse(await readText(answer).catch(brokenOff));
      });
    const services = await json("/services");
    return {
      all: await json("/skep/v1/used-images"),
      current: services.flatMap(({ Spec }) => Spec.TaskTemplate?.ContainerSpec?.Image ?? []),
    };
  }

  /** Calls `use` again if the state's bytes break off. They fail before their end if they are damaged. */
  withState<Result>(
    use: (bytes: AsyncIterable<Uint8Array>) => Promise<Result>,
    signal: AbortSignal,
  ): Promise<Result> {
    return this.#patiently(signal, async () => {
      const answer = await this.#ask("/skep/v1/backup", signal);
      try {
        return await use(verifiedBytes(answer));
      } catch (error) {
        // A reader that gives up destroys the answer too, but without this code.
        const cause = answer.errored as NodeJS.ErrnoException | null;
        if (cause?.code === "ECONNRESET") brokenOff(cause);
        throw error;
      } finally {
        answer.destroy();
      }
    });
  }

  async #ask(target: string, signal: AbortSignal): Promise<IncomingMessage> {
    const answer = await this.#upstream.ask({ method: "GET", target, headers: AS_SKEPD, signal });
    if (!isRefusal(answer)) return answer;
    const { message, reason } = await readRefusal(answer);
    throw new ClusterError("UNAVAILABLE", message, { reason });
  }

  async #patiently<Result>(signal: AbortSignal, attempt: () => Promise<Result>): Promise<Result> {
    for (let untilMs: number | undefined; ; await sleep(this.#clock, RETRY_MS, signal)) {
      signal.throwIfAborted();
      try {
        return await attempt();
      } catch (error) {
        untilMs ??= this.#clock.now() + PATIENCE_MS;
        const mayPass = error instanceof ClusterError && error.code === "UNAVAILABLE";
        if (!mayPass || this.#clock.now() >= untilMs) throw error;
      }
    }
  }
}

function brokenOff(cause: unknown): never {
  const message = `the answer of this node's manager broke off: ${messageOf(cause)}`;
  throw new ClusterError("UNAVAILABLE", message, { cause });
}
