/** `skep settings` lists and changes the cluster's settings. */

import { Argument, type Command } from "commander";
import type { KnownPath } from "../../../shared/contract/lookup.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { nearestTo } from "../../../shared/util/spelling.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { joinLines, type OutputOptions, renderObject, renderRows } from "../../base/output.ts";
import { usageError } from "../../base/units.ts";
import type { AnswerAt } from "../../connection/api-client.ts";
import { type CliContext, withOutput } from "../../context/context.ts";
import type { Get } from "./cluster-spec.ts";
import { SETTINGS, type Setting } from "./settings.ts";

const COLUMNS = { Name: "NAME", Value: "VALUE", About: "ABOUT" };

interface SettingReport {
  readonly Name: string;
  readonly Value: string;
  readonly About: string;
  readonly Notes: readonly string[];
}

export function registerSettings(program: Command, context: CliContext): void {
  const settings = program
    .command("settings")
    .description("List and change the cluster's settings");
  withOutput(settings.command("ls").alias("list"))
    .description("List the settings and their values")
    .action(async (options: OutputOptions) => {
      const get = askingOnce(context);
      const reports = await Promise.all(
        Object.entries(SETTINGS).map(([name, setting]) => reportOn(name, setting, get)),
      );
      const rows = reports.map((report) => ({ ID: report.Name, ...report }));
      context.write(renderRows(rows, COLUMNS, reports, options));
      if (options.json || options.quiet || options.format !== undefined) return;
      for (const { Name, Notes } of reports.filter(({ Notes }) => Notes.length > 0)) {
        context.note(`\n${Name}:\n${noteLines(Notes)}`);
      }
    });

  const show = async (name: string, options: OutputOptions = {}): Promise<void> => {
    const report = await reportOn(name, settingCalled(name), askingOnce(context));
    context.write(renderObject(report, options, () => `${report.Value}\n`));
    if (!options.json && options.format === undefined) context.note(noteLines(report.Notes));
  };
  // The choices are for the help and the completion. `settingCalled` has the better refusal.
  const named = new Argument("<setting>").choices(Object.keys(SETTINGS)).argParser(String);
  withOutput(settings.command("get"), false)
    .description("Print a setting's value")
    .addArgument(named)
    .action(show);

  const set = settings.command("set").description("Change a setting").usage("<setting> <value>");
  for (const [name, { about, values, write }] of Object.entries(SETTINGS)) {
    const isText = typeof values === "string";
    const argument = isText
      ? new Argument("<value>", values)
      : new Argument("<value>").choices(values).argParser(String);
    set
      .command(name)
      .description(about)
      .addArgument(argument)
      .action(async (value: string) => {
        if (!isText && !values.includes(value)) throw usageError(name, value, values.join(" or "));
        await write(context, value, name);
        await show(name);
      });
  }
}

function settingCalled(name: string): Setting {
  const all = Object.entries(SETTINGS).map(([name, setting]) => ({ name, setting }));
  const found = all.find((one) => one.name === name);
  if (found !== undefined) return found.setting;
  const similar = nearestTo(name, all);
  const guess = similar === undefined ? "" : `Did you mean ${similar.name}? `;
  const next = `${guess}\`skep settings ls\` lists the settings`;
  throw new CliError(EXIT.usage, `there is no setting ${escapedLine(name)}. ${next}`);
}

async function reportOn(Name: string, setting: Setting, get: Get): Promise<SettingReport> {
  const { value, notes = [] } = await setting.read(get);
  return { Name, Value: value, About: setting.about, Notes: notes };
}

/** Most settings are in one answer. */
function askingOnce({ api, signal }: CliContext): Get {
  const answers = new Map<string, Promise<unknown>>();
  return <Path extends string>(path: KnownPath<"GET", Path>) => {
    if (!answers.has(path)) answers.set(path, api().call<Path>(path, { signal }));
    return answers.get(path) as Promise<AnswerAt<"GET", Path>>;
  };
}

function noteLines(notes: readonly string[]): string {
  return joinLines(notes.map((note) => `  ${escapedLine(note)}`));
}
