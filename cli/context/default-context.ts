import { chooseEndpoint, SKEPS_DEFAULT } from "../connection/endpoint.ts";
import { type CliContext, warn } from "./context.ts";

/** Warns if a plain `skep` does not go to its default, which is the context `name`. */
export function warnIfOverridden(context: CliContext, name: string): void {
  const choice = chooseEndpoint({}, process.env);
  if (choice.source === SKEPS_DEFAULT || choice.context === name) return;
  warn(context, `${choice.source} overrides skep's default here. Use \`skep --context ${name}\``);
}
