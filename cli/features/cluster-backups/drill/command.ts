/** `skep backup drill`. */
import { type Command, Option } from "commander";
import { shownName, titleOf } from "../../../../shared/domain/volumes/folders.ts";
import {
  DRILL_PATH,
  type DrillStatus,
} from "../../../../shared/features/cluster-backups/drills-topic.ts";
import { formatAge } from "../../../../shared/util/duration.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../../shared/util/size.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { joinLines, table } from "../../../base/output.ts";
import { formatAgo } from "../../../base/units.ts";
import { type CliContext, say } from "../../../context/context.ts";
import { pollPatiently, progressPrinter } from "../../../context/follow-progress.ts";

interface DrillOptions {
  readonly node?: string;
  readonly scratch?: string;
  readonly schedule?: string;
  readonly timezone?: string;
  readonly last?: boolean;
  readonly cancel?: boolean;
  readonly json?: boolean;
}

type Outcome = NonNullable<DrillStatus["Last"]>;

const COLUMNS = {
  Name: "PART",
  Result: "RESULT",
  Age: "AGE",
  Size: "SIZE",
  Took: "TOOK",
  Note: "NOTE",
};
const SETTINGS = ["node", "scratch", "schedule", "timezone"];

export function registerDrill(backup: Command, context: CliContext): void {
  backup
    .command("drill")
    .summary("Try a recovery in scratch space, and say what it would lose")
    .description(
      "Restore the state, the images and each volume's last snapshot into scratch space on a manager, " +
        "and check them and their repositories. It starts no task, and stores only its result.",
    )
    .option(
      "--node <node>",
      "The manager that does the work. Default: the one that made the last backup",
    )
    .option("--scratch <folder>", "A folder on that manager. Default: skepd's data root")
    .option("--schedule <cron>", "Drill at these times instead of now, or never again with off")
    .option("--timezone <zone>", "The time zone of --schedule. Default: UTC")
    .addOption(
      new Option("--last", "Show the last drill and the schedule").conflicts([
        ...SETTINGS,
        "cancel",
      ]),
    )
    .addOption(new Option("--cancel", "End the drill that is under way").conflicts(SETTINGS))
    .option("--json", "Print the result as JSON")
    .action((options: DrillOptions) => drill(context, options));
}

async function drill(context: CliContext, options: DrillOptions): Promise<void> {
  const {
    node: Node,
    scratch: Scratch,
    schedule: Schedule,
    timezone: Timezone,
    cancel: Cancel,
  } = options;
  if (Timezone !== undefined && Schedule === undefined)
    throw new CliError(EXIT.usage, "--timezone needs --schedule");
  const body = { Node, Scratch, Schedule, Timezone, Cancel };
  let status = await context.api().call(DRILL_PATH, options.last ? {} : { method: "POST", body });
  const isSetting = Schedule !== undefined || Cancel === true;
  if (!isSetting && !options.last) status = await follow(context, status);
  const last = isSetting ? undefined : status.Last;
  const text = [
    Cancel ? "The drill was cancelled.\n" : "",
    last ? outcomeText(last, context.now()) : "",
    options.last && !last ? "No drill has ended yet.\n" : "",
    options.last || Schedule !== undefined ? scheduleText(status) : "",
  ];
  say(context, text.join(""), options.json && status);
  if (last?.Error !== undefined)
    throw new CliError(EXIT.failed, escapedLine(`the drill has failed: ${last.Error}`));
}

async function follow(context: CliContext, first: DrillStatus): Promise<DrillStatus> {
  const show = progressPrinter(context);
  const { signal } = context;
  const last = "`skep backup drill --last`";
  const goesOn = `the drill continues; ${last} shows it, and --cancel ends it`;
  const isOver = ({ Run }: DrillStatus): boolean => Run === undefined || Run.ID !== first.Run?.ID;
  const meanwhile = ({ Run }: DrillStatus): void => {
    if (Run?.Step) show(Run.Step, `${Run.Node}: ${Run.Step}`);
  };
  let status = first;
  try {
    meanwhile(first);
    const ask = (): Promise<DrillStatus> => context.api().call(DRILL_PATH, { signal });
    if (!isOver(first))
      status = await pollPatiently(context, goesOn, { ask, until: isOver, meanwhile });
  } catch (error) {
    throw signal.aborted ? new CliError(EXIT.interrupted, goesOn) : error;
  } finally {
    show("", "");
  }
  // With a dense schedule, this may be the outcome of a later drill.
  if (status.Last === undefined || status.Last.Run === first.Last?.Run)
    throw new CliError(EXIT.failed, "the drill was cancelled");
  return status;
}

function scheduleText({ Schedule, Timezone, Next, Run }: DrillStatus): string {
  const next = Next === undefined ? "" : ` The next one is at ${Next.slice(0, 19)}Z.`;
  return joinLines([
    ...(Run ? [escapedLine(`A drill is under way on ${Run.Node}: ${Run.Step || "starting"}`)] : []),
    Schedule === ""
      ? "No drills are scheduled."
      : `Drills run at ${Schedule} (${Timezone}).${next}`,
  ]);
}

const seconds = (count: number): string =>
  count < 120 ? `${count.toFixed(1)} s` : formatAge(count * 1000);

/** A volume may be meant to have no backup, so that fails no drill. But it is no pass either. */
function verdictOf({ Error: error }: Outcome, lacking: number, when: string): string {
  if (error !== undefined) return `failed${when}`;
  if (lacking === 0) return `passed${when}`;
  const have = lacking === 1 ? "1 volume has" : `${lacking} volumes have`;
  return `restored every backup${when}, but ${have} none: the label skep.backup gives a volume one`;
}

function outcomeText(outcome: Outcome, now: number): string {
  const { Parts, Omitted, Changed, Node, StartedAt, EndedAt, RestoreSeconds } = outcome;
  const endedMs = Date.parse(EndedAt);
  const ageOf = (time: string): string => formatAge(Math.max(0, endedMs - Date.parse(time)));
  const rows = Parts.map(({ Name, Result, Time, Bytes, Seconds, Note }) => ({
    Name: Name === "" ? "(state and images)" : shownName(Name),
    Result,
    ...(Time !== undefined && {
      Age: ageOf(Time),
      Size: formatBytes(Bytes),
      Took: seconds(Seconds),
    }),
    Note,
  }));
  const lacking = Parts.filter(({ Name, Result }) => Name !== "" && Result !== "restored");
  const [oldest] = Parts.flatMap(({ Name, Time }) => (Name !== "" && Time) || []).sort();
  const losses = [
    lacking.length > 0 && `all of ${lacking.map(({ Name }) => titleOf(Name)).join(", ")}`,
    oldest !== undefined && `up to ${ageOf(oldest)} of the writes to the restored volumes`,
    Changed.length > 0 && `the changes of ${Changed.join(", ")}`,
  ].filter((loss) => typeof loss === "string");
  const took = seconds((endedMs - Date.parse(StartedAt)) / 1000);
  const when = now - endedMs < 60_000 ? "" : ` ${formatAgo(EndedAt, now)}`;
  const texts = [
    ...(Omitted > 0 ? [`${Omitted} more parts are not listed.`] : []),
    ...(losses.length > 0
      ? ["", "A recovery would lose:", ...losses.map((loss) => `  ${loss}`)]
      : []),
    "",
    `The drill${Node && ` on ${Node}`} ${verdictOf(outcome, lacking.length, when)}. ` +
      `It took ${took}, of which the restores took ${seconds(RestoreSeconds)}.`,
  ];
  return (rows.length > 0 ? table(rows, COLUMNS) : "") + joinLines(texts.map(escapedLine));
}
