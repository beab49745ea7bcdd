/** Refuses a service with more published ports than a request can hold. */

import { MAX_PORTS } from "../../shared/domain/specs/published-ports.ts";
import { CliError, EXIT } from "../base/exit.ts";

export const FEWER_PORTS = "Publish a smaller range, or give the service network_mode: host";

export function checkPortCount(service: string, ports: number): void {
  if (ports <= MAX_PORTS) return;
  const fault = `service ${service} publishes ${ports} ports: expected at most ${MAX_PORTS}`;
  throw new CliError(EXIT.failed, `${fault}. ${FEWER_PORTS}`);
}
