/** Rewords a refusal of the API for a person, with what the cluster can add. */

import type { Command } from "commander";
import { type ErrorReason, parseReason } from "../../shared/util/error-reason.ts";
import { nearestTo } from "../../shared/util/spelling.ts";
import type { RefusalError } from "../base/exit.ts";
import { askBriefly, namedObjects } from "../completion/names-driver.ts";
import { NAMED_KINDS } from "../completion/suggest.ts";
import type { CliContext } from "../context/context.ts";
import { inTypedWords, type TypedCommand } from "./field-names.ts";
import { type Hints, withNextStep } from "./next-steps.ts";

const OBJECT_ID = /(?<= )[0-9a-z]{25}\b/g;

export async function explainRefusal(
  context: CliContext,
  refusal: RefusalError,
  failed: Command,
): Promise<string> {
  const command = typedCommand(failed);
  const named = await namerFor(context, refusal.message);
  const reason = parseReason(refusal.reason, named);
  const text = inTypedWords(named(refusal.message), reason, command);
  return withNextStep(text, reason, command, await hintsFor(context, reason), context.address);
}

function typedCommand(command: Command): TypedCommand {
  const names: string[] = [];
  for (let one = command; one.parent !== null; one = one.parent) names.unshift(one.name());
  const flags = command.options.flatMap(({ long }) => long ?? []);
  return { name: names.join(" "), flags, operands: command.args };
}

/** Returns a function that replaces the text's first id of a node or a service by its name. */
async function namerFor(context: CliContext, text: string): Promise<(text: string) => string> {
  const ids: readonly string[] = text.match(OBJECT_ID) ?? [];
  for (const kind of ids.length === 0 ? [] : (["node", "service"] as const)) {
    const objects = await namedObjects(context, kind);
    const found = objects.find(({ id = "" }) => ids.includes(id));
    // A next step's command needs the id where two nodes have one hostname.
    const isUnique = objects.filter(({ name }) => name === found?.name).length === 1;
    if (found?.id === undefined || !isUnique) continue;
    const { id, name } = found;
    return (any) => any.replaceAll(id, () => name);
  }
  return (any) => any;
}

async function hintsFor(context: CliContext, reason: ErrorReason | undefined): Promise<Hints> {
  if (reason?.kind === "is-worker") {
    const info = await askBriefly(context, "/info");
    const peers = info?.Swarm.RemoteManagers ?? [];
    return { managers: peers.map(({ Addr }) => Addr.replace(/:\d+$/, "")).sort() };
  }
  const missing = reason?.kind === "not-found" ? reason : undefined;
  const kind = NAMED_KINDS.find((one) => one === missing?.object);
  if (missing === undefined || kind === undefined) return {};
  const others = (await namedObjects(context, kind)).filter(({ name }) => name !== missing.name);
  // In a stack, `web` is called `shop_web`.
  const inStack = others.find(({ name }) => name.endsWith(`_${missing.name}`));
  return { similar: (inStack ?? nearestTo(missing.name, others))?.name };
}
