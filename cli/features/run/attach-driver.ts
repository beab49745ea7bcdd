/** Connects this process to a run's command, and ends with that command's exit code. */

import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { addAbortSignal, type Duplex, type Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { exitCauseText } from "../../../shared/domain/task-reasons/container.ts";
import { reasonOf } from "../../../shared/domain/task-reasons/reason-of.ts";
import { isTerminal } from "../../../shared/domain/task-state.ts";
import {
  type CreatedRun,
  RUNS_PATH,
  type RunRequest,
  type RunStatus,
} from "../../../shared/features/run/api.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { asCliError, CliError, EXIT, isBrokenOff } from "../../base/exit.ts";
import { framesOf } from "../../base/frames.ts";
import { type CliContext, warn } from "../../context/context.ts";
import { hasRedirectedInput, useTerminal } from "../../context/terminal.ts";
import { RunWatch } from "./watch-driver.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
/** After this time for its own signal, the command gets the service's stop signal. */
const SIGNAL_GRACE_MS = 3_000;
/** What a shell reports of a program that SIGPIPE has ended. */
const BROKEN_PIPE = 141;
const LAST_OUTPUT_MS = 1_000;
const REMOVAL_TIMEOUT_MS = 10_000;
/** The engine's own keys would hold back each Ctrl-P, and nobody could attach again. */
const NO_DETACH_KEYS = encodeURIComponent("ctrl-@,ctrl-_,ctrl-^,ctrl-@,ctrl-_");

interface Session {
  readonly context: CliContext;
  readonly run: CreatedRun;
  readonly watch: RunWatch;
  /** Aborts when the run has been removed. */
  readonly over: AbortSignal;
}

interface Connections {
  readonly output: Duplex;
  /** Apart from the output, because a write to a command that has ended breaks the connection. */
  readonly input: Duplex | undefined;
  /** A broken output looks like a whole one. This answer takes the same way, and shows a break. */
  readonly witness: IncomingMessage;
}

export async function runDetached(context: CliContext, run: CreatedRun): Promise<void> {
  const watch = new RunWatch(context, run);
  try {
    const status = await watch.reach("running", context.signal);
    if (isTerminal(status.State) && status.ExitCode === undefined) throw failureOf(run, status);
  } catch (error) {
    await remove(context, run);
    throw error;
  } finally {
    watch.close();
  }
}

export async function runAttached(
  context: CliContext,
  run: CreatedRun,
  request: RunRequest,
): Promise<void> {
  const watch = new RunWatch(context, run);
  // The watch itself reports what would make this fail.
  watch.linger().catch(() => {});
  const over = new AbortController();
  const session = { context, run, watch, over: over.signal };
  // The command may print without end. The end of this process stops it, which is no success.
  context.endWithReader?.(BROKEN_PIPE);
  let witness: IncomingMessage | undefined;
  let exitCode: number;
  let isBroken: boolean;
  try {
    const prepared = await watch.reach("ready", context.signal);
    if (prepared.State !== "ready") throw failureOf(run, prepared);
    const connections = run.IsProcess ? undefined : await connect(session, request);
    witness = connections?.witness;
    context.signal.throwIfAborted();
    const ended = connections ? attach(session, request, connections) : followProcess(session);
    exitCode = await Promise.race([ended, passSignal(session)]);
  } catch (error) {
    throw isBrokenOff(error) && !context.signal.aborted ? brokenOff(run) : error;
  } finally {
    await remove(context, run);
    // The removal has given a break the time to show.
    isBroken = Boolean(witness?.errored);
    watch.close();
    over.abort();
  }
  if (isBroken) throw brokenOff(run);
  if (exitCode !== 0) throw new CliError(exitCode, "");
}

async function connect({ context, run, over }: Session, request: RunRequest): Promise<Connections> {
  const api = context.api();
  const path = `/containers/${run.TaskID}` as const;
  const open = async (streams: string): Promise<Duplex> =>
    addAbortSignal(over, await api.upgrade(`${path}/attach?stream=1&${streams}`));
  const [output, input, witness] = await Promise.all([
    open("stdout=1&stderr=1"),
    request.OpenStdin ? open(`stdin=1&detachKeys=${NO_DETACH_KEYS}`) : undefined,
    api.stream(`${path}/wait`, { method: "POST", query: { condition: "removed" }, signal: over }),
  ]);
  // The stream keeps its error, for `errored`.
  witness.on("error", () => {}).resume();
  return { output, input, witness };
}

async function attach(
  session: Session,
  { TTY = false }: RunRequest,
  { output, input, witness }: Connections,
): Promise<number> {
  const { context, run, watch, over } = session;
  if (input !== undefined) {
    const terminal = TTY ? useTerminal(context, `/containers/${run.TaskID}/resize`) : undefined;
    // `exitCodeOf` reports a failure of the watch.
    if (terminal) watch.reach("running").then(terminal.resize, () => {});
    process.stdin.pipe(input.resume(), { end: !TTY });
    over.addEventListener("abort", () => {
      terminal?.restore();
      process.stdin.unpipe(input).destroy();
    });
  }
  const ended = start(session).then(() => exitCodeOf(session, copyOutput(output, !TTY)));
  const broken = finished(witness).then(() => ended);
  return Promise.race([ended, broken]);
}

/** A process has no stream that could be opened before its start, but its log has all output. */
async function followProcess(session: Session): Promise<number> {
  const { context, run, watch, over } = session;
  if (hasRedirectedInput()) warn(context, "a task with the image host gets no input");
  await start(session);
  const status = await watch.reach("running");
  if (isTerminal(status.State) && status.ExitCode === undefined) throw failureOf(run, status);
  const query = { follow: true, stdout: true, stderr: true };
  const log = await context.api().stream(`/containers/${run.TaskID}/logs`, { query, signal: over });
  return exitCodeOf(session, copyOutput(log, true));
}

async function start({ context, run, over }: Session): Promise<void> {
  await context.api().call(`${RUNS_PATH}/${run.ID}/start`, { method: "POST", signal: over });
}

async function copyOutput(output: Readable, isMultiplexed: boolean): Promise<void> {
  for await (const { error, data } of framesOf(output, isMultiplexed)) {
    const to = error ? process.stderr : process.stdout;
    // The run goes on if only standard error is closed.
    if (!to.write(data) && to.writable) await once(to, "drain").catch(() => {});
  }
}

async function exitCodeOf(
  { context, run, watch, over }: Session,
  copied: Promise<void>,
): Promise<number> {
  const ended = watch.reach("complete");
  const status = await Promise.race([ended, copied.then(() => ended)]);
  if (status.ExitCode === undefined) {
    // The output of a container that has never started has no end.
    await Promise.race([copied, sleep(LAST_OUTPUT_MS, undefined, { signal: over })]);
    throw failureOf(run, status);
  }
  await copied;
  const reason = reasonOf({ reason: status.SkepReason });
  const cause = reason?.kind === "exit" ? exitCauseText(reason) : "";
  if (cause !== "") context.note(`${run.Name}: ${escapedLine(cause)}\n`);
  return status.ExitCode;
}

/** Gives the command this process's first signal, and rejects if the command goes on. */
async function passSignal({ context, run, over }: Session): Promise<never> {
  const signal = await Promise.race(
    SIGNALS.map((name) => once(process, name, { signal: over }).then(() => name)),
  );
  const kill = { method: "POST", query: { signal }, signal: over } as const;
  // The command may not have started, or has ended. The removal covers both.
  const sent = context
    .api()
    .call(`/containers/${run.TaskID}/kill`, kill)
    .catch(() => {});
  await Promise.all([sent, sleep(SIGNAL_GRACE_MS, undefined, { signal: over })]);
  throw new CliError(EXIT.interrupted, "");
}

async function remove(context: CliContext, { ID, Name }: CreatedRun): Promise<void> {
  try {
    await context
      .api()
      .call(`/services/${ID}`, { method: "DELETE", timeoutMs: REMOVAL_TIMEOUT_MS });
  } catch (error) {
    if (asCliError(error)?.exitCode === EXIT.notFound) return;
    warn(context, `cannot remove ${Name} now: ${messageOf(error)}`);
  }
}

function failureOf({ Name }: CreatedRun, { State, Reason }: RunStatus): CliError {
  return new CliError(EXIT.failed, `${Name} has failed: ${escapedLine(Reason || State)}`);
}

function brokenOff({ Name }: CreatedRun): CliError {
  const message = `the connection to ${Name} broke off, so its input or output may be incomplete`;
  return new CliError(EXIT.unavailable, `${message}. The cluster stops the command`);
}
