/** Decides how the bind mounts of a Compose project reach their tasks. */
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { StackSpec } from "../../../shared/domain/stack.ts";
import type { CliContext } from "../../context.ts";
import type { Remark } from "../remark.ts";

export interface PathsInput {
  readonly stack: string;
  /** The project's folder. */
  readonly folder: string;
  readonly spec: StackSpec;
  /** The stack's stored specs. */
  readonly running: readonly ServiceSpec[];
  readonly dryRun: boolean;
}

export interface PlacedPaths {
  readonly spec: StackSpec;
  readonly remarks: readonly Remark[];
}

export async function placePaths(_context: CliContext, input: PathsInput): Promise<PlacedPaths> {
  return { spec: input.spec, remarks: [] };
}
