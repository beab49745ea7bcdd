/** `skep status` says whether all is well, and if not, what is wrong and what to do next. */
import { type Command, Option } from "commander";
import { SEVERITIES, type Severity } from "../../../shared/domain/verdict/problem.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { joinLines, renderObject } from "../../base/output.ts";
import { poll } from "../../base/poll.ts";
import type { CliContext } from "../../context/context.ts";
import { evidenceTable } from "./evidence-text.ts";
import { type ClusterStatus, isUndecided, readEvidence, readStatus } from "./read-driver.ts";
import { lossLines, statusLines } from "./status-text.ts";
import { styleOf, watchStatus } from "./watch-driver.ts";

interface StatusOptions {
  readonly json?: boolean;
  readonly verbose?: boolean;
  readonly watch?: boolean;
  readonly without?: string;
  readonly failOn: Severity;
}

/** The managers need about 10 s after a start or an election. */
const SETTLING_MS = 30_000;
const POLL_MS = 500;

export function registerStatus(program: Command, context: CliContext): void {
  const failOn = new Option("--fail-on <severity>", "The least severity that exits with 5");
  const without = new Option("--without <node>", "Say what the loss of this node would cost");
  const verbose = new Option(
    "-v, --verbose",
    "Also show the evidence: what was seen to work, and when",
  );
  program
    .command("status")
    .description("Say whether all is well; if not, what is wrong, why, and the next step")
    .option("-w, --watch", "Keep watching until Ctrl-C; a pipe gets only the changes")
    .option("--json", "Print the API's list of problems; with --watch, one line for each change")
    .addOption(verbose.conflicts(["watch", "without"]))
    .addOption(failOn.choices(SEVERITIES).default("warning"))
    .addOption(without.conflicts(["watch", "failOn"]))
    .addHelpText(
      "after",
      "\nExit codes: 0 no problem, 5 problems, 4 no manager answers.\nWith --without, every answer exits with 0.",
    )
    .action((options: StatusOptions) => {
      const json = options.json === true;
      if (options.without !== undefined) return showLoss(context, options.without, json);
      return options.watch === true ? watchStatus(context, json) : showStatus(context, options);
    });
}

async function showLoss(context: CliContext, node: string, json: boolean): Promise<void> {
  if (node === "") throw new CliError(EXIT.usage, '--without: "": expected a node\'s name or id');
  const path = `/skep/v1/nodes/${encodeURIComponent(node)}/loss` as const;
  const report = await context.api().call(path, { signal: context.signal });
  if (json) context.write(renderObject(report, { json }, () => ""));
  else context.raw(joinLines(lossLines(report, styleOf(context))));
}

async function showStatus(context: CliContext, options: StatusOptions): Promise<void> {
  const { json, verbose, failOn } = options;
  const status = await awaitVerdict(context);
  if (json !== true) context.raw(joinLines(statusLines(status, styleOf(context))));
  const seen = verbose === true ? await readEvidence(context) : undefined;
  if (json === true) context.write(renderObject({ ...status.list, ...seen }, { json }, () => ""));
  else if (seen !== undefined) context.write(`\n${evidenceTable(seen.evidence)}`);
  if (isUndecided(status.list)) {
    const next = "Try again. `skep raft status` shows whether they keep a leader.";
    throw new CliError(EXIT.unavailable, `the managers have not settled. ${next}`);
  }
  const failing = SEVERITIES.slice(0, SEVERITIES.indexOf(failOn) + 1);
  if (status.list.problems.some(({ severity }) => failing.includes(severity))) {
    throw new CliError(EXIT.notConverged, "");
  }
}

function awaitVerdict(context: CliContext): Promise<ClusterStatus> {
  return poll(context, {
    everyMs: POLL_MS,
    deadline: context.now() + SETTLING_MS,
    interrupted: "interrupted",
    ask: () => readStatus(context),
    until: ({ list }) => !isUndecided(list),
    meanwhile: (_status, round) => {
      if (round > 1 || !context.interactive) return;
      context.note("Waiting some seconds for the managers, after a start or an election.\n");
    },
  });
}
