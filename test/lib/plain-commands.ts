/** Finds the commands for the cluster that source has as plain text, and not as data. */
import { parseSync } from "oxc-parser";
import { namedCommands } from "../../shared/domain/old-texts/advice.ts";

const COMMAND_TAGS = ["sh", "cmd", "bareCmd"];
/** The help, the reference and the log have no reader whose flags Skep knows. */
const HELP_CALLS = /^(description|argument|option|requiredOption|gauge|warn|error|info)$/;

function isExempt(node): boolean {
  if (node.type === "TaggedTemplateExpression") return COMMAND_TAGS.includes(node.tag.name);
  if (node.type === "Property") return node.key.name === "about";
  if (node.type !== "CallExpression") return false;
  const { name, property } = node.callee;
  return name === "gauge" || name === "address" || HELP_CALLS.test(property?.name ?? "");
}

function textsIn(node): string[] {
  if (typeof node !== "object" || node === null) return [];
  // The calls of a command's declaration are a chain, which also has its action.
  if (isExempt(node)) return textsIn(node.callee);
  if (node.type === "TemplateElement") return [node.value.cooked ?? ""];
  if (node.type === "Literal") return typeof node.value === "string" ? [node.value] : [];
  return Object.values(node).flatMap(textsIn);
}

export function plainCommandsIn(file: string, code: string): string[] {
  const commands = textsIn(parseSync(file, code).program).flatMap(namedCommands);
  return commands.map(({ command }) => command);
}
