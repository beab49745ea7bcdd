/** The option that names the engine of the Swarm's manager. */

import type { Command } from "commander";
import type { ApiRequest } from "../../../shared/node/docker-client/docker-client.ts";
import { CliError, EXIT, UnreachableError } from "../../base/exit.ts";
import { whyAbsent } from "../../base/system-errors.ts";
import { ApiClient, clientOf, targetFrom } from "../../connection/api-client.ts";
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
  const target = targetFrom(engine);
  const explain = (error: unknown): never => {
    const cause = error instanceof UnreachableError ? whyAbsent(error.cause) : undefined;
    if (cause === undefined) throw error;
    const message = `cannot reach the engine at ${engine}: ${cause}. Name another with --engine.`;
    throw new CliError(EXIT.unavailable, message);
  };
  const send = (request: ApiRequest) => clientOf(target).send(request).catch(explain);
  return new ApiClient(target, {}, { target, send, pin: async () => target });
}
