/**
 * Carries the commands of a document's sentences beside the document, which has only their texts:
 * in a header of an answer, in a trailer of gRPC, or in a field of the leader's response.
 */
import type { AdvisedCommand, CommandLine } from "../../util/command-line.ts";
import {
  isSentence,
  type Sentence,
  sentenceCommands,
  sentenceText,
  toSentence,
  type WithSentences,
} from "../../util/sentence.ts";
import { namedCommands } from "../old-texts/advice.ts";

export const COMMANDS_HEADER = "skep-commands";

/** What users have written is no advice, even if it reads like a command. */
const USERS_FIELDS: ReadonlySet<string> = new Set(["Spec", "PreviousSpec", "Specs", "Labels"]);

/** Clients take 16 KB of headers. */
const MAX_LIST_BYTES = 8_000;

/** Returns JSON in ASCII. It is empty for too long a list, which reads like an older node's answer. */
export function listCommands(document: unknown): string {
  const commands = collect(document, sentenceCommands);
  const list = `[${[...new Set(commands.map((one) => JSON.stringify(one)))]}]`.replace(
    /[^ -~]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
  return list.length > MAX_LIST_BYTES ? "" : list;
}

/** @param list what another process has sent beside the document. Without one, its texts are searched */
export function commandsIn(document: unknown, list: unknown): readonly AdvisedCommand[] {
  return parseList(list) ?? collect(document, (one) => namedCommands(sentenceText(one)));
}

/** Gives a received document's texts their commands back, so that they can be passed on. */
export function withCommands<Document>(document: Document, list: unknown): WithSentences<Document> {
  const commands = commandsIn(document, list);
  const revive = (value: unknown): unknown => {
    if (typeof value === "string") return toSentence(value, commands);
    if (Array.isArray(value)) return value.map(revive);
    if (typeof value !== "object" || value === null || isSentence(value)) return value;
    return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, revive(one)]));
  };
  return (commands.length === 0 ? document : revive(document)) as WithSentences<Document>;
}

function collect(
  document: unknown,
  commandsOf: (sentence: Sentence) => readonly AdvisedCommand[],
): readonly AdvisedCommand[] {
  const found: AdvisedCommand[] = [];
  const visit = (value: unknown): void => {
    if (isSentence(value)) for (const one of commandsOf(value)) found.push(one);
    else if (Array.isArray(value)) for (const one of value) visit(one);
    else if (typeof value === "object" && value !== null)
      for (const key in value) if (!USERS_FIELDS.has(key)) visit(Reflect.get(value, key));
  };
  visit(document);
  return found;
}

function parseList(list: unknown): readonly AdvisedCommand[] | undefined {
  if (typeof list !== "string" || list === "" || list.length > MAX_LIST_BYTES) return undefined;
  try {
    const sent: unknown = JSON.parse(list);
    return Array.isArray(sent) ? sent.flatMap(parseCommand) : undefined;
  } catch {
    // The answer counts all the same, and its texts name the commands.
    return undefined;
  }
}

/** A command for another machine stays as the sentence has it. */
function parseCommand(sent: unknown): AdvisedCommand | [] {
  const { command, runsOn } = Object(sent);
  const { kind } = Object(runsOn);
  const isKnown = kind === "cluster" || kind === "manager-root";
  const isCommand = typeof command === "string" && /^(?:skep|docker) \S/.test(command);
  return isKnown && isCommand ? { command: command as CommandLine, runsOn: { kind } } : [];
}
