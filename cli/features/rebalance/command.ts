/** `skep rebalance` moves running tasks to where the scheduler would place them today. */
import type { Command } from "commander";
import type { BodyOf } from "../../../shared/contract/lookup.ts";
import type {
  RebalanceReport,
  TaskMove,
} from "../../../shared/features/rebalance/rebalance-report.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { table } from "../../base/output.ts";
import { poll } from "../../base/poll.ts";
import type { CliContext } from "../../context/context.ts";

type RebalanceRequest = BodyOf<"POST /skep/v1/services/:id/:action">;

interface Options {
  readonly dryRun?: boolean;
  readonly detach?: boolean;
  readonly json?: boolean;
}

const COLUMNS = { Task: "TASK", From: "FROM", To: "TO" };
const POLL_MS = 500;
/** So many moves of one service fit into a request. */
const MAX_CHOSEN = 500;

export function registerRebalance(program: Command, context: CliContext): void {
  program
    .command("rebalance")
    .description("Move running tasks to where the scheduler would place them today")
    .argument("[service...]", "Default: all replicated services without volumes")
    .option("--dry-run", "Only print what would move")
    .option("--json", "With --dry-run: print JSON")
    .option("-d, --detach", "Return at once; the tasks move in the background")
    .action(async (names: string[], options: Options) => {
      if (options.json === true && options.dryRun !== true) {
        throw new CliError(EXIT.usage, "--json needs --dry-run");
      }
      const plan = await ask(context, names);
      if (options.json === true) {
        context.write(`${JSON.stringify(plan, null, 2)}\n`);
        return;
      }
      const staying = plan.Services.flatMap(({ Name, StaysBecause }) =>
        StaysBecause === undefined ? [] : [escapedLine(`${Name} stays: ${StaysBecause}`)],
      );
      if (names.length > 0 && staying.length > 0) {
        throw new CliError(EXIT.failed, staying.join("; "));
      }
      for (const line of staying) context.note(`${line}\n`);
      if (plan.Moves.length === 0) context.write("Nothing to move.\n");
      else context.write(table(plan.Moves, COLUMNS));
      if (options.dryRun !== true) await move(context, names, plan, options.detach === true);
    });
}

function ask(context: CliContext, names: readonly string[]): Promise<RebalanceReport> {
  const query = new URLSearchParams(names.map((name): [string, string] => ["service", name]));
  return context.api().call(`/skep/v1/rebalance?${query}`);
}

/** Asks again at the end, because the moves may make room for others. It prints these too. */
async function move(
  context: CliContext,
  names: readonly string[],
  first: RebalanceReport,
  detach: boolean,
): Promise<void> {
  let moved = 0;
  const printed = new Set<string>();
  const slotOf = ({ ServiceID, Task }: TaskMove): string => `${ServiceID} ${Task}`;
  for (let moves = first.Moves; moves.length > 0;) {
    const ids = new Set(moves.map(({ ServiceID }) => ServiceID));
    for (const id of ids) await act(context, id, chosenOf(context, id, moves));
    if (detach) return;
    const count = await untilDone(context, names, ids, moves.length);
    if (count < moves.length) {
      context.note(`${moves.length - count} of the tasks stayed, because the cluster changed.\n`);
    }
    moved += count;
    for (const one of moves) printed.add(slotOf(one));
    ({ Moves: moves } = await ask(context, names));
    if (moves.some((one) => printed.has(slotOf(one)))) {
      context.note("More tasks could move. `skep rebalance --dry-run` lists them.\n");
      break;
    }
    if (moves.length > 0) context.write(`That made room for more:\n${table(moves, COLUMNS)}`);
  }
  if (moved > 0) context.write(`Moved ${moved} ${moved === 1 ? "task" : "tasks"}.\n`);
}

/** Returns the arguments that start a service's moves. */
function chosenOf(context: CliContext, id: string, moves: readonly TaskMove[]): RebalanceRequest {
  const own = moves.filter(({ ServiceID }) => ServiceID === id);
  if (own.length <= MAX_CHOSEN) return { Moves: own.map(({ TaskID, ToID }) => ({ TaskID, ToID })) };
  context.note(`A service has over ${MAX_CHOSEN} moves, so the leader chooses them as it goes.\n`);
  return {};
}

/** Returns how many tasks moved. */
async function untilDone(
  context: CliContext,
  names: readonly string[],
  ids: ReadonlySet<string>,
  total: number,
): Promise<number> {
  let last = "";
  const { states, moved } = await poll(context, {
    everyMs: POLL_MS,
    // In a large cluster the answer is work.
    pauseAfter: (_answer, tookMs) => Math.max(POLL_MS, 10 * tookMs),
    ask: async () => {
      const { Services } = await ask(context, names);
      const states = Services.flatMap(({ ID, Name, Rebalance }) =>
        Rebalance === undefined || !ids.has(ID) ? [] : [{ Name, ...Rebalance }],
      );
      const moved = states.reduce((sum, { Moved }) => sum + Moved, 0);
      const line = `overall progress: ${moved} out of ${Math.max(moved, total)} tasks\n`;
      if (line !== last) context.note(line);
      last = line;
      return { states, moved };
    },
    until: ({ states }) => !states.some(({ State }) => State === "moving"),
  }).catch(async (error: unknown) => {
    if (!context.signal.aborted) throw error;
    context.finishFirst();
    for (const id of ids) await act(context, id, { Stop: true });
    throw new CliError(EXIT.interrupted, "stopped; moves that have begun will finish");
  });
  const unfinished = states.filter(({ State }) => State !== "done");
  if (unfinished.length === 0) return moved;
  const reasons = unfinished.map(({ Name, Message }) => `${Name}: ${Message || "stopped"}`);
  throw new CliError(EXIT.notConverged, escapedLine(reasons.join("; ")));
}

function act(context: CliContext, id: string, body: RebalanceRequest): Promise<unknown> {
  return context.api().call(`/skep/v1/services/${id}/rebalance`, { method: "POST", body });
}
