/** Runs the docker CLI, whose compose plugin resolves a project and builds its images. */

import type { Readable } from "node:stream";
import { text as readText } from "node:stream/consumers";
import { replaceValues } from "../../shared/domain/specs/quoted-values.ts";
import { startProgram } from "../../shared/node/programs/start.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { SKEPD_SOCKET } from "../connection/docker-context.ts";
import type { CliContext } from "../context/context.ts";
import { boundingWords, OVERDUE, READ_TIMEOUT_MS, whyStopped } from "./compose-bounds-driver.ts";
import { withoutQuotedInput } from "./quoted-input.ts";

export const MISSING: string =
  "this needs the docker CLI with its compose plugin: Docker Desktop, Docker's package " +
  "docker-compose-plugin, docker-compose of Debian 13, or docker-compose-v2 of Ubuntu";

const HOST_FLAG = "--host=";
/** The exit code of a program that could not start another. */
const NOT_FOUND = 127;

export interface Run {
  readonly input?: string | undefined;
  readonly env?: NodeJS.ProcessEnv;
  /** The user sees its output as it comes. */
  readonly shown?: boolean;
  /** Values that the shown output must not have, each with the text that takes its place. */
  readonly hidden?: ReadonlyMap<string, string>;
  /** The command talks to skepd. Others must work while the cluster can't be reached. */
  readonly usesEngine?: boolean;
  /** Instead of those that lead docker to skepd. */
  readonly flags?: readonly string[];
  /** Instead of what docker says. */
  readonly failure?: string;
  /** Follows what docker says of a failure. */
  readonly nextStep?: string;
  /** Takes what docker says, in the context's place. */
  readonly note?: CliContext["note"];
}

/** Returns its output. Ends docker with this process, so that no later step follows. */
export async function runDocker(
  context: CliContext,
  args: readonly string[],
  { input = "", env, shown = false, usesEngine = false, failure, nextStep = "", ...run }: Run = {},
): Promise<string> {
  const { signal } = context;
  // A command whose standard output carries data writes all else as notes.
  const shownOn = [
    context.write === context.note ? process.stderr : process.stdout,
    process.stderr,
  ];
  // Docker gets only a terminal itself, because a pipe whose reader has left would end it.
  // Some CI systems have a terminal, and keep all that it shows.
  const { hidden = new Map<string, string>() } = run;
  const isDirect = shown && (hidden.size === 0 || !process.env["CI"]);
  const [out = "pipe", err = "pipe"] = shownOn.map((to) => (isDirect && to.isTTY ? to.fd : "pipe"));
  // Without a host, docker would use its current context, which may be broken or another cluster.
  const flags =
    run.flags ?? (usesEngine ? await context.dockerFlags() : [`--host=unix://${SKEPD_SOCKET}`]);
  if (usesEngine) context.nameCluster?.();
  // Compose 2.37.0 and 2.37.1 don't pass --host on to their builder, which would use this machine's engine.
  const host = usesEngine && flags.find((flag) => flag.startsWith(HOST_FLAG));
  // Without an engine, all that a command can do is to read the project.
  const reads = !usesEngine && run.flags === undefined;
  const bounds = reads ? boundingWords() : [];
  const child = startProgram([...bounds, "docker", ...flags, ...args], {
    stdio: ["pipe", out, err],
    // Docker then cancels its build or pull.
    killSignal: "SIGTERM",
    env: host ? { ...(env ?? process.env), DOCKER_HOST: host.slice(HOST_FLAG.length) } : env,
    signal,
  });
  const ended = new Promise<number | null>((resolve, reject) => {
    child.on("error", () => {
      if (signal.aborted) reject(new CliError(EXIT.failed, "interrupted"));
      else reject(new CliError(EXIT.failed, MISSING, { kind: "docker-missing" }));
    });
    child.on("close", resolve);
    if (!reads) return;
    const timer = setTimeout(() => {
      reject(new CliError(EXIT.failed, OVERDUE, { kind: "too-large" }));
      child.kill("SIGTERM");
      // The plugin may outlive docker, and would keep the pipes open.
      for (const pipe of child.stdio) pipe?.destroy();
    }, READ_TIMEOUT_MS).unref();
    child.on("close", () => clearTimeout(timer));
  });
  // It may end before it has read everything; its exit code says why.
  child.stdin.on("error", () => {}).end(input);
  const texts = [child.stdout, child.stderr].map((from, at) => {
    if (from !== null && !shown) return readText(from);
    if (from === null) return "";
    onWholeLines(from, (lines) =>
      shownOn[at]?.write(withoutQuotedInput(replaceValues(lines, hidden))),
    );
    return "";
  });
  const [code, printed = "", errors = ""] = await Promise.all([ended, ...texts]);
  if (bounds.length > 0 && code === NOT_FOUND)
    throw new CliError(EXIT.failed, MISSING, { kind: "docker-missing" });
  const stopped = reads && !signal.aborted ? whyStopped(code, errors) : undefined;
  if (stopped !== undefined) throw new CliError(EXIT.failed, stopped, { kind: "too-large" });
  if (failure === undefined && errors !== "")
    (run.note ?? context.note)(withoutQuotedInput(errors));
  // Without a failure of ours, docker has said why.
  if (code !== 0) throw new CliError(EXIT.failed, failure ?? nextStep, { kind: "docker-failed" });
  return printed;
}

/** A chunk of a pipe may end inside a value that is to be hidden. */
function onWholeLines(from: Readable, show: (lines: string) => void): void {
  let rest = "";
  from.setEncoding("utf8").on("data", (chunk: string) => {
    const end = Math.max(chunk.lastIndexOf("\n"), chunk.lastIndexOf("\r")) + 1;
    if (end > 0) show(rest + chunk.slice(0, end));
    rest = end > 0 ? chunk.slice(end) : rest + chunk;
  });
  from.on("end", () => rest !== "" && show(rest));
}
