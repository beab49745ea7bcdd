import type { ServiceActionArguments } from "../../../shared/contract/services.ts";
import type { CliContext } from "../../context/context.ts";
import { act, type WaitOptions } from "../../waiting/service-action.ts";
import { fullServiceName } from "./named-services.ts";

/** Acts on each service in turn. A name may be one of this folder's Compose file. */
export async function actOnEach(
  context: CliContext,
  names: readonly string[],
  action: string,
  options: WaitOptions,
  body?: ServiceActionArguments,
): Promise<void> {
  for (const name of names)
    await act(context, await fullServiceName(context, name), action, options, body);
}
