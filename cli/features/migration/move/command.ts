/** `skep migrate move`, `back`, `finish` and `status`. */
import type { Command } from "commander";
import { MIGRATING_PATH } from "../../../../shared/features/migration/api.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { type OutputOptions, renderRows } from "../../../base/output.ts";
import { type CliContext, parsed, say, withOutput } from "../../../context/context.ts";
import { type EngineOption, engineFrom, withEngine } from "../engine-option.ts";
import { locked } from "../nodes-driver.ts";
import { groupsOf } from "../swarm/groups.ts";
import { readSwarm } from "../swarm/swarm-driver.ts";
import { counterpartsOf } from "./clusters-driver.ts";
import type { ClusterName } from "./facts.ts";
import { finish } from "./finish-driver.ts";
import { adviceOf, statusOf } from "./status.ts";
import { travel } from "./travel-driver.ts";

interface StepOptions extends EngineOption {
  readonly yes?: boolean;
  readonly force?: boolean;
  /** In nanoseconds. */
  readonly timeout?: number;
  readonly output?: string;
}

const TIMEOUT_MS = 300_000;
const COLUMNS = { Group: "GROUP", Service: "SERVICE", Description: "STATE" };

export function registerMoves(migrate: Command, context: CliContext): void {
  const step = (name: string, description: string): Command =>
    withEngine(migrate.command(name)).description(description).option("-y, --yes", "Don't ask");
  const journey = (name: string, description: string, to: ClusterName): Command =>
    step(name, description)
      .argument("[stack...]", "Stacks or services, each with its whole group; all by default")
      .addOption(
        parsed("--timeout <duration>", "The longest wait, such as for health (default 5m)"),
      )
      .action((names: string[], options: StepOptions) =>
        alone(context, (signal) =>
          travel(context, {
            to,
            names,
            signal,
            engine: engineFrom(options),
            timeoutMs: options.timeout === undefined ? TIMEOUT_MS : options.timeout / 1e6,
            asks: options.yes !== true,
            isForced: options.force === true,
          }),
        ),
      );
  journey("move", "Move groups of services from the Swarm to Skep, with their data", "skep").option(
    "--force",
    "Move although Skep has another spec than the Swarm, or several nodes have a volume",
  );
  journey("back", "Take groups back to the Swarm, with their data", "swarm").option(
    "--force",
    "Go back although the Swarm has another spec than Skep, or the node of some data was removed",
  );
  step("finish", "Save the Swarm's state, and let all engines leave the Swarm")
    .option("-o, --output <file>", "The copy of the Swarm's state (default swarm-TIME.tar.gz)")
    .action(({ yes, output, ...options }: StepOptions) =>
      alone(context, (signal) =>
        finish(context, { engine: engineFrom(options), output, asks: yes !== true, signal }),
      ),
    );
  withOutput(withEngine(migrate.command("status")), false)
    .description("Say where each service of the Swarm stands")
    .action((options: EngineOption & OutputOptions) => status(context, options));
}

async function alone(
  context: CliContext,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  try {
    await locked(context.api(), (lost) => work(AbortSignal.any([context.signal, lost])));
  } catch (error) {
    if (!context.signal.aborted) throw error;
    const next = "`skep migrate status` says how to continue";
    throw new CliError(EXIT.interrupted, `interrupted. Services may be stopped: ${next}`);
  }
}

async function status(context: CliContext, options: EngineOption & OutputOptions): Promise<void> {
  const engine = engineFrom(options);
  const imported = await context.api().call(MIGRATING_PATH);
  const { Swarm } = await engine.call("/info");
  const isOver = imported.length === 0 && Swarm?.LocalNodeState === "inactive";
  const isLeaving = imported.some(({ Migration }) => Migration.heading === "out");
  const swarm = isOver || isLeaving ? undefined : await readSwarm(engine);
  const counterparts = await counterpartsOf(context.api(), swarm?.services ?? []);
  const rows = statusOf(swarm, swarm === undefined ? [] : groupsOf(swarm), counterparts);
  const isForPeople = options.json !== true && options.format === undefined;
  if (isOver && isForPeople) {
    context.write("No migration is under way: this machine's engine is in no Swarm.\n");
    return;
  }
  const { advise = String } = context;
  const textOf = (options.format ?? "table") === "table" ? advise : String;
  const cells = rows.map((row) => ({ ...row, Description: textOf(row.Description) }));
  context.write(renderRows(cells, COLUMNS, rows, options));
  if (isForPeople) say(context, `\n${adviceOf(rows)}\n`);
}
