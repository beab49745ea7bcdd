/** `skep plan`, `skep diff` and `skep why`. */
import type { Command } from "commander";
import type { PlanReport } from "../../../shared/domain/api/plan-report.ts";
import { withAccept } from "../../api/guard-driver.ts";
import { CliError, EXIT, WouldChange } from "../../base/exit.ts";
import { type CliContext, say, type ValuesOption, withShowValues } from "../../context/context.ts";
import { fullTaskName } from "../../project/names/find-task.ts";
import { planOfCommand } from "../plan/plan-driver.ts";
import { withSizes } from "../plan/sizes-driver.ts";
import { diffEntries, diffText, isService, planText, whyText } from "../plan/words.ts";
import {
  type ComposeNames,
  withComposeNames,
  withComposeOptions,
  withProjectOptions,
} from "../stacks/command.ts";
import { type DiffOptions, diffOf } from "./diff-driver.ts";

interface PlanOptions extends ValuesOption {
  readonly json?: boolean;
  readonly exitCode?: boolean;
}

export function registerPlan(program: Command, context: CliContext): void {
  withPlanOptions(program.command("plan"))
    .description("Show what a command would change, and where tasks would run; change nothing")
    .argument("<command...>", "like: docker stack deploy -c shop.yml shop")
    .passThroughOptions()
    .action(async (command: readonly string[], options: PlanOptions) => {
      refuseBareCommand(program, command);
      const report = await withSizes(context, await planOfCommand(context, command, options));
      context.write(options.json === true ? json(report) : planText(report, context));
      tellHidden(context, report, options);
      const waits = report.Objects.filter(isService).filter(({ Waiting }) => Waiting.length > 0);
      if (waits.length > 0) {
        const names = waits.map(({ Name }) => Name).join(", ");
        throw new CliError(EXIT.failed, `not all tasks would run: ${names}`);
      }
      tellChange(report, options);
    });
  withAccept(withPlanOptions(withComposeOptions(withProjectOptions(program.command("diff")))))
    .description("Show the fields in which a Compose file differs from what runs")
    .argument("[stack]", "Default: the project's name, as for docker compose")
    .action(
      async (argument: string | undefined, given: DiffOptions & PlanOptions & ComposeNames) => {
        const { stack, ...options } = withComposeNames(argument, given);
        const { report, error } = await diffOf(context, stack, options);
        if (report) context.write(options.json ? json(diffEntries(report)) : diffText(report));
        if (error || !report) throw error;
        tellHidden(context, report, options);
        tellChange(report, options);
      },
    );
  program
    .command("why")
    .description("Say what a service waits for, or why a task is on its node")
    .argument("<service|task>", "a service, SERVICE.SLOT, or a task's id")
    .option("--json", "Print one JSON object")
    .action(async (name: string, options: { readonly json?: boolean }) => {
      const path = `/skep/v1/why/${encodeURIComponent(await fullTaskName(context, name))}` as const;
      const why = await context.api().call(path, { signal: context.signal });
      if (options.json === true) context.write(json(why));
      else say(context, whyText(why, context.now(), context.address));
    });
}

/** `skep plan service rm web` would run the machine's own program `service`, outside any plan. */
function refuseBareCommand(program: Command, command: readonly string[]): void {
  const [first, second] = command;
  const group = program.commands.find((one) => one.name() === first);
  if (!group?.commands.some((one) => one.name() === second)) return;
  const whole = `skep plan skep ${first} ${second} …`;
  throw new CliError(EXIT.failed, `a plan takes a whole command, with its program: ${whole}`);
}

function withPlanOptions(command: Command): Command {
  return withShowValues(command)
    .option("--json", "Print one JSON object")
    .option("--exit-code", "Exit with 2 if something would change");
}

/** Only a person gets this hint, because the flag would put passwords into the log of a CI job. */
function tellHidden(context: CliContext, { Objects }: PlanReport, options: PlanOptions): void {
  if (!context.interactive || options.showValues) return;
  const updates = Objects.filter(({ Action }) => Action === "update");
  if (updates.some(({ Changes }) => Changes.some(({ IsPrivate }) => IsPrivate))) {
    context.note("--show-values shows the hidden values.\n");
  }
}

function tellChange({ Objects }: PlanReport, { exitCode }: PlanOptions): void {
  if (exitCode === true && Objects.length > 0) throw new WouldChange();
}

function json(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}
