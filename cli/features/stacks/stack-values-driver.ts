/** Gives a deploy its stack's variables, and tells a login that lacks the stack why it gets none. */
import type { Values } from "../../../shared/domain/specs/interpolation.ts";
import { CliError, EXIT, RefusalError } from "../../base/exit.ts";
import type { CliContext } from "../../context/context.ts";
import { readValues, type ValuesSource } from "../../project/variables/values-driver.ts";
import { sendStack } from "./send-stack.ts";

const NOTHING = { Services: [], Networks: [], Secrets: [], Configs: [] };

/**
 * To a login, another's stack seems to have no variables. Compose would then miss a password, and
 * the user would look for production's `.env`. So the leader's refusal of the stack comes first.
 */
export async function withStackValues<Result>(
  context: CliContext,
  set: Values,
  resolve: (values: ValuesSource) => Promise<Result>,
  parent?: string,
): Promise<Result> {
  let withoutValues: string | undefined;
  try {
    return await resolve(async (stack) => {
      withoutValues = stack;
      const values = await readValues(context, stack, set, parent);
      if (values !== undefined) withoutValues = undefined;
      return values;
    });
  } catch (error) {
    if (
      withoutValues === undefined ||
      !(error instanceof CliError) ||
      error.exitCode !== EXIT.failed
    )
      throw error;
    throw await sendStack(context, withoutValues, { Spec: NOTHING, Check: true }).then(
      () => error,
      (refusal: unknown) =>
        refusal instanceof RefusalError && refusal.exitCode === EXIT.failed ? refusal : error,
    );
  }
}
