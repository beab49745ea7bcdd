/** `skep cron` shows and controls scheduled jobs: those with the label `skep.cron`. */

import type { Command } from "commander";
import type { Schedule, ScheduledRun } from "../../../shared/domain/api/service-report.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { formatAge } from "../../../shared/util/duration.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { type OutputOptions, type OutputRow, renderRows } from "../../base/output.ts";
import { poll } from "../../base/poll.ts";
import { formatAgo } from "../../base/units.ts";
import { type CliContext, withOutput } from "../../context/context.ts";
import { fullServiceName } from "../../project/names/named-services.ts";
import { act } from "../../waiting/service-action.ts";

const COLUMNS = { Name: "NAME", Schedule: "SCHEDULE", NextRun: "NEXT RUN", LastRun: "LAST RUN" };
const RUN_COLUMNS = { Due: "DUE", Started: "STARTED", Took: "TOOK", Result: "RESULT" };
const POLL_MS = 500;

export function registerCron(program: Command, context: CliContext): void {
  const cron = program.command("cron").description("Manage jobs that run by a schedule");
  withOutput(cron.command("ls").alias("list").description("List scheduled jobs")).action(
    async (options: OutputOptions) => {
      const schedules = await context.api().call("/skep/v1/schedules");
      const sorted = schedules.toSorted((a, b) => compareNames(a.Name, b.Name));
      const rows = sorted.map((one) => scheduleRow(one, context.now()));
      context.write(renderRows(rows, COLUMNS, sorted, options));
    },
  );
  withOutput(cron.command("history").description("List the last runs, the newest first"), false)
    .argument("<service>")
    .action(async (name: string, options: OutputOptions) => {
      const runs = (
        await getSchedule(context, await fullServiceName(context, name))
      ).Runs.toReversed();
      const rows = runs.map((run) => runRow(run, context.now()));
      context.write(renderRows(rows, RUN_COLUMNS, runs, options));
    });
  cron
    .command("run")
    .description("Run a job now, besides its schedule")
    .argument("<service>")
    .option("-d, --detach", "Return at once instead of waiting for the run to finish")
    .action(async (typed: string, { detach }: { readonly detach?: boolean }) => {
      const name = await fullServiceName(context, typed);
      await act(context, name, "run", { detach: true });
      if (detach !== true) await waitForRun(context, name);
    });
  for (const [verb, what] of [
    ["pause", "Start no runs until the schedule is resumed"],
    ["resume", "Follow the schedule again, from the next run on"],
  ] as const) {
    cron
      .command(verb)
      .description(what)
      .argument("<service...>")
      .action(async (names: string[]) => {
        for (const name of names)
          await act(context, await fullServiceName(context, name), `${verb}-schedule`, {
            detach: true,
          });
      });
  }
}

export function scheduleRow(schedule: Schedule, now: number): OutputRow {
  const { ID, Name, Cron, Timezone, Paused, NextRun } = schedule;
  const last = schedule.Runs.at(-1);
  const at = last?.EndedAt ?? last?.StartedAt ?? last?.DueAt;
  const next = NextRun === undefined ? "none" : soon(NextRun, now);
  return {
    ID,
    Name,
    Schedule: Timezone === "UTC" ? Cron : `${Cron} ${Timezone}`,
    NextRun: Paused ? "paused" : next,
    LastRun: at === undefined ? "" : `${last?.Result}, ${formatAgo(at, now)}`,
  };
}

function soon(time: string, now: number): string {
  return `${localTime(time)}, in ${formatAge(Date.parse(time) - now)}`;
}

function runRow({ DueAt, StartedAt, EndedAt, Result }: ScheduledRun, now: number): OutputRow {
  const end = EndedAt === undefined ? now : Date.parse(EndedAt);
  return {
    Due: DueAt === undefined ? "by hand" : localTime(DueAt),
    Started: StartedAt === undefined ? "" : localTime(StartedAt),
    Took: StartedAt === undefined ? "" : formatAge(end - Date.parse(StartedAt)),
    Result,
  };
}

/** In this machine's time zone, like 2026-12-24 03:00:00. */
function localTime(time: string): string {
  const format = new Intl.DateTimeFormat("sv-SE", { dateStyle: "short", timeStyle: "medium" });
  return format.format(Date.parse(time));
}

function getSchedule(context: CliContext, name: string): Promise<Schedule> {
  return context.api().call(`/skep/v1/schedules/${encodeURIComponent(name)}`);
}

async function waitForRun(context: CliContext, name: string): Promise<void> {
  const started = (await getSchedule(context, name)).Runs.findLast((run) => !run.DueAt);
  const run = await poll(context, {
    everyMs: POLL_MS,
    interrupted: "The run continues in the background.",
    ask: async () =>
      (await getSchedule(context, name)).Runs.find((one) => one.StartedAt === started?.StartedAt),
    until: (run) => run?.Result !== "running",
  });
  if (run?.Result === "complete") return;
  const why = `the run was not successful: ${run?.Result ?? "it is no longer in the history"}`;
  throw new CliError(EXIT.failed, `${name}: ${why}; see \`${sh`skep service ps ${name}`}\``);
}
