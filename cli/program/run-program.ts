/** Runs a command line of `skep`, a client of skepd's Docker API, and ends with its exit code. */

import { type Command, CommanderError } from "commander";
import type { Address } from "../../shared/domain/advice.ts";
import { tooOldText } from "../../shared/domain/live-peers.ts";
import { waitForFarServers } from "../../shared/node/far-servers.ts";
import { escapedLine, plainText } from "../../shared/util/plain-text.ts";
import { outliveReaders } from "../base/closed-output-driver.ts";
import { paint, paintTable, paintWarning } from "../base/colour.ts";
import { asCliError, EXIT, isBrokenOff, RefusalError, WouldChange } from "../base/exit.ts";
import { ApiClient, isLogin, targetFrom } from "../connection/api-client.ts";
import type { DockerEndpoint } from "../connection/docker-context.ts";
import {
  type Choice,
  choiceText,
  chooseEndpoint,
  type GlobalOptions,
  isRemote,
  tlsFrom,
} from "../connection/endpoint.ts";
import { Failover } from "../connection/failover-driver.ts";
import { isForOneMachine } from "../connection/wrong-target.ts";
import type { CliContext } from "../context/context.ts";
import { warn } from "../context/context.ts";
import { withStrayVariable } from "../context/default-context.ts";
import { explainRefusal } from "../errors/explain-driver.ts";
import { addressDuring, addressed } from "./addressed.ts";
import { addressFrom } from "./advice-target.ts";
import { wordsOf } from "./root-command.ts";

/**
 * Skep's TLS flags have docker's names. Over ssh, docker uses skep's tunnel: its own way needs
 * docker 24 here, a docker CLI there, a login for each connection and a shell that prints nothing.
 */
async function dockerFlagsOf(
  endpoint: DockerEndpoint,
  api: ApiClient,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { tunnel, name: host } = await api.pin();
  if (tunnel !== undefined)
    return [`--host=unix://${await tunnel.spares.serveDocker(await tunnel(), signal)}`];
  return Object.entries({ ...endpoint, host }).map(([name, value]) => `--${name}=${value}`);
}

/** Node.js reads NO_COLOR and TERM. */
function hasColours(stream: NodeJS.WriteStream): boolean {
  return stream.isTTY === true && stream.hasColors();
}

function contextFor(
  options: () => GlobalOptions,
  running: () => Command,
  signal: AbortSignal,
  finishFirst: () => void,
  endWithReader: (exitCode?: number) => void,
): CliContext & { readonly chosen: () => Choice | undefined } {
  let chosen: Choice | undefined;
  let client: ApiClient | undefined;
  let unnamed: Choice | undefined;
  const { env } = process;
  const choice = (): Choice => chooseEndpoint(options(), env);
  const name = (): string => wordsOf(running()).join(" ");
  let fromHere: Address | undefined;
  const adviseFor = (flags: GlobalOptions): void => {
    fromHere = addressFrom(flags, env, process.stderr.isTTY);
  };
  const address: Address = (command, runsOn) => fromHere?.(command, runsOn) ?? command;
  const advise = (text: string): string => addressed(text, addressDuring(name(), address));
  const nameCluster = (): void => {
    if (unnamed === undefined) return;
    const reached = choiceText({ ...unnamed, endpoint: { host: api().target.name } });
    process.stderr.write(`${escapedLine(`Cluster: ${reached}`)}\n`);
    unnamed = undefined;
  };
  const note = (text: string): void => {
    const plain = plainText(advise(text));
    process.stderr.write(hasColours(process.stderr) ? paintWarning(plain) : plain);
  };
  const api = (): ApiClient => {
    if (client !== undefined) return client;
    chosen = choice();
    const { endpoint, context } = chosen;
    const { host } = endpoint;
    const target = targetFrom(host, tlsFrom(endpoint));
    const staysPut = isForOneMachine(name(), running().processedArgs, running().opts());
    const how = { host, signal, staysPut, note: (line: string) => warn({ note }, line) };
    const isKnown = context !== undefined && (target.tunnel !== undefined || isLogin(target));
    const failover = isKnown ? new Failover(target, { ...how, name: context }) : undefined;
    const onTooOld = (version: string): void => warn({ note }, tooOldText(endpoint.host, version));
    client = new ApiClient(target, { beforeChange: nameCluster, onTooOld }, failover);
    if (isRemote(endpoint)) unnamed = chosen;
    adviseFor(options());
    return client;
  };
  return {
    api,
    chosen: () => chosen,
    dockerFlags: () => dockerFlagsOf(choice().endpoint, api(), signal),
    nameCluster,
    address,
    advise,
    adviseFor,
    write: (text) => {
      const plain = process.stdout.isTTY ? plainText(text) : text;
      process.stdout.write(hasColours(process.stdout) ? paintTable(plain) : plain);
    },
    raw: (text) => void process.stdout.write(text),
    note,
    rawNote: (text) => void process.stderr.write(text),
    screen: !process.stdout.isTTY ? "none" : hasColours(process.stdout) ? "colour" : "plain",
    interactive: process.stderr.isTTY === true,
    signal,
    finishFirst,
    endWithReader,
    now: () => Date.now(),
    accepted: new Set(),
  };
}

