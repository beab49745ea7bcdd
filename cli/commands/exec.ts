/** `skep exec` runs a command in a running task, on whichever node that is. */

import type { Command } from "commander";
import { CliError, EXIT } from "../base/exit.ts";
import { framesOf } from "../base/frames.ts";
import type { CliContext } from "../context/context.ts";
import { gather, warn } from "../context/context.ts";
import { hasRedirectedInput, useTerminal } from "../context/terminal.ts";
import { findTask } from "../project/names/find-task.ts";

interface ExecOptions {
  readonly interactive?: boolean;
  readonly tty?: boolean;
  readonly env?: readonly string[];
  readonly workdir?: string;
  readonly user?: string;
  readonly json?: boolean;
}

interface ExecState {
  readonly ExitCode: number | null;
}

export function registerExec(program: Command, context: CliContext): void {
  program
    .command("exec")
    .description("Run a command in a running task, on any node")
    .argument(
      "<service|task>",
      "a service (one of its running tasks), SERVICE.SLOT, or a task's id",
    )
    .argument("<command...>")
    .option("-i, --interactive", "Send this terminal's input")
    .option("-t, --tty", "Give the command a terminal")
    .option("-e, --env <NAME=value>", "Set a variable; can be repeated", gather)
    .option("-w, --workdir <folder>", "Folder in the container")
    .option("-u, --user <name|uid>", "User in the container")
    .option("--json", "Print task, exit code and output as one JSON object")
    .passThroughOptions()
    .action((name: string, command: readonly string[], options: ExecOptions) =>
      // Options end at the task's name, so the usual `--` after it arrives as an argument.
      exec(context, name, command[0] === "--" ? command.slice(1) : command, options),
    );
}

async function exec(
  context: CliContext,
  name: string,
  command: readonly string[],
  options: ExecOptions,
): Promise<void> {
  if (command.length === 0) throw new CliError(EXIT.usage, "exec: expected a command after --");
  const tty = options.tty === true;
  if (tty && options.json === true) {
    throw new CliError(EXIT.usage, "--tty: a terminal mixes output and errors: leave out --json");
  }
  if (tty && !process.stdin.isTTY) throw new CliError(EXIT.usage, "--tty: stdin is not a terminal");
  if (options.interactive !== true && hasRedirectedInput()) {
    warn(context, "the command gets no input. Add -i to send it, or < /dev/null for no warning");
  }
  const api = context.api();
  const task = await findTask(context, name);
  const { Id: id } = await api.call<{ readonly Id: string }>(
    `/containers/${encodeURIComponent(task)}/exec`,
    {
      method: "POST",
      body: {
        AttachStdin: options.interactive === true,
        AttachStdout: true,
        AttachStderr: true,
        Cmd: command,
        Tty: tty,
        ...(options.env !== undefined && { Env: options.env }),
        ...(options.workdir !== undefined && { WorkingDir: options.workdir }),
        ...(options.user !== undefined && { User: options.user }),
      },
      signal: context.signal,
    },
  );
  const socket = await api.upgrade(`/exec/${id}/start`, { Detach: false, Tty: tty });
  const interrupt = (): void => {
    socket.destroy(new CliError(EXIT.interrupted, "interrupted"));
  };
  socket.on("error", () => {}); // the loop throws it
  context.signal.addEventListener("abort", interrupt, { once: true });
  if (context.signal.aborted) interrupt();
  // Not as text: a character may be in two pieces.
  const captured = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
  const show = (isError: boolean, data: Buffer): void => {
    if (options.json === true) captured[isError ? "stderr" : "stdout"].push(data);
    else (isError ? process.stderr : process.stdout).write(data);
  };
  context.endWithReader?.();
  const restore = tty ? useTerminal(context, `/exec/${id}/resize`).restore : () => {};
  try {
    if (options.interactive === true) process.stdin.pipe(socket);
    else socket.end();
    const output = socket.iterator({ destroyOnReturn: false });
    for await (const { error, data } of framesOf(output, !tty)) show(error, data);
  } finally {
    restore();
    process.stdin.unpipe(socket).pause();
    socket.destroy();
  }
  const { ExitCode: exitCode } = await api.call<ExecState>(`/exec/${id}/json`);
  if (options.json === true) {
    const [Stdout, Stderr] = [captured.stdout, captured.stderr].map(textOf);
    context.raw(`${JSON.stringify({ Task: task, ExitCode: exitCode, Stdout, Stderr })}\n`);
  }
  if (exitCode !== 0) throw new CliError(exitCode ?? EXIT.failed, "");
}

function textOf(parts: readonly Buffer[]): string {
  return Buffer.concat(parts).toString();
}
