/** Builds the command lines that Skep advises. test/advised-commands.test.ts parses each one. */
import type { Branded } from "./ids.ts";
import { shellWord } from "./plain-text.ts";

/** Whole, and ready to paste into a POSIX shell. An author makes one only with this module. */
export type CommandLine = Branded<string, "CommandLine">;

export interface NamedNode {
  readonly id: string;
  readonly name: string;
}

/**
 * Where a command must run.
 *
 * - `cluster`: on any client of the cluster.
 * - `manager-root`: on a client that reaches a manager as root, and not with a login.
 * - `skepd`: on a client of the node's own skepd.
 * - `system`: in root's shell on the node, where `docker` is a client of the node's engine.
 * - `user-shell`: in the user's own shell on the node, whose variables the command needs.
 */
export type CommandTarget =
  | { readonly kind: "cluster" }
  | { readonly kind: "manager-root" }
  | { readonly kind: "skepd" | "system" | "user-shell"; readonly node: NamedNode | undefined };

export interface AdvisedCommand {
  readonly command: CommandLine;
  /** An author may leave it out for the cluster. A problem's commands always have it. */
  readonly runsOn?: CommandTarget;
}

type Value = string | number | boolean | readonly string[];

const LAST_FLAG = /^(.*?)( --[\w-]+)? ?$/s;

/**
 * Quotes each value as one word. Write the flags in the template itself, where the test finds them.
 * A list repeats the flag before it for each item, and `false` leaves the flag before it out.
 *
 * @example sh`skep volume restore ${names} --snapshot ${ids} --home-is-off${isDown}`
 */
export function sh(parts: TemplateStringsArray, ...values: readonly Value[]): CommandLine {
  const pieces = parts.map((part, at) => {
    const value = values[at] ?? true;
    const [, head, flag = ""] = LAST_FLAG.exec(part) ?? [];
    if (typeof value === "boolean") return value ? part : head;
    if (typeof value !== "object") return part + shellWord(String(value));
    return head + value.map((word) => `${flag} ${shellWord(word)}`).join("");
  });
  return pieces.join("") as CommandLine;
}

/** Returns one line that runs the commands in order, and stops at the first that fails. */
export function inOrder(commands: readonly CommandLine[]): CommandLine {
  return commands.join(" && ") as CommandLine;
}
