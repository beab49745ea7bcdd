/** Opens a plan on the manager, lets a client change it, and returns the report. */

import { createInterface } from "node:readline";
import { buffer } from "node:stream/consumers";
import type { PlanReport } from "../../../shared/domain/api/plan-report.ts";
import { packageFile } from "../../../shared/node/package-file.ts";
import { findCommand, pathFolders } from "../../../shared/node/programs/find.ts";
import { startProgram } from "../../../shared/node/programs/start.ts";
import { withPlan } from "../../api/with-plan.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { reasonOf } from "../../base/system-errors.ts";
import type { CliContext, ValuesOption } from "../../context/context.ts";
import { withoutQuotedInput } from "../../project/quoted-input.ts";
import { environmentFor, refuseOwnServer } from "./client-command.ts";
import { openPlanSocket, type PlanSocket } from "./plan-socket-server.ts";

/** Docker's hint that tasks start in the background. */
const DETACH_NOTICE = /--detach=false/;

export function planOf(
  context: CliContext,
  change: (socket: PlanSocket) => Promise<unknown>,
  { showValues = false }: ValuesOption = {},
): Promise<PlanReport> {
  const api = context.api();
  const { signal } = context;
  return withPlan(api, signal, async (id) => {
    const socket = await openPlanSocket(api, id);
    await change(socket).finally(() => socket.close());
    return await api.call(`/skep/v1/plans/${id}`, {
      query: showValues ? { values: true } : {},
      signal,
    });
  });
}

export function planOfCommand(
  context: CliContext,
  command: readonly string[],
  options?: ValuesOption,
): Promise<PlanReport> {
  refuseOwnServer(command);
  return planOf(context, (socket) => runClient(context, command, socket), options);
}

/** If the PATH has no `skep`, that word means this very program. */
function withOwnSkep(command: readonly string[]): readonly string[] {
  const [program, ...args] = command;
  const isOwn = program === "skep" && findCommand(program, pathFolders()) === undefined;
  return isOwn ? [process.execPath, packageFile("cli/bin/skep.js"), ...args] : command;
}

async function runClient(
  context: CliContext,
  command: readonly string[],
  socket: PlanSocket,
): Promise<void> {
  const [program = ""] = command;
  const client = startProgram(withOwnSkep(command), {
    isOwned: true,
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
  // The client knows only the plan's socket, so the commands in its messages have no flags yet.
  errors.on("line", (line) => {
    if (!DETACH_NOTICE.test(line)) context.note(`${withoutQuotedInput(line)}\n`);
  });
  const code = await new Promise<number | null>((resolve, reject) => {
    client.on("error", (error) => {
      const example = "`skep plan docker service scale web=5`";
      const next = `A plan takes a whole command, like ${example}.`;
      reject(new CliError(EXIT.failed, `cannot run ${program}: ${reasonOf(error)}. ${next}`));
    });
    client.on("close", resolve);
  });
  if (context.signal.aborted) throw new CliError(EXIT.interrupted, "interrupted");
  if (code === 0 && socket.refused.length === 0) return;
  context.note(String(await output));
  const why =
    socket.refused.length > 0 ? "made a request that a plan does not support" : `failed (${code})`;
  throw new CliError(EXIT.failed, `${nameOf(command)}: ${why}; nothing was changed`);
}

/** Returns the program and its subcommands, because the other words may hold passwords. */
function nameOf([program = "", ...words]: readonly string[]): string {
  const end = words.findIndex((word) => !/^[a-z]+$/.test(word));
  return [program, ...words.slice(0, end < 0 ? words.length : end).slice(0, 2)].join(" ");
}
