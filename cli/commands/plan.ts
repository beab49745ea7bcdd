/** `skep plan`, `skep diff` and `skep why`. */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { buffer } from "node:stream/consumers";
import type { Command } from "commander";
import type { PlanReport, WhyReport } from "../../shared/domain/plan-report.ts";
import { type CliContext, gather } from "../context.ts";
import { CliError, EXIT } from "../exit.ts";
import { environmentFor, refuseOwnServer } from "../plan/client-command.ts";
import { openPlanSocket } from "../plan/plan-socket-server.ts";
import { diffText, isService, planText, whyText } from "../plan/words.ts";

/** Docker's hint that tasks start in the background. */
const DETACH_NOTICE = /--detach=false/;

interface PlanOptions {
  readonly json?: boolean;
  readonly exitCode?: boolean;
}

interface DiffOptions extends PlanOptions {
  readonly composeFile: readonly string[];
  readonly resolveImage?: string;
}

export function registerPlan(program: Command, context: CliContext): void {
  withExitCode(program.command("plan"))
    .description("Show what a command would change, and where tasks would run; change nothing")
    .argument("<command...>", "like: docker stack deploy -c shop.yml shop")
    .passThroughOptions()
    .action(async (command: readonly string[], options: PlanOptions) => {
      const report = await planOf(context, command);
      context.write(options.json === true ? json(report) : planText(report));
      const waits = report.Objects.filter(isService).filter(({ Waiting }) => Waiting.length > 0);
      if (waits.length > 0) {
        const names = waits.map(({ Name }) => Name).join(", ");
        throw new CliError(EXIT.failed, `not all tasks would run: ${names}`);
      }
      tellChange(report, options);
    });
  withExitCode(program.command("diff"))
    .description("Show the fields in which a stack file differs from what runs")
    .argument("<stack>")
    .requiredOption("-c, --compose-file <file>", "Stack file; can be repeated", gather)
    .option("--resolve-image <when>", "always, changed or never: ask the registry for digests")
    .action(async (stack: string, { composeFile, resolveImage, ...options }: DiffOptions) => {
      const report = await planOf(context, [
        ...["docker", "stack", "deploy", "--prune"],
        ...composeFile.flatMap((file) => ["--compose-file", file]),
        ...(resolveImage === undefined ? [] : ["--resolve-image", resolveImage]),
        stack,
      ]);
      const Objects = report.Objects.filter(({ Action }) => Action !== "none");
      context.write(
        options.json === true ? json(fieldsOf(Objects)) : diffText({ ...report, Objects }),
      );
      tellChange({ ...report, Objects }, options);
    });
  program
    .command("why")
    .description("Say what a service waits for, or why a task is on its node")
    .argument("<service|task>", "a service, SERVICE.SLOT, or a task's id")
    .option("--json", "Print one JSON object")
    .action(async (name: string, options: { readonly json?: boolean }) => {
      const path = `/skep/v1/why/${encodeURIComponent(name)}`;
      const why = await context.api().call<WhyReport>(path, { signal: context.signal });
      context.write(options.json === true ? json(why) : whyText(why, context.now()));
    });
}

function withExitCode(command: Command): Command {
  return (
    command
      .option("--json", "Print one JSON object")
      .option("--exit-code", "Exit with 2 if something would change")
      // Otherwise a mistyped option would look like a change.
      .exitOverride((error) => {
        throw error.exitCode === 0 ? error : new CliError(EXIT.failed, "");
      })
  );
}

function tellChange({ Objects }: PlanReport, { exitCode }: PlanOptions): void {
  if (exitCode === true && Objects.length > 0) throw new CliError(EXIT.wouldChange, "");
}

function fieldsOf(objects: PlanReport["Objects"]): readonly object[] {
  return objects.map(({ Kind, ID, Name, Action, Changes }) => ({
    Kind,
    ID,
    Name,
    Action,
    Changes,
  }));
}

function json(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

async function planOf(context: CliContext, command: readonly string[]): Promise<PlanReport> {
  refuseOwnServer(command);
  const api = context.api();
  const { signal } = context;
  const { ID } = await api.call<{ readonly ID: string }>("/skep/v1/plans", {
    method: "POST",
    signal,
  });
  try {
    await runClient(context, command, ID);
    return await api.call<PlanReport>(`/skep/v1/plans/${ID}`, { signal });
  } finally {
    // The manager closes it after some minutes, too.
    await api.call(`/skep/v1/plans/${ID}`, { method: "DELETE" }).catch(() => {});
  }
}

async function runClient(
  context: CliContext,
  command: readonly string[],
  planId: string,
): Promise<void> {
  const socket = await openPlanSocket(context.api(), planId);
  try {
    const [program = "", ...args] = command;
    const client = spawn(program, args, {
      env: environmentFor(process.env, socket.path),
      stdio: ["inherit", "pipe", "pipe"],
    });
    const stop = (): void => {
      context.finishFirst();
      client.kill();
    };
    context.signal.addEventListener("abort", stop, { once: true });
    const output = buffer(client.stdout);
    const errors = createInterface({ input: client.stderr });
    errors.on("line", (line) => {
      if (!DETACH_NOTICE.test(line)) context.note(`${line}\n`);
    });
    const code = await new Promise<number | null>((resolve, reject) => {
      client.on("error", (error) => {
        reject(new CliError(EXIT.failed, `cannot run ${program}: ${error.message}`));
      });
      client.on("close", resolve);
    });
    if (context.signal.aborted) throw new CliError(EXIT.interrupted, "interrupted");
    if (code === 0 && socket.refused.length === 0) return;
    context.note(String(await output));
    const why =
      socket.refused.length > 0
        ? "made a request that a plan does not support"
        : `failed (${code})`;
    throw new CliError(EXIT.failed, `${command.join(" ")}: ${why}; nothing was changed`);
  } finally {
    await socket.close();
  }
}
