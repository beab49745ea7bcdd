/** `skep ps` lists what runs, or should run, in the whole cluster or in some services and stacks. */
import type { Command } from "commander";
import { addTasks } from "../api/task-rows.ts";
import type { CliContext } from "../context/context.ts";
import { namedServices } from "../project/names/named-services.ts";

/** `complete` is the desired state of a job's tasks. */
const WANTED = ["ready", "running", "complete"];

export function registerPs(program: Command, context: CliContext): void {
  const ps: Command = addTasks(program, context, async (names: readonly string[]) => {
    const { all, filter = [] } = ps.opts<{ all?: boolean; filter?: readonly string[] }>();
    const showsEnded = all === true || filter.some((one) => one.startsWith("desired-state="));
    return [
      ...(await namedServices(context, names)).map(({ ID }) => `service=${ID}`),
      ...(showsEnded ? [] : WANTED.map((state) => `desired-state=${state}`)),
    ];
  })
    .description("List the tasks of the cluster, or of services and stacks")
    .argument("[service|stack...]")
    .option("-a, --all", "Also list tasks that were stopped or replaced");
}
