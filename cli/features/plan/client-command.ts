/** Which clients a plan can run, and with which environment. */
import { basename } from "node:path";
import { CliError, EXIT } from "../../base/exit.ts";

/** Of docker and skep, before the subcommand. */
const OWN_SERVER = /^(?:-D?[Hc]|--host|--context)/;
const WITH_VALUE = new Set([
  ...["--config", "-l", "--log-level", "--tlscacert", "--tlscert", "--tlskey"],
]);

/** Throws if the client would talk to a server of its own choice. */
export function refuseOwnServer([program = "", ...args]: readonly string[]): void {
  if (!["docker", "skep"].includes(basename(program))) return;
  for (let at = 0; at < args.length; at++) {
    const arg = args[at] ?? "";
    if (!arg.startsWith("-")) return;
    if (OWN_SERVER.test(arg)) {
      const message = `${arg}: the command must not choose its server: give the plan's one instead`;
      throw new CliError(EXIT.failed, `${message}, like skep -H ADDRESS plan -- ${program} …`);
    }
    if (WITH_VALUE.has(arg)) at++;
  }
}

const SERVER_VARIABLES = [
  ...["DOCKER_CONTEXT", "DOCKER_TLS", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH"],
];

export function environmentFor(
  env: Readonly<Record<string, string | undefined>>,
  socketPath: string,
): Record<string, string | undefined> {
  const kept = Object.entries(env).filter(([name]) => !SERVER_VARIABLES.includes(name));
  const host = `unix://${socketPath}`;
  return { ...Object.fromEntries(kept), DOCKER_HOST: host, SKEP_HOST: host, SKEP_PLAN: "1" };
}
