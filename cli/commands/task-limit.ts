/** `skep task-limit` shows or sets how many tasks the cluster may have. */
import type { Command } from "commander";
import { formatBytes } from "../../shared/util/size.ts";
import { factLines, type OutputOptions, renderObject } from "../base/output.ts";
import { usageError } from "../base/units.ts";
import type { CallOptions } from "../connection/api-client.ts";
import { type CliContext, withOutput } from "../context/context.ts";

interface TaskLimit {
  readonly MaxTasks: number;
  readonly Source: "set" | "memory";
  readonly Tasks: number;
  readonly Capacity?: {
    readonly Tasks: number;
    readonly Manager: string;
    readonly Bound: string;
    readonly Bytes: number;
  };
  readonly Warnings: readonly string[];
}

const PATH = "/skep/v1/task-limit";

export function registerTaskLimit(program: Command, context: CliContext): void {
  withOutput(program.command("task-limit"))
    .description("Show or set how many tasks the cluster may have")
    .argument("[limit]", "A number, or auto for the limit that follows from the managers' memory")
    .action(async (wanted: string | undefined, options: OutputOptions) => {
      const call: CallOptions =
        wanted === undefined ? {} : { method: "POST", body: { MaxTasks: parseLimit(wanted) } };
      const limit = await context.api().call<TaskLimit>(PATH, call);
      context.write(renderObject(limit, options, () => limitText(limit)));
      for (const warning of limit.Warnings) context.note(`${warning}\n`);
    });
}

/** Returns 0 for auto, as the API expects. */
function parseLimit(text: string): number {
  if (text === "auto") return 0;
  const isNumber = /^(\d{1,15}|\d{1,3}([,_]\d{3}){1,4})$/.test(text);
  const tasks = isNumber ? Number(text.replaceAll(/[,_]/g, "")) : 0;
  if (tasks === 0) throw usageError("limit", text, "a number of at least 1, or auto");
  return tasks;
}

function limitText({ MaxTasks, Source, Tasks, Capacity: fits }: TaskLimit): string {
  const capacity =
    fits && `${fits.Tasks} tasks (${formatBytes(fits.Bytes)} of ${fits.Bound} on ${fits.Manager})`;
  return factLines(18, [
    ["Limit", `${MaxTasks} tasks (${Source === "set" ? "set" : "auto"})`],
    ["Services ask for", `${Tasks} tasks`],
    ["Smallest manager", capacity],
  ]);
}
