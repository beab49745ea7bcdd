/** Finds a stack's one-off runs. They lack the stack's label, so that no deploy counts or prunes them. */

import type { ApiService } from "../../shared/domain/api/api-types.ts";
import { RUN_LABEL, runOf } from "../../shared/domain/labels/run-label.ts";
import { type CliContext, filtersQuery } from "../context/context.ts";

export async function runsOfStack(
  context: CliContext,
  stack: string,
): Promise<readonly ApiService[]> {
  const query = { filters: filtersQuery([`label=${RUN_LABEL.name}`]) };
  const runs = await context.api().call("/services", { query });
  return runs.filter(({ Spec }) => runOf(Spec)?.Stack === stack);
}
