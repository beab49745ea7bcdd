/** `skep log-limit` shows or sets how much of a container's log the engines keep. */
import { type Command, Option } from "commander";
import type { SwarmSpec } from "../../shared/domain/spec.ts";
import {
  DEFAULT_LOG_LIMIT,
  isLogFileCount,
  isLogSize,
  LOG_FILES_RULE,
  LOG_SIZE_RULE,
  type LogLimitSetting,
  logLimitOf,
} from "../../shared/domain/specs/log-limit.ts";
import { usageError } from "../base/units.ts";
import type { CliContext } from "../context/context.ts";

interface Swarm {
  readonly Version: { readonly Index: number };
  readonly Spec: SwarmSpec;
}

interface LimitOptions {
  readonly maxSize?: string;
  readonly maxFile?: string;
  readonly off?: boolean;
  readonly default?: boolean;
}

export function registerLogLimit(program: Command, context: CliContext): void {
  const { maxSize, maxFiles } = DEFAULT_LOG_LIMIT;
  const sizes = ["maxSize", "maxFile"];
  program
    .command("log-limit")
    .description("Show or set how much of a new container's log is kept")
    .option("--max-size <size>", "Size of one file, like 500k, 20m or 1g")
    .option("--max-file <n>", "Files kept per container")
    .addOption(new Option("--off", "Set no limit").conflicts([...sizes, "default"]))
    .addOption(new Option("--default", `Keep ${maxFiles} files of ${maxSize}`).conflicts(sizes))
    .action(async (options: LimitOptions) => {
      const change = changeOf(options);
      const { Version, Spec } = await context.api().call<Swarm>("/swarm");
      let defaults = Spec.TaskDefaults ?? {};
      if (change !== undefined) {
        const { Off: _, ...kept } = defaults.LogLimit ?? {};
        defaults = { ...defaults, LogLimit: options.default ? {} : { ...kept, ...change } };
        const query = { version: Version.Index };
        const body = { ...Spec, TaskDefaults: defaults };
        await context.api().call("/swarm/update", { method: "POST", query, body });
      }
      context.write(`${limitText(defaults)}\n`);
      if (change !== undefined) context.write("Containers that exist keep their settings.\n");
    });
}

/** Returns undefined if the user only asks. */
function changeOf(options: LimitOptions): LogLimitSetting | undefined {
  const { maxSize, maxFile } = options;
  if (maxSize !== undefined && !isLogSize(maxSize.toLowerCase())) {
    throw usageError("--max-size", maxSize, LOG_SIZE_RULE);
  }
  if (maxFile !== undefined && !(/^\d+$/.test(maxFile) && isLogFileCount(Number(maxFile)))) {
    throw usageError("--max-file", maxFile, LOG_FILES_RULE);
  }
  if (Object.keys(options).length === 0) return undefined;
  return {
    ...(maxSize !== undefined && { MaxSize: maxSize.toLowerCase() }),
    ...(maxFile !== undefined && { MaxFiles: Number(maxFile) }),
    ...(options.off && { Off: true }),
  };
}

function limitText({ LogDriver, LogLimit }: NonNullable<SwarmSpec["TaskDefaults"]>): string {
  const limit = logLimitOf(LogLimit);
  if (limit === undefined) return "off";
  const text = `${limit.maxFiles} ${limit.maxFiles === 1 ? "file" : "files"} of ${limit.maxSize}`;
  return LogDriver?.Name ? `${text}, but the cluster's default log driver comes first` : text;
}