/** An error may have several lines, but a word of the command line that it quotes has one. */
function asText(message: string): string {
  const words = process.argv.filter((word) => word.trim() !== "" && escapedLine(word) !== word);
  return plainText(words.reduce((text, word) => text.split(word).join(escapedLine(word)), message));
}

/** For a command that has `--exit-code`, a wrong option, host or context must not look like a change. */
function usageCodeOf({ args, commands }: Command): number {
  const [command] = args.flatMap((word) => commands.filter((one) => one.name() === word));
  return command?.options.some(({ long }) => long === "--exit-code") ? EXIT.failed : EXIT.usage;
}

/** @param argv without node and script */
export async function runProgram(
  programFor: (context: CliContext) => Command,
  argv: readonly string[],
): Promise<number> {
  waitForFarServers();
  const interrupt = new AbortController();
  let stubborn = false;
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => {
      if (!interrupt.signal.aborted) interrupt.abort();
      else if (!stubborn) process.exit(EXIT.interrupted);
    });
  }
  const context = contextFor(
    () => program.opts<GlobalOptions>(),
    () => running,
    interrupt.signal,
    () => {
      stubborn = true;
    },
    outliveReaders(),
  );
  const program: Command = programFor(context);
  // The subcommands share this object with the program.
  program.configureOutput().outputError = (text, write) => write(asText(text));
  let running: Command = program;
  program.hook("preAction", (_program, command) => {
    running = command;
  });
  try {
    await program.parseAsync([...argv], { from: "user" });
    return EXIT.ok;
  } catch (error) {
    if (error instanceof CommanderError)
      return error.exitCode === 0 ? EXIT.ok : usageCodeOf(program);
    // Ctrl-C breaks a stream or a pause off, which needs no message.
    const isCut = isBrokenOff(error) || (error instanceof Error && error.name === "AbortError");
    if (interrupt.signal.aborted && isCut) return EXIT.interrupted;
    const known = asCliError(error);
    if (known === undefined) throw error;
    const name = hasColours(process.stderr) ? paint("red", "skep:") : "skep:";
    const message =
      known instanceof RefusalError ? await explainRefusal(context, known, running) : known.message;
    const advised = context.advise?.(message) ?? message;
    const text = asText(withStrayVariable(advised, known, context.chosen()));
    if (text !== "") process.stderr.write(`${name} ${text}\n`);
    if (interrupt.signal.aborted) return EXIT.interrupted;
    const isUsage = known.exitCode === EXIT.usage && !(known instanceof WouldChange);
    return isUsage ? usageCodeOf(program) : known.exitCode;
  }
}
