/** The commands that settings had before `skep settings`. Scripts rely on their output. */
import { Argument, type Command, Option } from "commander";
import {
  DEFAULT_LOG_LIMIT,
  isLogFileCount,
  isLogSize,
  LOG_FILES_RULE,
  LOG_SIZE_RULE,
  type LogLimitSetting,
} from "../../../shared/domain/specs/log-limit.ts";
import { invariant } from "../../../shared/util/errors.ts";
import { factLines, type OutputOptions, renderObject } from "../../base/output.ts";
import { usageError } from "../../base/units.ts";
import { type CliContext, oldSpelling, withOutput } from "../../context/context.ts";
import { changeSpec, logLimitText, withLogLimit } from "./cluster-spec.ts";
import { LOG_LIMIT_NOTE, SETTINGS } from "./settings.ts";
import { TASK_LIMIT_PATH, taskLimitCall, taskLimitFacts } from "./task-limit.ts";

/** Each prints or sets one word. Joined by dashes, its words are the setting's name. */
const PLAIN = [
  { name: "cluster-name", argument: "name" },
  { group: "volume", name: "policy", argument: "policy" },
  { group: "network", name: "encryption", argument: "state" },
  { group: "network", name: "ingress", argument: "access" },
  { group: "http", name: "access-log", argument: "state" },
];

export function addOldSpellings(program: Command, context: CliContext): void {
  for (const { group, name, argument } of PLAIN) {
    const full = group === undefined ? name : `${group}-${name}`;
    const parent =
      group === undefined ? program : program.commands.find((one) => one.name() === group);
    const setting = SETTINGS[full];
    invariant(parent !== undefined && setting !== undefined, `${full} is a setting of a command`);
    const { values, read, write } = setting;
    oldSpelling(parent, name, `settings set ${full}`)
      .addArgument(
        typeof values === "string"
          ? new Argument(`[${argument}]`, values)
          : new Argument(`[${argument}]`).choices(values),
      )
      .action(async (wanted: string | undefined) => {
        if (wanted !== undefined) await write(context, wanted, argument);
        context.write(`${wanted ?? (await read((path) => context.api().call(path))).value}\n`);
      });
  }
  addTaskLimit(program, context);
  addLogLimit(program, context);
}

function addTaskLimit(program: Command, context: CliContext): void {
  withOutput(oldSpelling(program, "task-limit", "settings set task-limit"))
    .argument("[limit]", "A number, or auto")
    .action(async (wanted: string | undefined, options: OutputOptions) => {
      const call = wanted === undefined ? {} : taskLimitCall(wanted, "limit");
      const limit = await context.api().call(TASK_LIMIT_PATH, call);
      context.write(renderObject(limit, options, () => factLines(18, taskLimitFacts(limit))));
      for (const warning of limit.Warnings) context.note(`${warning}\n`);
    });
}

interface LogLimitOptions {
  readonly maxSize?: string;
  readonly maxFile?: string;
  readonly off?: boolean;
  readonly default?: boolean;
}

function addLogLimit(program: Command, context: CliContext): void {
  const { maxSize, maxFiles } = DEFAULT_LOG_LIMIT;
  const sizes = ["maxSize", "maxFile"];
  oldSpelling(program, "log-limit", "settings set log-limit")
    .option("--max-size <size>", "Size of one file, like 500k, 20m or 1g")
    .option("--max-file <n>", "Files kept per container")
    .addOption(new Option("--off", "Set no limit").conflicts([...sizes, "default"]))
    .addOption(new Option("--default", `Keep ${maxFiles} files of ${maxSize}`).conflicts(sizes))
    .action(async (options: LogLimitOptions) => {
      if (Object.keys(options).length === 0) {
        return context.write(`${logLimitText((await context.api().call("/swarm")).Spec)}\n`);
      }
      const change = withLogLimit(options.default ? "default" : logLimitIn(options));
      context.write(`${logLimitText(await changeSpec(context, change))}\n${LOG_LIMIT_NOTE}`);
    });
}

function logLimitIn({ maxSize, maxFile, off }: LogLimitOptions): LogLimitSetting {
  if (maxSize !== undefined && !isLogSize(maxSize.toLowerCase())) {
    throw usageError("--max-size", maxSize, LOG_SIZE_RULE);
  }
  if (maxFile !== undefined && !(/^\d+$/.test(maxFile) && isLogFileCount(Number(maxFile)))) {
    throw usageError("--max-file", maxFile, LOG_FILES_RULE);
  }
  return {
    ...(maxSize !== undefined && { MaxSize: maxSize.toLowerCase() }),
    ...(maxFile !== undefined && { MaxFiles: Number(maxFile) }),
    ...(off && { Off: true }),
  };
}
