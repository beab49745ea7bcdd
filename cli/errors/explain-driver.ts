/** Rewords a refusal of the API for a person, with what the cluster can add. */
import type { Command } from "commander";
import type { ApiInfo } from "../../shared/domain/api/api-types.ts";
import { SWARM_TEXTS } from "../../shared/domain/api/swarm-errors.ts";
import { nearestTo } from "../../shared/util/spelling.ts";
import { askBriefly, namedObjects } from "../completion/names-driver.ts";
import { NAMED_KINDS } from "../completion/suggest.ts";
import type { CliContext } from "../context/context.ts";
import { inTypedWords, type TypedCommand } from "./field-names.ts";
import { type Hints, missingIn, withNextStep } from "./next-steps.ts";

const OBJECT_ID = /\b(node|service) ([0-9a-z]{25})\b/;

export async function explainRefusal(
  context: CliContext,
  message: string,
  failed: Command,
): Promise<string> {
  const command = typedCommand(failed);
  const text = inTypedWords(await withName(context, message), command);
  return withNextStep(text, command, await hintsFor(context, text));
}

function typedCommand(command: Command): TypedCommand {
  const names: string[] = [];
  for (let one = command; one.parent !== null; one = one.parent) names.unshift(one.name());
  const flags = command.options.flatMap(({ long }) => long ?? []);
  return { name: names.join(" "), flags, operands: command.args };
}

async function withName(context: CliContext, message: string): Promise<string> {
  const [, kind, id] = OBJECT_ID.exec(message) ?? [];
  if (id === undefined) return message;
  const objects = await namedObjects(context, kind === "node" ? "node" : "service");
  const name = objects.find((one) => one.id === id)?.name;
  // A next step's command needs the id where two nodes have one hostname.
  const isUnique = objects.filter((one) => one.name === name).length === 1;
  return name !== undefined && isUnique ? message.replaceAll(id, () => name) : message;
}

async function hintsFor(context: CliContext, message: string): Promise<Hints> {
  if (message === SWARM_TEXTS.notManager) {
    const info = await askBriefly<ApiInfo>(context, "/info");
    const peers = info?.Swarm.RemoteManagers ?? [];
    return { managers: peers.map(({ Addr }) => Addr.replace(/:\d+$/, "")).sort() };
  }
  const missing = missingIn(message);
  const kind = NAMED_KINDS.find((one) => one === missing?.kind);
  if (missing === undefined || kind === undefined) return {};
  const others = (await namedObjects(context, kind)).filter(({ name }) => name !== missing.name);
  // In a stack, `web` is called `shop_web`.
  const inStack = others.find(({ name }) => name.endsWith(`_${missing.name}`));
  return { similar: (inStack ?? nearestTo(missing.name, others))?.name };
}
