/** Adds to a plan how many bytes its moves would copy. Only the volumes' real homes know that. */
import type { PlannedMove, PlanReport } from "../../../shared/domain/api/plan-report.ts";
import { poll } from "../../base/poll.ts";
import { type CliContext, warn } from "../../context/context.ts";
import { isService } from "./words.ts";

const POLL_MS = 250;
/** A home needs longer only for millions of files. The plan then says that the size is unknown. */
const PATIENCE_MS = 30_000;

export async function withSizes(context: CliContext, report: PlanReport): Promise<PlanReport> {
  const moves = report.Objects.filter(isService).flatMap(({ Moves = [] }) => Moves);
  const names = [...new Set(moves.map(({ Volume }) => Volume))];
  const sizes = new Map(
    await Promise.all(names.map(async (name) => [name, await sizeOf(context, name)] as const)),
  );
  const sized = (move: PlannedMove): PlannedMove => {
    const Bytes = sizes.get(move.Volume);
    return Bytes === undefined ? move : { ...move, Bytes };
  };
  const Objects = report.Objects.map((object) =>
    isService(object) && object.Moves ? { ...object, Moves: object.Moves.map(sized) } : object,
  );
  return { ...report, Objects };
}

async function sizeOf(context: CliContext, name: string): Promise<number | undefined> {
  const { signal } = context;
  const path = `/skep/v1/volumes/${encodeURIComponent(name)}/size` as const;
  const size = await poll(context, {
    everyMs: POLL_MS,
    deadline: context.now() + PATIENCE_MS,
    ask: () => context.api().call(path, { signal }),
    until: (size) => size.Error !== undefined || size.Bytes !== undefined,
  });
  if (size.Error !== undefined) warn(context, `volume ${name}: ${size.Error}`);
  return size.Bytes;
}
