/** The option that names the engine of the Swarm's manager. */

import type { Command } from "commander";
import { CliError, EXIT, UnreachableError } from "../../base/exit.ts";
import { whyAbsent } from "../../base/system-errors.ts";
import { ApiClient, targetFrom } from "../../connection/api-client.ts";
import type { Engine } from "./swarm/swarm-driver.ts";

export interface EngineOption {
  readonly engine: string;
}

export function withEngine(command: Command): Command {
  return command.option(
    "--engine <address>",
    "The Docker engine of a manager of the Swarm",
    "unix:///var/run/docker.sock",
  );
}

export function engineFrom({ engine }: EngineOption): Engine {
  const client = new ApiClient(targetFrom(engine));
  return {
    call: <Answer>(...request: Parameters<ApiClient["call"]>) =>
      client.call<Answer>(...request).catch((error: unknown) => {
        const cause = error instanceof UnreachableError ? whyAbsent(error.cause) : undefined;
        if (cause === undefined) throw error;
        const message = `cannot reach the engine at ${engine}: ${cause}. Name another with --engine.`;
        throw new CliError(EXIT.unavailable, message);
      }),
  };
}
