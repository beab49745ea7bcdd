/** Shows a text as the CLI prints it for a reader who has named a context. */
import { addressed } from "../../cli/program/addressed.ts";

export function inProd(text: string): string {
  return addressed(text, (command) => command.replace(" ", " --context prod "));
}
