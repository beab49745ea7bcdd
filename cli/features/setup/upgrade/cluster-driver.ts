/** Reads the cluster from whichever manager answers, because each one restarts in turn. */

import type { KnownPath } from "../../../../shared/contract/lookup.ts";
import type { SwarmInfo } from "../../../../shared/domain/api/api-types.ts";
import { verdictsOf } from "../../../api/api-verdict.ts";
import { asCliError, CliError, EXIT } from "../../../base/exit.ts";
import { poll } from "../../../base/poll.ts";
import type { AnswerAt, ApiClient } from "../../../connection/api-client.ts";
import type { CliContext } from "../../../context/context.ts";
import type { Cluster } from "./plan.ts";

const ANSWER_MS = 20_000;
const RETRY_MS = 1_000;
/** A manager that restarts is back by then. */
const PATIENCE_MS = 30_000;

export function get<Path extends string>(
  api: ApiClient,
  path: KnownPath<"GET", Path>,
  signal: AbortSignal,
): Promise<AnswerAt<"GET", Path>> {
  return api.call<Path>(path, { signal, timeoutMs: ANSWER_MS });
}

export async function readInfo(api: ApiClient, signal: AbortSignal): Promise<Partial<SwarmInfo>> {
  return (await get(api, "/info", signal))?.Swarm ?? {};
}

/** Runs `ask` again for a while if nobody answers. */
export function whenAvailable<Answer>(
  context: CliContext,
  ask: () => Promise<Answer>,
): Promise<Answer> {
  return poll(context, {
    everyMs: RETRY_MS,
    deadline: context.now() + PATIENCE_MS,
    ask,
    until: () => true,
    retries: (error) => asCliError(error)?.exitCode === EXIT.unavailable,
  });
}

export class Managers {
  protected readonly context: CliContext;
  #apis: readonly ApiClient[];

  /** @param apis all of one cluster */
  constructor(context: CliContext, apis: readonly ApiClient[]) {
    this.context = context;
    this.#apis = apis;
  }

  /** Tries each manager, first the one that has answered last. */
  ask<Answer>(question: (api: ApiClient) => Promise<Answer>): Promise<Answer> {
    return whenAvailable(this.context, async () => {
      let failure = "";
      for (const api of this.#apis) {
        try {
          const answer = await question(api);
          this.#apis = [api, ...this.#apis.filter((other) => other !== api)];
          return answer;
        } catch (error) {
          const known = asCliError(error);
          if (known === undefined || this.context.signal.aborted) throw error;
          failure = known.message;
        }
      }
      throw new CliError(EXIT.unavailable, `no manager answers: ${failure}`);
    });
  }

  /** One request at a time, because sshd allows a connection only ten sessions, or fewer. */
  read(): Promise<Cluster> {
    const { signal } = this.context;
    return this.ask(async (api) => {
      const nodes = await get(api, "/nodes", signal);
      const services = await get(api, "/services", signal);
      const tasks = await get(api, "/tasks", signal);
      const list = await get(api, "/skep/v1/problems", signal);
      return {
        nodes,
        services,
        tasks,
        verdicts: verdictsOf(services, tasks, nodes),
        problems: list.problems.filter(({ kind }) => kind !== "mixed-versions"),
        isSettling: list.settling === true,
        atMs: list.atMs,
        http: await get(api, "/skep/v1/http", signal),
      };
    });
  }
}
